/**
 * The registry of complete content on this node, and of who may read it. Shares, finished downloads, replicas and sends add to it;
 * everything that needs the bytes of a cid looks it up here.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { BlockSource, ServedFile } from '../../swarm/index.ts'
import type { FileReader, HeldFile } from './ports.ts'

export interface HeldTree {
  files?: readonly HeldFile[]
  folders?: readonly ServedFile[]
}

export interface HoldTerms {
  /** Checked on every request. This node itself may always read. */
  audience: 'all' | ((asker: PeerKey) => boolean)
  /** Accounts of this node may read a share, whatever its audience among peers. */
  isShare?: boolean
  /** Nothing is served any more. Disposing of a million holdings takes minutes. */
  isOver?: boolean
  /** A held file has changed or is missing. It is not served in that state. */
  onStale?: ((absolute: string) => void) | undefined
}

/** A class, not closures: a share has one for each of its files. */
class Holding implements Disposable {
  readonly content: HeldFile | ServedFile
  readonly terms: HoldTerms
  /** Other holdings of the same cid. */
  older: Holding | undefined
  newer: Holding | undefined
  #remove: ((holding: Holding) => void) | undefined

  constructor(content: HeldFile | ServedFile, terms: HoldTerms, remove: (holding: Holding) => void) {
    this.content = content
    this.terms = terms
    this.#remove = remove
  }

  get isActive(): boolean {
    return this.#remove !== undefined
  }

  [Symbol.dispose](): void {
    const remove = this.#remove
    this.#remove = undefined
    remove?.(this)
  }
}

/** The newest holding of each cid. The same content may be held at several paths, and one path by several owners. */
type Index = Map<string, Holding>

export class Holdings implements BlockSource {
  readonly #self: PeerKey
  readonly #reader: FileReader
  readonly #onWithdrawn: (() => void) | undefined
  readonly #public: Index = new Map()
  readonly #private: Index = new Map()
  /** Number of holdings at each path. */
  readonly #paths = new Map<string, number>()

  /** @param onWithdrawn - called after a holding has ended */
  constructor(self: PeerKey, reader: FileReader, onWithdrawn?: () => void) {
    this.#onWithdrawn = onWithdrawn
    this.#self = self
    this.#reader = reader
  }

  /** Serves content from now until the result is disposed. Other holdings of the same content are unaffected. */
  hold({ files = [], folders = [] }: HeldTree, terms: HoldTerms): Disposable {
    const held = [...files, ...folders].map(content => this.#add(content, terms, this.#remove))
    return {
      [Symbol.dispose]: () => {
        for (const holding of held.splice(0)) holding[Symbol.dispose]()
        this.#onWithdrawn?.()
      }
    }
  }

  /** As `hold`, with a third of the memory. */
  holdFile(file: HeldFile, terms: HoldTerms): Disposable {
    return this.#add(file, terms, this.#withdraw)
  }

  /** Prefers the newest content held for `asker` in particular, so that a send delivers its own dates and modes. */
  async find(cid: string, asker: PeerKey): Promise<ServedFile | undefined> {
    for (const holding of newestFirst(this.#private.get(cid))) {
      const served = this.#allows(holding.terms, asker) ? await this.#open(holding) : undefined
      if (served !== undefined) return { ...served, restricted: !this.isPublic(cid) }
    }
    return await this.findPublic(cid)
  }

  /** Only content that anyone may read. Use it whenever a peer chose the cid and the bytes will be copied. */
  async findPublic(cid: string): Promise<ServedFile | undefined> {
    for (const holding of newestFirst(this.#public.get(cid))) {
      const served = await this.#open(holding)
      if (served !== undefined) return { ...served, restricted: false }
    }
    return undefined
  }

  /** A block of a large file that anyone may read, by its sha2-256. The caller verifies it. @throws if the file cannot be read */
  async publicBlock(digest: Uint8Array): Promise<Uint8Array | undefined> {
    for (const { cid, block } of this.#reader.locate?.(digest) ?? []) {
      const file = await this.findPublic(cid)
      if (file?.has(block)) return await file.read(block)
    }
    return undefined
  }

  /** Whether a cid is registered for everyone. Does not check the disk. */
  isPublic(cid: string): boolean {
    return this.#public.has(cid)
  }

  /** Whether a cid is public, or in a restricted share. Sends are neither. */
  isShared(cid: string): boolean {
    return this.isPublic(cid) || newestFirst(this.#private.get(cid)).some(({ terms }) => terms.isShare)
  }

  /** Whether a share serves this cid, to any audience. */
  isInShare(cid: string): boolean {
    return [this.#public, this.#private].some(index =>
      newestFirst(index.get(cid)).some(({ terms }) => terms.isShare)
    )
  }

  /** Whether a share serves this content from this path. */
  isSharedAt(cid: string, absolute: string): boolean {
    const isThere = ({ terms, content }: Holding): boolean =>
      terms.isShare === true && 'file' in content && content.file.absolute === absolute
    return (
      this.hasPath(absolute) &&
      [this.#public, this.#private].some(index => newestFirst(index.get(cid)).some(isThere))
    )
  }

  hasPath(absolute: string): boolean {
    return this.#paths.has(absolute)
  }

  #allows({ audience }: HoldTerms, asker: PeerKey): boolean {
    return audience === 'all' || asker === this.#self || audience(asker)
  }

  async #open({ content, terms }: Holding): Promise<ServedFile | undefined> {
    if (terms.isOver) return undefined
    return 'file' in content ? await this.#reader.open(content, terms.onStale) : content
  }

  #add(content: Holding['content'], terms: HoldTerms, remove: (holding: Holding) => void): Holding {
    const holding = new Holding(content, terms, remove)
    const [index, cid] = this.#slotOf(holding)
    holding.older = index.get(cid)
    if (holding.older !== undefined) holding.older.newer = holding
    index.set(cid, holding)
    if ('file' in content) this.#countPath(content.file.absolute, 1)
    return holding
  }

  readonly #remove = (holding: Holding): void => {
    const [index, cid] = this.#slotOf(holding)
    const { content, older, newer } = holding
    if (older !== undefined) older.newer = newer
    if (newer !== undefined) newer.older = older
    else if (older !== undefined) index.set(cid, older)
    else index.delete(cid)
    if ('file' in content) this.#countPath(content.file.absolute, -1)
  }

  readonly #withdraw = (holding: Holding): void => {
    this.#remove(holding)
    this.#onWithdrawn?.()
  }

  #slotOf({ content, terms }: Holding): [Index, string] {
    return [
      terms.audience === 'all' ? this.#public : this.#private,
      'file' in content ? content.cid : content.root
    ]
  }

  #countPath(absolute: string, change: 1 | -1): void {
    const count = (this.#paths.get(absolute) ?? 0) + change
    if (count > 0) this.#paths.set(absolute, count)
    else this.#paths.delete(absolute)
    // The path may name a different file than the cached handle does.
    this.#reader.release(absolute)
  }
}

/** Without copying: one cid may have thousands of holdings. Some may end meanwhile. */
function* newestFirst(newest: Holding | undefined): Generator<Holding> {
  for (let holding = newest; holding !== undefined; holding = holding.older)
    if (holding.isActive) yield holding
}
