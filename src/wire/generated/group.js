import { decodeMessage, encodeMessage, MaxLengthError, message, streamMessage } from 'protons-runtime';
import { alloc as uint8ArrayAlloc } from 'uint8arrays/alloc';
export var GroupMessage;
(function (GroupMessage) {
    let _codec;
    GroupMessage.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.invitation != null && obj.invitation.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.invitation);
                }
                if ((obj.membership != null && obj.membership.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.membership);
                }
                if ((obj.digest != null && obj.digest.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.digest);
                }
                if (obj.removals != null && obj.removals.length > 0) {
                    for (const value of obj.removals) {
                        w.uint32(34);
                        w.bytes(value);
                    }
                }
                if ((obj.refused != null && obj.refused !== false)) {
                    w.uint32(40);
                    w.bool(obj.refused);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    invitation: uint8ArrayAlloc(0),
                    membership: uint8ArrayAlloc(0),
                    digest: uint8ArrayAlloc(0),
                    removals: [],
                    refused: false
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.invitation = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.membership = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.digest = reader.bytes();
                            break;
                        }
                        case 4: {
                            if (opts.limits?.removals != null && obj.removals.length === opts.limits.removals) {
                                throw new MaxLengthError('Decode error - repeated field "removals" had too many elements');
                            }
                            obj.removals.push(reader.bytes());
                            break;
                        }
                        case 5: {
                            obj.refused = reader.bool();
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
                    removals: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.invitation`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.membership`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.digest`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 4: {
                            if (opts.limits?.removals != null && obj.removals === opts.limits.removals) {
                                throw new MaxLengthError('Streaming decode error - repeated field "removals" had too many elements');
                            }
                            yield {
                                field: `${prefix}.removals[]`,
                                index: obj.removals,
                                value: reader.bytes()
                            };
                            obj.removals++;
                            break;
                        }
                        case 5: {
                            yield {
                                field: `${prefix}.refused`,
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
        return encodeMessage(obj, GroupMessage.codec());
    }
    GroupMessage.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, GroupMessage.codec(), opts);
    }
    GroupMessage.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, GroupMessage.codec(), opts);
    }
    GroupMessage.stream = stream;
})(GroupMessage || (GroupMessage = {}));
export var InvitationLink;
(function (InvitationLink) {
    let _codec;
    InvitationLink.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.invitation != null && obj.invitation.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.invitation);
                }
                if ((obj.secret != null && obj.secret.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.secret);
                }
                if ((obj.name != null && obj.name.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.name);
                }
                if (obj.addresses != null && obj.addresses.length > 0) {
                    for (const value of obj.addresses) {
                        w.uint32(34);
                        w.bytes(value);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    invitation: uint8ArrayAlloc(0),
                    secret: uint8ArrayAlloc(0),
                    name: uint8ArrayAlloc(0),
                    addresses: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.invitation = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.secret = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.name = reader.bytes();
                            break;
                        }
                        case 4: {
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
                                field: `${prefix}.invitation`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.secret`,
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
        return encodeMessage(obj, InvitationLink.codec());
    }
    InvitationLink.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, InvitationLink.codec(), opts);
    }
    InvitationLink.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, InvitationLink.codec(), opts);
    }
    InvitationLink.stream = stream;
})(InvitationLink || (InvitationLink = {}));
