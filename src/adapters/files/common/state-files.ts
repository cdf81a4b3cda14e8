/**
 * What a node remembers in small files of JSON: its values, what it wants, the rows of its last search, the number of
 * its last head.
 */

import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import * as z from 'zod'
import { DecimalError, parseDecimal } from '../../../base/decimal.ts'
import { tryOrUndefined } from '../../../base/try-or-undefined.ts'
import type { NamedValue } from '../../../node/api/api.ts'
import type { RowStore, SavedRow } from '../../../node/node-ports.ts'
import type { SavedWant, WantStore } from '../../../node/search/ports.ts'
import { isDurable } from '../../../node/stored-state.ts'
import { MAX_NODE_VALUES } from '../../../wire/limits.ts'
import { setAside, writeAtomically } from '../../os/atomic-write.ts'
import { DataFolderGuard } from '../../os/data-folder-guard.ts'
import { diskError, isMissing } from './disk-error.ts'
import { LossMarker } from './loss-marker.ts'

export interface StateFileOptions {
  /** Told where a damaged file was moved. */
  onCorrupt?: (path: string, error: unknown) => void
}

interface FileKind<Value> {
  schema: z.ZodType<Value>
  empty: Value
  /** For a value that is not plain JSON. */
  encode?(value: Value): unknown
}

/** One value in a file. What is damaged is set aside, and the value is `empty` again. */
export class JsonFile<Value> {
  readonly #path: string
  readonly #kind: FileKind<Value>
  readonly #durable: boolean
  readonly #witness: LossMarker | undefined
  readonly #options: StateFileOptions
  #last: Promise<void> = Promise.resolve()

  constructor(path: string, kind: FileKind<Value>, options: StateFileOptions = {}) {
    this.#path = path
    this.#kind = kind
    this.#durable = isDurable(path)
    this.#witness = LossMarker.of(path)
    this.#options = options
  }

