import type { Codec, DecodeOptions } from 'protons-runtime';
import type { Uint8ArrayList } from 'uint8arraylist';
export interface GroupMessage {
    invitation: Uint8Array<ArrayBuffer>;
    membership: Uint8Array<ArrayBuffer>;
    digest: Uint8Array<ArrayBuffer>;
    removals: Uint8Array<ArrayBuffer>[];
    refused: boolean;
}
export declare namespace GroupMessage {
    const codec: () => Codec<GroupMessage>;
    interface GroupMessageInvitationFieldEvent {
        field: '$.invitation';
        value: Uint8Array<ArrayBuffer>;
    }
    interface GroupMessageMembershipFieldEvent {
        field: '$.membership';
        value: Uint8Array<ArrayBuffer>;
    }
    interface GroupMessageDigestFieldEvent {
        field: '$.digest';
        value: Uint8Array<ArrayBuffer>;
    }
    interface GroupMessageRemovalsFieldEvent {
        field: '$.removals[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface GroupMessageRefusedFieldEvent {
        field: '$.refused';
        value: boolean;
    }
    function encode(obj: Partial<GroupMessage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<GroupMessage>): GroupMessage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<GroupMessage>): Generator<GroupMessageInvitationFieldEvent | GroupMessageMembershipFieldEvent | GroupMessageDigestFieldEvent | GroupMessageRemovalsFieldEvent | GroupMessageRefusedFieldEvent>;
}
export interface InvitationLink {
    invitation: Uint8Array<ArrayBuffer>;
    secret: Uint8Array<ArrayBuffer>;
    name: Uint8Array<ArrayBuffer>;
    addresses: Uint8Array<ArrayBuffer>[];
}
export declare namespace InvitationLink {
    const codec: () => Codec<InvitationLink>;
    interface InvitationLinkInvitationFieldEvent {
        field: '$.invitation';
        value: Uint8Array<ArrayBuffer>;
    }
    interface InvitationLinkSecretFieldEvent {
        field: '$.secret';
        value: Uint8Array<ArrayBuffer>;
    }
    interface InvitationLinkNameFieldEvent {
        field: '$.name';
        value: Uint8Array<ArrayBuffer>;
    }
    interface InvitationLinkAddressesFieldEvent {
        field: '$.addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<InvitationLink>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<InvitationLink>): InvitationLink;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<InvitationLink>): Generator<InvitationLinkInvitationFieldEvent | InvitationLinkSecretFieldEvent | InvitationLinkNameFieldEvent | InvitationLinkAddressesFieldEvent>;
}
