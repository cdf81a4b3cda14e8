import { decodeMessage, encodeMessage, MaxLengthError, message, streamMessage } from 'protons-runtime';
import { alloc as uint8ArrayAlloc } from 'uint8arrays/alloc';
export var DirectMessage;
(function (DirectMessage) {
    let _codec;
    DirectMessage.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                obj = { ...obj };
                if (obj.declined != null) {
                    obj.answer = undefined;
                    obj.offer = undefined;
                }
                if (obj.answer != null) {
                    obj.declined = undefined;
                    obj.offer = undefined;
                }
                if (obj.offer != null) {
                    obj.declined = undefined;
                    obj.answer = undefined;
                }
                if (obj.offer != null) {
                    w.uint32(10);
                    End.codec().encode(obj.offer, w);
                }
                if (obj.answer != null) {
                    w.uint32(18);
                    End.codec().encode(obj.answer, w);
                }
                if (obj.declined != null) {
                    w.uint32(26);
                    Declined.codec().encode(obj.declined, w);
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
                            obj.offer = End.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.offer
                            });
                            break;
                        }
                        case 2: {
                            obj.answer = End.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.answer
                            });
                            break;
                        }
                        case 3: {
                            obj.declined = Declined.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.declined
                            });
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                if (obj.declined != null) {
                    delete obj.answer;
                    delete obj.offer;
                }
                if (obj.answer != null) {
                    delete obj.declined;
                    delete obj.offer;
                }
                if (obj.offer != null) {
                    delete obj.declined;
                    delete obj.answer;
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield* End.codec().stream(reader, reader.uint32(), `${prefix}.offer`, {
                                limits: opts.limits?.offer
                            });
                            break;
                        }
                        case 2: {
                            yield* End.codec().stream(reader, reader.uint32(), `${prefix}.answer`, {
                                limits: opts.limits?.answer
                            });
                            break;
                        }
                        case 3: {
                            yield* Declined.codec().stream(reader, reader.uint32(), `${prefix}.declined`, {
                                limits: opts.limits?.declined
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
        return encodeMessage(obj, DirectMessage.codec());
    }
    DirectMessage.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, DirectMessage.codec(), opts);
    }
    DirectMessage.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, DirectMessage.codec(), opts);
    }
    DirectMessage.stream = stream;
})(DirectMessage || (DirectMessage = {}));
export var End;
(function (End) {
    let _codec;
    End.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.ufrag != null && obj.ufrag.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.ufrag);
                }
                if ((obj.password != null && obj.password.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.password);
                }
                if ((obj.fingerprint != null && obj.fingerprint.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.fingerprint);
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
                    ufrag: uint8ArrayAlloc(0),
                    password: uint8ArrayAlloc(0),
                    fingerprint: uint8ArrayAlloc(0),
                    addresses: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.ufrag = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.password = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.fingerprint = reader.bytes();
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
                                field: `${prefix}.ufrag`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.password`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.fingerprint`,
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
        return encodeMessage(obj, End.codec());
    }
    End.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, End.codec(), opts);
    }
    End.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, End.codec(), opts);
    }
    End.stream = stream;
})(End || (End = {}));
export var Declined;
(function (Declined) {
    let _codec;
    Declined.codec = () => {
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
        return encodeMessage(obj, Declined.codec());
    }
    Declined.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Declined.codec(), opts);
    }
    Declined.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Declined.codec(), opts);
    }
    Declined.stream = stream;
})(Declined || (Declined = {}));
export var PunchMessage;
(function (PunchMessage) {
    let _codec;
    PunchMessage.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                obj = { ...obj };
                if (obj.declined != null) {
                    obj.answer = undefined;
                    obj.offer = undefined;
                }
                if (obj.answer != null) {
                    obj.declined = undefined;
                    obj.offer = undefined;
                }
                if (obj.offer != null) {
                    obj.declined = undefined;
                    obj.answer = undefined;
                }
                if (obj.offer != null) {
                    w.uint32(10);
                    PunchEnd.codec().encode(obj.offer, w);
                }
                if (obj.answer != null) {
                    w.uint32(18);
                    PunchEnd.codec().encode(obj.answer, w);
                }
                if (obj.declined != null) {
                    w.uint32(26);
                    Declined.codec().encode(obj.declined, w);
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
                            obj.offer = PunchEnd.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.offer
                            });
                            break;
                        }
                        case 2: {
                            obj.answer = PunchEnd.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.answer
                            });
                            break;
                        }
                        case 3: {
                            obj.declined = Declined.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.declined
                            });
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                if (obj.declined != null) {
                    delete obj.answer;
                    delete obj.offer;
                }
                if (obj.answer != null) {
                    delete obj.declined;
                    delete obj.offer;
                }
                if (obj.offer != null) {
                    delete obj.declined;
                    delete obj.answer;
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield* PunchEnd.codec().stream(reader, reader.uint32(), `${prefix}.offer`, {
                                limits: opts.limits?.offer
                            });
                            break;
                        }
                        case 2: {
                            yield* PunchEnd.codec().stream(reader, reader.uint32(), `${prefix}.answer`, {
                                limits: opts.limits?.answer
                            });
                            break;
                        }
                        case 3: {
                            yield* Declined.codec().stream(reader, reader.uint32(), `${prefix}.declined`, {
                                limits: opts.limits?.declined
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
        return encodeMessage(obj, PunchMessage.codec());
    }
    PunchMessage.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, PunchMessage.codec(), opts);
    }
    PunchMessage.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, PunchMessage.codec(), opts);
    }
    PunchMessage.stream = stream;
})(PunchMessage || (PunchMessage = {}));
export var PunchEnd;
(function (PunchEnd) {
    let _codec;
    PunchEnd.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.address != null && obj.address.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.address);
                }
                if ((obj.randomPorts != null && obj.randomPorts !== false)) {
                    w.uint32(16);
                    w.bool(obj.randomPorts);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    address: uint8ArrayAlloc(0),
                    randomPorts: false
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.address = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.randomPorts = reader.bool();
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
                                field: `${prefix}.address`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.randomPorts`,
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
        return encodeMessage(obj, PunchEnd.codec());
    }
    PunchEnd.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, PunchEnd.codec(), opts);
    }
    PunchEnd.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, PunchEnd.codec(), opts);
    }
    PunchEnd.stream = stream;
})(PunchEnd || (PunchEnd = {}));