  /** `empty` when there is none yet, or when it was damaged. @throws NodeError `disk` */
  async load(): Promise<Value> {
    const text = await this.#read().catch(error => {
      throw diskError(error, 'read', this.#path)
    })
    if (text === undefined) return this.#kind.empty
    try {
      const value = this.#kind.schema.parse(JSON.parse(text))
      await this.#witness?.expect(1)
      return value
    } catch (error) {
      await this.#witness?.release()
      this.setAside(error)
      return this.#kind.empty
    }
  }

  /** A file that was lost is recreated empty, and so counts as damaged. */
  async #read(): Promise<string | undefined> {
    const isExpected = (this.#witness?.expectedBytes() ?? 0) > 0
    try {
      return await readFile(this.#path, 'utf8')
    } catch (error) {
      if (!isMissing(error)) throw error
      if (!isExpected) return undefined
      await writeFile(this.#path, '', { mode: 0o600, flag: 'a' })
      return ''
    }
  }

  /** In the order of the calls. @throws NodeError `disk` */
  async save(value: Value): Promise<void> {
    const text = `${JSON.stringify(this.#kind.encode?.(value) ?? value, undefined, 2)}\n`
    const write = async (): Promise<void> => {
      DataFolderGuard.checkWritable(this.#path)
      try {
        await mkdir(dirname(this.#path), { recursive: true })
        await writeAtomically(this.#path, text, { durable: this.#durable })
        await this.#witness?.expect(1)
      } catch (error) {
        throw diskError(error, 'write', this.#path)
      }
    }
    this.#last = this.#last.then(write, write)
    await this.#last
  }

  setAside(error: unknown): void {
    const aside = setAside(this.#path)
    this.#options.onCorrupt?.(aside, error)
  }
}

/**
 * Format of what is in the lists below; what says none has format 1. An element that this version of the program would misread
 * must get a higher one from the version that writes it.
 */
const FORMAT = 1
const ELEMENT = z.object({ format: z.number().default(1) })

interface Formats<Item> {
  newest: number
  of(item: Item): number
}

/**
 * Things in a file, each for itself: one that cannot be read costs no other. What a newer version wrote, fields or whole elements,
 * is not understood here, but is still there when that version comes back.
 */
export class JsonList<Item extends object> {
  readonly #file: JsonFile<unknown[]>
  readonly #schema: z.ZodObject & z.ZodType<Item>
  readonly #keyOf: (item: Item) => string
  readonly #formats: Formats<Item>
  #newer: unknown[] = []
  readonly #unknownFields = new Map<string, object>()

  /** @param kind.keyOf - by which an item is known again when it is saved */
  constructor(
    path: string,
    kind: {
      schema: z.ZodObject & z.ZodType<Item>
      keyOf: (item: Item) => string
      most?: number
      formats?: Formats<Item>
    },
    options?: StateFileOptions
  ) {
    const { schema, keyOf, most = Infinity } = kind
    this.#schema = schema
    this.#keyOf = keyOf
    this.#formats = kind.formats ?? { newest: FORMAT, of: () => FORMAT }
    this.#file = new JsonFile(path, { schema: z.array(z.unknown()).max(most), empty: [] }, options)
  }

  /** What can be read. If that is not all, the file as it was is set aside. @throws NodeError `disk` */
  async load(): Promise<Item[]> {
    const items: Item[] = []
    let damage: unknown
    this.#newer = []
    for (const element of await this.#file.load()) {
      if ((ELEMENT.safeParse(element).data?.format ?? 1) > this.#formats.newest) {
        this.#newer.push(element)
        continue
      }
      const { data, error } = this.#schema.safeParse(element)
      damage ??= error
      if (data === undefined) continue
      items.push(data)
      this.#unknownFields.set(this.#keyOf(data), this.#unknownOf(element as object))
    }
    if (damage !== undefined) {
      this.#file.setAside(damage)
      // On a full disk the next change writes them.
      await this.save(items).catch(() => {})
    }
    return items
  }

  /** In the order of the calls. @throws NodeError `disk` */
  async save(items: readonly Item[]): Promise<void> {
    const known = items.map(item => ({
      ...this.#unknownFields.get(this.#keyOf(item)),
      ...item,
      format: this.#formats.of(item)
    }))
    await this.#file.save([...known, ...this.#newer])
  }

  #unknownOf(element: object): object {
    return Object.fromEntries(Object.entries(element).filter(([name]) => !(name in this.#schema.shape)))
  }
}

const VALUE = z.object({ name: z.string().min(1), value: z.string().refine(isDecimal) })

export class JsonValueStore extends JsonList<NamedValue> {
  constructor(path: string, options?: StateFileOptions) {
    const keyOf = ({ name, value }: NamedValue): string => `${value} ${name}`
    super(path, { schema: VALUE, keyOf, most: MAX_NODE_VALUES }, options)
  }
}

export const WANT = z.object({
  id: z.string(),
  text: z.string(),
  get: z.boolean(),
  network: z.literal(true).optional(),
  createdAt: z.number(),
  matches: z.array(
    z.object({
      cid: z.string(),
      name: z.string(),
      path: z.string(),
      size: z.number(),
      mime: z.string(),
      peerId: z.string(),
      at: z.number(),
      restricted: z.literal(true).optional()
    })
  ),
  fetched: z.array(z.string()),
  account: z.string().optional()
})

export class JsonWantStore extends JsonList<SavedWant> implements WantStore {
  constructor(path: string, options?: StateFileOptions) {
    super(path, { schema: WANT, keyOf: ({ id }) => id }, options)
  }
}

const ACCOUNT = z.object({
  name: z.string().min(1),
  role: z.enum(['viewer', 'user', 'admin']),
  createdAt: z.number(),
  password: z.string()
})

/** Who may use the API with a password, of which only a hash is here. */
export class JsonAccountStore extends JsonList<z.infer<typeof ACCOUNT>> {
  constructor(path: string, options?: StateFileOptions) {
    super(path, { schema: ACCOUNT, keyOf: ({ name }) => name }, options)
  }
}

const ROWS = z.array(
  z.object({
    cid: z.string(),
    name: z.string(),
    size: z.number(),
    restricted: z.literal(true).optional(),
    from: z.string().optional(),
    path: z.string().optional(),
    isHidden: z.boolean().optional(),
    isHeading: z.boolean().optional(),
    copies: z.array(z.string()).optional(),
    terminal: z.string().optional()
  })
)

/** All or none: rows are known by their place. */
export class JsonRowStore extends JsonFile<SavedRow[]> implements RowStore {
  constructor(path: string, options?: StateFileOptions) {
    super(path, { schema: ROWS, empty: [] }, options)
  }
}

/** The `seq` of the last head or folder version, so that a clock set back does not make new ones look old. 0: there was none. */
export class SeqFile extends JsonFile<number> {
  constructor(path: string, options?: StateFileOptions) {
    super(path, { schema: z.int().min(0), empty: 0 }, options)
  }
}

function isDecimal(text: string): boolean {
  return tryOrUndefined(DecimalError, () => parseDecimal(text)) !== undefined
}
