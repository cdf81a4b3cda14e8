/**
 * Rows that people saw, for `get N`. Each terminal has those of its own last list; who asks without one has the last of all.
 */
import type { PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { ListedEntry } from '../../wire/entry.ts'
import { NodeError } from '../api/errors.ts'
import type { RowStore, SavedRow } from '../node-ports.ts'
import { subfolderRows } from './folder-rows.ts'

/** Terminals whose rows are remembered; who rested longest has to search again. */
const MAX_TERMINALS = 64
/** Rows of one list: about a megabyte where they are saved. */
export const MAX_LISTED_ROWS = 10_000

/** In place of a terminal: a list that nobody sees, and that replaces no other. No header can contain it. */
export const UNLISTED = '\0'

export class ListedRows {
  readonly #store: RowStore
  readonly #onError: (error: unknown) => void
  readonly #ofTerminals = new Map<string, SavedRow[]>()
  /** Read from disk when they are first asked for. */
  #last: SavedRow[] | undefined
  #saving: Promise<void> = Promise.resolve()

  /** @param onError - the rows could not be saved; they still work until the node stops */
  constructor(store: RowStore, onError: (error: unknown) => void) {
    this.#store = store
    this.#onError = onError
  }

  /**
   * A list that begins now. It takes the place of the one before with its first row, so what is refused or finds nothing
   * leaves that as it is.
   *
   * @param terminal - empty for none
   */
  begin(terminal = ''): { set(row: number, item: SavedRow): void; saveSoon(): void } {
    const rows: SavedRow[] = []
    const set = (row: number, { cid, name, size, restricted, from }: SavedRow): void => {
      if (row > MAX_LISTED_ROWS || terminal === UNLISTED) return
      if (rows.length === 0) this.#show(rows, terminal)
      rows[row - 1] = {
        cid,
        name,
        size,
        ...(restricted && { restricted }),
        ...(from !== undefined && { from }),
        ...(terminal === '' ? {} : { terminal })
      }
    }
    return { set, saveSoon: () => this.#saveSoon(rows) }
  }

  /** Numbers the entries of a peer as they pass, and then its subfolders. */
  async *number<E extends ListedEntry>(
    entries: AsyncIterable<E>,
    peer: PeerKey,
    terminal: string
  ): AsyncGenerator<E> {
    const rows = this.begin(terminal)
    const listed: E[] = []
    try {
      for await (const entry of entries) {
        if (listed.length <= MAX_LISTED_ROWS) rows.set(listed.push(entry), { ...entry, from: peer })
        yield entry
      }
      for (const folder of subfolderRows(listed, peer)) rows.set(folder.row, folder)
    } finally {
      rows.saveSoon()
    }
  }

  /** Waits until the last list is saved. */
  async flush(): Promise<void> {
    await this.#saving
  }

  /** @throws NodeError `bad-input` when there is no such row */
  async get(number: number, terminal = ''): Promise<SavedRow> {
    const rows = await this.#of(terminal)
    const row = rows?.[number - 1]
    if (row !== undefined) return row
    throw new NodeError({ code: 'bad-input', field: 'target', message: refusal(number, rows) })
  }

  /** A search must not wait for a disk that a download keeps busy. A list that is replaced before its turn is skipped. */
  #saveSoon(rows: SavedRow[]): void {
    this.#saving = this.#saving
      .then(() => (rows === this.#last ? this.#store.save(rows) : undefined))
      .catch(this.#onError)
  }

  #show(rows: SavedRow[], terminal: string): void {
    this.#last = rows
    if (terminal !== '') setMostRecent(this.#ofTerminals, terminal, rows, MAX_TERMINALS)
  }

  /** Undefined: only other terminals have rows. */
  async #of(terminal: string): Promise<SavedRow[] | undefined> {
    const own = this.#ofTerminals.get(terminal)
    if (own !== undefined) return own
    this.#last ??= await this.#store.load()
    const owner = this.#last[0]?.terminal
    return terminal === '' || owner === undefined || owner === terminal ? this.#last : undefined
  }
}

function refusal(number: number, rows: readonly SavedRow[] | undefined): string {
  if (rows === undefined) return 'this terminal has no search results yet: search here first, or give a cid'
  if (rows.length === 0) return `there is no row ${number}: search first, or give a cid`
  if (rows.length === MAX_LISTED_ROWS) return `only the first ${rows.length} rows have a number: give the cid`
  return `there is no row ${number}: the last list has ${rows.length}`
}
