import type { SqlitePrivacyLedgerStore } from '../adapters/sqlite/index.ts'

export interface MigrationContext {
  /** The data folder, which is locked. */
  data: string
  /** Receives the path to which a damaged file was moved. */
  onCorrupt(path: string, error: unknown): void
  /** Receives an error that a step can continue after. */
  onError(error: unknown): void
  /** Runs `use` on the node's privacy ledger. Its changes are durable when the promise resolves. */
  withLedger(use: (ledger: SqlitePrivacyLedgerStore) => void): Promise<void>
}

/**
 * One step of the upgrade of a data folder. It must be safe to repeat after a kill at any point, and must leave
 * current data unchanged. It deletes old data only once the new data is durable.
 */
export interface Migration {
  /** The step runs only if one of these paths exists in the data folder. */
  reads: readonly string[]
  run(context: MigrationContext): Promise<void>
}
