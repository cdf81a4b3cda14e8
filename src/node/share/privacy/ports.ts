/**
 * What the private ledger stores.
 */

/** When something was received, and which shares may publish it anyway. */
export interface PrivateArrival {
  /** Ms since the epoch. */
  at: number
  /** Ids of the shares in which the owner has released it, or which included received files when it arrived. */
  allowedIn?: string[] | undefined
}

/** A private download, by identity and content. */
export interface PrivateFile extends PrivateArrival {
  /** Empty once the number belongs to another file. On a disk that renumbers its files, the `id` of a `FileLocation`. */
  inode: string
  /** Creation time, or modification time if `isUndated`; ns since the epoch. */
  born: string
  /** Its disk records no creation times. */
  isUndated?: true | undefined
  /** Absent for content that was empty or already public. */
  cid?: string | undefined
}

/** A path at which every file is private, whatever its identity and content. */
export interface PrivatePath extends PrivateArrival {
  /**
   * - `file`: of a finished download, because editors save by replacing the file
   * - `follow`: the folder of a restricted follow
   * - `download`: the destination of an unfinished download, which may also write beside it, as in `name (2)`
   */
  kind: 'file' | 'follow' | 'download'
  /** Real path. */
  path: string
  /** The id of an unfinished download. */
  download?: string | undefined
  /** Cids that were there before. */
  shared?: string[] | undefined
}

/** Where a private file was last seen on a disk that renumbers its files. */
export interface FileLocation {
  /** Real path. */
  path: string
  /** Stands for the inode number in the file's records. Empty until the file has been examined. */
  id: string
  /** The inode number and creation time that it had there. Empty if the disk has been renumbered since. */
  number: string
  /** Its modification time there, ns since the epoch. */
  modified: string
  /** When it was received, ms since the epoch. */
  at: number
  /** It is no longer at `path`. */
  isLost?: true | undefined
  /** The file name under which a lost file is still recognised. */
  name?: string | undefined
}

/** Why the ledger may lack records: its file was damaged or lost, or it comes from a backup. */
export type LedgerGap = 'damaged' | 'restored'

export interface LedgerRecords {
  files: readonly PrivateFile[]
  /** With the cids that an unfinished download is fetching. */
  paths: ReadonlyArray<PrivatePath & { expected?: string[] | undefined }>
  places?: readonly FileLocation[]
}

/** The files in which versions up to 0.4.0 keep their ledger. */
export interface LegacyLedger {
  /** Changes with its files. Empty if there are none. */
  stamp(): string
  /** All readable records. @throws NodeError `disk` */
  read(): LedgerRecords & { doubt: LedgerGap | undefined; hasPaths: boolean }
  /** Sets damaged files aside. Whatever a crash leaves reads as undamaged. */
  remove(onCorrupt: (path: string, error: unknown) => void): Promise<void>
}

/** The data folder is a copy, so it may lack the latest private downloads. */
export interface DataFolderCopy {
  /** The last commit of its ledger, or else the first start; ms since the epoch. */
  markedAt: number
  /** It has overwritten a later state of the same folder. */
  isInPlace: boolean
}

/** What the other files of a data folder say about its ledger. */
export interface LedgerEvidence {
  /** The least number of commits that the database must have. */
  expectedCommits(): Promise<number>
  /** Call it once they are durable. */
  expect(commits: number): Promise<void>
  detectCopy(): DataFolderCopy | undefined
  markOriginal(): void
  releasedIn(data: string): LegacyLedger
}

/** A change is effective at once, even on a full disk, and durable after `flush`. Every method may throw NodeError `disk`. */
export interface LedgerStore {
  /** Changes with every record. It is stored with them. */
  readonly revision: string
  readonly doubt: LedgerGap | undefined
  /** No earlier version's downloads are left to import from the placed index. */
  readonly hasPaths: boolean

  open(): Promise<void>
  flush(): Promise<void>
  close(): Promise<void>
  detectCopy(): Promise<DataFolderCopy | undefined>
  setDoubt(doubt: LedgerGap): void
  confirm(): Promise<void>
  markPathsImported(): void
  /** Adds the records that are missing, and an unexamined place for each new file path. */
  adopt(records: LedgerRecords): void
  /** Adopts the records of the node behind `get --outside`, if they have changed. */
  adoptOutside(signal: AbortSignal): Promise<void>

  /** Whether any record has this inode, cid or file path. It takes one query, and none while the ledger is empty. */
  mentions(inode: string, cid: string, path: string): boolean
  /** Oldest first. */
  filesAt(inode: string): PrivateFile[]
  /** One for each different set of shares that may publish the content, with the earliest time. */
  receiptsOf(cid: string): PrivateArrival[]
  putFile(record: PrivateFile): void
  deleteFile(record: PrivateFile): void
  /** Removes the inode number from one undated record with this time, preferably one with this number. */
  retireNumber(inode: string, born: string): void

  filePath(path: string): PrivatePath | undefined
  /** At and below a real path. */
  filePathsWithin(folder: string): PrivatePath[]
  /** The records of follows and unfinished downloads. */
  writers(): PrivatePath[]
  putPath(record: PrivatePath): void
  deletePath(record: PrivatePath): void

  /** Ids of the unfinished downloads that are fetching a cid. */
  downloadsOf(cid: string): string[]
  expectedBy(download: string): string[]
  expect(download: string, cids: readonly string[]): void
  forgetExpected(download: string): void

  /** When the first private download of a cid began, or its oldest private file was created if that is earlier; ms. */
  arrivalOf(cid: string): number | undefined
  addArrivals(cids: readonly string[], at: number): void

  /** The mount point of a real path. */
  diskOf(path: string): string
  /** The disks that have places. */
  disks(): string[]
  hasUnexamined(disk: string): boolean
  placeAt(path: string): FileLocation | undefined
  /** Those with this path or number, or lost with this name. */
  findPlaces(path: string, number: string, name: string): FileLocation[]
  /** Those that are not lost come first, by descending number. */
  placesOn(disk: string, limit?: number): FileLocation[]
  putPlace(place: FileLocation): void
  deletePlace(path: string): void
}
