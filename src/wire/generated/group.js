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
                if ((obj.rendezvousSecret != null && obj.rendezvousSecret.byteLength > 0)) {
                    w.uint32(42);
                    w.bytes(obj.rendezvousSecret);
                }
                if (obj.rendezvousNodes != null && obj.rendezvousNodes.length > 0) {
                    for (const value of obj.rendezvousNodes) {
                        w.uint32(50);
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
                    addresses: [],
                    rendezvousSecret: uint8ArrayAlloc(0),
                    rendezvousNodes: []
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
                        case 5: {
                            obj.rendezvousSecret = reader.bytes();
                            break;
                        }
                        case 6: {
                            if (opts.limits?.rendezvousNodes != null && obj.rendezvousNodes.length === opts.limits.rendezvousNodes) {
                                throw new MaxLengthError('Decode error - repeated field "rendezvousNodes" had too many elements');
                            }
                            obj.rendezvousNodes.push(reader.bytes());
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
                    addresses: 0,
                    rendezvousNodes: 0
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
                        case 5: {
                            yield {
                                field: `${prefix}.rendezvousSecret`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 6: {
                            if (opts.limits?.rendezvousNodes != null && obj.rendezvousNodes === opts.limits.rendezvousNodes) {
                                throw new MaxLengthError('Streaming decode error - repeated field "rendezvousNodes" had too many elements');
                            }
                            yield {
                                field: `${prefix}.rendezvousNodes[]`,
                                index: obj.rendezvousNodes,
                                value: reader.bytes()
                            };
                            obj.rendezvousNodes++;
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
export var InternetOption;
(function (InternetOption) {
    let _codec;
    InternetOption.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.seq != null && obj.seq !== 0)) {
                    w.uint32(8);
                    w.uint64Number(obj.seq);
                }
                if ((obj.on != null && obj.on !== false)) {
                    w.uint32(16);
                    w.bool(obj.on);
                }
                if ((obj.secret != null && obj.secret.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.secret);
                }
                if (obj.nodes != null && obj.nodes.length > 0) {
                    for (const value of obj.nodes) {
                        w.uint32(34);
                        w.bytes(value);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    seq: 0,
                    on: false,
                    secret: uint8ArrayAlloc(0),
                    nodes: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.seq = reader.uint64Number();
                            break;
                        }
                        case 2: {
                            obj.on = reader.bool();
                            break;
                        }
                        case 3: {
                            obj.secret = reader.bytes();
                            break;
                        }
                        case 4: {
                            if (opts.limits?.nodes != null && obj.nodes.length === opts.limits.nodes) {
                                throw new MaxLengthError('Decode error - repeated field "nodes" had too many elements');
                            }
                            obj.nodes.push(reader.bytes());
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
                    nodes: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.seq`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.on`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.secret`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 4: {
                            if (opts.limits?.nodes != null && obj.nodes === opts.limits.nodes) {
                                throw new MaxLengthError('Streaming decode error - repeated field "nodes" had too many elements');
                            }
                            yield {
                                field: `${prefix}.nodes[]`,
                                index: obj.nodes,
                                value: reader.bytes()
                            };
                            obj.nodes++;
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
        return encodeMessage(obj, InternetOption.codec());
    }
    InternetOption.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, InternetOption.codec(), opts);
    }
    InternetOption.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, InternetOption.codec(), opts);
    }
    InternetOption.stream = stream;
})(InternetOption || (InternetOption = {}));
export var DeviceRecord;
(function (DeviceRecord) {
    let _codec;
    DeviceRecord.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.seq != null && obj.seq !== 0)) {
                    w.uint32(8);
                    w.uint64Number(obj.seq);
                }
                if ((obj.nickname != null && obj.nickname.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.nickname);
                }
                if ((obj.invitation != null && obj.invitation.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.invitation);
                }
                if ((obj.membership != null && obj.membership.byteLength > 0)) {
                    w.uint32(34);
                    w.bytes(obj.membership);
                }
                if (obj.addresses != null && obj.addresses.length > 0) {
                    for (const value of obj.addresses) {
                        w.uint32(42);
                        w.bytes(value);
                    }
                }
                if ((obj.dhtKey != null && obj.dhtKey.byteLength > 0)) {
                    w.uint32(50);
                    w.bytes(obj.dhtKey);
                }
                if (obj.folders != null && obj.folders.length > 0) {
                    for (const value of obj.folders) {
                        w.uint32(58);
                        FolderPointer.codec().encode(value, w);
                    }
                }
                if ((obj.hasLeft != null && obj.hasLeft !== false)) {
                    w.uint32(64);
                    w.bool(obj.hasLeft);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    seq: 0,
                    nickname: uint8ArrayAlloc(0),
                    invitation: uint8ArrayAlloc(0),
                    membership: uint8ArrayAlloc(0),
                    addresses: [],
                    dhtKey: uint8ArrayAlloc(0),
                    folders: [],
                    hasLeft: false
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.seq = reader.uint64Number();
                            break;
                        }
                        case 2: {
                            obj.nickname = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.invitation = reader.bytes();
                            break;
                        }
                        case 4: {
                            obj.membership = reader.bytes();
                            break;
                        }
                        case 5: {
                            if (opts.limits?.addresses != null && obj.addresses.length === opts.limits.addresses) {
                                throw new MaxLengthError('Decode error - repeated field "addresses" had too many elements');
                            }
                            obj.addresses.push(reader.bytes());
                            break;
                        }
                        case 6: {
                            obj.dhtKey = reader.bytes();
                            break;
                        }
                        case 7: {
                            if (opts.limits?.folders != null && obj.folders.length === opts.limits.folders) {
                                throw new MaxLengthError('Decode error - repeated field "folders" had too many elements');
                            }
                            obj.folders.push(FolderPointer.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.folders$
                            }));
                            break;
                        }
                        case 8: {
                            obj.hasLeft = reader.bool();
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
                    addresses: 0,
                    folders: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.seq`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.nickname`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.invitation`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.membership`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 5: {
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
                        case 6: {
                            yield {
                                field: `${prefix}.dhtKey`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 7: {
                            if (opts.limits?.folders != null && obj.folders === opts.limits.folders) {
                                throw new MaxLengthError('Streaming decode error - repeated field "folders" had too many elements');
                            }
                            for (const evt of FolderPointer.codec().stream(reader, reader.uint32(), `${prefix}.folders[]`, {
                                limits: opts.limits?.folders$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.folders
                                };
                            }
                            obj.folders++;
                            break;
                        }
                        case 8: {
                            yield {
                                field: `${prefix}.hasLeft`,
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
        return encodeMessage(obj, DeviceRecord.codec());
    }
    DeviceRecord.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, DeviceRecord.codec(), opts);
    }
    DeviceRecord.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, DeviceRecord.codec(), opts);
    }
    DeviceRecord.stream = stream;
})(DeviceRecord || (DeviceRecord = {}));
export var FolderPointer;
(function (FolderPointer) {
    let _codec;
    FolderPointer.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.announcement != null && obj.announcement.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.announcement);
                }
                if ((obj.share != null && obj.share.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.share);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    announcement: uint8ArrayAlloc(0),
                    share: uint8ArrayAlloc(0)
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.announcement = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.share = reader.bytes();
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
                                field: `${prefix}.announcement`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.share`,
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
        return encodeMessage(obj, FolderPointer.codec());
    }
    FolderPointer.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, FolderPointer.codec(), opts);
    }
    FolderPointer.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, FolderPointer.codec(), opts);
    }
    FolderPointer.stream = stream;
})(FolderPointer || (FolderPointer = {}));
export var FolderAnnouncement;
(function (FolderAnnouncement) {
    let _codec;
    FolderAnnouncement.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.nonce != null && obj.nonce.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.nonce);
                }
                if ((obj.name != null && obj.name.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.name);
                }
                if ((obj.inbox != null && obj.inbox !== false)) {
                    w.uint32(24);
                    w.bool(obj.inbox);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    nonce: uint8ArrayAlloc(0),
                    name: uint8ArrayAlloc(0),
                    inbox: false
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.nonce = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.name = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.inbox = reader.bool();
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
                                field: `${prefix}.nonce`,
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
                                field: `${prefix}.inbox`,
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
        return encodeMessage(obj, FolderAnnouncement.codec());
    }
    FolderAnnouncement.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, FolderAnnouncement.codec(), opts);
    }
    FolderAnnouncement.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, FolderAnnouncement.codec(), opts);
    }
    FolderAnnouncement.stream = stream;
})(FolderAnnouncement || (FolderAnnouncement = {}));
export var MembersMessage;
(function (MembersMessage) {
    let _codec;
    MembersMessage.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.states != null && obj.states.length > 0) {
                    for (const value of obj.states) {
                        w.uint32(10);
                        DeviceState.codec().encode(value, w);
                    }
                }
                if (obj.records != null && obj.records.length > 0) {
                    for (const value of obj.records) {
                        w.uint32(18);
                        w.bytes(value);
                    }
                }
                if ((obj.internet != null && obj.internet.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.internet);
                }
                if (obj.wanted != null && obj.wanted.length > 0) {
                    for (const value of obj.wanted) {
                        w.uint32(34);
                        w.bytes(value);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    states: [],
                    records: [],
                    internet: uint8ArrayAlloc(0),
                    wanted: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.states != null && obj.states.length === opts.limits.states) {
                                throw new MaxLengthError('Decode error - repeated field "states" had too many elements');
                            }
                            obj.states.push(DeviceState.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.states$
                            }));
                            break;
                        }
                        case 2: {
                            if (opts.limits?.records != null && obj.records.length === opts.limits.records) {
                                throw new MaxLengthError('Decode error - repeated field "records" had too many elements');
                            }
                            obj.records.push(reader.bytes());
                            break;
                        }
                        case 3: {
                            obj.internet = reader.bytes();
                            break;
                        }
                        case 4: {
                            if (opts.limits?.wanted != null && obj.wanted.length === opts.limits.wanted) {
                                throw new MaxLengthError('Decode error - repeated field "wanted" had too many elements');
                            }
                            obj.wanted.push(reader.bytes());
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
                    states: 0,
                    records: 0,
                    wanted: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.states != null && obj.states === opts.limits.states) {
                                throw new MaxLengthError('Streaming decode error - repeated field "states" had too many elements');
                            }
                            for (const evt of DeviceState.codec().stream(reader, reader.uint32(), `${prefix}.states[]`, {
                                limits: opts.limits?.states$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.states
                                };
                            }
                            obj.states++;
                            break;
                        }
                        case 2: {
                            if (opts.limits?.records != null && obj.records === opts.limits.records) {
                                throw new MaxLengthError('Streaming decode error - repeated field "records" had too many elements');
                            }
                            yield {
                                field: `${prefix}.records[]`,
                                index: obj.records,
                                value: reader.bytes()
                            };
                            obj.records++;
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.internet`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 4: {
                            if (opts.limits?.wanted != null && obj.wanted === opts.limits.wanted) {
                                throw new MaxLengthError('Streaming decode error - repeated field "wanted" had too many elements');
                            }
                            yield {
                                field: `${prefix}.wanted[]`,
                                index: obj.wanted,
                                value: reader.bytes()
                            };
                            obj.wanted++;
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
        return encodeMessage(obj, MembersMessage.codec());
    }
    MembersMessage.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, MembersMessage.codec(), opts);
    }
    MembersMessage.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, MembersMessage.codec(), opts);
    }
    MembersMessage.stream = stream;
})(MembersMessage || (MembersMessage = {}));
export var DeviceState;
(function (DeviceState) {
    let _codec;
    DeviceState.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.peer != null && obj.peer.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.peer);
                }
                if ((obj.seq != null && obj.seq !== 0)) {
                    w.uint32(16);
                    w.uint64Number(obj.seq);
                }
                if ((obj.hops != null && obj.hops !== 0)) {
                    w.uint32(24);
                    w.uint32(obj.hops);
                }
                if ((obj.seenS != null && obj.seenS !== 0)) {
                    w.uint32(32);
                    w.uint32(obj.seenS);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    peer: uint8ArrayAlloc(0),
                    seq: 0,
                    hops: 0,
                    seenS: 0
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
                            obj.seq = reader.uint64Number();
                            break;
                        }
                        case 3: {
                            obj.hops = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.seenS = reader.uint32();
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
                                field: `${prefix}.peer`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.seq`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.hops`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.seenS`,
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
        return encodeMessage(obj, DeviceState.codec());
    }
    DeviceState.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, DeviceState.codec(), opts);
    }
    DeviceState.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, DeviceState.codec(), opts);
    }
    DeviceState.stream = stream;
})(DeviceState || (DeviceState = {}));
