/**
 * Reads the privacy ledger (the record of privately received files) of versions up to 0.4.0:
 * `private-files.json`, `private-paths.json`, their journals and loss markers, and the marker of missing
 * records. Reading does not modify any file.
 */
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs'
import * as z from 'zod'
import type { LegacyPrivacyLedger, PrivateFile } from '../../../node/files/share/privacy/ports.ts'
import { privatePathKey } from '../../../node/files/share/privacy/private-paths.ts'
import { dataPath } from '../../../node/stored-state.ts'
import { quarantineFile, syncFolder } from '../../os/atomic-write.ts'
import { DataLossMarker } from '../common/data-loss-marker.ts'
import { diskError, isMissing } from '../common/disk-error.ts'

const STRINGS = z.array(z.string()).optional()
const RECEIPT = z.object({ at: z.number(), allowedIn: STRINGS })
const PRIVATE_FILE = RECEIPT.extend({
  inode: z.string(),
  born: z.string().regex(/^-?\d+$/),
  isUndated: z.literal(true).optional(),
  cid: z.string().optional()
})
const PRIVATE_PATH = RECEIPT.extend({
  kind: z.enum(['file', 'follow', 'download']),
  path: z.string().min(1),
  download: z.string().optional(),
  shared: STRINGS,
  expected: STRINGS
})
const LIST = z.array(z.unknown())
/** One journal line: new values by key, where null removes the item. */
const JOURNAL_LINE = z.array(z.tuple([z.string(), z.unknown()]))

export class JsonPrivacyLedger implements LegacyPrivacyLedger {
  readonly #data: string
  readonly #files: string
  readonly #paths: string
  readonly #marker: string
  /** The first error of each damaged file. */
  readonly #damage = new Map<string, unknown>()

  constructor(data: string) {
    this.#data = data
    this.#files = dataPath(data, 'private-files.json')
    this.#paths = dataPath(data, 'private-paths.json')
    this.#marker = dataPath(data, 'private-files.damaged')
  }

  fileStamp(): string {
    return [...this.#lossMarkers().map(({ path }) => path), ...this.#listLedgerFiles()]
      .flatMap(path => statSync(path, { throwIfNoEntry: false }) ?? [])
      .map(({ size, mtimeMs }) => `${size}-${mtimeMs}`)
      .join(' ')
  }

  read(): ReturnType<LegacyPrivacyLedger['read']> {
    const keyOf = ({ inode, born, cid = '' }: PrivateFile): string => `${inode}:${born}:${cid}`
    // Reads the list of private paths before the list of private files, because a download writes them in the
    // opposite order.
    const paths = this.#readList(this.#paths, PRIVATE_PATH, privatePathKey)
    const files = this.#readList<PrivateFile>(this.#files, PRIVATE_FILE, keyOf)
    const marker = readIfPresent(this.#marker)?.toString()
    const marked = marker === undefined || marker === 'restored' ? marker : 'damaged'
    return {
      files,
      paths,
      doubt: this.#damage.size > 0 ? 'damaged' : marked,
      hasPaths: existsSync(this.#paths)
    }
  }

  async remove(onCorrupt: (path: string, error: unknown) => void): Promise<void> {
    for (const lossMarker of this.#lossMarkers()) await lossMarker.remove()
    for (const [path, error] of this.#damage) if (existsSync(path)) onCorrupt(quarantineFile(path), error)
    for (const path of this.#listLedgerFiles()) rmSync(path, { force: true })
    await syncFolder(this.#data)
  }

  /**
   * Returns the privacy ledger's files in deletion order. Each JSON list is deleted before its journal,
   * because a list left without its journal would restore removed records.
   */
  #listLedgerFiles(): string[] {
    return [...[this.#files, this.#paths].flatMap(list => [list, `${list}.journal`]), this.#marker]
  }

  #lossMarkers(): DataLossMarker[] {
    return [this.#files, this.#paths].flatMap(list =>
      ['', '.journal', '.versions'].flatMap(suffix => DataLossMarker.forFile(list, suffix) ?? [])
    )
  }

  #readList<Item>(path: string, schema: z.ZodType<Item>, keyOf: (item: Item) => string): Item[] {
    const items = new Map<string, Item>()
    const text = readIfPresent(path)?.toString()
    if (
      text === undefined
        ? DataLossMarker.forFile(path)?.expectedBytes()
        : DataLossMarker.forFile(path, '.versions')?.isSuperseded(text)
    )
      this.#damage.set(path, new Error(`${path} is missing, or is an old copy`))
    for (const element of this.#tryParse(path, () => LIST.parse(JSON.parse(text ?? '[]'))) ?? []) {
      const item = this.#tryParse(path, () => schema.parse(element))
      if (item !== undefined) items.set(keyOf(item), item)
    }
    const journal = `${path}.journal`
    const bytes = readIfPresent(journal) ?? Buffer.alloc(0)
    // A line without a trailing newline is an unfinished write, and does not count.
    if (bytes.lastIndexOf('\n') + 1 < (DataLossMarker.forFile(path, '.journal')?.expectedBytes() ?? 0))
      this.#damage.set(journal, new Error(`${journal} is missing or truncated`))
    for (const line of bytes.toString().split('\n').slice(0, -1))
      this.#tryParse(journal, () => {
        for (const [key, value] of JOURNAL_LINE.parse(JSON.parse(line))) {
          if (value === null) items.delete(key)
          else items.set(key, schema.parse(value))
        }
      })
    return [...items.values()]
  }

  #tryParse<Result>(path: string, parse: () => Result): Result | undefined {
    try {
      return parse()
    } catch (error) {
      if (!this.#damage.has(path)) this.#damage.set(path, error)
      return undefined
    }
  }
}

function readIfPresent(path: string): Buffer | undefined {
  try {
    return readFileSync(path)
  } catch (error) {
    if (isMissing(error)) return undefined
    throw diskError(error, 'read', path)
  }
}
