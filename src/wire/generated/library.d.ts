import type { Codec, DecodeOptions } from 'protons-runtime';
import type { Uint8ArrayList } from 'uint8arraylist';
export interface LibraryMessage {
    find?: Find;
    found?: Found;
    busy?: Busy;
    unsupported?: Unsupported;
}
export declare namespace LibraryMessage {
    const codec: () => Codec<LibraryMessage>;
    interface LibraryMessageFindTextFieldEvent {
        field: '$.find.text';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageFindCursorFieldEvent {
        field: '$.find.cursor';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageFindLimitFieldEvent {
        field: '$.find.limit';
        value: number;
    }
    interface LibraryMessageFoundEntriesCidFieldEvent {
        field: '$.found.entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundEntriesPathFieldEvent {
        field: '$.found.entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundEntriesSizeFieldEvent {
        field: '$.found.entries[].size';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundEntriesMimeFieldEvent {
        field: '$.found.entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundEntriesModifiedFieldEvent {
        field: '$.found.entries[].modified';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundCursorFieldEvent {
        field: '$.found.cursor';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageFoundListingFieldEvent {
        field: '$.found.listing';
        value: number;
    }
    interface LibraryMessageFoundFilesFieldEvent {
        field: '$.found.files';
        value: number;
    }
    interface LibraryMessageBusyRetryMsFieldEvent {
        field: '$.busy.retryMs';
        value: number;
    }
    function encode(obj: Partial<LibraryMessage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<LibraryMessage>): LibraryMessage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<LibraryMessage>): Generator<LibraryMessageFindTextFieldEvent | LibraryMessageFindCursorFieldEvent | LibraryMessageFindLimitFieldEvent | LibraryMessageFoundEntriesCidFieldEvent | LibraryMessageFoundEntriesPathFieldEvent | LibraryMessageFoundEntriesSizeFieldEvent | LibraryMessageFoundEntriesMimeFieldEvent | LibraryMessageFoundEntriesModifiedFieldEvent | LibraryMessageFoundCursorFieldEvent | LibraryMessageFoundListingFieldEvent | LibraryMessageFoundFilesFieldEvent | LibraryMessageBusyRetryMsFieldEvent>;
}
export interface Find {
    text: Uint8Array<ArrayBuffer>;
    cursor: Uint8Array<ArrayBuffer>;
    limit: number;
}
export declare namespace Find {
    const codec: () => Codec<Find>;
    interface FindTextFieldEvent {
        field: '$.text';
        value: Uint8Array<ArrayBuffer>;
    }
    interface FindCursorFieldEvent {
        field: '$.cursor';
        value: Uint8Array<ArrayBuffer>;
    }
    interface FindLimitFieldEvent {
        field: '$.limit';
        value: number;
    }
    function encode(obj: Partial<Find>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Find>): Find;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Find>): Generator<FindTextFieldEvent | FindCursorFieldEvent | FindLimitFieldEvent>;
}
export interface Found {
    entries: Entry[];
    cursor: Uint8Array<ArrayBuffer>;
    listing: number;
    files: number;
}
export declare namespace Found {
    const codec: () => Codec<Found>;
    interface FoundEntriesCidFieldEvent {
        field: '$.entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundEntriesPathFieldEvent {
        field: '$.entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundEntriesSizeFieldEvent {
        field: '$.entries[].size';
        value: number;
        index: number;
    }
    interface FoundEntriesMimeFieldEvent {
        field: '$.entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundEntriesModifiedFieldEvent {
        field: '$.entries[].modified';
        value: number;
        index: number;
    }
    interface FoundCursorFieldEvent {
        field: '$.cursor';
        value: Uint8Array<ArrayBuffer>;
    }
    interface FoundListingFieldEvent {
        field: '$.listing';
        value: number;
    }
    interface FoundFilesFieldEvent {
        field: '$.files';
        value: number;
    }
    function encode(obj: Partial<Found>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Found>): Found;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Found>): Generator<FoundEntriesCidFieldEvent | FoundEntriesPathFieldEvent | FoundEntriesSizeFieldEvent | FoundEntriesMimeFieldEvent | FoundEntriesModifiedFieldEvent | FoundCursorFieldEvent | FoundListingFieldEvent | FoundFilesFieldEvent>;
}
export interface Busy {
    retryMs: number;
}
export declare namespace Busy {
    const codec: () => Codec<Busy>;
    interface BusyRetryMsFieldEvent {
        field: '$.retryMs';
        value: number;
    }
    function encode(obj: Partial<Busy>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Busy>): Busy;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Busy>): Generator<BusyRetryMsFieldEvent>;
}
export interface Unsupported {
}
export declare namespace Unsupported {
    const codec: () => Codec<Unsupported>;
    function encode(obj: Partial<Unsupported>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Unsupported>): Unsupported;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Unsupported>): Generator<{}>;
}
export interface Entry {
    cid: Uint8Array<ArrayBuffer>;
    path: Uint8Array<ArrayBuffer>;
    size: number;
    mime: Uint8Array<ArrayBuffer>;
    modified: number;
}
export declare namespace Entry {
    const codec: () => Codec<Entry>;
    interface EntryCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface EntryPathFieldEvent {
        field: '$.path';
        value: Uint8Array<ArrayBuffer>;
    }
    interface EntrySizeFieldEvent {
        field: '$.size';
        value: number;
    }
    interface EntryMimeFieldEvent {
        field: '$.mime';
        value: Uint8Array<ArrayBuffer>;
    }
    interface EntryModifiedFieldEvent {
        field: '$.modified';
        value: number;
    }
    function encode(obj: Partial<Entry>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Entry>): Entry;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Entry>): Generator<EntryCidFieldEvent | EntryPathFieldEvent | EntrySizeFieldEvent | EntryMimeFieldEvent | EntryModifiedFieldEvent>;
}
export interface EntryKey {
    cid: Uint8Array<ArrayBuffer>;
    path: Uint8Array<ArrayBuffer>;
}
export declare namespace EntryKey {
    const codec: () => Codec<EntryKey>;
    interface EntryKeyCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface EntryKeyPathFieldEvent {
        field: '$.path';
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<EntryKey>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<EntryKey>): EntryKey;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<EntryKey>): Generator<EntryKeyCidFieldEvent | EntryKeyPathFieldEvent>;
}
