/**
 * What earlier downloads wrote at the destination of a download. Only these files may be replaced by an update, and only their
 * blocks are reused: any other file there may be private, and a manifest can name the hash of any block.
 */
import { join } from 'node:path'
import { blockCount, buildManifest, type Manifest, parseCid } from '../../content/index.ts'
import type { ServedFile } from '../../swarm/index.ts'
import { HASH_BYTES } from '../../wire/limits.ts'
import type { FolderNodes } from '../holdings/ports.ts'
import { servedFolder } from '../holdings/verified-folder.ts'
import type { DownloadsOptions } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'
import { loadFetched } from './fetched-journal.ts'
import { rememberedFiles, rememberedNodes } from './finished-result.ts'
import { servedFrom } from './sources/fetched-file.ts'

/** Downloads to one destination that are consulted, newest first. */
const MAX_VERSIONS = 8

type Ports = Pick<DownloadsOptions, 'files' | 'store' | 'clock' | 'onError'>

interface Written {
  /** Released versions did not record it for the files of a folder. */
  cid: string | undefined
  size: number
  /** ms since the epoch. */
  placedAt: number
  stamp?: string | undefined
  digests?: string | undefined
  /** The sources and the audience of the new download may read it. */
  isReusable: boolean
}

/** A regular file as it was found. */
export interface FoundFile {
  manifest: Manifest
  mtimeMs: number
  /** Just before it was examined, ms since the epoch. */
  checkedAt: number
  /** Present when it was recognised by its stamp. */
  stamp?: string | undefined
  /** It is exactly what a download wrote. */
  isUnedited: boolean
}

export class EarlierVersions {
  /** Paths of the newest version's files. */
  readonly latest = new Set<string>()
  /** The newest version was a folder. */
  wasFolder = false
  readonly #ports: Ports
  readonly #signal: AbortSignal
  readonly #written = new Map<string, Written[]>()
  readonly #reusable = new Map<string, string[]>()
  readonly #found = new Map<string, Promise<FoundFile | undefined>>()
  readonly #moved = new Map<string, string>()
  #nodes: FolderNodes = new Map()

  private constructor(ports: Ports, signal: AbortSignal) {
    this.#ports = ports
    this.#signal = signal
  }

  /** @param others - all downloads of this node */
  static async load(
    record: DownloadRecord,
    others: Iterable<DownloadRecord>,
    ports: Ports,
    signal: AbortSignal
  ): Promise<EarlierVersions> {
    const versions = new EarlierVersions(ports, signal)
    if (record.owner === 'replica' || record.finish === 'decrypt') return versions
    const earlier = [...others]
      .filter(
        ({ target, state, owner, finish }) =>
          target === record.target && state === 'done' && owner !== 'replica' && finish !== 'decrypt'
      )
      .filter(({ wasWritten }) => wasWritten !== false)
      .sort((a, b) => (b.finishedAt ?? 0) - (a.finishedAt ?? 0))
    versions.wasFolder = earlier[0]?.isFolder ?? earlier.length === 0
    if (earlier[0] !== undefined && record.update && mayReuse(earlier[0], record))
      versions.#nodes = await rememberedNodes(earlier[0], ports)
    // A download with `only` knows a part of the folder, and the one before it the rest.
    let isLatest = true
    for (const each of earlier.slice(0, MAX_VERSIONS)) {
      await versions.#add(each, { isLatest, isReusable: mayReuse(each, record) })
      if (isLatest && record.update) await versions.#addUnfinished(each.id, 'inherited')
      isLatest &&= each.only !== undefined
    }
    if (record.update)
      for (const kind of ['fetched', 'inherited'] as const) await versions.#addUnfinished(record.id, kind)
    return versions
  }

  /** Whether a source delivered this content to this path, and the new download may serve it. */
  hasFetched(path: string, cid: string): boolean {
    return this.#written.get(join(path))?.some(each => each.isReusable && each.cid === cid) === true
  }

