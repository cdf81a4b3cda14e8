/**
 * What the private ledger stores.
 */

/** When something was received, and which shares may publish it anyway. */
export interface Receipt {
  /** Ms since the epoch. */
  at: number
  /** Ids of the shares in which the owner has released it, or which included received files when it arrived. */
  allowedIn?: string[] | undefined
}

/** A private download, by identity and content. */
export interface PrivateFile extends Receipt {
  /** Empty once the number belongs to another file. */
  inode: string
  /** Creation time, or modification time if `isUndated`; ns since the epoch. */
  born: string
  /** Its disk records no creation times. */
  isUndated?: true | undefined
  /** Absent for content that was empty or already public. */
  cid?: string | undefined
}

/** A path at which every file is private, whatever its identity and content. */
export interface PrivatePath extends Receipt {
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
  /** Cids that an unfinished download is fetching. */
  expected?: string[] | undefined
}

export interface RecordList<Item> {
  load(): Promise<Item[]>
  /** Durable when it resolves. */
  change(added: readonly Item[], removed: readonly Item[]): Promise<void>
  /** Merges the journal into the list. */
  compact(): Promise<void>
}

/** Why the ledger may lack records: its files were damaged or lost, or they come from a backup. */
export type Doubt = 'damaged' | 'restored'

export interface LedgerStore {
  files: RecordList<PrivateFile>
  paths: RecordList<PrivatePath>
  /** False in a data folder that only earlier versions have used. */
  hasPaths(): boolean
  /** Call it after the lists are loaded. */
  doubt(): Doubt | undefined
  /** The data folder may be an old copy, which lacks the latest downloads. */
  isCopied(): Promise<boolean>
  confirm(): Promise<void>
  /** The records of the node behind `get --outside`; undefined if they are unchanged since the last call. */
  outside(): Promise<{ files: PrivateFile[]; paths: PrivatePath[] } | undefined>
}
