/**
 * The files of the private ledger: `private-files.json`, `private-paths.json`, and the marker of missing records.
 */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import * as z from 'zod'
import type {
  Doubt,
  LedgerStore,
  PrivateFile,
  PrivatePath,
  RecordList
} from '../../../node/share/privacy/ports.ts'
import { privatePathKey } from '../../../node/share/privacy/private-paths.ts'
import { inData } from '../../../node/stored-state.ts'
import { renameFileSync } from '../../os/rename.ts'
import { isCopied, markOriginal } from '../common/copy-witness.ts'
import { diskError } from '../common/disk-error.ts'
import { JournaledList } from '../common/journaled-list.ts'
import type { StateFileOptions } from '../common/state-files.ts'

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

export class JsonLedgerStore implements LedgerStore {
  readonly files: RecordList<PrivateFile>
  readonly paths: RecordList<PrivatePath>
  readonly #data: string
  readonly #options: StateFileOptions
  readonly #marker: string
  #outsideStamp = ''

  /** @param options.isReader - another store may be writing these files */
  constructor(data: string, options: StateFileOptions & { isReader?: boolean } = {}) {
    this.#data = data
    this.#options = options
    this.#marker = inData(data, 'private-files.damaged')
    const reporting = {
      onCorrupt: (aside: string, error: unknown) => this.#onCorrupt(aside, error),
      ...(!options.isReader && { onOutdated: () => this.setDoubt('damaged') })
    }
    const keyOf = ({ inode, born, cid = '' }: PrivateFile): string => `${inode}:${born}:${cid}`
    this.files = new JournaledList<PrivateFile>(
      inData(data, 'private-files.json'),
      { schema: PRIVATE_FILE, keyOf },
      reporting
    )
    this.paths = new JournaledList<PrivatePath>(
      inData(data, 'private-paths.json'),
      { schema: PRIVATE_PATH, keyOf: privatePathKey },
      reporting
    )
  }

  hasPaths(): boolean {
    return existsSync(inData(this.#data, 'private-paths.json'))
  }

  async isCopied(): Promise<boolean> {
    return isCopied(this.#data)
  }

  doubt(): Doubt | undefined {
    if (!existsSync(this.#marker)) return undefined
    return readFileSync(this.#marker, 'utf8') === 'restored' ? 'restored' : 'damaged'
  }

  /** Durable when it returns. @throws NodeError `disk` */
  setDoubt(doubt: Doubt): void {
    try {
      writeFileSync(this.#marker, doubt === 'damaged' ? '' : doubt, { mode: 0o600, flush: true })
    } catch (error) {
      throw diskError(error, 'write', this.#marker)
    }
  }

  async confirm(): Promise<void> {
    await rm(this.#marker, { force: true })
      .then(() => markOriginal(this.#data))
      .catch(error => {
        throw diskError(error, 'write', this.#marker)
      })
  }

  async outside(): ReturnType<LedgerStore['outside']> {
    const folder = inData(this.#data, 'outside')
    if (!existsSync(folder)) return undefined
    // A download writes its paths last.
    const list = inData(folder, 'private-paths.json')
    const stats = [list, `${list}.journal`].map(path => statSync(path, { throwIfNoEntry: false }))
    const stamp = String(stats.map(each => [each?.size, each?.mtimeMs]))
    if (stamp === this.#outsideStamp) return undefined
    const { files, paths } = new JsonLedgerStore(folder, { ...this.#options, isReader: true })
    const records = { paths: await paths.load(), files: await files.load() }
    this.#outsideStamp = stamp
    return records
  }

  #onCorrupt(aside: string, error: unknown): void {
    try {
      this.setDoubt('damaged')
    } catch (failure) {
      // The next start must find the damage again.
      if (existsSync(aside)) renameFileSync(aside, aside.replace(/\.corrupt-\d+$/, ''))
      throw failure
    }
    this.#options.onCorrupt?.(aside, error)
  }
}
