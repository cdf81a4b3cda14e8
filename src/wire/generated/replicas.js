import { decodeMessage, encodeMessage, MaxLengthError, message, streamMessage } from 'protons-runtime';
import { alloc as uint8ArrayAlloc } from 'uint8arrays/alloc';
export var ReplicaMessage;
(function (ReplicaMessage) {
    let _codec;
    ReplicaMessage.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                obj = { ...obj };
                if (obj.listed != null) {
                    obj.list = undefined;
                    obj.kept = undefined;
                    obj.refused = undefined;
                    obj.accepted = undefined;
                    obj.drop = undefined;
                    obj.keep = undefined;
                    obj.offer = undefined;
                }
                if (obj.list != null) {
                    obj.listed = undefined;
                    obj.kept = undefined;
                    obj.refused = undefined;
                    obj.accepted = undefined;
                    obj.drop = undefined;
                    obj.keep = undefined;
                    obj.offer = undefined;
                }
                if (obj.kept != null) {
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.refused = undefined;
                    obj.accepted = undefined;
                    obj.drop = undefined;
                    obj.keep = undefined;
                    obj.offer = undefined;
                }
                if (obj.refused != null) {
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.kept = undefined;
                    obj.accepted = undefined;
                    obj.drop = undefined;
                    obj.keep = undefined;
                    obj.offer = undefined;
                }
                if (obj.accepted != null) {
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.kept = undefined;
                    obj.refused = undefined;
                    obj.drop = undefined;
                    obj.keep = undefined;
                    obj.offer = undefined;
                }
                if (obj.drop != null) {
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.kept = undefined;
                    obj.refused = undefined;
                    obj.accepted = undefined;
                    obj.keep = undefined;
                    obj.offer = undefined;
                }
                if (obj.keep != null) {
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.kept = undefined;
                    obj.refused = undefined;
                    obj.accepted = undefined;
                    obj.drop = undefined;
                    obj.offer = undefined;
                }
                if (obj.offer != null) {
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.kept = undefined;
                    obj.refused = undefined;
                    obj.accepted = undefined;
                    obj.drop = undefined;
                    obj.keep = undefined;
                }
                if (obj.offer != null) {
                    w.uint32(10);
                    Offer.codec().encode(obj.offer, w);
                }
                if (obj.keep != null) {
                    w.uint32(18);
                    Keep.codec().encode(obj.keep, w);
                }
                if (obj.drop != null) {
                    w.uint32(26);
                    Drop.codec().encode(obj.drop, w);
                }
                if (obj.accepted != null) {
                    w.uint32(34);
                    Accepted.codec().encode(obj.accepted, w);
                }
                if (obj.refused != null) {
                    w.uint32(42);
                    Refused.codec().encode(obj.refused, w);
                }
                if (obj.kept != null) {
                    w.uint32(50);
                    Kept.codec().encode(obj.kept, w);
                }
                if (obj.list != null) {
                    w.uint32(58);
                    List.codec().encode(obj.list, w);
                }
                if (obj.listed != null) {
                    w.uint32(66);
                    Listed.codec().encode(obj.listed, w);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {};
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.offer = Offer.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.offer
                            });
                            break;
                        }
                        case 2: {
                            obj.keep = Keep.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.keep
                            });
                            break;
                        }
                        case 3: {
                            obj.drop = Drop.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.drop
                            });
                            break;
                        }
                        case 4: {
                            obj.accepted = Accepted.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.accepted
                            });
                            break;
                        }
                        case 5: {
                            obj.refused = Refused.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.refused
                            });
                            break;
                        }
                        case 6: {
                            obj.kept = Kept.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.kept
                            });
                            break;
                        }
                        case 7: {
                            obj.list = List.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.list
                            });
                            break;
                        }
                        case 8: {
                            obj.listed = Listed.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.listed
                            });
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                if (obj.listed != null) {
                    delete obj.list;
                    delete obj.kept;
                    delete obj.refused;
                    delete obj.accepted;
                    delete obj.drop;
                    delete obj.keep;
                    delete obj.offer;
                }
                if (obj.list != null) {
                    delete obj.listed;
                    delete obj.kept;
                    delete obj.refused;
                    delete obj.accepted;
                    delete obj.drop;
                    delete obj.keep;
                    delete obj.offer;
                }
                if (obj.kept != null) {
                    delete obj.listed;
                    delete obj.list;
                    delete obj.refused;
                    delete obj.accepted;
                    delete obj.drop;
                    delete obj.keep;
                    delete obj.offer;
                }
                if (obj.refused != null) {
                    delete obj.listed;
                    delete obj.list;
                    delete obj.kept;
                    delete obj.accepted;
                    delete obj.drop;
                    delete obj.keep;
                    delete obj.offer;
                }
                if (obj.accepted != null) {
                    delete obj.listed;
                    delete obj.list;
                    delete obj.kept;
                    delete obj.refused;
                    delete obj.drop;
                    delete obj.keep;
                    delete obj.offer;
                }
                if (obj.drop != null) {
                    delete obj.listed;
                    delete obj.list;
                    delete obj.kept;
                    delete obj.refused;
                    delete obj.accepted;
                    delete obj.keep;
                    delete obj.offer;
                }
                if (obj.keep != null) {
                    delete obj.listed;
                    delete obj.list;
                    delete obj.kept;
                    delete obj.refused;
                    delete obj.accepted;
                    delete obj.drop;
                    delete obj.offer;
                }
                if (obj.offer != null) {
                    delete obj.listed;
                    delete obj.list;
                    delete obj.kept;
                    delete obj.refused;
                    delete obj.accepted;
                    delete obj.drop;
                    delete obj.keep;
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield* Offer.codec().stream(reader, reader.uint32(), `${prefix}.offer`, {
                                limits: opts.limits?.offer
                            });
                            break;
                        }
                        case 2: {
                            yield* Keep.codec().stream(reader, reader.uint32(), `${prefix}.keep`, {
                                limits: opts.limits?.keep
                            });
                            break;
                        }
                        case 3: {
                            yield* Drop.codec().stream(reader, reader.uint32(), `${prefix}.drop`, {
                                limits: opts.limits?.drop
                            });
                            break;
                        }
                        case 4: {
                            yield* Accepted.codec().stream(reader, reader.uint32(), `${prefix}.accepted`, {
                                limits: opts.limits?.accepted
                            });
                            break;
                        }
                        case 5: {
                            yield* Refused.codec().stream(reader, reader.uint32(), `${prefix}.refused`, {
                                limits: opts.limits?.refused
                            });
                            break;
                        }
                        case 6: {
                            yield* Kept.codec().stream(reader, reader.uint32(), `${prefix}.kept`, {
                                limits: opts.limits?.kept
                            });
                            break;
                        }
                        case 7: {
                            yield* List.codec().stream(reader, reader.uint32(), `${prefix}.list`, {
                                limits: opts.limits?.list
                            });
                            break;
                        }
                        case 8: {
                            yield* Listed.codec().stream(reader, reader.uint32(), `${prefix}.listed`, {
                                limits: opts.limits?.listed
                            });
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, ReplicaMessage.codec());
    }
    ReplicaMessage.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, ReplicaMessage.codec(), opts);
    }
    ReplicaMessage.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, ReplicaMessage.codec(), opts);
    }
    ReplicaMessage.stream = stream;
})(ReplicaMessage || (ReplicaMessage = {}));
export var Order;
(function (Order) {
    let _codec;
    Order.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.author != null && obj.author.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.author);
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.cid);
                }
                if ((obj.name != null && obj.name.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.name);
                }
                if ((obj.size != null && obj.size !== 0)) {
                    w.uint32(32);
                    w.uint64Number(obj.size);
                }
                if ((obj.copies != null && obj.copies !== 0)) {
                    w.uint32(40);
                    w.uint32(obj.copies);
                }
                if ((obj.salt != null && obj.salt.byteLength > 0)) {
                    w.uint32(50);
                    w.bytes(obj.salt);
                }
                if (obj.issuedAt != null) {
                    w.uint32(56);
                    w.uint64Number(obj.issuedAt);
                }
                if (obj.origins != null && obj.origins.length > 0) {
                    for (const value of obj.origins) {
                        w.uint32(66);
                        Origin.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    author: uint8ArrayAlloc(0),
                    cid: uint8ArrayAlloc(0),
                    name: uint8ArrayAlloc(0),
                    size: 0,
                    copies: 0,
                    salt: uint8ArrayAlloc(0),
                    origins: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.author = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.cid = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.name = reader.bytes();
                            break;
                        }
                        case 4: {
                            obj.size = reader.uint64Number();
                            break;
                        }
                        case 5: {
                            obj.copies = reader.uint32();
                            break;
                        }
                        case 6: {
                            obj.salt = reader.bytes();
                            break;
                        }
                        case 7: {
                            obj.issuedAt = reader.uint64Number();
                            break;
                        }
                        case 8: {
                            if (opts.limits?.origins != null && obj.origins.length === opts.limits.origins) {
                                throw new MaxLengthError('Decode error - repeated field "origins" had too many elements');
                            }
                            obj.origins.push(Origin.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.origins$
                            }));
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    origins: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.author`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.cid`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.name`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.size`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 5: {
                            yield {
                                field: `${prefix}.copies`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 6: {
                            yield {
                                field: `${prefix}.salt`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 7: {
                            yield {
                                field: `${prefix}.issuedAt`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 8: {
                            if (opts.limits?.origins != null && obj.origins === opts.limits.origins) {
                                throw new MaxLengthError('Streaming decode error - repeated field "origins" had too many elements');
                            }
                            for (const evt of Origin.codec().stream(reader, reader.uint32(), `${prefix}.origins[]`, {
                                limits: opts.limits?.origins$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.origins
                                };
                            }
                            obj.origins++;
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Order.codec());
    }
    Order.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Order.codec(), opts);
    }
    Order.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Order.codec(), opts);
    }
    Order.stream = stream;
})(Order || (Order = {}));
export var Origin;
(function (Origin) {
    let _codec;
    Origin.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.pathId != null && obj.pathId.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.pathId);
                }
                if ((obj.name != null && obj.name.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.name);
                }
                if ((obj.putAt != null && obj.putAt !== 0)) {
                    w.uint32(24);
                    w.uint64Number(obj.putAt);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    pathId: uint8ArrayAlloc(0),
                    name: uint8ArrayAlloc(0),
                    putAt: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.pathId = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.name = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.putAt = reader.uint64Number();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.pathId`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.name`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.putAt`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Origin.codec());
    }
    Origin.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Origin.codec(), opts);
    }
    Origin.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Origin.codec(), opts);
    }
    Origin.stream = stream;
})(Origin || (Origin = {}));
export var Revocation;
(function (Revocation) {
    let _codec;
    Revocation.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.author != null && obj.author.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.author);
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.cid);
                }
                if ((obj.issuedAt != null && obj.issuedAt !== 0)) {
                    w.uint32(24);
                    w.uint64Number(obj.issuedAt);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    author: uint8ArrayAlloc(0),
                    cid: uint8ArrayAlloc(0),
                    issuedAt: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.author = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.cid = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.issuedAt = reader.uint64Number();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.author`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.cid`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.issuedAt`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Revocation.codec());
    }
    Revocation.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Revocation.codec(), opts);
    }
    Revocation.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Revocation.codec(), opts);
    }
    Revocation.stream = stream;
})(Revocation || (Revocation = {}));
export var Offer;
(function (Offer) {
    let _codec;
    Offer.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.order != null && obj.order.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.order);
                }
                if (obj.holders != null && obj.holders.length > 0) {
                    for (const value of obj.holders) {
                        w.uint32(18);
                        Holder.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    order: uint8ArrayAlloc(0),
                    holders: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.order = reader.bytes();
                            break;
                        }
                        case 2: {
                            if (opts.limits?.holders != null && obj.holders.length === opts.limits.holders) {
                                throw new MaxLengthError('Decode error - repeated field "holders" had too many elements');
                            }
                            obj.holders.push(Holder.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.holders$
                            }));
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    holders: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.order`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            if (opts.limits?.holders != null && obj.holders === opts.limits.holders) {
                                throw new MaxLengthError('Streaming decode error - repeated field "holders" had too many elements');
                            }
                            for (const evt of Holder.codec().stream(reader, reader.uint32(), `${prefix}.holders[]`, {
                                limits: opts.limits?.holders$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.holders
                                };
                            }
                            obj.holders++;
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Offer.codec());
    }
    Offer.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Offer.codec(), opts);
    }
    Offer.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Offer.codec(), opts);
    }
    Offer.stream = stream;
})(Offer || (Offer = {}));
export var Holder;
(function (Holder) {
    let _codec;
    Holder.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.peer != null && obj.peer.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.peer);
                }
                if (obj.addresses != null && obj.addresses.length > 0) {
                    for (const value of obj.addresses) {
                        w.uint32(18);
                        w.bytes(value);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    peer: uint8ArrayAlloc(0),
                    addresses: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.peer = reader.bytes();
                            break;
                        }
                        case 2: {
                            if (opts.limits?.addresses != null && obj.addresses.length === opts.limits.addresses) {
                                throw new MaxLengthError('Decode error - repeated field "addresses" had too many elements');
                            }
                            obj.addresses.push(reader.bytes());
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    addresses: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.peer`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            if (opts.limits?.addresses != null && obj.addresses === opts.limits.addresses) {
                                throw new MaxLengthError('Streaming decode error - repeated field "addresses" had too many elements');
                            }
                            yield {
                                field: `${prefix}.addresses[]`,
                                index: obj.addresses,
                                value: reader.bytes()
                            };
                            obj.addresses++;
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Holder.codec());
    }
    Holder.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Holder.codec(), opts);
    }
    Holder.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Holder.codec(), opts);
    }
    Holder.stream = stream;
})(Holder || (Holder = {}));
export var Keep;
(function (Keep) {
    let _codec;
    Keep.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.items != null && obj.items.length > 0) {
                    for (const value of obj.items) {
                        w.uint32(10);
                        KeepItem.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    items: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items.length === opts.limits.items) {
                                throw new MaxLengthError('Decode error - repeated field "items" had too many elements');
                            }
                            obj.items.push(KeepItem.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.items$
                            }));
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    items: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items === opts.limits.items) {
                                throw new MaxLengthError('Streaming decode error - repeated field "items" had too many elements');
                            }
                            for (const evt of KeepItem.codec().stream(reader, reader.uint32(), `${prefix}.items[]`, {
                                limits: opts.limits?.items$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.items
                                };
                            }
                            obj.items++;
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Keep.codec());
    }
    Keep.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Keep.codec(), opts);
    }
    Keep.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Keep.codec(), opts);
    }
    Keep.stream = stream;
})(Keep || (Keep = {}));
export var KeepItem;
(function (KeepItem) {
    let _codec;
    KeepItem.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.cid);
                }
                if ((obj.author != null && obj.author.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.author);
                }
                if ((obj.renew != null && obj.renew !== false)) {
                    w.uint32(24);
                    w.bool(obj.renew);
                }
                if (obj.holders != null && obj.holders.length > 0) {
                    for (const value of obj.holders) {
                        w.uint32(34);
                        Holder.codec().encode(value, w);
                    }
                }
                if (obj.rehash != null) {
                    w.uint32(40);
                    w.bool(obj.rehash);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    cid: uint8ArrayAlloc(0),
                    author: uint8ArrayAlloc(0),
                    renew: false,
                    holders: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.cid = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.author = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.renew = reader.bool();
                            break;
                        }
                        case 4: {
                            if (opts.limits?.holders != null && obj.holders.length === opts.limits.holders) {
                                throw new MaxLengthError('Decode error - repeated field "holders" had too many elements');
                            }
                            obj.holders.push(Holder.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.holders$
                            }));
                            break;
                        }
                        case 5: {
                            obj.rehash = reader.bool();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    holders: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.cid`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.author`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.renew`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 4: {
                            if (opts.limits?.holders != null && obj.holders === opts.limits.holders) {
                                throw new MaxLengthError('Streaming decode error - repeated field "holders" had too many elements');
                            }
                            for (const evt of Holder.codec().stream(reader, reader.uint32(), `${prefix}.holders[]`, {
                                limits: opts.limits?.holders$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.holders
                                };
                            }
                            obj.holders++;
                            break;
                        }
                        case 5: {
                            yield {
                                field: `${prefix}.rehash`,
                                value: reader.bool()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, KeepItem.codec());
    }
    KeepItem.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, KeepItem.codec(), opts);
    }
    KeepItem.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, KeepItem.codec(), opts);
    }
    KeepItem.stream = stream;
})(KeepItem || (KeepItem = {}));
export var Kept;
(function (Kept) {
    let _codec;
    Kept.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.items != null && obj.items.length > 0) {
                    for (const value of obj.items) {
                        w.uint32(10);
                        KeptItem.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    items: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items.length === opts.limits.items) {
                                throw new MaxLengthError('Decode error - repeated field "items" had too many elements');
                            }
                            obj.items.push(KeptItem.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.items$
                            }));
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    items: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items === opts.limits.items) {
                                throw new MaxLengthError('Streaming decode error - repeated field "items" had too many elements');
                            }
                            for (const evt of KeptItem.codec().stream(reader, reader.uint32(), `${prefix}.items[]`, {
                                limits: opts.limits?.items$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.items
                                };
                            }
                            obj.items++;
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Kept.codec());
    }
    Kept.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Kept.codec(), opts);
    }
    Kept.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Kept.codec(), opts);
    }
    Kept.stream = stream;
})(Kept || (Kept = {}));
export var KeptItem;
(function (KeptItem) {
    let _codec;
    KeptItem.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.state != null && obj.state !== 0)) {
                    w.uint32(8);
                    w.uint32(obj.state);
                }
                if ((obj.bytes != null && obj.bytes !== 0)) {
                    w.uint32(16);
                    w.uint64Number(obj.bytes);
                }
                if (obj.rehash != null) {
                    w.uint32(24);
                    w.uint32(obj.rehash);
                }
                if (obj.revocation != null) {
                    w.uint32(34);
                    w.bytes(obj.revocation);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    state: 0,
                    bytes: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.state = reader.uint32();
                            break;
                        }
                        case 2: {
                            obj.bytes = reader.uint64Number();
                            break;
                        }
                        case 3: {
                            obj.rehash = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.revocation = reader.bytes();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.state`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.bytes`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.rehash`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.revocation`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, KeptItem.codec());
    }
    KeptItem.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, KeptItem.codec(), opts);
    }
    KeptItem.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, KeptItem.codec(), opts);
    }
    KeptItem.stream = stream;
})(KeptItem || (KeptItem = {}));
export var Drop;
(function (Drop) {
    let _codec;
    Drop.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.items != null && obj.items.length > 0) {
                    for (const value of obj.items) {
                        w.uint32(10);
                        DropItem.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    items: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items.length === opts.limits.items) {
                                throw new MaxLengthError('Decode error - repeated field "items" had too many elements');
                            }
                            obj.items.push(DropItem.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.items$
                            }));
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    items: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items === opts.limits.items) {
                                throw new MaxLengthError('Streaming decode error - repeated field "items" had too many elements');
                            }
                            for (const evt of DropItem.codec().stream(reader, reader.uint32(), `${prefix}.items[]`, {
                                limits: opts.limits?.items$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.items
                                };
                            }
                            obj.items++;
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Drop.codec());
    }
    Drop.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Drop.codec(), opts);
    }
    Drop.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Drop.codec(), opts);
    }
    Drop.stream = stream;
})(Drop || (Drop = {}));
export var DropItem;
(function (DropItem) {
    let _codec;
    DropItem.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.cid);
                }
                if ((obj.author != null && obj.author.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.author);
                }
                if (obj.revocation != null) {
                    w.uint32(26);
                    w.bytes(obj.revocation);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    cid: uint8ArrayAlloc(0),
                    author: uint8ArrayAlloc(0)
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.cid = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.author = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.revocation = reader.bytes();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.cid`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.author`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.revocation`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, DropItem.codec());
    }
    DropItem.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, DropItem.codec(), opts);
    }
    DropItem.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, DropItem.codec(), opts);
    }
    DropItem.stream = stream;
})(DropItem || (DropItem = {}));
export var List;
(function (List) {
    let _codec;
    List.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.after != null) {
                    w.uint32(10);
                    w.bytes(obj.after);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {};
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.after = reader.bytes();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.after`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, List.codec());
    }
    List.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, List.codec(), opts);
    }
    List.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, List.codec(), opts);
    }
    List.stream = stream;
})(List || (List = {}));
export var Listed;
(function (Listed) {
    let _codec;
    Listed.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.items != null && obj.items.length > 0) {
                    for (const value of obj.items) {
                        w.uint32(10);
                        ListedItem.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    items: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items.length === opts.limits.items) {
                                throw new MaxLengthError('Decode error - repeated field "items" had too many elements');
                            }
                            obj.items.push(ListedItem.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.items$
                            }));
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const obj = {
                    items: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items === opts.limits.items) {
                                throw new MaxLengthError('Streaming decode error - repeated field "items" had too many elements');
                            }
                            for (const evt of ListedItem.codec().stream(reader, reader.uint32(), `${prefix}.items[]`, {
                                limits: opts.limits?.items$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.items
                                };
                            }
                            obj.items++;
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Listed.codec());
    }
    Listed.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Listed.codec(), opts);
    }
    Listed.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Listed.codec(), opts);
    }
    Listed.stream = stream;
})(Listed || (Listed = {}));
export var ListedItem;
(function (ListedItem) {
    let _codec;
    ListedItem.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.cid);
                }
                if ((obj.envelope != null && obj.envelope.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.envelope);
                }
                if ((obj.revoked != null && obj.revoked !== false)) {
                    w.uint32(24);
                    w.bool(obj.revoked);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    cid: uint8ArrayAlloc(0),
                    envelope: uint8ArrayAlloc(0),
                    revoked: false
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.cid = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.envelope = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.revoked = reader.bool();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.cid`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.envelope`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.revoked`,
                                value: reader.bool()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, ListedItem.codec());
    }
    ListedItem.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, ListedItem.codec(), opts);
    }
    ListedItem.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, ListedItem.codec(), opts);
    }
    ListedItem.stream = stream;
})(ListedItem || (ListedItem = {}));
export var Accepted;
(function (Accepted) {
    let _codec;
    Accepted.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.leaseS != null && obj.leaseS !== 0)) {
                    w.uint32(8);
                    w.uint32(obj.leaseS);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    leaseS: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.leaseS = reader.uint32();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.leaseS`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Accepted.codec());
    }
    Accepted.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Accepted.codec(), opts);
    }
    Accepted.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Accepted.codec(), opts);
    }
    Accepted.stream = stream;
})(Accepted || (Accepted = {}));
export var Refused;
(function (Refused) {
    let _codec;
    Refused.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.reason != null && obj.reason !== 0)) {
                    w.uint32(8);
                    w.uint32(obj.reason);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    reason: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.reason = reader.uint32();
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.reason`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
            });
        }
        return _codec;
    };
    function encode(obj) {
        return encodeMessage(obj, Refused.codec());
    }
    Refused.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Refused.codec(), opts);
    }
    Refused.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Refused.codec(), opts);
    }
    Refused.stream = stream;
})(Refused || (Refused = {}));
