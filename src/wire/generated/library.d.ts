import type { Codec, DecodeOptions } from 'protons-runtime';
import type { Uint8ArrayList } from 'uint8arraylist';
export interface LibraryMessage {
    find?: Find;
    found?: Found;
    busy?: Busy;
    unsupported?: Unsupported;
    list?: List;
    listed?: Listed;
    getThumbnail?: GetThumbnail;
    thumbnail?: Thumbnail;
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
    interface LibraryMessageFindSuggestFieldEvent {
        field: '$.find.suggest';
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
    interface LibraryMessageFoundTagsArtistFieldEvent {
        field: '$.found.tags[].artist';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundTagsAlbumFieldEvent {
        field: '$.found.tags[].album';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundTagsTitleFieldEvent {
        field: '$.found.tags[].title';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundSoundsDurationFieldEvent {
        field: '$.found.sounds[].duration';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundSoundsBitrateFieldEvent {
        field: '$.found.sounds[].bitrate';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundSoundsDiscFieldEvent {
        field: '$.found.sounds[].disc';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundSoundsTrackFieldEvent {
        field: '$.found.sounds[].track';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundNearEntriesCidFieldEvent {
        field: '$.found.near.entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundNearEntriesPathFieldEvent {
        field: '$.found.near.entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundNearEntriesSizeFieldEvent {
        field: '$.found.near.entries[].size';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundNearEntriesMimeFieldEvent {
        field: '$.found.near.entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundNearEntriesModifiedFieldEvent {
        field: '$.found.near.entries[].modified';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundNearTagsArtistFieldEvent {
        field: '$.found.near.tags[].artist';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundNearTagsAlbumFieldEvent {
        field: '$.found.near.tags[].album';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundNearTagsTitleFieldEvent {
        field: '$.found.near.tags[].title';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundNearSoundsDurationFieldEvent {
        field: '$.found.near.sounds[].duration';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundNearSoundsBitrateFieldEvent {
        field: '$.found.near.sounds[].bitrate';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundNearSoundsDiscFieldEvent {
        field: '$.found.near.sounds[].disc';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundNearSoundsTrackFieldEvent {
        field: '$.found.near.sounds[].track';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundPassagesTextFieldEvent {
        field: '$.found.passages[].text';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageFoundPassagesPageFieldEvent {
        field: '$.found.passages[].page';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundPassagesCountFieldEvent {
        field: '$.found.passages[].count';
        value: number;
        index: number;
    }
    interface LibraryMessageFoundPassagesScoreFieldEvent {
        field: '$.found.passages[].score';
        value: number;
        index: number;
    }
    interface LibraryMessageBusyRetryMsFieldEvent {
        field: '$.busy.retryMs';
        value: number;
    }
    interface LibraryMessageListPathFieldEvent {
        field: '$.list.path';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageListDepthFieldEvent {
        field: '$.list.depth';
        value: number;
    }
    interface LibraryMessageListAfterPathFieldEvent {
        field: '$.list.after.path';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageListAfterShareFieldEvent {
        field: '$.list.after.share';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageListPublicOnlyFieldEvent {
        field: '$.list.publicOnly';
        value: boolean;
    }
    interface LibraryMessageListAlsoFieldEvent {
        field: '$.list.also[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageListNewestFieldEvent {
        field: '$.list.newest';
        value: boolean;
    }
    interface LibraryMessageListedItemsPathFieldEvent {
        field: '$.listed.items[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsShareFieldEvent {
        field: '$.listed.items[].share';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsCidFieldEvent {
        field: '$.listed.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsSizeFieldEvent {
        field: '$.listed.items[].size';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsMimeFieldEvent {
        field: '$.listed.items[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsModifiedFieldEvent {
        field: '$.listed.items[].modified';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsFilesFieldEvent {
        field: '$.listed.items[].files';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsEntriesCidFieldEvent {
        field: '$.listed.items[].entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsEntriesPathFieldEvent {
        field: '$.listed.items[].entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsEntriesSizeFieldEvent {
        field: '$.listed.items[].entries[].size';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsEntriesMimeFieldEvent {
        field: '$.listed.items[].entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsEntriesModifiedFieldEvent {
        field: '$.listed.items[].entries[].modified';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsRestrictedFieldEvent {
        field: '$.listed.items[].restricted';
        value: boolean;
        index: number;
    }
    interface LibraryMessageListedItemsHasNamesakeFieldEvent {
        field: '$.listed.items[].hasNamesake';
        value: boolean;
        index: number;
    }
    interface LibraryMessageListedItemsIsCopyFieldEvent {
        field: '$.listed.items[].isCopy';
        value: boolean;
        index: number;
    }
    interface LibraryMessageListedItemsDurationFieldEvent {
        field: '$.listed.items[].duration';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsBitrateFieldEvent {
        field: '$.listed.items[].bitrate';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsKeepsNameFieldEvent {
        field: '$.listed.items[].keepsName';
        value: boolean;
        index: number;
    }
    interface LibraryMessageListedItemsTagsArtistFieldEvent {
        field: '$.listed.items[].tags.artist';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsTagsAlbumFieldEvent {
        field: '$.listed.items[].tags.album';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsTagsTitleFieldEvent {
        field: '$.listed.items[].tags.title';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface LibraryMessageListedItemsSinceFieldEvent {
        field: '$.listed.items[].since';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsDiscFieldEvent {
        field: '$.listed.items[].disc';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsTrackFieldEvent {
        field: '$.listed.items[].track';
        value: number;
        index: number;
    }
    interface LibraryMessageListedItemsHasAudioFieldEvent {
        field: '$.listed.items[].hasAudio';
        value: boolean;
        index: number;
    }
    interface LibraryMessageListedItemsWaitingFilesFieldEvent {
        field: '$.listed.items[].waitingFiles';
        value: number;
        index: number;
    }
    interface LibraryMessageListedMoreFieldEvent {
        field: '$.listed.more';
        value: boolean;
    }
    interface LibraryMessageListedListingFieldEvent {
        field: '$.listed.listing';
        value: number;
    }
    interface LibraryMessageListedNowFieldEvent {
        field: '$.listed.now';
        value: number;
    }
    interface LibraryMessageListedIsCutFieldEvent {
        field: '$.listed.isCut';
        value: boolean;
    }
    interface LibraryMessageGetThumbnailCidFieldEvent {
        field: '$.getThumbnail.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageGetThumbnailFolderFieldEvent {
        field: '$.getThumbnail.folder';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageGetThumbnailSizeFieldEvent {
        field: '$.getThumbnail.size';
        value: number;
    }
    interface LibraryMessageGetThumbnailPublicOnlyFieldEvent {
        field: '$.getThumbnail.publicOnly';
        value: boolean;
    }
    interface LibraryMessageThumbnailJpegFieldEvent {
        field: '$.thumbnail.jpeg';
        value: Uint8Array<ArrayBuffer>;
    }
    interface LibraryMessageThumbnailKindFieldEvent {
        field: '$.thumbnail.kind';
        value: number;
    }
    function encode(obj: Partial<LibraryMessage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<LibraryMessage>): LibraryMessage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<LibraryMessage>): Generator<LibraryMessageFindTextFieldEvent | LibraryMessageFindCursorFieldEvent | LibraryMessageFindLimitFieldEvent | LibraryMessageFindSuggestFieldEvent | LibraryMessageFoundEntriesCidFieldEvent | LibraryMessageFoundEntriesPathFieldEvent | LibraryMessageFoundEntriesSizeFieldEvent | LibraryMessageFoundEntriesMimeFieldEvent | LibraryMessageFoundEntriesModifiedFieldEvent | LibraryMessageFoundCursorFieldEvent | LibraryMessageFoundListingFieldEvent | LibraryMessageFoundFilesFieldEvent | LibraryMessageFoundTagsArtistFieldEvent | LibraryMessageFoundTagsAlbumFieldEvent | LibraryMessageFoundTagsTitleFieldEvent | LibraryMessageFoundSoundsDurationFieldEvent | LibraryMessageFoundSoundsBitrateFieldEvent | LibraryMessageFoundSoundsDiscFieldEvent | LibraryMessageFoundSoundsTrackFieldEvent | LibraryMessageFoundNearEntriesCidFieldEvent | LibraryMessageFoundNearEntriesPathFieldEvent | LibraryMessageFoundNearEntriesSizeFieldEvent | LibraryMessageFoundNearEntriesMimeFieldEvent | LibraryMessageFoundNearEntriesModifiedFieldEvent | LibraryMessageFoundNearTagsArtistFieldEvent | LibraryMessageFoundNearTagsAlbumFieldEvent | LibraryMessageFoundNearTagsTitleFieldEvent | LibraryMessageFoundNearSoundsDurationFieldEvent | LibraryMessageFoundNearSoundsBitrateFieldEvent | LibraryMessageFoundNearSoundsDiscFieldEvent | LibraryMessageFoundNearSoundsTrackFieldEvent | LibraryMessageFoundPassagesTextFieldEvent | LibraryMessageFoundPassagesPageFieldEvent | LibraryMessageFoundPassagesCountFieldEvent | LibraryMessageFoundPassagesScoreFieldEvent | LibraryMessageBusyRetryMsFieldEvent | LibraryMessageListPathFieldEvent | LibraryMessageListDepthFieldEvent | LibraryMessageListAfterPathFieldEvent | LibraryMessageListAfterShareFieldEvent | LibraryMessageListPublicOnlyFieldEvent | LibraryMessageListAlsoFieldEvent | LibraryMessageListNewestFieldEvent | LibraryMessageListedItemsPathFieldEvent | LibraryMessageListedItemsShareFieldEvent | LibraryMessageListedItemsCidFieldEvent | LibraryMessageListedItemsSizeFieldEvent | LibraryMessageListedItemsMimeFieldEvent | LibraryMessageListedItemsModifiedFieldEvent | LibraryMessageListedItemsFilesFieldEvent | LibraryMessageListedItemsEntriesCidFieldEvent | LibraryMessageListedItemsEntriesPathFieldEvent | LibraryMessageListedItemsEntriesSizeFieldEvent | LibraryMessageListedItemsEntriesMimeFieldEvent | LibraryMessageListedItemsEntriesModifiedFieldEvent | LibraryMessageListedItemsRestrictedFieldEvent | LibraryMessageListedItemsHasNamesakeFieldEvent | LibraryMessageListedItemsIsCopyFieldEvent | LibraryMessageListedItemsDurationFieldEvent | LibraryMessageListedItemsBitrateFieldEvent | LibraryMessageListedItemsKeepsNameFieldEvent | LibraryMessageListedItemsTagsArtistFieldEvent | LibraryMessageListedItemsTagsAlbumFieldEvent | LibraryMessageListedItemsTagsTitleFieldEvent | LibraryMessageListedItemsSinceFieldEvent | LibraryMessageListedItemsDiscFieldEvent | LibraryMessageListedItemsTrackFieldEvent | LibraryMessageListedItemsHasAudioFieldEvent | LibraryMessageListedItemsWaitingFilesFieldEvent | LibraryMessageListedMoreFieldEvent | LibraryMessageListedListingFieldEvent | LibraryMessageListedNowFieldEvent | LibraryMessageListedIsCutFieldEvent | LibraryMessageGetThumbnailCidFieldEvent | LibraryMessageGetThumbnailFolderFieldEvent | LibraryMessageGetThumbnailSizeFieldEvent | LibraryMessageGetThumbnailPublicOnlyFieldEvent | LibraryMessageThumbnailJpegFieldEvent | LibraryMessageThumbnailKindFieldEvent>;
}
export interface Find {
    text: Uint8Array<ArrayBuffer>;
    cursor: Uint8Array<ArrayBuffer>;
    limit: number;
    suggest: number;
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
    interface FindSuggestFieldEvent {
        field: '$.suggest';
        value: number;
    }
    function encode(obj: Partial<Find>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Find>): Find;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Find>): Generator<FindTextFieldEvent | FindCursorFieldEvent | FindLimitFieldEvent | FindSuggestFieldEvent>;
}
export interface Found {
    entries: Entry[];
    cursor: Uint8Array<ArrayBuffer>;
    listing: number;
    files: number;
    tags: Tags[];
    sounds: Sound[];
    near?: Near;
    passages: Passage[];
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
    interface FoundTagsArtistFieldEvent {
        field: '$.tags[].artist';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundTagsAlbumFieldEvent {
        field: '$.tags[].album';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundTagsTitleFieldEvent {
        field: '$.tags[].title';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundSoundsDurationFieldEvent {
        field: '$.sounds[].duration';
        value: number;
        index: number;
    }
    interface FoundSoundsBitrateFieldEvent {
        field: '$.sounds[].bitrate';
        value: number;
        index: number;
    }
    interface FoundSoundsDiscFieldEvent {
        field: '$.sounds[].disc';
        value: number;
        index: number;
    }
    interface FoundSoundsTrackFieldEvent {
        field: '$.sounds[].track';
        value: number;
        index: number;
    }
    interface FoundNearEntriesCidFieldEvent {
        field: '$.near.entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundNearEntriesPathFieldEvent {
        field: '$.near.entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundNearEntriesSizeFieldEvent {
        field: '$.near.entries[].size';
        value: number;
        index: number;
    }
    interface FoundNearEntriesMimeFieldEvent {
        field: '$.near.entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundNearEntriesModifiedFieldEvent {
        field: '$.near.entries[].modified';
        value: number;
        index: number;
    }
    interface FoundNearTagsArtistFieldEvent {
        field: '$.near.tags[].artist';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundNearTagsAlbumFieldEvent {
        field: '$.near.tags[].album';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundNearTagsTitleFieldEvent {
        field: '$.near.tags[].title';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundNearSoundsDurationFieldEvent {
        field: '$.near.sounds[].duration';
        value: number;
        index: number;
    }
    interface FoundNearSoundsBitrateFieldEvent {
        field: '$.near.sounds[].bitrate';
        value: number;
        index: number;
    }
    interface FoundNearSoundsDiscFieldEvent {
        field: '$.near.sounds[].disc';
        value: number;
        index: number;
    }
    interface FoundNearSoundsTrackFieldEvent {
        field: '$.near.sounds[].track';
        value: number;
        index: number;
    }
    interface FoundPassagesTextFieldEvent {
        field: '$.passages[].text';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface FoundPassagesPageFieldEvent {
        field: '$.passages[].page';
        value: number;
        index: number;
    }
    interface FoundPassagesCountFieldEvent {
        field: '$.passages[].count';
        value: number;
        index: number;
    }
    interface FoundPassagesScoreFieldEvent {
        field: '$.passages[].score';
        value: number;
        index: number;
    }
    function encode(obj: Partial<Found>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Found>): Found;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Found>): Generator<FoundEntriesCidFieldEvent | FoundEntriesPathFieldEvent | FoundEntriesSizeFieldEvent | FoundEntriesMimeFieldEvent | FoundEntriesModifiedFieldEvent | FoundCursorFieldEvent | FoundListingFieldEvent | FoundFilesFieldEvent | FoundTagsArtistFieldEvent | FoundTagsAlbumFieldEvent | FoundTagsTitleFieldEvent | FoundSoundsDurationFieldEvent | FoundSoundsBitrateFieldEvent | FoundSoundsDiscFieldEvent | FoundSoundsTrackFieldEvent | FoundNearEntriesCidFieldEvent | FoundNearEntriesPathFieldEvent | FoundNearEntriesSizeFieldEvent | FoundNearEntriesMimeFieldEvent | FoundNearEntriesModifiedFieldEvent | FoundNearTagsArtistFieldEvent | FoundNearTagsAlbumFieldEvent | FoundNearTagsTitleFieldEvent | FoundNearSoundsDurationFieldEvent | FoundNearSoundsBitrateFieldEvent | FoundNearSoundsDiscFieldEvent | FoundNearSoundsTrackFieldEvent | FoundPassagesTextFieldEvent | FoundPassagesPageFieldEvent | FoundPassagesCountFieldEvent | FoundPassagesScoreFieldEvent>;
}
export interface Near {
    entries: Entry[];
    tags: Tags[];
    sounds: Sound[];
}
export declare namespace Near {
    const codec: () => Codec<Near>;
    interface NearEntriesCidFieldEvent {
        field: '$.entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface NearEntriesPathFieldEvent {
        field: '$.entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface NearEntriesSizeFieldEvent {
        field: '$.entries[].size';
        value: number;
        index: number;
    }
    interface NearEntriesMimeFieldEvent {
        field: '$.entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface NearEntriesModifiedFieldEvent {
        field: '$.entries[].modified';
        value: number;
        index: number;
    }
    interface NearTagsArtistFieldEvent {
        field: '$.tags[].artist';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface NearTagsAlbumFieldEvent {
        field: '$.tags[].album';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface NearTagsTitleFieldEvent {
        field: '$.tags[].title';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface NearSoundsDurationFieldEvent {
        field: '$.sounds[].duration';
        value: number;
        index: number;
    }
    interface NearSoundsBitrateFieldEvent {
        field: '$.sounds[].bitrate';
        value: number;
        index: number;
    }
    interface NearSoundsDiscFieldEvent {
        field: '$.sounds[].disc';
        value: number;
        index: number;
    }
    interface NearSoundsTrackFieldEvent {
        field: '$.sounds[].track';
        value: number;
        index: number;
    }
    function encode(obj: Partial<Near>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Near>): Near;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Near>): Generator<NearEntriesCidFieldEvent | NearEntriesPathFieldEvent | NearEntriesSizeFieldEvent | NearEntriesMimeFieldEvent | NearEntriesModifiedFieldEvent | NearTagsArtistFieldEvent | NearTagsAlbumFieldEvent | NearTagsTitleFieldEvent | NearSoundsDurationFieldEvent | NearSoundsBitrateFieldEvent | NearSoundsDiscFieldEvent | NearSoundsTrackFieldEvent>;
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
export interface List {
    path: Uint8Array<ArrayBuffer>;
    depth: number;
    after?: Position;
    publicOnly: boolean;
    also: Uint8Array<ArrayBuffer>[];
    newest: boolean;
}
export declare namespace List {
    const codec: () => Codec<List>;
    interface ListPathFieldEvent {
        field: '$.path';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ListDepthFieldEvent {
        field: '$.depth';
        value: number;
    }
    interface ListAfterPathFieldEvent {
        field: '$.after.path';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ListAfterShareFieldEvent {
        field: '$.after.share';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ListPublicOnlyFieldEvent {
        field: '$.publicOnly';
        value: boolean;
    }
    interface ListAlsoFieldEvent {
        field: '$.also[]';
        index: number;
        value: Uint8Array<ArrayBuffer>;
    }
    interface ListNewestFieldEvent {
        field: '$.newest';
        value: boolean;
    }
    function encode(obj: Partial<List>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<List>): List;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<List>): Generator<ListPathFieldEvent | ListDepthFieldEvent | ListAfterPathFieldEvent | ListAfterShareFieldEvent | ListPublicOnlyFieldEvent | ListAlsoFieldEvent | ListNewestFieldEvent>;
}
export interface Position {
    path: Uint8Array<ArrayBuffer>;
    share: Uint8Array<ArrayBuffer>;
}
export declare namespace Position {
    const codec: () => Codec<Position>;
    interface PositionPathFieldEvent {
        field: '$.path';
        value: Uint8Array<ArrayBuffer>;
    }
    interface PositionShareFieldEvent {
        field: '$.share';
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<Position>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Position>): Position;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Position>): Generator<PositionPathFieldEvent | PositionShareFieldEvent>;
}
export interface Listed {
    items: Item[];
    more: boolean;
    listing: number;
    now: number;
    isCut: boolean;
}
export declare namespace Listed {
    const codec: () => Codec<Listed>;
    interface ListedItemsPathFieldEvent {
        field: '$.items[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsShareFieldEvent {
        field: '$.items[].share';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsCidFieldEvent {
        field: '$.items[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsSizeFieldEvent {
        field: '$.items[].size';
        value: number;
        index: number;
    }
    interface ListedItemsMimeFieldEvent {
        field: '$.items[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsModifiedFieldEvent {
        field: '$.items[].modified';
        value: number;
        index: number;
    }
    interface ListedItemsFilesFieldEvent {
        field: '$.items[].files';
        value: number;
        index: number;
    }
    interface ListedItemsEntriesCidFieldEvent {
        field: '$.items[].entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsEntriesPathFieldEvent {
        field: '$.items[].entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsEntriesSizeFieldEvent {
        field: '$.items[].entries[].size';
        value: number;
        index: number;
    }
    interface ListedItemsEntriesMimeFieldEvent {
        field: '$.items[].entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsEntriesModifiedFieldEvent {
        field: '$.items[].entries[].modified';
        value: number;
        index: number;
    }
    interface ListedItemsRestrictedFieldEvent {
        field: '$.items[].restricted';
        value: boolean;
        index: number;
    }
    interface ListedItemsHasNamesakeFieldEvent {
        field: '$.items[].hasNamesake';
        value: boolean;
        index: number;
    }
    interface ListedItemsIsCopyFieldEvent {
        field: '$.items[].isCopy';
        value: boolean;
        index: number;
    }
    interface ListedItemsDurationFieldEvent {
        field: '$.items[].duration';
        value: number;
        index: number;
    }
    interface ListedItemsBitrateFieldEvent {
        field: '$.items[].bitrate';
        value: number;
        index: number;
    }
    interface ListedItemsKeepsNameFieldEvent {
        field: '$.items[].keepsName';
        value: boolean;
        index: number;
    }
    interface ListedItemsTagsArtistFieldEvent {
        field: '$.items[].tags.artist';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsTagsAlbumFieldEvent {
        field: '$.items[].tags.album';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsTagsTitleFieldEvent {
        field: '$.items[].tags.title';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ListedItemsSinceFieldEvent {
        field: '$.items[].since';
        value: number;
        index: number;
    }
    interface ListedItemsDiscFieldEvent {
        field: '$.items[].disc';
        value: number;
        index: number;
    }
    interface ListedItemsTrackFieldEvent {
        field: '$.items[].track';
        value: number;
        index: number;
    }
    interface ListedItemsHasAudioFieldEvent {
        field: '$.items[].hasAudio';
        value: boolean;
        index: number;
    }
    interface ListedItemsWaitingFilesFieldEvent {
        field: '$.items[].waitingFiles';
        value: number;
        index: number;
    }
    interface ListedMoreFieldEvent {
        field: '$.more';
        value: boolean;
    }
    interface ListedListingFieldEvent {
        field: '$.listing';
        value: number;
    }
    interface ListedNowFieldEvent {
        field: '$.now';
        value: number;
    }
    interface ListedIsCutFieldEvent {
        field: '$.isCut';
        value: boolean;
    }
    function encode(obj: Partial<Listed>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Listed>): Listed;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Listed>): Generator<ListedItemsPathFieldEvent | ListedItemsShareFieldEvent | ListedItemsCidFieldEvent | ListedItemsSizeFieldEvent | ListedItemsMimeFieldEvent | ListedItemsModifiedFieldEvent | ListedItemsFilesFieldEvent | ListedItemsEntriesCidFieldEvent | ListedItemsEntriesPathFieldEvent | ListedItemsEntriesSizeFieldEvent | ListedItemsEntriesMimeFieldEvent | ListedItemsEntriesModifiedFieldEvent | ListedItemsRestrictedFieldEvent | ListedItemsHasNamesakeFieldEvent | ListedItemsIsCopyFieldEvent | ListedItemsDurationFieldEvent | ListedItemsBitrateFieldEvent | ListedItemsKeepsNameFieldEvent | ListedItemsTagsArtistFieldEvent | ListedItemsTagsAlbumFieldEvent | ListedItemsTagsTitleFieldEvent | ListedItemsSinceFieldEvent | ListedItemsDiscFieldEvent | ListedItemsTrackFieldEvent | ListedItemsHasAudioFieldEvent | ListedItemsWaitingFilesFieldEvent | ListedMoreFieldEvent | ListedListingFieldEvent | ListedNowFieldEvent | ListedIsCutFieldEvent>;
}
export interface Item {
    path: Uint8Array<ArrayBuffer>;
    share: Uint8Array<ArrayBuffer>;
    cid: Uint8Array<ArrayBuffer>;
    size: number;
    mime: Uint8Array<ArrayBuffer>;
    modified: number;
    files: number;
    entries: Entry[];
    restricted: boolean;
    hasNamesake: boolean;
    isCopy: boolean;
    duration: number;
    bitrate: number;
    keepsName: boolean;
    tags?: Tags;
    since: number;
    disc: number;
    track: number;
    hasAudio?: boolean;
    waitingFiles: number;
}
export declare namespace Item {
    const codec: () => Codec<Item>;
    interface ItemPathFieldEvent {
        field: '$.path';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ItemShareFieldEvent {
        field: '$.share';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ItemCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ItemSizeFieldEvent {
        field: '$.size';
        value: number;
    }
    interface ItemMimeFieldEvent {
        field: '$.mime';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ItemModifiedFieldEvent {
        field: '$.modified';
        value: number;
    }
    interface ItemFilesFieldEvent {
        field: '$.files';
        value: number;
    }
    interface ItemEntriesCidFieldEvent {
        field: '$.entries[].cid';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ItemEntriesPathFieldEvent {
        field: '$.entries[].path';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ItemEntriesSizeFieldEvent {
        field: '$.entries[].size';
        value: number;
        index: number;
    }
    interface ItemEntriesMimeFieldEvent {
        field: '$.entries[].mime';
        value: Uint8Array<ArrayBuffer>;
        index: number;
    }
    interface ItemEntriesModifiedFieldEvent {
        field: '$.entries[].modified';
        value: number;
        index: number;
    }
    interface ItemRestrictedFieldEvent {
        field: '$.restricted';
        value: boolean;
    }
    interface ItemHasNamesakeFieldEvent {
        field: '$.hasNamesake';
        value: boolean;
    }
    interface ItemIsCopyFieldEvent {
        field: '$.isCopy';
        value: boolean;
    }
    interface ItemDurationFieldEvent {
        field: '$.duration';
        value: number;
    }
    interface ItemBitrateFieldEvent {
        field: '$.bitrate';
        value: number;
    }
    interface ItemKeepsNameFieldEvent {
        field: '$.keepsName';
        value: boolean;
    }
    interface ItemTagsArtistFieldEvent {
        field: '$.tags.artist';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ItemTagsAlbumFieldEvent {
        field: '$.tags.album';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ItemTagsTitleFieldEvent {
        field: '$.tags.title';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ItemSinceFieldEvent {
        field: '$.since';
        value: number;
    }
    interface ItemDiscFieldEvent {
        field: '$.disc';
        value: number;
    }
    interface ItemTrackFieldEvent {
        field: '$.track';
        value: number;
    }
    interface ItemHasAudioFieldEvent {
        field: '$.hasAudio';
        value: boolean;
    }
    interface ItemWaitingFilesFieldEvent {
        field: '$.waitingFiles';
        value: number;
    }
    function encode(obj: Partial<Item>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Item>): Item;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Item>): Generator<ItemPathFieldEvent | ItemShareFieldEvent | ItemCidFieldEvent | ItemSizeFieldEvent | ItemMimeFieldEvent | ItemModifiedFieldEvent | ItemFilesFieldEvent | ItemEntriesCidFieldEvent | ItemEntriesPathFieldEvent | ItemEntriesSizeFieldEvent | ItemEntriesMimeFieldEvent | ItemEntriesModifiedFieldEvent | ItemRestrictedFieldEvent | ItemHasNamesakeFieldEvent | ItemIsCopyFieldEvent | ItemDurationFieldEvent | ItemBitrateFieldEvent | ItemKeepsNameFieldEvent | ItemTagsArtistFieldEvent | ItemTagsAlbumFieldEvent | ItemTagsTitleFieldEvent | ItemSinceFieldEvent | ItemDiscFieldEvent | ItemTrackFieldEvent | ItemHasAudioFieldEvent | ItemWaitingFilesFieldEvent>;
}
export interface GetThumbnail {
    cid: Uint8Array<ArrayBuffer>;
    folder: Uint8Array<ArrayBuffer>;
    size: number;
    publicOnly: boolean;
}
export declare namespace GetThumbnail {
    const codec: () => Codec<GetThumbnail>;
    interface GetThumbnailCidFieldEvent {
        field: '$.cid';
        value: Uint8Array<ArrayBuffer>;
    }
    interface GetThumbnailFolderFieldEvent {
        field: '$.folder';
        value: Uint8Array<ArrayBuffer>;
    }
    interface GetThumbnailSizeFieldEvent {
        field: '$.size';
        value: number;
    }
    interface GetThumbnailPublicOnlyFieldEvent {
        field: '$.publicOnly';
        value: boolean;
    }
    function encode(obj: Partial<GetThumbnail>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<GetThumbnail>): GetThumbnail;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<GetThumbnail>): Generator<GetThumbnailCidFieldEvent | GetThumbnailFolderFieldEvent | GetThumbnailSizeFieldEvent | GetThumbnailPublicOnlyFieldEvent>;
}
export interface Thumbnail {
    jpeg: Uint8Array<ArrayBuffer>;
    kind: number;
}
export declare namespace Thumbnail {
    const codec: () => Codec<Thumbnail>;
    interface ThumbnailJpegFieldEvent {
        field: '$.jpeg';
        value: Uint8Array<ArrayBuffer>;
    }
    interface ThumbnailKindFieldEvent {
        field: '$.kind';
        value: number;
    }
    function encode(obj: Partial<Thumbnail>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Thumbnail>): Thumbnail;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Thumbnail>): Generator<ThumbnailJpegFieldEvent | ThumbnailKindFieldEvent>;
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
export interface Tags {
    artist: Uint8Array<ArrayBuffer>;
    album: Uint8Array<ArrayBuffer>;
    title: Uint8Array<ArrayBuffer>;
}
export declare namespace Tags {
    const codec: () => Codec<Tags>;
    interface TagsArtistFieldEvent {
        field: '$.artist';
        value: Uint8Array<ArrayBuffer>;
    }
    interface TagsAlbumFieldEvent {
        field: '$.album';
        value: Uint8Array<ArrayBuffer>;
    }
    interface TagsTitleFieldEvent {
        field: '$.title';
        value: Uint8Array<ArrayBuffer>;
    }
    function encode(obj: Partial<Tags>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Tags>): Tags;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Tags>): Generator<TagsArtistFieldEvent | TagsAlbumFieldEvent | TagsTitleFieldEvent>;
}
export interface Sound {
    duration: number;
    bitrate: number;
    disc: number;
    track: number;
}
export declare namespace Sound {
    const codec: () => Codec<Sound>;
    interface SoundDurationFieldEvent {
        field: '$.duration';
        value: number;
    }
    interface SoundBitrateFieldEvent {
        field: '$.bitrate';
        value: number;
    }
    interface SoundDiscFieldEvent {
        field: '$.disc';
        value: number;
    }
    interface SoundTrackFieldEvent {
        field: '$.track';
        value: number;
    }
    function encode(obj: Partial<Sound>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Sound>): Sound;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Sound>): Generator<SoundDurationFieldEvent | SoundBitrateFieldEvent | SoundDiscFieldEvent | SoundTrackFieldEvent>;
}
export interface Passage {
    text: Uint8Array<ArrayBuffer>;
    page: number;
    count: number;
    score: number;
}
export declare namespace Passage {
    const codec: () => Codec<Passage>;
    interface PassageTextFieldEvent {
        field: '$.text';
        value: Uint8Array<ArrayBuffer>;
    }
    interface PassagePageFieldEvent {
        field: '$.page';
        value: number;
    }
    interface PassageCountFieldEvent {
        field: '$.count';
        value: number;
    }
    interface PassageScoreFieldEvent {
        field: '$.score';
        value: number;
    }
    function encode(obj: Partial<Passage>): Uint8Array<ArrayBuffer>;
    function decode(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Passage>): Passage;
    function stream(buf: Uint8Array | Uint8ArrayList, opts?: DecodeOptions<Passage>): Generator<PassageTextFieldEvent | PassagePageFieldEvent | PassageCountFieldEvent | PassageScoreFieldEvent>;
}
