/**
 * The paths and properties of the entries of a data folder.
 */
import { basename, join } from 'node:path'
import { STATE_FILES, type StateEntry, type StateScope } from '../base/state-files.ts'

export { STATE_FILES, type StateScope }

export type StateName = keyof typeof STATE_FILES

export type StateNameIn<Of extends StateScope> = {
  [Name in StateName]: (typeof STATE_FILES)[Name]['scope'] extends Of ? Name : never
}[StateName]

/** Returns the path of an entry in a data folder. All such paths must be built with this function. */
export function dataPath(folder: string, name: StateName): string {
  return join(folder, name)
}

/**
 * Returns an entry's path and the paths of its companion files: a list's journal, and SQLite's WAL,
 * shared-memory and journal files.
 */
export function withSidecarFiles(path: string): string[] {
  return ['', '.journal', '-wal', '-shm', '-journal'].map(suffix => path + suffix)
}

export function stateNamesIn<Of extends StateScope>(scope: Of): Array<StateNameIn<Of>> {
  return Object.entries(STATE_FILES).flatMap(([name, entry]) =>
    entry.scope === scope ? (name as StateNameIn<Of>) : []
  )
}

/** Whether writes to a file must be durable. True for files that `STATE_FILES` does not list. */
export function isDurable(path: string): boolean {
  return entryAt(path)?.durable ?? true
}

export function restrictsAccess(path: string): boolean {
  return entryAt(path)?.restricts === true
}

function entryAt(path: string): StateEntry | undefined {
  return (STATE_FILES as Partial<Record<string, StateEntry>>)[basename(path)]
}
