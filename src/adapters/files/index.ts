/**
 * File system adapters: scanning, hashing and watching shares, and writing downloads.
 */

export { numberedName, safeName } from '../../content/safe-name.ts'
export { BlocklistFile, TrustFile } from './common/access-files.ts'
export { JsonFolderStore } from './common/folder-store.ts'
export { JsonGuestItemStore } from './common/guest-item-store.ts'
export { PutKeyFiles } from './common/put-key-files.ts'
export { readRange } from './common/read-range.ts'
export { JsonReplicaStore, JsonTombstoneStore } from './common/replica-store.ts'
export {
  JsonAccountStore,
  JsonRowStore,
  JsonValueStore,
  JsonWantStore,
  SeqFile
} from './common/state-files.ts'
export { addedFileWriter } from './download/added-file.ts'
export { addedFolders } from './download/added-folders.ts'
export { DiskDownloadStore } from './download/download-store.ts'
export { MountedDisks } from './download/mounted-disks.ts'
export { deletePart, openPartFile, partPath } from './download/part-file.ts'
export { diskPartFiles } from './download/part-files.ts'
export { DiskReceivedFiles } from './download/received-files.ts'
export { DiskReplicaFolders } from './download/replica-folders.ts'
export { DiskReader } from './share/disk-reader.ts'
export { HashPool } from './share/hash-pool.ts'
export { JsonLedger } from './share/json-ledger.ts'
export { mimeType } from './share/mime-type.ts'
export { isOnNetworkDisk } from './share/network-disk.ts'
export { Scanner } from './share/scanner.ts'
export { JsonShareStore } from './share/share-store.ts'
export { TagThread } from './share/tag-thread.ts'
export { Watcher } from './share/watcher.ts'
export { DiskThumbnailCache } from './thumbnails/thumbnail-cache.ts'
export { ThumbnailProcess } from './thumbnails/thumbnail-process.ts'
