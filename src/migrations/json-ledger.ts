/**
 * Up to 0.4.0, the privacy ledger was in `private-files.json` and `private-paths.json`, with their journals,
 * their loss markers, and a marker of missing records.
 */
import { hash } from 'node:crypto'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import * as z from 'zod'
import { diskError, isMissing } from '../adapters/files/common/disk-error.ts'
import { quarantineFile, syncFolder } from '../adapters/os/atomic-write.ts'
import type {
  PrivacyLedgerGap,
  PrivacyLedgerRecords,
  PrivateFile
} from '../node/files/share/privacy/ports.ts'
import { privatePathKey } from '../node/files/share/privacy/private-paths.ts'
import { dataPath } from '../node/stored-state.ts'
import type { Migration } from './migration.ts'

const FILES = 'private-files.json'
const PATHS = 'private-paths.json'
const GAP = 'private-files.damaged'
/**
 * The ledger's files in deletion order. A list is deleted before its journal, because a list without its journal
 * would restore removed records.
 */
const LEDGER_FILES = [FILES, `${FILES}.journal`, PATHS, `${PATHS}.journal`, GAP]
const LOSS_MARKERS = [FILES, PATHS].flatMap(list =>
  ['', '.journal', '.versions'].map(suffix => `witnesses/${list}${suffix}`)
)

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

export const JSON_LEDGER: Migration = {
  reads: [...LOSS_MARKERS, ...LEDGER_FILES],
  async run({ data, withLedger, onCorrupt }) {
    const reader = new LedgerReader(data)
    const { gap, ...records } = reader.read()
    await withLedger(ledger => {
      ledger.importRecords(records)
      if (gap !== undefined) ledger.setGap(gap)
      if (existsSync(join(data, PATHS))) ledger.markPathsImported()
    })

    // The loss markers go first, so that files which a kill leaves behind do not read as damaged.
    for (const name of LOSS_MARKERS) rmSync(join(data, name), { force: true })
    await syncFolder(dataPath(data, 'witnesses'))

    for (const [path, error] of reader.damage) if (existsSync(path)) onCorrupt(quarantineFile(path), error)
    for (const name of LEDGER_FILES) rmSync(join(data, name), { force: true })
    await syncFolder(data)
  }
}

/** The node of `get --outside` may never run again, so the main node imports its records. */
export const OUTSIDE_JSON_LEDGER: Migration = {
  reads: LEDGER_FILES.map(name => `outside/${name}`),
  async run({ data, withLedger }) {
    const records = new LedgerReader(dataPath(data, 'outside')).read()
    await withLedger(ledger => ledger.importFinishedDownloads(records))
  }
}

class LedgerReader {
  /** The first error of each damaged file. */
  readonly damage = new Map<string, unknown>()
  readonly #data: string

  constructor(data: string) {
    this.#data = data
  }

  /** Returns all readable records, without changing a file. @throws NodeError `disk` */
  read(): PrivacyLedgerRecords & { gap: PrivacyLedgerGap | undefined } {
    const keyOf = ({ inode, born, cid = '' }: PrivateFile): string => `${inode}:${born}:${cid}`
    const paths = this.#readList(join(this.#data, PATHS), PRIVATE_PATH, privatePathKey)
    const files = this.#readList<PrivateFile>(join(this.#data, FILES), PRIVATE_FILE, keyOf)

    const marker = readIfPresent(join(this.#data, GAP))?.toString()
    const marked = marker === undefined || marker === 'restored' ? marker : 'damaged'
    return { files, paths, gap: this.damage.size > 0 ? 'damaged' : marked }
  }

  #readList<Item>(path: string, schema: z.ZodType<Item>, keyOf: (item: Item) => string): Item[] {
    const items = new Map<string, Item>()
    const text = readIfPresent(path)?.toString()
    if (text === undefined ? Number(markerOf(path)) > 0 : isSuperseded(path, text))
      this.damage.set(path, new Error(`${path} is missing, or is an old copy`))
    for (const element of this.#tryParse(path, () => LIST.parse(JSON.parse(text ?? '[]'))) ?? []) {
      const item = this.#tryParse(path, () => schema.parse(element))
      if (item !== undefined) items.set(keyOf(item), item)
    }
    const journal = `${path}.journal`
    const bytes = readIfPresent(journal) ?? Buffer.alloc(0)
    // A line without a trailing newline is an unfinished write, and does not count.
    if (bytes.lastIndexOf('\n') + 1 < Number(markerOf(journal)))
      this.damage.set(journal, new Error(`${journal} is missing or truncated`))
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
      if (!this.damage.has(path)) this.damage.set(path, error)
      return undefined
    }
  }
}

/** Returns the content of a file's loss marker, which is the file's minimum size. Empty if there is none. */
function markerOf(path: string): string {
  return readIfPresent(join(dataPath(dirname(path), 'witnesses'), basename(path)))?.toString() ?? ''
}

/** The marker `.versions` lists the digests of a list's contents, the newest first. */
function isSuperseded(path: string, text: string): boolean {
  return markerOf(`${path}.versions`).split(' ').indexOf(hash('sha256', text).slice(0, 16)) > 0
}

function readIfPresent(path: string): Buffer | undefined {
  try {
    return readFileSync(path)
  } catch (error) {
    if (isMissing(error)) return undefined
    throw diskError(error, 'read', path)
  }
}
