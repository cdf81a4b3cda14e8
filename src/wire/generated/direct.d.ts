import type { Codec, DecodeOptions } from 'protons-runtime';
import type { Uint8ArrayList } from 'uint8arraylist';
export interface DirectMessage {
    offer?: End;
    answer?: End;
    declined?: Declined;
}
export declare namespace DirectMessage {
    const codec: () => Codec<DirectMessage>;
    interface DirectMessageOfferUfragFieldEvent {
        field: '$.offer.ufrag';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageOfferPasswordFieldEvent {
        field: '$.offer.password';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageOfferFingerprintFieldEvent {
        field: '$.offer.fingerprint';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageOfferAddressesFieldEvent {
        field: '$.offer.addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageAnswerUfragFieldEvent {
        field: '$.answer.ufrag';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageAnswerPasswordFieldEvent {
        field: '$.answer.password';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageAnswerFingerprintFieldEvent {
        field: '$.answer.fingerprint';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageAnswerAddressesFieldEvent {
        field: '$.answer.addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface DirectMessageDeclinedReasonFieldEvent {
        field: '$.declined.reason';
        value: number;
    }
    function encode(obj: Partial<DirectMessage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DirectMessage>): DirectMessage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DirectMessage>): Generator<DirectMessageOfferUfragFieldEvent | DirectMessageOfferPasswordFieldEvent | DirectMessageOfferFingerprintFieldEvent | DirectMessageOfferAddressesFieldEvent | DirectMessageAnswerUfragFieldEvent | DirectMessageAnswerPasswordFieldEvent | DirectMessageAnswerFingerprintFieldEvent | DirectMessageAnswerAddressesFieldEvent | DirectMessageDeclinedReasonFieldEvent>;
}
export interface End {
    ufrag: Uint8Array<ArrayBuffer>;
    password: Uint8Array<ArrayBuffer>;
    fingerprint: Uint8Array<ArrayBuffer>;
    addresses: Uint8Array<ArrayBuffer>[];
}
export declare namespace End {
    const codec: () => Codec<End>;
    interface EndUfragFieldEvent {
        field: '$.ufrag';
        value: Uint8Array<ArrayBuffer>;
    }
    interface EndPasswordFieldEvent {
        field: '$.password';
        value: Uint8Array<ArrayBuffer>;
    }
    interface EndFingerprintFieldEvent {
        field: '$.fingerprint';
        value: Uint8Array<ArrayBuffer>;
    }
    interface EndAddressesFieldEvent {
        field: '$.addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<End>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<End>): End;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<End>): Generator<EndUfragFieldEvent | EndPasswordFieldEvent | EndFingerprintFieldEvent | EndAddressesFieldEvent>;
}
export interface Declined {
    reason: number;
}
export declare namespace Declined {
    const codec: () => Codec<Declined>;
    interface DeclinedReasonFieldEvent {
        field: '$.reason';
        value: number;
    }
    function encode(obj: Partial<Declined>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Declined>): Declined;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Declined>): Generator<DeclinedReasonFieldEvent>;
}
export interface PunchMessage {
    offer?: PunchEnd;
    answer?: PunchEnd;
    declined?: Declined;
}
export declare namespace PunchMessage {
    const codec: () => Codec<PunchMessage>;
    interface PunchMessageOfferAddressFieldEvent {
        field: '$.offer.address';
        value: Uint8Array<ArrayBuffer>;
    }
    interface PunchMessageOfferRandomPortsFieldEvent {
        field: '$.offer.randomPorts';
        value: boolean;
    }
    interface PunchMessageAnswerAddressFieldEvent {
        field: '$.answer.address';
        value: Uint8Array<ArrayBuffer>;
    }
    interface PunchMessageAnswerRandomPortsFieldEvent {
        field: '$.answer.randomPorts';
        value: boolean;
    }
    interface PunchMessageDeclinedReasonFieldEvent {
        field: '$.declined.reason';
        value: number;
    }
    function encode(obj: Partial<PunchMessage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<PunchMessage>): PunchMessage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<PunchMessage>): Generator<PunchMessageOfferAddressFieldEvent | PunchMessageOfferRandomPortsFieldEvent | PunchMessageAnswerAddressFieldEvent | PunchMessageAnswerRandomPortsFieldEvent | PunchMessageDeclinedReasonFieldEvent>;
}
export interface PunchEnd {
    address: Uint8Array<ArrayBuffer>;
    randomPorts: boolean;
}
export declare namespace PunchEnd {
    const codec: () => Codec<PunchEnd>;
    interface PunchEndAddressFieldEvent {
        field: '$.address';
        value: Uint8Array<ArrayBuffer>;
    }
    interface PunchEndRandomPortsFieldEvent {
        field: '$.randomPorts';
        value: boolean;
    }
    function encode(obj: Partial<PunchEnd>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<PunchEnd>): PunchEnd;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<PunchEnd>): Generator<PunchEndAddressFieldEvent | PunchEndRandomPortsFieldEvent>;
}
