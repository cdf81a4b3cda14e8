/**
 * The numbered rows shown to users, for `get N`. Each terminal has the rows of its own last list; a request
 * without a terminal uses the most recent list overall.
 */
import { folderOf, remoteFolderPath } from '../../../base/hit-folders.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { SearchDoneEvent } from '../../../search/index.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import { isFolder } from '../../../wire/list-message.ts'
import type { BrowseOptions, FileResult, ResultRow } from '../../api/api.ts'
import { badInputError, NodeError } from '../../api/errors.ts'
import { MAX_LISTED_ROWS } from '../../api/limits.ts'
import type { ResultRowStore, SavedResultRow } from '../node-ports.ts'
import { inDisplayOrder, isAboveListing, subfolderRows } from './folder-rows.ts'

type SearchEnd = Partial<Pick<SearchDoneEvent, 'next' | 'similar' | 'inside' | 'truncated' | 'documents'>>

/**
 * The maximum number of terminals whose result rows are remembered. The terminal with the oldest list is
 * evicted first.
 */
const MAX_TERMINALS = 64

/**
 * A placeholder terminal id for a result list that is not displayed and replaces no other list. No HTTP
 * header can contain this value.
 */
export const HIDDEN_LIST_TERMINAL_ID = '\0'

export class ListedRows {
  readonly #store: ResultRowStore
  readonly #onError: (error: unknown) => void
  readonly #byTerminal = new Map<string, SavedResultRow[]>()
  /** The last search of each terminal. The key '' holds the most recent search overall. */
  readonly #searches = new Map<
    string,
    { rows: SavedResultRow[]; end: SearchEnd | undefined; tokens: string[] }
  >()
  /** The most recent result list. It is loaded from disk on first use. */
  #last: SavedResultRow[] | undefined
  #saving: Promise<void> = Promise.resolve()

  /** @param onError - called if the rows could not be saved; they still work until the node stops */
  constructor(store: ResultRowStore, onError: (error: unknown) => void) {
    this.#store = store
    this.#onError = onError
  }

