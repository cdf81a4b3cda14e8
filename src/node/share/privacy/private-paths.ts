/**
 * Recognises private downloads by where they are saved, whether or not a share contains that path yet.
 */
import { dirname } from 'node:path'
import { MultiMap } from '../../../base/multi-map.ts'
import { containsReal } from '../share-refusals.ts'
import type { PrivatePath, RecordList } from './ports.ts'

/** The suffix of a download that is saved beside an existing name. */
const NUMBER = / \(\d+\)/g

export class PrivatePaths {
  readonly byDownload = new MultiMap<string, PrivatePath>()
  readonly byExpectedCid = new MultiMap<string, PrivatePath>()
  /** Of unfinished downloads, without numbers. */
  readonly #byDestination = new MultiMap<string, PrivatePath>()
  readonly #follows = new MultiMap<string, PrivatePath>()
  readonly #all = new Map<string, PrivatePath>()
  readonly #store: RecordList<PrivatePath>

  constructor(store: RecordList<PrivatePath>) {
    this.#store = store
  }

  /** @throws NodeError `disk` */
  async load(): Promise<void> {
    for (const record of await this.#store.load()) this.#index('add', record)
  }

  get(key: PathKey): PrivatePath | undefined {
    return this.#all.size === 0 ? undefined : this.#all.get(privatePathKey(key))
  }

  /** The follows and unfinished downloads that may write at a real path. */
  writersAt(path: string): PrivatePath[] {
    const writers: PrivatePath[] = []
    if (this.#follows.size + this.#byDestination.size === 0) return writers
    for (let at = path.normalize(); ; at = dirname(at)) {
      // The update of a follow never writes beside its folder.
      const downloads = this.#byDestination
        .get(at.replace(NUMBER, ''))
        .filter(each => !this.#follows.has(each.path.normalize()))
      writers.push(...this.#follows.get(at), ...downloads)
      if (dirname(at) === at) return writers
    }
  }

  /** The records at and below a real path. */
  within(folder: string): PrivatePath[] {
    return [...this.#all.values().filter(({ path }) => containsReal(folder, path))]
  }

  /** Effective at once, and durable when it resolves. @throws NodeError `disk` */
  async change(added: readonly PrivatePath[], removed: readonly PrivatePath[] = []): Promise<void> {
    for (const record of removed) this.#delete(record)
    for (const record of added) {
      this.#delete(record)
      this.#index('add', record)
    }
    await this.#store.change(added, removed)
  }

  #delete(key: PathKey): void {
    const record = this.get(key)
    if (record !== undefined) this.#index('delete', record)
  }

  #index(how: 'add' | 'delete', record: PrivatePath): void {
    const { kind, path, download = '', expected = [] } = record
    if (how === 'add') this.#all.set(privatePathKey(record), record)
    else this.#all.delete(privatePathKey(record))
    if (kind === 'follow') this.#follows[how](path.normalize(), record)
    if (kind !== 'download') return
    this.byDownload[how](download, record)
    this.#byDestination[how](path.normalize().replace(NUMBER, ''), record)
    for (const cid of expected) this.byExpectedCid[how](cid, record)
  }
}

type PathKey = Pick<PrivatePath, 'kind' | 'path' | 'download'>

export function privatePathKey({ kind, path, download }: PathKey): string {
  return `${download ?? kind} ${path.normalize()}`
}
