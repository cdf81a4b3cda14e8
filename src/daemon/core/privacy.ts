import type { SqlitePrivacyLedgerStore } from '../../adapters/sqlite/index.ts'
import type { Problem } from '../../base/reasons.ts'
import type { NodeFolders } from '../../node/files/share/privacy/other-groups.ts'
import type { SharedLedger } from '../../node/files/share/privacy/shared-ledger.ts'

export interface AttachedNode {
  downloads: string
  onCorrupt(path: string, error: unknown): void
  onFoldersChanged(): void
}

export interface FolderList<Item> {
  load(): Promise<Item[]>
  save(items: readonly Item[]): Promise<void>
}

/** The privacy state of the process, which outlives every node's restart. */
export interface Privacy extends NodeFolders {
  readonly store: SqlitePrivacyLedgerStore
  readonly ledger: SharedLedger
  /**
   * Opens the ledger for a node, until `signal` aborts. Call it before the node loads its shares.
   * @throws NodeError `disk`
   */
  attach(name: string, node: AttachedNode, signal: AbortSignal): Promise<void>
  /** Wraps a list of folders, so that the other nodes leave out a new folder before it receives any file. */
  watched<Item>(list: FolderList<Item>): FolderList<Item>
  /** Explains why a node withholds new files, if another node's lists may be the cause. */
  warnings(name: string): Problem[]
}
