/**
 * The files of one send: shares of which nobody hears. Who may have them is decided by who asks here.
 */
import { basename } from 'node:path'
import type { PeerKey } from '../../base/ports.ts'
import type { BlockSource, ServedFile } from '../../swarm/index.ts'
import type { SentItem } from '../../wire/send-message.ts'
import type { HashProgress, ShareError } from '../api/api.ts'
import { NodeError } from '../api/errors.ts'
import { openOwn } from '../download/content-reader.ts'
import { FolderTree } from '../share/entries/folder-tree.ts'
import { FOLDER_MIME } from '../share/entries/share-entries.ts'
import type { Shares } from '../share/shares.ts'
import { runInSlices } from '../timing/run-in-slices.ts'
import type { OfferedFile } from './send-ports.ts'

/** Shares that are kept and announced nowhere, and the files in them. */
export interface HiddenShares {
  shares: Shares
  served: BlockSource
}

export class SentFiles {
  readonly #self: PeerKey
  readonly #hidden: HiddenShares
  /** Around several things that are sent together. */
  #around = new FolderTree()
  readonly #ended = new AbortController()
  #names: string[] = []

  constructor(self: PeerKey, hidden: HiddenShares) {
    this.#self = self
    this.#hidden = hidden
  }

  /** `holiday`, or `a.jpg and 2 more`. */
  get name(): string {
    const [first = '', ...others] = this.#names
    return others.length === 0 ? first : `${first} and ${others.length} more`
  }

  get hashing(): HashProgress | null {
    return this.#hidden.shares.list().find(({ progress }) => progress !== null)?.progress ?? null
  }

  /** What is left out, and why. */
  get errors(): ShareError[] {
    return this.#hidden.shares.list().flatMap(({ errors }) => errors)
  }

  /** Resolves before anything is hashed. @throws NodeError `bad-input` for what cannot be shared either */
  async open(paths: readonly string[]): Promise<void> {
    const { shares } = this.#hidden
    this.#names = paths.map(path => basename(path).normalize('NFC'))
    const twice = this.#names.find((name, i) => this.#names.indexOf(name) < i)
    if (twice !== undefined) {
      const message = `two of them are called ${twice}: send them one after the other`
      throw new NodeError({ code: 'bad-input', field: 'paths', message })
    }
    await shares.start(this.#ended.signal)
    for (const path of paths) await shares.share(path, { to: [] })
  }

  /** Resolves when all is hashed. @throws NodeError `bad-input` when nothing of it can be sent */
  async item(signal: AbortSignal): Promise<SentItem> {
    const { shares } = this.#hidden
    const all = await shares.scan(undefined, { signal })
    const size = all.reduce((sum, { bytes }) => sum + bytes, 0)
    const cid = all.length === 1 ? all[0]?.cid : await this.#cidOfAll()
    if (cid != null && all.some(({ files }) => files > 0)) return { cid, name: this.name, size }
    const why = this.errors[0]?.message ?? 'there is no file in it'
    throw new NodeError({ code: 'bad-input', field: 'paths', message: `cannot send ${this.name}: ${why}` })
  }

  /** For whoever may have it. */
  async find(root: string): Promise<ServedFile | undefined> {
    const { served } = this.#hidden
    const found = await served.find(root, this.#self)
    const file = found ?? this.#around.find(root)
    return file && { ...file, restricted: true }
  }

  /** Each for itself, as a browser gets them. */
  each(): OfferedFile[] {
    const files = this.#hidden.shares.entries().filter(({ mime }) => mime !== FOLDER_MIME)
    return files.map(({ cid, path, size, modified, mime }) => ({
      path,
      size,
      modified,
      open: async signal => {
        const content = await openOwn(cid, { own: this, self: this.#self, mimeOf: () => mime }, signal)
        if (content === undefined)
          throw new NodeError({ code: 'conflict', message: `${path} has changed since: send it again` })
        return content
      }
    }))
  }

  async close(): Promise<void> {
    this.#ended.abort()
    await this.#hidden.shares.stop()
  }

  async #cidOfAll(): Promise<string | undefined> {
    const around = new FolderTree()
    for (const entry of this.#hidden.shares.entries())
      if (entry.mime !== FOLDER_MIME) around.set(entry.path, entry)
    await runInSlices(around.build())
    this.#around = around
    return around.cid
  }
}