  /** Whether its stamp shows that a file is as the last update left it. `inspect` then needs no hashing. Never rejects. */
  async isUntouched(path: string): Promise<boolean> {
    const { files, clock, onError } = this.#ports
    const stamped = this.#written.get(path)?.find(({ stamp }) => stamp)
    if (stamped === undefined || this.#found.has(path)) return false
    const checkedAt = clock.now()
    const facts = await files.stat(path).catch(error => void onError?.(error))
    const manifest = facts?.stamp === stamped.stamp ? manifestOf(stamped) : undefined
    if (facts === undefined || manifest === undefined) return false
    const { mtimeMs, stamp } = facts
    this.#found.set(path, Promise.resolve({ manifest, mtimeMs, checkedAt, stamp, isUnedited: true }))
    return true
  }

  /** Hashes a file once. Undefined for anything but a regular file. */
  inspect(path: string): Promise<FoundFile | undefined> {
    const found = this.#found.get(path) ?? this.#inspect(path)
    this.#found.set(path, found)
    return found
  }

  /** An update has put a file into the trash. It is read from there. */
  onMoved(path: string, to: string): void {
    this.#moved.set(path, to)
  }

  /** A reusable file or folder with this content, whatever it is called. Never rejects. */
  async file(cid: string): Promise<ServedFile | undefined> {
    const nodes = this.#nodes.get(cid)
    if (nodes !== undefined) return servedFolder(cid, cid, nodes)
    for (const path of this.#reusable.get(cid) ?? []) {
      const served = await this.#serve(path)
      if (served?.root === cid) return served
    }
    return undefined
  }

  /** Reads blocks of the earlier versions of the file at `target`, by digest. Never rejects. */
  async blocksOf(target: string): Promise<(digest: Uint8Array) => Promise<Uint8Array> | undefined> {
    const blocks = new Map<string, () => Promise<Uint8Array>>()
    for (const path of new Set([join(target), ...(this.wasFolder ? [] : this.latest)])) {
      const file = await this.#serve(path)
      const { manifest } = (file && (await this.inspect(path))) ?? {}
      for (let block = 0; file && manifest && block < manifest.blocks; block++)
        blocks.set(keyOf(manifest.digest(block)), () => file.read(block))
    }
    return digest => blocks.get(keyOf(digest))?.()
  }

  async #add(
    record: DownloadRecord,
    { isLatest, isReusable }: { isLatest: boolean; isReusable: boolean }
  ): Promise<void> {
    for (const { path, isForeign, ...file } of await rememberedFiles(record, this.#ports)) {
      append(this.#written, path, { ...file, isReusable: isReusable && !isForeign })
      if (isReusable && file.cid !== undefined) append(this.#reusable, file.cid, path)
      if (isLatest) this.latest.add(path)
      // The user may settle a conflict by renaming the copy.
      if (withoutNumber(path) !== path && file.cid !== undefined)
        append(this.#written, withoutNumber(path), { ...file, isReusable: false })
    }
  }

  async #addUnfinished(id: string, kind: 'fetched' | 'inherited'): Promise<void> {
    for (const { cid, path } of await loadFetched(this.#ports.store, id, kind)) {
      append(this.#written, join(path), { cid, size: 0, placedAt: 0, isReusable: false })
      this.latest.add(join(path))
    }
  }

  async #inspect(path: string): Promise<FoundFile | undefined> {
    const { files, clock } = this.#ports
    this.#signal.throwIfAborted()
    const checkedAt = clock.now()
    const facts = await files.stat(path)
    const manifest = facts && (await files.manifestOf(path, facts.size, this.#signal))
    if (facts === undefined || manifest === undefined) return undefined
    const isAsWritten = ({ cid, size, placedAt }: Written): boolean =>
      cid === undefined ? size === facts.size && facts.mtimeMs < placedAt + 1 : cid === manifest.root
    const isUnedited = this.#written.get(path)?.some(isAsWritten) === true
    return { manifest, mtimeMs: facts.mtimeMs, checkedAt, isUnedited }
  }

  async #serve(path: string): Promise<ServedFile | undefined> {
    const { files, onError } = this.#ports
    if (this.#written.get(path)?.some(({ isReusable }) => isReusable) !== true) return undefined
    try {
      await this.isUntouched(path)
      const found = await this.inspect(path)
      if (found === undefined || !this.hasFetched(path, found.manifest.root)) return undefined
      const placed = this.#moved.get(path) ?? path
      const { traits } = (await files.stat(placed)) ?? {}
      return { ...servedFrom(path, { placed, manifest: found.manifest }, files), ...traits }
    } catch (error) {
      onError?.(error)
      return undefined
    }
  }
}

/** Undefined when the record is incomplete or damaged. */
function manifestOf({ cid, size, digests = '' }: Written): Manifest | undefined {
  if (cid === undefined) return undefined
  const blocks = blockCount(size)
  const packed = blocks === 1 ? parseCid(cid).digest : Buffer.from(digests, 'base64')
  const manifest = packed.length === blocks * HASH_BYTES ? buildManifest(packed, size) : undefined
  return manifest?.root === cid ? manifest : undefined
}

/** `name (2).ext` as `name.ext`. */
export function withoutNumber(path: string): string {
  return path.replace(/ \(\d+\)(?=(\.[^./\\]*)*$)/, '')
}

/** Private content is reused only by a private download from the same peers. */
function mayReuse(earlier: DownloadRecord, next: DownloadRecord): boolean {
  if (earlier.finish === 'hold') return true
  const peersOf = ({ sourcePolicy, peers = [] }: DownloadRecord): string[] =>
    sourcePolicy !== undefined && 'only' in sourcePolicy ? [sourcePolicy.only] : peers
  const gave = new Set(
    earlier.sources.flatMap(({ peerId, state }) => (/^(left|banned)/.test(state) ? [] : peerId))
  )
  const known = peersOf(earlier).length === 1 ? new Set(peersOf(earlier)) : gave
  return (
    next.finish === 'keep-private' && peersOf(next).length > 0 && peersOf(next).every(peer => known.has(peer))
  )
}

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [item])
  else list.push(item)
}

function keyOf(digest: Uint8Array): string {
  return Buffer.from(digest).toString('latin1')
}