  /**
   * Starts a terminal's new result list. It replaces the previous list when its first row is set or when it
   * ends, so only a rejected request leaves that list intact.
   * @param terminal - empty for a request without a terminal
   * @param after - the token of a search that is continued, whose rows keep their numbers
   */
  beginList(
    terminal = '',
    after?: string
  ): {
    set(row: number, item: SavedResultRow): void
    /** Replaces all rows after `last`. */
    replace(last: number, results: readonly ResultRow[]): void
    /** Records that the list belongs to a search, which is still running or has finished with `end`. */
    recordSearch(end?: SearchEnd): void
    /** Makes the list the terminal's current one, even if it is empty. */
    show(): void
    saveSoon(): void
  } {
    const earlier = this.#searches.get(terminal)
    const continues = after !== undefined && earlier?.tokens.includes(after) === true
    const rows = continues && earlier ? [...earlier.rows] : []
    let isShown = false

    const show = (): void => {
      if (!isShown && terminal !== HIDDEN_LIST_TERMINAL_ID) this.#setCurrentList(rows, terminal)
      isShown = true
    }

    const set = (
      row: number,
      { cid, name, size, restricted, from, path, isHidden, isHeading, copies }: SavedResultRow
    ): void => {
      if (row > MAX_LISTED_ROWS || terminal === HIDDEN_LIST_TERMINAL_ID) return

      show()
      rows[row - 1] = {
        cid,
        name,
        size,
        ...(restricted && { restricted }),
        ...(from !== undefined && { from }),
        ...(path !== undefined && { path }),
        ...(isHidden && { isHidden }),
        ...(isHeading && { isHeading }),
        ...(copies?.[0] !== undefined && { copies }),
        ...(terminal === '' ? {} : { terminal })
      }
    }

    const replace = (last: number, results: readonly ResultRow[]): void => {
      rows.splice(last)
      for (const result of results) {
        const isHeading = result.showsMatches ?? result.kind === 'heading'
        if (!result.isRepeated) set(result.row, { ...savedRow(result), isHeading })
        for (const match of result.matches ?? []) if (match.row !== undefined) set(match.row, savedRow(match))
      }
    }

    const recordSearch = (end?: SearchEnd): void => {
      // Do not record the start of a later result page, so that the page can be requested again if it is
      // interrupted.
      if (terminal === HIDDEN_LIST_TERMINAL_ID || (end === undefined && after !== undefined)) return

      if (end !== undefined && after === undefined) show()

      // Results inside documents interrupt the names, which `--more` continues first.
      const interruptsNames = continues && end?.documents && earlier?.end?.next !== after
      const pending = interruptsNames ? earlier?.end?.next : undefined
      const open = continues ? (earlier?.tokens ?? []).filter(token => token !== after) : []
      const search = {
        rows,
        end: end && { next: pending ?? end.next, truncated: end.truncated === true },
        tokens: [...open, ...[end?.next, end?.similar, end?.inside].filter(token => token !== undefined)]
      }
      for (const key of [terminal, '']) setMostRecent(this.#searches, key, search, MAX_TERMINALS)
    }

    return { set, replace, recordSearch, show, saveSoon: () => this.#saveSoon(rows) }
  }

  /** The token that continues a terminal's last search. @throws NodeError when there is none */
  continuationTokenOf(terminal = ''): string {
    const search = this.#searches.get(terminal)
    if (search === undefined)
      throw badInputError(
        'after',
        'there is no search to continue; start one with: p2pnode search WORDS',
        'search-expired'
      )
    if (search.end === undefined)
      throw badInputError('after', 'the last search was interrupted; run it again', 'search-expired')
    if (search.end.next !== undefined) return search.end.next
    throw new NodeError({
      code: 'not-found',
      reason: 'no-more-results',
      message: search.end.truncated
        ? 'the last search was incomplete and cannot be continued; run it again'
        : 'the last search has no more results'
    })
  }

  /** Numbers a peer's entries while yielding them, and then numbers the subfolders that have no entry. */
  async *numberEntries(
    entries: AsyncIterable<ListedEntry>,
    peer: PeerKey,
    { terminal, summary, foldersFirst }: Omit<BrowseOptions, 'signal'>
  ): AsyncGenerator<ListedEntry> {
    const rows = this.beginList(terminal)
    const listed: ListedEntry[] = []
    try {
      for await (const entry of foldersFirst ? inDisplayOrder(entries, summary) : entries) {
        const path = entry.uniquePath ?? entry.path
        const from = entry.provider?.peerId ?? peer
        // Unlike its cid, a folder's path identifies its share, and can be browsed further.
        const cid =
          isFolder(entry) && (summary?.collapsed || entry.uniquePath || entry.cid === '')
            ? remoteFolderPath(from, path)
            : entry.cid
        if (listed.length <= MAX_LISTED_ROWS)
          rows.set(listed.push({ ...entry, path }), { ...entry, cid, from })
        yield entry
      }

      rows.show()
      for (const folder of summary?.collapsed ? [] : subfolderRows(listed, peer))
        rows.set(folder.row, { ...folder, isHidden: isAboveListing(folder, summary?.path) })
    } finally {
      rows.saveSoon()
    }
  }

  /** Waits until the last result list is saved. */
  async flush(): Promise<void> {
    await this.#saving
  }

  /** @throws NodeError `bad-input` when there is no such row */
  async get(number: number, terminal = ''): Promise<SavedResultRow> {
    const rows = await this.#rowsOf(terminal)
    const row = rows?.[number - 1]
    if (row !== undefined) return row
    throw new NodeError({ code: 'bad-input', field: 'target', message: missingRowMessage(number, rows) })
  }

  /** Returns a snapshot of a terminal's result list, which later searches do not change. */
  async snapshot(terminal = ''): Promise<ListedRows> {
    const rows = ((await this.#rowsOf(terminal)) ?? this.#last ?? []).slice()
    return new ListedRows({ load: async () => rows, save: async () => undefined }, this.#onError)
  }

  /**
   * Whether a terminal's result list has another row with the given row's name and peer, but a different cid.
   * Rows identified by `PEER/PATH` are ignored, because they may be the same folder.
   */
  async hasDuplicateName({ cid, name, from }: SavedResultRow, terminal = ''): Promise<boolean> {
    const rows = (await this.#rowsOf(terminal)) ?? []
    return rows.some(
      other => other?.name === name && other.from === from && other.cid !== cid && !other.cid.includes('/')
    )
  }

  /**
   * Maps each redundant row in a batch to the row that replaces it, so that no file is saved twice. A heading
   * is replaced by the rows under it, and a row inside any other requested folder is replaced by that folder.
   */
  async replacementRows(
    requests: ReadonlyMap<number, { ifShown?: boolean | undefined }>,
    terminal = ''
  ): Promise<Map<number, number>> {
    const rows = (await this.#rowsOf(terminal)) ?? []
    const replaced = new Map<number, number>()
    const chosen = [...requests].flatMap(([number, { ifShown }]) => {
      const row = rows[number - 1]
      if (row?.isHeading && requests.has(number + 1)) replaced.set(number, number + 1)
      return row === undefined || replaced.has(number) || (ifShown && row.isHidden) ? [] : { ...row, number }
    })
    const targetOf = ({ cid, from = '', path = '' }: SavedResultRow): string =>
      cid.includes('/') ? cid : remoteFolderPath(from, path)
    const byTarget = Map.groupBy(rows.filter(Boolean), targetOf)
    // Several shares may have the same path.
    const folders = new Map(
      chosen.flatMap(row => (byTarget.get(targetOf(row))?.[1] ? [] : [[targetOf(row), row.number]]))
    )
    for (const row of chosen)
      for (const target of [...(row.copies ?? []), targetOf(row)])
        for (let above = folderOf(target); above !== ''; above = folderOf(above))
          if (folders.has(above)) replaced.set(row.number, folders.get(above) as number)
    for (const [row, other] of [...replaced].reverse()) replaced.set(row, replaced.get(other) ?? other)
    return replaced
  }

  /**
   * Saves a list in the background, so that a search does not wait for a disk that is busy with a download. A
   * list that is replaced before the write starts is skipped, and a list with missing rows is saved as empty.
   */
  #saveSoon(rows: SavedResultRow[]): void {
    this.#saving = this.#saving
      .then(() =>
        rows === this.#last ? this.#store.save(rows.findIndex(row => !row) < 0 ? rows : []) : undefined
      )
      .catch(this.#onError)
  }

  #setCurrentList(rows: SavedResultRow[], terminal: string): void {
    this.#last = rows
    if (terminal !== '') setMostRecent(this.#byTerminal, terminal, rows, MAX_TERMINALS)
  }

  /** Returns a terminal's rows, or undefined if only other terminals have rows. */
  async #rowsOf(terminal: string): Promise<SavedResultRow[] | undefined> {
    const own = this.#byTerminal.get(terminal)
    if (own !== undefined) return own
    this.#last ??= await this.#store.load()
    const owner = this.#last[0]?.terminal
    return terminal === '' || owner === undefined || owner === terminal ? this.#last : undefined
  }
}

function savedRow({
  kind,
  target,
  name,
  size = 0,
  restricted,
  holders
}: FileResult & Partial<Pick<ResultRow, 'kind'>>): SavedResultRow {
  const [first, ...others] = holders
  // The holders of a heading need not have the same files.
  const equal = kind === 'heading' ? [] : others.filter(({ denied, isPartial }) => !denied && !isPartial)
  const copies = equal.map(({ peerId, path }) => remoteFolderPath(peerId, path))
  return { cid: target, name, size, restricted, from: first?.peerId, path: first?.path, copies }
}

function missingRowMessage(number: number, rows: readonly SavedResultRow[] | undefined): string {
  if (rows === undefined) return 'this terminal has no search results yet: run a search first, or use a cid'
  if (rows.length === 0) return `there is no row ${number}: search first, or use a cid`
  if (rows.length === MAX_LISTED_ROWS)
    return `only the first ${rows.length} rows can be selected by number: narrow the search, or use PEER/PATH or a cid`
  return `there is no row ${number}: the last list ends at row ${rows.length}`
}
