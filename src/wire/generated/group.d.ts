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
    rendezvousSecret: Uint8Array<ArrayBuffer>;
    rendezvousNodes: Uint8Array<ArrayBuffer>[];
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
    interface InvitationLinkRendezvousSecretFieldEvent {
        field: '$.rendezvousSecret';
        value: Uint8Array<ArrayBuffer>;
    }
    interface InvitationLinkRendezvousNodesFieldEvent {
        field: '$.rendezvousNodes[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<InvitationLink>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<InvitationLink>): InvitationLink;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<InvitationLink>): Generator<InvitationLinkInvitationFieldEvent | InvitationLinkSecretFieldEvent | InvitationLinkNameFieldEvent | InvitationLinkAddressesFieldEvent | InvitationLinkRendezvousSecretFieldEvent | InvitationLinkRendezvousNodesFieldEvent>;
}
export interface InternetOption {
    seq: number;
    on: boolean;
    secret: Uint8Array<ArrayBuffer>;
    nodes: Uint8Array<ArrayBuffer>[];
}
export declare namespace InternetOption {
    const codec: () => Codec<InternetOption>;
    interface InternetOptionSeqFieldEvent {
        field: '$.seq';
        value: number;
    }
    interface InternetOptionOnFieldEvent {
        field: '$.on';
        value: boolean;
    }
    interface InternetOptionSecretFieldEvent {
        field: '$.secret';
        value: Uint8Array<ArrayBuffer>;
    }
    interface InternetOptionNodesFieldEvent {
        field: '$.nodes[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<InternetOption>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<InternetOption>): InternetOption;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<InternetOption>): Generator<InternetOptionSeqFieldEvent | InternetOptionOnFieldEvent | InternetOptionSecretFieldEvent | InternetOptionNodesFieldEvent>;
}
export interface DeviceRecord {
    seq: number;
    nickname: Uint8Array<ArrayBuffer>;
    invitation: Uint8Array<ArrayBuffer>;
    membership: Uint8Array<ArrayBuffer>;
    addresses: Uint8Array<ArrayBuffer>[];
    dhtKey: Uint8Array<ArrayBuffer>;
    folders: FolderPointer[];
    hasLeft: boolean;
}
export declare namespace DeviceRecord {
    const codec: () => Codec<DeviceRecord>;
    interface DeviceRecordSeqFieldEvent {
        field: '$.seq';
        value: number;
    }
    interface DeviceRecordNicknameFieldEvent {
        field: '$.nickname';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DeviceRecordInvitationFieldEvent {
        field: '$.invitation';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DeviceRecordMembershipFieldEvent {
        field: '$.membership';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DeviceRecordAddressesFieldEvent {
        field: '$.addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface DeviceRecordDhtKeyFieldEvent {
        field: '$.dhtKey';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DeviceRecordFoldersAnnouncementFieldEvent {
        field: '$.folders[].announcement';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface DeviceRecordFoldersShareFieldEvent {
        field: '$.folders[].share';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface DeviceRecordHasLeftFieldEvent {
        field: '$.hasLeft';
        value: boolean;
    }
    function encode(obj: Partial<DeviceRecord>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DeviceRecord>): DeviceRecord;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DeviceRecord>): Generator<DeviceRecordSeqFieldEvent | DeviceRecordNicknameFieldEvent | DeviceRecordInvitationFieldEvent | DeviceRecordMembershipFieldEvent | DeviceRecordAddressesFieldEvent | DeviceRecordDhtKeyFieldEvent | DeviceRecordFoldersAnnouncementFieldEvent | DeviceRecordFoldersShareFieldEvent | DeviceRecordHasLeftFieldEvent>;
}
export interface FolderPointer {
    announcement: Uint8Array<ArrayBuffer>;
    share: Uint8Array<ArrayBuffer>;
}
export declare namespace FolderPointer {
    const codec: () => Codec<FolderPointer>;
    interface FolderPointerAnnouncementFieldEvent {
        field: '$.announcement';
        value: Uint8Array<ArrayBuffer>;
    }
    interface FolderPointerShareFieldEvent {
        field: '$.share';
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<FolderPointer>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<FolderPointer>): FolderPointer;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<FolderPointer>): Generator<FolderPointerAnnouncementFieldEvent | FolderPointerShareFieldEvent>;
}
export interface FolderAnnouncement {
    nonce: Uint8Array<ArrayBuffer>;
    name: Uint8Array<ArrayBuffer>;
    inbox: boolean;
}
export declare namespace FolderAnnouncement {
    const codec: () => Codec<FolderAnnouncement>;
    interface FolderAnnouncementNonceFieldEvent {
        field: '$.nonce';
        value: Uint8Array<ArrayBuffer>;
    }
    interface FolderAnnouncementNameFieldEvent {
        field: '$.name';
        value: Uint8Array<ArrayBuffer>;
    }
    interface FolderAnnouncementInboxFieldEvent {
        field: '$.inbox';
        value: boolean;
    }
    function encode(obj: Partial<FolderAnnouncement>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<FolderAnnouncement>): FolderAnnouncement;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<FolderAnnouncement>): Generator<FolderAnnouncementNonceFieldEvent | FolderAnnouncementNameFieldEvent | FolderAnnouncementInboxFieldEvent>;
}
export interface MembersMessage {
    states: DeviceState[];
    records: Uint8Array<ArrayBuffer>[];
    internet: Uint8Array<ArrayBuffer>;
    wanted: Uint8Array<ArrayBuffer>[];
}
export declare namespace MembersMessage {
    const codec: () => Codec<MembersMessage>;
    interface MembersMessageStatesPeerFieldEvent {
        field: '$.states[].peer';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface MembersMessageStatesSeqFieldEvent {
        field: '$.states[].seq';
        value: number;
        index: number;
    }
    interface MembersMessageStatesHopsFieldEvent {
        field: '$.states[].hops';
        value: number;
        index: number;
    }
    interface MembersMessageStatesSeenSFieldEvent {
        field: '$.states[].seenS';
        value: number;
        index: number;
    }
    interface MembersMessageRecordsFieldEvent {
        field: '$.records[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface MembersMessageInternetFieldEvent {
        field: '$.internet';
        value: Uint8Array<ArrayBuffer>;
    }
    interface MembersMessageWantedFieldEvent {
        field: '$.wanted[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<MembersMessage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<MembersMessage>): MembersMessage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<MembersMessage>): Generator<MembersMessageStatesPeerFieldEvent | MembersMessageStatesSeqFieldEvent | MembersMessageStatesHopsFieldEvent | MembersMessageStatesSeenSFieldEvent | MembersMessageRecordsFieldEvent | MembersMessageInternetFieldEvent | MembersMessageWantedFieldEvent>;
}
export interface DeviceState {
    peer: Uint8Array<ArrayBuffer>;
    seq: number;
    hops: number;
    seenS: number;
}
export declare namespace DeviceState {
    const codec: () => Codec<DeviceState>;
    interface DeviceStatePeerFieldEvent {
        field: '$.peer';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DeviceStateSeqFieldEvent {
        field: '$.seq';
        value: number;
    }
    interface DeviceStateHopsFieldEvent {
        field: '$.hops';
        value: number;
    }
    interface DeviceStateSeenSFieldEvent {
        field: '$.seenS';
        value: number;
    }
    function encode(obj: Partial<DeviceState>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DeviceState>): DeviceState;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DeviceState>): Generator<DeviceStatePeerFieldEvent | DeviceStateSeqFieldEvent | DeviceStateHopsFieldEvent | DeviceStateSeenSFieldEvent>;
}
