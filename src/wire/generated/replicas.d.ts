import type { Codec, DecodeOptions } from 'protons-runtime';
import type { Uint8ArrayList } from 'uint8arraylist';
export interface ReplicaMessage {
    offer?: Offer;
    keep?: Keep;
    drop?: Drop;
    accepted?: Accepted;
    refused?: Refused;
    kept?: Kept;
    list?: List;
    listed?: Listed;
}
export declare namespace ReplicaMessage {
    const codec: () => Codec<ReplicaMessage>;
    interface ReplicaMessageOfferOrderFieldEvent {
        field: '$.offer.order';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ReplicaMessageOfferHoldersPeerFieldEvent {
        field: '$.offer.holders[].peer';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageOfferHoldersAddressesFieldEvent {
        field: '$.offer.holders[].addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface ReplicaMessageKeepItemsCidFieldEvent {
        field: '$.keep.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageKeepItemsAuthorFieldEvent {
        field: '$.keep.items[].author';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageKeepItemsRenewFieldEvent {
        field: '$.keep.items[].renew';
        value: boolean;
        index: number;
    }
    interface ReplicaMessageKeepItemsHoldersPeerFieldEvent {
        field: '$.keep.items[].holders[].peer';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageKeepItemsHoldersAddressesFieldEvent {
        field: '$.keep.items[].holders[].addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface ReplicaMessageKeepItemsRehashFieldEvent {
        field: '$.keep.items[].rehash';
        value: boolean;
        index: number;
    }
    interface ReplicaMessageDropItemsCidFieldEvent {
        field: '$.drop.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageDropItemsAuthorFieldEvent {
        field: '$.drop.items[].author';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageDropItemsRevocationFieldEvent {
        field: '$.drop.items[].revocation';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageAcceptedLeaseSFieldEvent {
        field: '$.accepted.leaseS';
        value: number;
    }
    interface ReplicaMessageRefusedReasonFieldEvent {
        field: '$.refused.reason';
        value: number;
    }
    interface ReplicaMessageKeptItemsStateFieldEvent {
        field: '$.kept.items[].state';
        value: number;
        index: number;
    }
    interface ReplicaMessageKeptItemsBytesFieldEvent {
        field: '$.kept.items[].bytes';
        value: number;
        index: number;
    }
    interface ReplicaMessageKeptItemsRehashFieldEvent {
        field: '$.kept.items[].rehash';
        value: number;
        index: number;
    }
    interface ReplicaMessageKeptItemsRevocationFieldEvent {
        field: '$.kept.items[].revocation';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageListAfterFieldEvent {
        field: '$.list.after';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ReplicaMessageListedItemsCidFieldEvent {
        field: '$.listed.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageListedItemsEnvelopeFieldEvent {
        field: '$.listed.items[].envelope';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ReplicaMessageListedItemsRevokedFieldEvent {
        field: '$.listed.items[].revoked';
        value: boolean;
        index: number;
    }
    function encode(obj: Partial<ReplicaMessage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<ReplicaMessage>): ReplicaMessage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<ReplicaMessage>): Generator<ReplicaMessageOfferOrderFieldEvent | ReplicaMessageOfferHoldersPeerFieldEvent | ReplicaMessageOfferHoldersAddressesFieldEvent | ReplicaMessageKeepItemsCidFieldEvent | ReplicaMessageKeepItemsAuthorFieldEvent | ReplicaMessageKeepItemsRenewFieldEvent | ReplicaMessageKeepItemsHoldersPeerFieldEvent | ReplicaMessageKeepItemsHoldersAddressesFieldEvent | ReplicaMessageKeepItemsRehashFieldEvent | ReplicaMessageDropItemsCidFieldEvent | ReplicaMessageDropItemsAuthorFieldEvent | ReplicaMessageDropItemsRevocationFieldEvent | ReplicaMessageAcceptedLeaseSFieldEvent | ReplicaMessageRefusedReasonFieldEvent | ReplicaMessageKeptItemsStateFieldEvent | ReplicaMessageKeptItemsBytesFieldEvent | ReplicaMessageKeptItemsRehashFieldEvent | ReplicaMessageKeptItemsRevocationFieldEvent | ReplicaMessageListAfterFieldEvent | ReplicaMessageListedItemsCidFieldEvent | ReplicaMessageListedItemsEnvelopeFieldEvent | ReplicaMessageListedItemsRevokedFieldEvent>;
}
export interface Order {
    author: Uint8Array<ArrayBuffer>;
    cid: Uint8Array<ArrayBuffer>;
    name: Uint8Array<ArrayBuffer>;
    size: number;
    copies: number;
    salt: Uint8Array<ArrayBuffer>;
    issuedAt?: number;
    origins: Origin[];
}
export declare namespace Order {
    const codec: () => Codec<Order>;
    interface OrderAuthorFieldEvent {
        field: '$.author';
        value: Uint8Array<ArrayBuffer>;
    }
    interface OrderCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface OrderNameFieldEvent {
        field: '$.name';
        value: Uint8Array<ArrayBuffer>;
    }
    interface OrderSizeFieldEvent {
        field: '$.size';
        value: number;
    }
    interface OrderCopiesFieldEvent {
        field: '$.copies';
        value: number;
    }
    interface OrderSaltFieldEvent {
        field: '$.salt';
        value: Uint8Array<ArrayBuffer>;
    }
    interface OrderIssuedAtFieldEvent {
        field: '$.issuedAt';
        value: number;
    }
    interface OrderOriginsPathIdFieldEvent {
        field: '$.origins[].pathId';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface OrderOriginsNameFieldEvent {
        field: '$.origins[].name';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface OrderOriginsPutAtFieldEvent {
        field: '$.origins[].putAt';
        value: number;
        index: number;
    }
    function encode(obj: Partial<Order>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Order>): Order;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Order>): Generator<OrderAuthorFieldEvent | OrderCidFieldEvent | OrderNameFieldEvent | OrderSizeFieldEvent | OrderCopiesFieldEvent | OrderSaltFieldEvent | OrderIssuedAtFieldEvent | OrderOriginsPathIdFieldEvent | OrderOriginsNameFieldEvent | OrderOriginsPutAtFieldEvent>;
}
export interface Origin {
    pathId: Uint8Array<ArrayBuffer>;
    name: Uint8Array<ArrayBuffer>;
    putAt: number;
}
export declare namespace Origin {
    const codec: () => Codec<Origin>;
    interface OriginPathIdFieldEvent {
        field: '$.pathId';
        value: Uint8Array<ArrayBuffer>;
    }
    interface OriginNameFieldEvent {
        field: '$.name';
        value: Uint8Array<ArrayBuffer>;
    }
    interface OriginPutAtFieldEvent {
        field: '$.putAt';
        value: number;
    }
    function encode(obj: Partial<Origin>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Origin>): Origin;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Origin>): Generator<OriginPathIdFieldEvent | OriginNameFieldEvent | OriginPutAtFieldEvent>;
}
export interface Revocation {
    author: Uint8Array<ArrayBuffer>;
    cid: Uint8Array<ArrayBuffer>;
    issuedAt: number;
}
export declare namespace Revocation {
    const codec: () => Codec<Revocation>;
    interface RevocationAuthorFieldEvent {
        field: '$.author';
        value: Uint8Array<ArrayBuffer>;
    }
    interface RevocationCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface RevocationIssuedAtFieldEvent {
        field: '$.issuedAt';
        value: number;
    }
    function encode(obj: Partial<Revocation>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Revocation>): Revocation;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Revocation>): Generator<RevocationAuthorFieldEvent | RevocationCidFieldEvent | RevocationIssuedAtFieldEvent>;
}
export interface Offer {
    order: Uint8Array<ArrayBuffer>;
    holders: Holder[];
}
export declare namespace Offer {
    const codec: () => Codec<Offer>;
    interface OfferOrderFieldEvent {
        field: '$.order';
        value: Uint8Array<ArrayBuffer>;
    }
    interface OfferHoldersPeerFieldEvent {
        field: '$.holders[].peer';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface OfferHoldersAddressesFieldEvent {
        field: '$.holders[].addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<Offer>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Offer>): Offer;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Offer>): Generator<OfferOrderFieldEvent | OfferHoldersPeerFieldEvent | OfferHoldersAddressesFieldEvent>;
}
export interface Holder {
    peer: Uint8Array<ArrayBuffer>;
    addresses: Uint8Array<ArrayBuffer>[];
}
export declare namespace Holder {
    const codec: () => Codec<Holder>;
    interface HolderPeerFieldEvent {
        field: '$.peer';
        value: Uint8Array<ArrayBuffer>;
    }
    interface HolderAddressesFieldEvent {
        field: '$.addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<Holder>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Holder>): Holder;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Holder>): Generator<HolderPeerFieldEvent | HolderAddressesFieldEvent>;
}
export interface Keep {
    items: KeepItem[];
}
export declare namespace Keep {
    const codec: () => Codec<Keep>;
    interface KeepItemsCidFieldEvent {
        field: '$.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface KeepItemsAuthorFieldEvent {
        field: '$.items[].author';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface KeepItemsRenewFieldEvent {
        field: '$.items[].renew';
        value: boolean;
        index: number;
    }
    interface KeepItemsHoldersPeerFieldEvent {
        field: '$.items[].holders[].peer';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface KeepItemsHoldersAddressesFieldEvent {
        field: '$.items[].holders[].addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface KeepItemsRehashFieldEvent {
        field: '$.items[].rehash';
        value: boolean;
        index: number;
    }
    function encode(obj: Partial<Keep>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Keep>): Keep;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Keep>): Generator<KeepItemsCidFieldEvent | KeepItemsAuthorFieldEvent | KeepItemsRenewFieldEvent | KeepItemsHoldersPeerFieldEvent | KeepItemsHoldersAddressesFieldEvent | KeepItemsRehashFieldEvent>;
}
export interface KeepItem {
    cid: Uint8Array<ArrayBuffer>;
    author: Uint8Array<ArrayBuffer>;
    renew: boolean;
    holders: Holder[];
    rehash?: boolean;
}
export declare namespace KeepItem {
    const codec: () => Codec<KeepItem>;
    interface KeepItemCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface KeepItemAuthorFieldEvent {
        field: '$.author';
        value: Uint8Array<ArrayBuffer>;
    }
    interface KeepItemRenewFieldEvent {
        field: '$.renew';
        value: boolean;
    }
    interface KeepItemHoldersPeerFieldEvent {
        field: '$.holders[].peer';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface KeepItemHoldersAddressesFieldEvent {
        field: '$.holders[].addresses[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface KeepItemRehashFieldEvent {
        field: '$.rehash';
        value: boolean;
    }
    function encode(obj: Partial<KeepItem>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<KeepItem>): KeepItem;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<KeepItem>): Generator<KeepItemCidFieldEvent | KeepItemAuthorFieldEvent | KeepItemRenewFieldEvent | KeepItemHoldersPeerFieldEvent | KeepItemHoldersAddressesFieldEvent | KeepItemRehashFieldEvent>;
}
export interface Kept {
    items: KeptItem[];
}
export declare namespace Kept {
    const codec: () => Codec<Kept>;
    interface KeptItemsStateFieldEvent {
        field: '$.items[].state';
        value: number;
        index: number;
    }
    interface KeptItemsBytesFieldEvent {
        field: '$.items[].bytes';
        value: number;
        index: number;
    }
    interface KeptItemsRehashFieldEvent {
        field: '$.items[].rehash';
        value: number;
        index: number;
    }
    interface KeptItemsRevocationFieldEvent {
        field: '$.items[].revocation';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    function encode(obj: Partial<Kept>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Kept>): Kept;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Kept>): Generator<KeptItemsStateFieldEvent | KeptItemsBytesFieldEvent | KeptItemsRehashFieldEvent | KeptItemsRevocationFieldEvent>;
}
export interface KeptItem {
    state: number;
    bytes: number;
    rehash?: number;
    revocation?: Uint8Array<ArrayBuffer>;
}
export declare namespace KeptItem {
    const codec: () => Codec<KeptItem>;
    interface KeptItemStateFieldEvent {
        field: '$.state';
        value: number;
    }
    interface KeptItemBytesFieldEvent {
        field: '$.bytes';
        value: number;
    }
    interface KeptItemRehashFieldEvent {
        field: '$.rehash';
        value: number;
    }
    interface KeptItemRevocationFieldEvent {
        field: '$.revocation';
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<KeptItem>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<KeptItem>): KeptItem;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<KeptItem>): Generator<KeptItemStateFieldEvent | KeptItemBytesFieldEvent | KeptItemRehashFieldEvent | KeptItemRevocationFieldEvent>;
}
export interface Drop {
    items: DropItem[];
}
export declare namespace Drop {
    const codec: () => Codec<Drop>;
    interface DropItemsCidFieldEvent {
        field: '$.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface DropItemsAuthorFieldEvent {
        field: '$.items[].author';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface DropItemsRevocationFieldEvent {
        field: '$.items[].revocation';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    function encode(obj: Partial<Drop>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Drop>): Drop;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Drop>): Generator<DropItemsCidFieldEvent | DropItemsAuthorFieldEvent | DropItemsRevocationFieldEvent>;
}
export interface DropItem {
    cid: Uint8Array<ArrayBuffer>;
    author: Uint8Array<ArrayBuffer>;
    revocation?: Uint8Array<ArrayBuffer>;
}
export declare namespace DropItem {
    const codec: () => Codec<DropItem>;
    interface DropItemCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DropItemAuthorFieldEvent {
        field: '$.author';
        value: Uint8Array<ArrayBuffer>;
    }
    interface DropItemRevocationFieldEvent {
        field: '$.revocation';
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<DropItem>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DropItem>): DropItem;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<DropItem>): Generator<DropItemCidFieldEvent | DropItemAuthorFieldEvent | DropItemRevocationFieldEvent>;
}
export interface List {
    after?: Uint8Array<ArrayBuffer>;
}
export declare namespace List {
    const codec: () => Codec<List>;
    interface ListAfterFieldEvent {
        field: '$.after';
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<List>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<List>): List;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<List>): Generator<ListAfterFieldEvent>;
}
export interface Listed {
    items: ListedItem[];
}
export declare namespace Listed {
    const codec: () => Codec<Listed>;
    interface ListedItemsCidFieldEvent {
        field: '$.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsEnvelopeFieldEvent {
        field: '$.items[].envelope';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsRevokedFieldEvent {
        field: '$.items[].revoked';
        value: boolean;
        index: number;
    }
    function encode(obj: Partial<Listed>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Listed>): Listed;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Listed>): Generator<ListedItemsCidFieldEvent | ListedItemsEnvelopeFieldEvent | ListedItemsRevokedFieldEvent>;
}
export interface ListedItem {
    cid: Uint8Array<ArrayBuffer>;
    envelope: Uint8Array<ArrayBuffer>;
    revoked: boolean;
}
export declare namespace ListedItem {
    const codec: () => Codec<ListedItem>;
    interface ListedItemCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ListedItemEnvelopeFieldEvent {
        field: '$.envelope';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ListedItemRevokedFieldEvent {
        field: '$.revoked';
        value: boolean;
    }
    function encode(obj: Partial<ListedItem>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<ListedItem>): ListedItem;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<ListedItem>): Generator<ListedItemCidFieldEvent | ListedItemEnvelopeFieldEvent | ListedItemRevokedFieldEvent>;
}
export interface Accepted {
    leaseS: number;
}
export declare namespace Accepted {
    const codec: () => Codec<Accepted>;
    interface AcceptedLeaseSFieldEvent {
        field: '$.leaseS';
        value: number;
    }
    function encode(obj: Partial<Accepted>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Accepted>): Accepted;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Accepted>): Generator<AcceptedLeaseSFieldEvent>;
}
export interface Refused {
    reason: number;
}
export declare namespace Refused {
    const codec: () => Codec<Refused>;
    interface RefusedReasonFieldEvent {
        field: '$.reason';
        value: number;
    }
    function encode(obj: Partial<Refused>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Refused>): Refused;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Refused>): Generator<RefusedReasonFieldEvent>;
}
