/**
 * Decides what a leaving node hands over, and records what it cannot or will not.
 */
import { basename } from 'node:path'
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { EntryStore } from '../../catalog/index.ts'
import { AUDIT_SAMPLES, MAX_REPLICAS_HELD, type ReplicatedFile } from '../../replicas/index.ts'
import type { LeftOut, Share } from '../api/api.ts'
import { conflict, NodeError } from '../api/errors.ts'
import type { Shares } from '../share/shares.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import { isEncryptedName } from './encrypted-copies.ts'
import type { OriginalFile, OriginalFiles } from './original-files.ts'
import type { Proofs } from './ports.ts'
import type { ReplicaService } from './replica-service.ts'

const CONCURRENT_PATHS = 16
/** Providers of a share that are asked for a proof before a copy is ordered instead. */
const MAX_PROVIDERS = 3

export interface HandOverPorts {
  clock: Clock
  self: PeerKey
  replicas: ReplicaService
  originals: OriginalFiles
  proofs: Proofs
  shares: Pick<Shares, 'list'>
  store: Pick<EntryStore, 'byCid'>
}

/** Something that would be lost with this node. */
export interface FileAtRisk extends LeftOut {
  name: string
}

export class HandOverPlan {
  /** Excluded by a rule or by the request: reasons by path. */
  readonly excluded = new Map<string, string>()
  /** Shares that could not be ordered. */
  readonly losses: FileAtRisk[] = []
  readonly #ports: HandOverPorts
  /** Paths of the files in each shared folder, by its cid. */
  readonly #contents = new Map<string, string[]>()
  /** The shares as they were ordered, or found at a provider. */
  readonly #covered: Array<{ original: OriginalFile; provider: PeerKey | undefined }> = []
  /** Names of their copies. */
  readonly #encryptedPuts: ReadonlySet<string>

  constructor(ports: HandOverPorts) {
    this.#ports = ports
    const own = this.files().filter(({ copy }) => copy === undefined)
    this.#encryptedPuts = new Set(own.map(({ order }) => order.name).filter(isEncryptedName))
  }

  /** Own puts, and copies for others that are or were complete. */
  files(): ReplicatedFile[] {
    return this.#ports.replicas.files
      .active()
      .filter(({ copy }) => copy === undefined || copy.hasAll || copy.isRepair === true)
  }

  fileCount({ order }: ReplicatedFile): number {
    return this.#contents.get(order.cid)?.length ?? 1
  }

