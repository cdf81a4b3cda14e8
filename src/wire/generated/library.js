/* eslint-disable require-yield */
import { decodeMessage, encodeMessage, MaxLengthError, message, streamMessage } from 'protons-runtime';
import { alloc as uint8ArrayAlloc } from 'uint8arrays/alloc';
export var LibraryMessage;
(function (LibraryMessage) {
    let _codec;
    LibraryMessage.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                obj = { ...obj };
                if (obj.thumbnail != null) {
                    obj.getThumbnail = undefined;
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.unsupported = undefined;
                    obj.busy = undefined;
                    obj.found = undefined;
                    obj.find = undefined;
                }
                if (obj.getThumbnail != null) {
                    obj.thumbnail = undefined;
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.unsupported = undefined;
                    obj.busy = undefined;
                    obj.found = undefined;
                    obj.find = undefined;
                }
                if (obj.listed != null) {
                    obj.thumbnail = undefined;
                    obj.getThumbnail = undefined;
                    obj.list = undefined;
                    obj.unsupported = undefined;
                    obj.busy = undefined;
                    obj.found = undefined;
                    obj.find = undefined;
                }
                if (obj.list != null) {
                    obj.thumbnail = undefined;
                    obj.getThumbnail = undefined;
                    obj.listed = undefined;
                    obj.unsupported = undefined;
                    obj.busy = undefined;
                    obj.found = undefined;
                    obj.find = undefined;
                }
                if (obj.unsupported != null) {
                    obj.thumbnail = undefined;
                    obj.getThumbnail = undefined;
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.busy = undefined;
                    obj.found = undefined;
                    obj.find = undefined;
                }
                if (obj.busy != null) {
                    obj.thumbnail = undefined;
                    obj.getThumbnail = undefined;
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.unsupported = undefined;
                    obj.found = undefined;
                    obj.find = undefined;
                }
                if (obj.found != null) {
                    obj.thumbnail = undefined;
                    obj.getThumbnail = undefined;
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.unsupported = undefined;
                    obj.busy = undefined;
                    obj.find = undefined;
                }
                if (obj.find != null) {
                    obj.thumbnail = undefined;
                    obj.getThumbnail = undefined;
                    obj.listed = undefined;
                    obj.list = undefined;
                    obj.unsupported = undefined;
                    obj.busy = undefined;
                    obj.found = undefined;
                }
                if (obj.find != null) {
                    w.uint32(10);
                    Find.codec().encode(obj.find, w);
                }
                if (obj.found != null) {
                    w.uint32(18);
                    Found.codec().encode(obj.found, w);
                }
                if (obj.busy != null) {
                    w.uint32(26);
                    Busy.codec().encode(obj.busy, w);
                }
                if (obj.unsupported != null) {
                    w.uint32(34);
                    Unsupported.codec().encode(obj.unsupported, w);
                }
                if (obj.list != null) {
                    w.uint32(42);
                    List.codec().encode(obj.list, w);
                }
                if (obj.listed != null) {
                    w.uint32(50);
                    Listed.codec().encode(obj.listed, w);
                }
                if (obj.getThumbnail != null) {
                    w.uint32(58);
                    GetThumbnail.codec().encode(obj.getThumbnail, w);
                }
                if (obj.thumbnail != null) {
                    w.uint32(66);
                    Thumbnail.codec().encode(obj.thumbnail, w);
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
                            obj.find = Find.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.find
                            });
                            break;
                        }
                        case 2: {
                            obj.found = Found.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.found
                            });
                            break;
                        }
                        case 3: {
                            obj.busy = Busy.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.busy
                            });
                            break;
                        }
                        case 4: {
                            obj.unsupported = Unsupported.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.unsupported
                            });
                            break;
                        }
                        case 5: {
                            obj.list = List.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.list
                            });
                            break;
                        }
                        case 6: {
                            obj.listed = Listed.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.listed
                            });
                            break;
                        }
                        case 7: {
                            obj.getThumbnail = GetThumbnail.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.getThumbnail
                            });
                            break;
                        }
                        case 8: {
                            obj.thumbnail = Thumbnail.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.thumbnail
                            });
                            break;
                        }
                        default: {
                            reader.skipType(tag & 7);
                            break;
                        }
                    }
                }
                if (obj.thumbnail != null) {
                    delete obj.getThumbnail;
                    delete obj.listed;
                    delete obj.list;
                    delete obj.unsupported;
                    delete obj.busy;
                    delete obj.found;
                    delete obj.find;
                }
                if (obj.getThumbnail != null) {
                    delete obj.thumbnail;
                    delete obj.listed;
                    delete obj.list;
                    delete obj.unsupported;
                    delete obj.busy;
                    delete obj.found;
                    delete obj.find;
                }
                if (obj.listed != null) {
                    delete obj.thumbnail;
                    delete obj.getThumbnail;
                    delete obj.list;
                    delete obj.unsupported;
                    delete obj.busy;
                    delete obj.found;
                    delete obj.find;
                }
                if (obj.list != null) {
                    delete obj.thumbnail;
                    delete obj.getThumbnail;
                    delete obj.listed;
                    delete obj.unsupported;
                    delete obj.busy;
                    delete obj.found;
                    delete obj.find;
                }
                if (obj.unsupported != null) {
                    delete obj.thumbnail;
                    delete obj.getThumbnail;
                    delete obj.listed;
                    delete obj.list;
                    delete obj.busy;
                    delete obj.found;
                    delete obj.find;
                }
                if (obj.busy != null) {
                    delete obj.thumbnail;
                    delete obj.getThumbnail;
                    delete obj.listed;
                    delete obj.list;
                    delete obj.unsupported;
                    delete obj.found;
                    delete obj.find;
                }
                if (obj.found != null) {
                    delete obj.thumbnail;
                    delete obj.getThumbnail;
                    delete obj.listed;
                    delete obj.list;
                    delete obj.unsupported;
                    delete obj.busy;
                    delete obj.find;
                }
                if (obj.find != null) {
                    delete obj.thumbnail;
                    delete obj.getThumbnail;
                    delete obj.listed;
                    delete obj.list;
                    delete obj.unsupported;
                    delete obj.busy;
                    delete obj.found;
                }
                return obj;
            }, function* (reader, length, prefix, opts = {}) {
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield* Find.codec().stream(reader, reader.uint32(), `${prefix}.find`, {
                                limits: opts.limits?.find
                            });
                            break;
                        }
                        case 2: {
                            yield* Found.codec().stream(reader, reader.uint32(), `${prefix}.found`, {
                                limits: opts.limits?.found
                            });
                            break;
                        }
                        case 3: {
                            yield* Busy.codec().stream(reader, reader.uint32(), `${prefix}.busy`, {
                                limits: opts.limits?.busy
                            });
                            break;
                        }
                        case 4: {
                            yield* Unsupported.codec().stream(reader, reader.uint32(), `${prefix}.unsupported`, {
                                limits: opts.limits?.unsupported
                            });
                            break;
                        }
                        case 5: {
                            yield* List.codec().stream(reader, reader.uint32(), `${prefix}.list`, {
                                limits: opts.limits?.list
                            });
                            break;
                        }
                        case 6: {
                            yield* Listed.codec().stream(reader, reader.uint32(), `${prefix}.listed`, {
                                limits: opts.limits?.listed
                            });
                            break;
                        }
                        case 7: {
                            yield* GetThumbnail.codec().stream(reader, reader.uint32(), `${prefix}.getThumbnail`, {
                                limits: opts.limits?.getThumbnail
                            });
                            break;
                        }
                        case 8: {
                            yield* Thumbnail.codec().stream(reader, reader.uint32(), `${prefix}.thumbnail`, {
                                limits: opts.limits?.thumbnail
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
        return encodeMessage(obj, LibraryMessage.codec());
    }
    LibraryMessage.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, LibraryMessage.codec(), opts);
    }
    LibraryMessage.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, LibraryMessage.codec(), opts);
    }
    LibraryMessage.stream = stream;
})(LibraryMessage || (LibraryMessage = {}));
export var Find;
(function (Find) {
    let _codec;
    Find.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.text != null && obj.text.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.text);
                }
                if ((obj.cursor != null && obj.cursor.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.cursor);
                }
                if ((obj.limit != null && obj.limit !== 0)) {
                    w.uint32(24);
                    w.uint32(obj.limit);
                }
                if ((obj.suggest != null && obj.suggest !== 0)) {
                    w.uint32(32);
                    w.uint32(obj.suggest);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    text: uint8ArrayAlloc(0),
                    cursor: uint8ArrayAlloc(0),
                    limit: 0,
                    suggest: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.text = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.cursor = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.limit = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.suggest = reader.uint32();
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
                                field: `${prefix}.text`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.cursor`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.limit`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.suggest`,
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
        return encodeMessage(obj, Find.codec());
    }
    Find.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Find.codec(), opts);
    }
    Find.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Find.codec(), opts);
    }
    Find.stream = stream;
})(Find || (Find = {}));
export var Found;
(function (Found) {
    let _codec;
    Found.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.entries != null && obj.entries.length > 0) {
                    for (const value of obj.entries) {
                        w.uint32(10);
                        Entry.codec().encode(value, w);
                    }
                }
                if ((obj.cursor != null && obj.cursor.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.cursor);
                }
                if ((obj.listing != null && obj.listing !== 0)) {
                    w.uint32(24);
                    w.uint32(obj.listing);
                }
                if ((obj.files != null && obj.files !== 0)) {
                    w.uint32(32);
                    w.uint64Number(obj.files);
                }
                if (obj.tags != null && obj.tags.length > 0) {
                    for (const value of obj.tags) {
                        w.uint32(42);
                        Tags.codec().encode(value, w);
                    }
                }
                if (obj.sounds != null && obj.sounds.length > 0) {
                    for (const value of obj.sounds) {
                        w.uint32(50);
                        Sound.codec().encode(value, w);
                    }
                }
                if (obj.near != null) {
                    w.uint32(58);
                    Near.codec().encode(obj.near, w);
                }
                if (obj.passages != null && obj.passages.length > 0) {
                    for (const value of obj.passages) {
                        w.uint32(66);
                        Passage.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    entries: [],
                    cursor: uint8ArrayAlloc(0),
                    listing: 0,
                    files: 0,
                    tags: [],
                    sounds: [],
                    passages: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.entries != null && obj.entries.length === opts.limits.entries) {
                                throw new MaxLengthError('Decode error - repeated field "entries" had too many elements');
                            }
                            obj.entries.push(Entry.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.entries$
                            }));
                            break;
                        }
                        case 2: {
                            obj.cursor = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.listing = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.files = reader.uint64Number();
                            break;
                        }
                        case 5: {
                            if (opts.limits?.tags != null && obj.tags.length === opts.limits.tags) {
                                throw new MaxLengthError('Decode error - repeated field "tags" had too many elements');
                            }
                            obj.tags.push(Tags.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.tags$
                            }));
                            break;
                        }
                        case 6: {
                            if (opts.limits?.sounds != null && obj.sounds.length === opts.limits.sounds) {
                                throw new MaxLengthError('Decode error - repeated field "sounds" had too many elements');
                            }
                            obj.sounds.push(Sound.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.sounds$
                            }));
                            break;
                        }
                        case 7: {
                            obj.near = Near.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.near
                            });
                            break;
                        }
                        case 8: {
                            if (opts.limits?.passages != null && obj.passages.length === opts.limits.passages) {
                                throw new MaxLengthError('Decode error - repeated field "passages" had too many elements');
                            }
                            obj.passages.push(Passage.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.passages$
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
                    entries: 0,
                    tags: 0,
                    sounds: 0,
                    passages: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.entries != null && obj.entries === opts.limits.entries) {
                                throw new MaxLengthError('Streaming decode error - repeated field "entries" had too many elements');
                            }
                            for (const evt of Entry.codec().stream(reader, reader.uint32(), `${prefix}.entries[]`, {
                                limits: opts.limits?.entries$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.entries
                                };
                            }
                            obj.entries++;
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.cursor`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.listing`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.files`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 5: {
                            if (opts.limits?.tags != null && obj.tags === opts.limits.tags) {
                                throw new MaxLengthError('Streaming decode error - repeated field "tags" had too many elements');
                            }
                            for (const evt of Tags.codec().stream(reader, reader.uint32(), `${prefix}.tags[]`, {
                                limits: opts.limits?.tags$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.tags
                                };
                            }
                            obj.tags++;
                            break;
                        }
                        case 6: {
                            if (opts.limits?.sounds != null && obj.sounds === opts.limits.sounds) {
                                throw new MaxLengthError('Streaming decode error - repeated field "sounds" had too many elements');
                            }
                            for (const evt of Sound.codec().stream(reader, reader.uint32(), `${prefix}.sounds[]`, {
                                limits: opts.limits?.sounds$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.sounds
                                };
                            }
                            obj.sounds++;
                            break;
                        }
                        case 7: {
                            yield* Near.codec().stream(reader, reader.uint32(), `${prefix}.near`, {
                                limits: opts.limits?.near
                            });
                            break;
                        }
                        case 8: {
                            if (opts.limits?.passages != null && obj.passages === opts.limits.passages) {
                                throw new MaxLengthError('Streaming decode error - repeated field "passages" had too many elements');
                            }
                            for (const evt of Passage.codec().stream(reader, reader.uint32(), `${prefix}.passages[]`, {
                                limits: opts.limits?.passages$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.passages
                                };
                            }
                            obj.passages++;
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
        return encodeMessage(obj, Found.codec());
    }
    Found.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Found.codec(), opts);
    }
    Found.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Found.codec(), opts);
    }
    Found.stream = stream;
})(Found || (Found = {}));
export var Near;
(function (Near) {
    let _codec;
    Near.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if (obj.entries != null && obj.entries.length > 0) {
                    for (const value of obj.entries) {
                        w.uint32(10);
                        Entry.codec().encode(value, w);
                    }
                }
                if (obj.tags != null && obj.tags.length > 0) {
                    for (const value of obj.tags) {
                        w.uint32(18);
                        Tags.codec().encode(value, w);
                    }
                }
                if (obj.sounds != null && obj.sounds.length > 0) {
                    for (const value of obj.sounds) {
                        w.uint32(26);
                        Sound.codec().encode(value, w);
                    }
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    entries: [],
                    tags: [],
                    sounds: []
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.entries != null && obj.entries.length === opts.limits.entries) {
                                throw new MaxLengthError('Decode error - repeated field "entries" had too many elements');
                            }
                            obj.entries.push(Entry.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.entries$
                            }));
                            break;
                        }
                        case 2: {
                            if (opts.limits?.tags != null && obj.tags.length === opts.limits.tags) {
                                throw new MaxLengthError('Decode error - repeated field "tags" had too many elements');
                            }
                            obj.tags.push(Tags.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.tags$
                            }));
                            break;
                        }
                        case 3: {
                            if (opts.limits?.sounds != null && obj.sounds.length === opts.limits.sounds) {
                                throw new MaxLengthError('Decode error - repeated field "sounds" had too many elements');
                            }
                            obj.sounds.push(Sound.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.sounds$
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
                    entries: 0,
                    tags: 0,
                    sounds: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.entries != null && obj.entries === opts.limits.entries) {
                                throw new MaxLengthError('Streaming decode error - repeated field "entries" had too many elements');
                            }
                            for (const evt of Entry.codec().stream(reader, reader.uint32(), `${prefix}.entries[]`, {
                                limits: opts.limits?.entries$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.entries
                                };
                            }
                            obj.entries++;
                            break;
                        }
                        case 2: {
                            if (opts.limits?.tags != null && obj.tags === opts.limits.tags) {
                                throw new MaxLengthError('Streaming decode error - repeated field "tags" had too many elements');
                            }
                            for (const evt of Tags.codec().stream(reader, reader.uint32(), `${prefix}.tags[]`, {
                                limits: opts.limits?.tags$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.tags
                                };
                            }
                            obj.tags++;
                            break;
                        }
                        case 3: {
                            if (opts.limits?.sounds != null && obj.sounds === opts.limits.sounds) {
                                throw new MaxLengthError('Streaming decode error - repeated field "sounds" had too many elements');
                            }
                            for (const evt of Sound.codec().stream(reader, reader.uint32(), `${prefix}.sounds[]`, {
                                limits: opts.limits?.sounds$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.sounds
                                };
                            }
                            obj.sounds++;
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
        return encodeMessage(obj, Near.codec());
    }
    Near.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Near.codec(), opts);
    }
    Near.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Near.codec(), opts);
    }
    Near.stream = stream;
})(Near || (Near = {}));
export var Busy;
(function (Busy) {
    let _codec;
    Busy.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.retryMs != null && obj.retryMs !== 0)) {
                    w.uint32(8);
                    w.uint32(obj.retryMs);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    retryMs: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.retryMs = reader.uint32();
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
                                field: `${prefix}.retryMs`,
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
        return encodeMessage(obj, Busy.codec());
    }
    Busy.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Busy.codec(), opts);
    }
    Busy.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Busy.codec(), opts);
    }
    Busy.stream = stream;
})(Busy || (Busy = {}));
export var Unsupported;
(function (Unsupported) {
    let _codec;
    Unsupported.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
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
        return encodeMessage(obj, Unsupported.codec());
    }
    Unsupported.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Unsupported.codec(), opts);
    }
    Unsupported.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Unsupported.codec(), opts);
    }
    Unsupported.stream = stream;
})(Unsupported || (Unsupported = {}));
export var List;
(function (List) {
    let _codec;
    List.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.path != null && obj.path.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.path);
                }
                if ((obj.depth != null && obj.depth !== 0)) {
                    w.uint32(16);
                    w.uint32(obj.depth);
                }
                if (obj.after != null) {
                    w.uint32(26);
                    Position.codec().encode(obj.after, w);
                }
                if ((obj.publicOnly != null && obj.publicOnly !== false)) {
                    w.uint32(32);
                    w.bool(obj.publicOnly);
                }
                if (obj.also != null && obj.also.length > 0) {
                    for (const value of obj.also) {
                        w.uint32(42);
                        w.bytes(value);
                    }
                }
                if ((obj.newest != null && obj.newest !== false)) {
                    w.uint32(48);
                    w.bool(obj.newest);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    path: uint8ArrayAlloc(0),
                    depth: 0,
                    publicOnly: false,
                    also: [],
                    newest: false
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.path = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.depth = reader.uint32();
                            break;
                        }
                        case 3: {
                            obj.after = Position.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.after
                            });
                            break;
                        }
                        case 4: {
                            obj.publicOnly = reader.bool();
                            break;
                        }
                        case 5: {
                            if (opts.limits?.also != null && obj.also.length === opts.limits.also) {
                                throw new MaxLengthError('Decode error - repeated field "also" had too many elements');
                            }
                            obj.also.push(reader.bytes());
                            break;
                        }
                        case 6: {
                            obj.newest = reader.bool();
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
                    also: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.path`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.depth`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 3: {
                            yield* Position.codec().stream(reader, reader.uint32(), `${prefix}.after`, {
                                limits: opts.limits?.after
                            });
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.publicOnly`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 5: {
                            if (opts.limits?.also != null && obj.also === opts.limits.also) {
                                throw new MaxLengthError('Streaming decode error - repeated field "also" had too many elements');
                            }
                            yield {
                                field: `${prefix}.also[]`,
                                index: obj.also,
                                value: reader.bytes()
                            };
                            obj.also++;
                            break;
                        }
                        case 6: {
                            yield {
                                field: `${prefix}.newest`,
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
export var Position;
(function (Position) {
    let _codec;
    Position.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.path != null && obj.path.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.path);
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
                    path: uint8ArrayAlloc(0),
                    share: uint8ArrayAlloc(0)
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.path = reader.bytes();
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
                                field: `${prefix}.path`,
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
        return encodeMessage(obj, Position.codec());
    }
    Position.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Position.codec(), opts);
    }
    Position.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Position.codec(), opts);
    }
    Position.stream = stream;
})(Position || (Position = {}));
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
                        Item.codec().encode(value, w);
                    }
                }
                if ((obj.more != null && obj.more !== false)) {
                    w.uint32(16);
                    w.bool(obj.more);
                }
                if ((obj.listing != null && obj.listing !== 0)) {
                    w.uint32(24);
                    w.uint32(obj.listing);
                }
                if ((obj.now != null && obj.now !== 0)) {
                    w.uint32(32);
                    w.uint64Number(obj.now);
                }
                if ((obj.isCut != null && obj.isCut !== false)) {
                    w.uint32(40);
                    w.bool(obj.isCut);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    items: [],
                    more: false,
                    listing: 0,
                    now: 0,
                    isCut: false
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            if (opts.limits?.items != null && obj.items.length === opts.limits.items) {
                                throw new MaxLengthError('Decode error - repeated field "items" had too many elements');
                            }
                            obj.items.push(Item.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.items$
                            }));
                            break;
                        }
                        case 2: {
                            obj.more = reader.bool();
                            break;
                        }
                        case 3: {
                            obj.listing = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.now = reader.uint64Number();
                            break;
                        }
                        case 5: {
                            obj.isCut = reader.bool();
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
                            for (const evt of Item.codec().stream(reader, reader.uint32(), `${prefix}.items[]`, {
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
                        case 2: {
                            yield {
                                field: `${prefix}.more`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.listing`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.now`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 5: {
                            yield {
                                field: `${prefix}.isCut`,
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
export var Item;
(function (Item) {
    let _codec;
    Item.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.path != null && obj.path.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.path);
                }
                if ((obj.share != null && obj.share.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.share);
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.cid);
                }
                if ((obj.size != null && obj.size !== 0)) {
                    w.uint32(32);
                    w.uint64Number(obj.size);
                }
                if ((obj.mime != null && obj.mime.byteLength > 0)) {
                    w.uint32(42);
                    w.bytes(obj.mime);
                }
                if ((obj.modified != null && obj.modified !== 0)) {
                    w.uint32(48);
                    w.uint64Number(obj.modified);
                }
                if ((obj.files != null && obj.files !== 0)) {
                    w.uint32(56);
                    w.uint64Number(obj.files);
                }
                if (obj.entries != null && obj.entries.length > 0) {
                    for (const value of obj.entries) {
                        w.uint32(66);
                        Entry.codec().encode(value, w);
                    }
                }
                if ((obj.restricted != null && obj.restricted !== false)) {
                    w.uint32(72);
                    w.bool(obj.restricted);
                }
                if ((obj.hasNamesake != null && obj.hasNamesake !== false)) {
                    w.uint32(80);
                    w.bool(obj.hasNamesake);
                }
                if ((obj.isCopy != null && obj.isCopy !== false)) {
                    w.uint32(88);
                    w.bool(obj.isCopy);
                }
                if ((obj.duration != null && obj.duration !== 0)) {
                    w.uint32(96);
                    w.uint32(obj.duration);
                }
                if ((obj.bitrate != null && obj.bitrate !== 0)) {
                    w.uint32(104);
                    w.uint32(obj.bitrate);
                }
                if ((obj.keepsName != null && obj.keepsName !== false)) {
                    w.uint32(112);
                    w.bool(obj.keepsName);
                }
                if (obj.tags != null) {
                    w.uint32(122);
                    Tags.codec().encode(obj.tags, w);
                }
                if ((obj.since != null && obj.since !== 0)) {
                    w.uint32(128);
                    w.uint64Number(obj.since);
                }
                if ((obj.disc != null && obj.disc !== 0)) {
                    w.uint32(136);
                    w.uint32(obj.disc);
                }
                if ((obj.track != null && obj.track !== 0)) {
                    w.uint32(144);
                    w.uint32(obj.track);
                }
                if (obj.hasAudio != null) {
                    w.uint32(152);
                    w.bool(obj.hasAudio);
                }
                if ((obj.waitingFiles != null && obj.waitingFiles !== 0)) {
                    w.uint32(160);
                    w.uint64Number(obj.waitingFiles);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    path: uint8ArrayAlloc(0),
                    share: uint8ArrayAlloc(0),
                    cid: uint8ArrayAlloc(0),
                    size: 0,
                    mime: uint8ArrayAlloc(0),
                    modified: 0,
                    files: 0,
                    entries: [],
                    restricted: false,
                    hasNamesake: false,
                    isCopy: false,
                    duration: 0,
                    bitrate: 0,
                    keepsName: false,
                    since: 0,
                    disc: 0,
                    track: 0,
                    waitingFiles: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.path = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.share = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.cid = reader.bytes();
                            break;
                        }
                        case 4: {
                            obj.size = reader.uint64Number();
                            break;
                        }
                        case 5: {
                            obj.mime = reader.bytes();
                            break;
                        }
                        case 6: {
                            obj.modified = reader.uint64Number();
                            break;
                        }
                        case 7: {
                            obj.files = reader.uint64Number();
                            break;
                        }
                        case 8: {
                            if (opts.limits?.entries != null && obj.entries.length === opts.limits.entries) {
                                throw new MaxLengthError('Decode error - repeated field "entries" had too many elements');
                            }
                            obj.entries.push(Entry.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.entries$
                            }));
                            break;
                        }
                        case 9: {
                            obj.restricted = reader.bool();
                            break;
                        }
                        case 10: {
                            obj.hasNamesake = reader.bool();
                            break;
                        }
                        case 11: {
                            obj.isCopy = reader.bool();
                            break;
                        }
                        case 12: {
                            obj.duration = reader.uint32();
                            break;
                        }
                        case 13: {
                            obj.bitrate = reader.uint32();
                            break;
                        }
                        case 14: {
                            obj.keepsName = reader.bool();
                            break;
                        }
                        case 15: {
                            obj.tags = Tags.codec().decode(reader, reader.uint32(), {
                                limits: opts.limits?.tags
                            });
                            break;
                        }
                        case 16: {
                            obj.since = reader.uint64Number();
                            break;
                        }
                        case 17: {
                            obj.disc = reader.uint32();
                            break;
                        }
                        case 18: {
                            obj.track = reader.uint32();
                            break;
                        }
                        case 19: {
                            obj.hasAudio = reader.bool();
                            break;
                        }
                        case 20: {
                            obj.waitingFiles = reader.uint64Number();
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
                    entries: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            yield {
                                field: `${prefix}.path`,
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
                        case 3: {
                            yield {
                                field: `${prefix}.cid`,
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
                                field: `${prefix}.mime`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 6: {
                            yield {
                                field: `${prefix}.modified`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 7: {
                            yield {
                                field: `${prefix}.files`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 8: {
                            if (opts.limits?.entries != null && obj.entries === opts.limits.entries) {
                                throw new MaxLengthError('Streaming decode error - repeated field "entries" had too many elements');
                            }
                            for (const evt of Entry.codec().stream(reader, reader.uint32(), `${prefix}.entries[]`, {
                                limits: opts.limits?.entries$
                            })) {
                                yield {
                                    ...evt,
                                    index: obj.entries
                                };
                            }
                            obj.entries++;
                            break;
                        }
                        case 9: {
                            yield {
                                field: `${prefix}.restricted`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 10: {
                            yield {
                                field: `${prefix}.hasNamesake`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 11: {
                            yield {
                                field: `${prefix}.isCopy`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 12: {
                            yield {
                                field: `${prefix}.duration`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 13: {
                            yield {
                                field: `${prefix}.bitrate`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 14: {
                            yield {
                                field: `${prefix}.keepsName`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 15: {
                            yield* Tags.codec().stream(reader, reader.uint32(), `${prefix}.tags`, {
                                limits: opts.limits?.tags
                            });
                            break;
                        }
                        case 16: {
                            yield {
                                field: `${prefix}.since`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 17: {
                            yield {
                                field: `${prefix}.disc`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 18: {
                            yield {
                                field: `${prefix}.track`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 19: {
                            yield {
                                field: `${prefix}.hasAudio`,
                                value: reader.bool()
                            };
                            break;
                        }
                        case 20: {
                            yield {
                                field: `${prefix}.waitingFiles`,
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
        return encodeMessage(obj, Item.codec());
    }
    Item.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Item.codec(), opts);
    }
    Item.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Item.codec(), opts);
    }
    Item.stream = stream;
})(Item || (Item = {}));
export var GetThumbnail;
(function (GetThumbnail) {
    let _codec;
    GetThumbnail.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.cid);
                }
                if ((obj.folder != null && obj.folder.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.folder);
                }
                if ((obj.size != null && obj.size !== 0)) {
                    w.uint32(24);
                    w.uint32(obj.size);
                }
                if ((obj.publicOnly != null && obj.publicOnly !== false)) {
                    w.uint32(32);
                    w.bool(obj.publicOnly);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    cid: uint8ArrayAlloc(0),
                    folder: uint8ArrayAlloc(0),
                    size: 0,
                    publicOnly: false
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
                            obj.folder = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.size = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.publicOnly = reader.bool();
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
                                field: `${prefix}.folder`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.size`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.publicOnly`,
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
        return encodeMessage(obj, GetThumbnail.codec());
    }
    GetThumbnail.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, GetThumbnail.codec(), opts);
    }
    GetThumbnail.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, GetThumbnail.codec(), opts);
    }
    GetThumbnail.stream = stream;
})(GetThumbnail || (GetThumbnail = {}));
export var Thumbnail;
(function (Thumbnail) {
    let _codec;
    Thumbnail.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.jpeg != null && obj.jpeg.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.jpeg);
                }
                if ((obj.kind != null && obj.kind !== 0)) {
                    w.uint32(16);
                    w.uint32(obj.kind);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    jpeg: uint8ArrayAlloc(0),
                    kind: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.jpeg = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.kind = reader.uint32();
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
                                field: `${prefix}.jpeg`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.kind`,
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
        return encodeMessage(obj, Thumbnail.codec());
    }
    Thumbnail.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Thumbnail.codec(), opts);
    }
    Thumbnail.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Thumbnail.codec(), opts);
    }
    Thumbnail.stream = stream;
})(Thumbnail || (Thumbnail = {}));
export var Entry;
(function (Entry) {
    let _codec;
    Entry.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.cid);
                }
                if ((obj.path != null && obj.path.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.path);
                }
                if ((obj.size != null && obj.size !== 0)) {
                    w.uint32(24);
                    w.uint64Number(obj.size);
                }
                if ((obj.mime != null && obj.mime.byteLength > 0)) {
                    w.uint32(34);
                    w.bytes(obj.mime);
                }
                if ((obj.modified != null && obj.modified !== 0)) {
                    w.uint32(40);
                    w.uint64Number(obj.modified);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    cid: uint8ArrayAlloc(0),
                    path: uint8ArrayAlloc(0),
                    size: 0,
                    mime: uint8ArrayAlloc(0),
                    modified: 0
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
                            obj.path = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.size = reader.uint64Number();
                            break;
                        }
                        case 4: {
                            obj.mime = reader.bytes();
                            break;
                        }
                        case 5: {
                            obj.modified = reader.uint64Number();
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
                                field: `${prefix}.path`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.size`,
                                value: reader.uint64Number()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.mime`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 5: {
                            yield {
                                field: `${prefix}.modified`,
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
        return encodeMessage(obj, Entry.codec());
    }
    Entry.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Entry.codec(), opts);
    }
    Entry.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Entry.codec(), opts);
    }
    Entry.stream = stream;
})(Entry || (Entry = {}));
export var EntryKey;
(function (EntryKey) {
    let _codec;
    EntryKey.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.cid != null && obj.cid.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.cid);
                }
                if ((obj.path != null && obj.path.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.path);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    cid: uint8ArrayAlloc(0),
                    path: uint8ArrayAlloc(0)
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
                            obj.path = reader.bytes();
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
                                field: `${prefix}.path`,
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
        return encodeMessage(obj, EntryKey.codec());
    }
    EntryKey.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, EntryKey.codec(), opts);
    }
    EntryKey.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, EntryKey.codec(), opts);
    }
    EntryKey.stream = stream;
})(EntryKey || (EntryKey = {}));
export var Tags;
(function (Tags) {
    let _codec;
    Tags.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.artist != null && obj.artist.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.artist);
                }
                if ((obj.album != null && obj.album.byteLength > 0)) {
                    w.uint32(18);
                    w.bytes(obj.album);
                }
                if ((obj.title != null && obj.title.byteLength > 0)) {
                    w.uint32(26);
                    w.bytes(obj.title);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    artist: uint8ArrayAlloc(0),
                    album: uint8ArrayAlloc(0),
                    title: uint8ArrayAlloc(0)
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.artist = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.album = reader.bytes();
                            break;
                        }
                        case 3: {
                            obj.title = reader.bytes();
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
                                field: `${prefix}.artist`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.album`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.title`,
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
        return encodeMessage(obj, Tags.codec());
    }
    Tags.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Tags.codec(), opts);
    }
    Tags.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Tags.codec(), opts);
    }
    Tags.stream = stream;
})(Tags || (Tags = {}));
export var Sound;
(function (Sound) {
    let _codec;
    Sound.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.duration != null && obj.duration !== 0)) {
                    w.uint32(8);
                    w.uint32(obj.duration);
                }
                if ((obj.bitrate != null && obj.bitrate !== 0)) {
                    w.uint32(16);
                    w.uint32(obj.bitrate);
                }
                if ((obj.disc != null && obj.disc !== 0)) {
                    w.uint32(24);
                    w.uint32(obj.disc);
                }
                if ((obj.track != null && obj.track !== 0)) {
                    w.uint32(32);
                    w.uint32(obj.track);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    duration: 0,
                    bitrate: 0,
                    disc: 0,
                    track: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.duration = reader.uint32();
                            break;
                        }
                        case 2: {
                            obj.bitrate = reader.uint32();
                            break;
                        }
                        case 3: {
                            obj.disc = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.track = reader.uint32();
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
                                field: `${prefix}.duration`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.bitrate`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.disc`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.track`,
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
        return encodeMessage(obj, Sound.codec());
    }
    Sound.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Sound.codec(), opts);
    }
    Sound.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Sound.codec(), opts);
    }
    Sound.stream = stream;
})(Sound || (Sound = {}));
export var Passage;
(function (Passage) {
    let _codec;
    Passage.codec = () => {
        if (_codec == null) {
            _codec = message((obj, w, opts = {}) => {
                if (opts.lengthDelimited !== false) {
                    w.fork();
                }
                if ((obj.text != null && obj.text.byteLength > 0)) {
                    w.uint32(10);
                    w.bytes(obj.text);
                }
                if ((obj.page != null && obj.page !== 0)) {
                    w.uint32(16);
                    w.uint32(obj.page);
                }
                if ((obj.count != null && obj.count !== 0)) {
                    w.uint32(24);
                    w.uint32(obj.count);
                }
                if ((obj.score != null && obj.score !== 0)) {
                    w.uint32(32);
                    w.uint32(obj.score);
                }
                if (opts.lengthDelimited !== false) {
                    w.ldelim();
                }
            }, (reader, length, opts = {}) => {
                const obj = {
                    text: uint8ArrayAlloc(0),
                    page: 0,
                    count: 0,
                    score: 0
                };
                const end = length == null ? reader.len : reader.pos + length;
                while (reader.pos < end) {
                    const tag = reader.uint32();
                    switch (tag >>> 3) {
                        case 1: {
                            obj.text = reader.bytes();
                            break;
                        }
                        case 2: {
                            obj.page = reader.uint32();
                            break;
                        }
                        case 3: {
                            obj.count = reader.uint32();
                            break;
                        }
                        case 4: {
                            obj.score = reader.uint32();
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
                                field: `${prefix}.text`,
                                value: reader.bytes()
                            };
                            break;
                        }
                        case 2: {
                            yield {
                                field: `${prefix}.page`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 3: {
                            yield {
                                field: `${prefix}.count`,
                                value: reader.uint32()
                            };
                            break;
                        }
                        case 4: {
                            yield {
                                field: `${prefix}.score`,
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
        return encodeMessage(obj, Passage.codec());
    }
    Passage.encode = encode;
    function decode(buf, opts) {
        return decodeMessage(buf, Passage.codec(), opts);
    }
    Passage.decode = decode;
    function stream(buf, opts) {
        return streamMessage(buf, Passage.codec(), opts);
    }
    Passage.stream = stream;
})(Passage || (Passage = {}));