  /** Orders one copy of each public share, as a whole, so that the links to its folders survive. */
  async addShares(inTime: AbortSignal): Promise<void> {
    await forEachLimit(this.#ports.shares.list(), CONCURRENT_PATHS, async share => {
      const { path, name, to } = share
      if (to !== 'all')
        return void this.excluded.set(path, 'the share is restricted, and its copies would be public')
      await this.#attempt({ path, name }, inTime, () => this.#addShare(share, inTime))
    })
  }

  /** Names what the existing puts do not cover. */
  async skipShares(signal: AbortSignal): Promise<void> {
    const { replicas, originals, shares } = this.#ports
    for (const { path, cid, to, files } of shares.list()) {
      const isPut = cid !== null && replicas.orders.get(cid) !== undefined
      if (cid !== null && (isPut || (to === 'all' && files <= this.#encryptedPuts.size)))
        await this.#cover({ cid, path }, signal)
      if (isPut || (cid !== null && this.#hasOnlyEncryptedPuts(cid))) continue
      this.excluded.set(
        path,
        to === 'all' ? 'the current version has no copies; use --all-shares' : 'a restricted share'
      )
    }
    for (const { path, order } of this.files()) {
      if (path === undefined || isEncryptedName(order.name) || this.#contents.has(order.cid)) continue
      const now = await originals.locate(path)
      if (now?.cid === order.cid) await this.#cover(now, signal)
      else if (now !== undefined && replicas.orders.get(now.cid) === undefined)
        this.excluded.set(path, 'changes made since the last put')
    }
  }

  /** Orders the files of a shared folder one by one, because no holder takes all of it. */
  async split(folder: ReplicatedFile, inTime: AbortSignal): Promise<void> {
    const { replicas, originals } = this.#ports
    const paths = this.#contents.get(folder.order.cid) ?? []
    this.#contents.delete(folder.order.cid)
    await forEachLimit(paths.slice(0, MAX_REPLICAS_HELD), CONCURRENT_PATHS, async path => {
      const file = inTime.aborted ? undefined : await originals.locate(path)
      if (file !== undefined && replicas.orders.get(file.cid) === undefined)
        await replicas.orders.issue({ ...file, copies: 1 })
    })
  }

  /** Finds shares that changed, and providers that left, during the hand-over. */
  async recheck(inTime: AbortSignal): Promise<void> {
    const { originals, proofs } = this.#ports
    await forEachLimit(this.#covered, CONCURRENT_PATHS, ({ original, provider }) =>
      this.#attempt(original, inTime, async () => {
        const { cid, path } = original
        if ((await originals.current(path, inTime)).cid !== cid)
          throw conflict('it changed during the hand-over')
        if (
          provider !== undefined &&
          (await proofs.ask(provider, cid, { sample: AUDIT_SAMPLES.spot, signal: inTime })).verdict !==
            'passed'
        )
          throw conflict('the other node that had it no longer serves it')
      })
    )
  }

  async #addShare({ path, cid }: Share, signal: AbortSignal): Promise<void> {
    const { replicas, originals } = this.#ports
    const wasPut = (file: ReplicatedFile): boolean =>
      cid === null ? file.path === path : file.order.cid === cid
    if ((await originals.isMissing(path)) && this.files().some(wasPut))
      return void this.excluded.set(
        path,
        'the original is missing; only the version from the last put has copies'
      )
    const original = await originals.current(path, signal).catch(error => {
      if (!originals.isEmptyShare(path)) throw error
    })
    if (original === undefined) return void this.excluded.set(path, 'it contains no shared files')
    await this.#cover(original, signal)
    if (this.#hasOnlyEncryptedPuts(original.cid)) return
    const known = replicas.orders.get(original.cid)
    const provider = known === undefined ? await this.#provenProvider(original.cid, signal) : undefined
    if (provider === undefined && (known === undefined || !replicas.orders.isLatest(known, path)))
      await replicas.orders.issue({ ...original, copies: known?.order.copies ?? 1 })
    this.#covered.push({ original, provider })
  }

  async #cover(original: Pick<OriginalFile, 'cid' | 'path'>, signal: AbortSignal): Promise<void> {
    const { files, leftOut } = await this.#ports.originals.coverage(original, signal)
    this.#contents.set(original.cid, files)
    for (const { path, reason } of leftOut) this.excluded.set(path, reason)
  }

  /** The folder of encrypted copies needs no copy of its own: each file in it was put. */
  #hasOnlyEncryptedPuts(cid: string): boolean {
    return this.#contents.get(cid)?.every(path => this.#encryptedPuts.has(basename(path))) === true
  }

  /** The catalog only suggests providers. One counts when it has served every block. */
  async #provenProvider(cid: string, signal: AbortSignal): Promise<PeerKey | undefined> {
    const { store, proofs, self } = this.#ports
    const providers = new Set(store.byCid(cid).flatMap(({ provider }) => (provider === self ? [] : provider)))
    for (const peer of providers.values().take(MAX_PROVIDERS))
      if ((await proofs.ask(peer, cid, { sample: AUDIT_SAMPLES.all, signal })).verdict === 'passed')
        return peer
    return undefined
  }

  async #attempt(
    { path, name }: Pick<FileAtRisk, 'path' | 'name'>,
    inTime: AbortSignal,
    work: () => Promise<void>
  ): Promise<void> {
    try {
      await work()
    } catch (error) {
      if (inTime.aborted) this.losses.push({ path, name, reason: 'verification timed out' })
      else if (error instanceof NodeError) this.losses.push({ path, name, reason: error.message })
      else throw error
    }
  }
}
