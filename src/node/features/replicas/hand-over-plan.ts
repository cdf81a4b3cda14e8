/**
 * Decides which content a leaving node hands over, and records the content that fails or is excluded.
 *
 * A share is ordered as a whole. Ordering its files as well would double the space, and ordering only its
 * files would break links to the folder.
 */
import { basename } from 'node:path'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { EntryStore } from '../../../catalog/index.ts'
import { AUDIT_SAMPLE_SIZES, MAX_REPLICAS_HELD, type ReplicatedFile } from '../../../replicas/index.ts'
import type { LeftOut, Share } from '../../api/api.ts'
import { conflictError, NodeError } from '../../api/errors.ts'
import type { Shares } from '../../files/share/shares.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { isEncryptedName } from './encrypted-copies.ts'
import type { OriginalFile, OriginalFiles } from './original-files.ts'
import type { PossessionProofs } from './ports.ts'
import type { ReplicaService } from './replica-service.ts'

const CONCURRENT_PATHS = 16
/**
 * The maximum number of a share's providers that are asked to prove that they have it. If none does, a
 * replica is requested.
 */
const MAX_PROVIDERS = 3

export interface HandOverPorts {
  clock: Clock
  self: PeerKey
  replicas: ReplicaService
  originals: OriginalFiles
  proofs: PossessionProofs
  shares: Pick<Shares, 'list'>
  store: Pick<EntryStore, 'byCid'>
}

/** A file or share that would be lost when this node leaves. */
export interface FileAtRisk extends LeftOut {
  name: string
}

export class HandOverPlan {
  /** The paths that the leaving node does not hand over to other nodes, each with the reason. */
  readonly excluded = new Map<string, string>()
  /** The shares for which no replica could be requested. */
  readonly losses: FileAtRisk[] = []
  readonly #ports: HandOverPorts
  /** Paths of the files in each shared folder, by its cid. */
  readonly #contents = new Map<string, string[]>()
  /**
   * The shares, each with its cid at the time, for which a replica was requested or another provider was
   * verified.
   */
  readonly #covered: Array<{ original: OriginalFile; provider: PeerKey | undefined }> = []
  /** The names of the encrypted copies that `put --encrypt` has made on this node. */
  readonly #encryptedPuts: ReadonlySet<string>

  constructor(ports: HandOverPorts) {
    this.#ports = ports
    const own = this.files().filter(({ copy }) => copy === undefined)
    this.#encryptedPuts = new Set(own.map(({ order }) => order.name).filter(isEncryptedName))
  }

  /**
   * Returns the files that this node has `put`, and the replicas that it stores for peers, except those never
   * completed.
   */
  files(): ReplicatedFile[] {
    return this.#ports.replicas.files
      .activeFiles()
      .filter(({ copy }) => copy === undefined || copy.hasAll || copy.isRepair === true)
  }

  fileCount({ order }: ReplicatedFile): number {
    return this.#contents.get(order.cid)?.length ?? 1
  }

  /**
   * Requests one replica of each public share as a single unit, so that links to its folders keep working.
   */
  async addShares(deadline: AbortSignal): Promise<void> {
    await forEachLimit(this.#ports.shares.list(), CONCURRENT_PATHS, async share => {
      const { path, name, to } = share
      if (to !== 'all')
        return void this.excluded.set(path, 'the share is restricted, and its copies would be public')
      await this.#runOrRecordLoss({ path, name }, deadline, () => this.#addShare(share, deadline))
    })
  }

  /** Adds to `excluded` the shared content that no earlier `put` covers. */
  async skipShares(signal: AbortSignal): Promise<void> {
    const { replicas, originals, shares } = this.#ports
    for (const { path, cid, to, files } of shares.list()) {
      const isPut = cid !== null && replicas.orders.get(cid) !== undefined
      if (cid !== null && (isPut || (to === 'all' && files <= this.#encryptedPuts.size)))
        await this.#recordCoveredFiles({ cid, path }, signal)
      if (isPut || (cid !== null && this.#hasOnlyEncryptedPuts(cid))) continue
      this.excluded.set(
        path,
        to === 'all' ? 'the current version has no copies; use --all-shares' : 'a restricted share'
      )
    }
    for (const { path, order } of this.files()) {
      if (path === undefined || isEncryptedName(order.name) || this.#contents.has(order.cid)) continue
      const current = await originals.locate(path)
      if (current?.cid === order.cid) await this.#recordCoveredFiles(current, signal)
      else if (current !== undefined && replicas.orders.get(current.cid) === undefined)
        this.excluded.set(path, 'changes made since the last put')
    }
  }

  /**
   * Requests replicas of a shared folder's files individually, because no holder accepts the entire folder.
   */
  async splitIntoFiles(folder: ReplicatedFile, deadline: AbortSignal): Promise<void> {
    const { replicas, originals } = this.#ports
    const paths = this.#contents.get(folder.order.cid) ?? []
    this.#contents.delete(folder.order.cid)
    await forEachLimit(paths.slice(0, MAX_REPLICAS_HELD), CONCURRENT_PATHS, async path => {
      const file = deadline.aborted ? undefined : await originals.locate(path)
      if (file !== undefined && replicas.orders.get(file.cid) === undefined)
        await replicas.orders.issue({ ...file, copies: 1 })
    })
  }

  /** Finds shares that changed, and providers that left, during the hand-over. */
  async recheck(deadline: AbortSignal): Promise<void> {
    const { originals, proofs } = this.#ports
    await forEachLimit(this.#covered, CONCURRENT_PATHS, ({ original, provider }) =>
      this.#runOrRecordLoss(original, deadline, async () => {
        const { cid, path } = original
        if ((await originals.currentVersion(path, deadline)).cid !== cid)
          throw conflictError('it changed during the hand-over')
        if (
          provider !== undefined &&
          (await proofs.request(provider, cid, { sample: AUDIT_SAMPLE_SIZES.spot, signal: deadline }))
            .verdict !== 'passed'
        )
          throw conflictError('the other node that had it no longer serves it')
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
    const original = await originals.currentVersion(path, signal).catch(error => {
      if (!originals.isEmptyShare(path)) throw error
    })
    if (original === undefined) return void this.excluded.set(path, 'it contains no shared files')
    await this.#recordCoveredFiles(original, signal)
    if (this.#hasOnlyEncryptedPuts(original.cid)) return
    const known = replicas.orders.get(original.cid)
    const provider = known === undefined ? await this.#provenProvider(original.cid, signal) : undefined
    if (provider === undefined && (known === undefined || !replicas.orders.isLatest(known, path)))
      await replicas.orders.issue({ ...original, copies: known?.order.copies ?? 1 })
    this.#covered.push({ original, provider })
  }

  async #recordCoveredFiles(
    original: Pick<OriginalFile, 'cid' | 'path'>,
    signal: AbortSignal
  ): Promise<void> {
    const { files, leftOut } = await this.#ports.originals.compareWithDisk(original, signal)
    this.#contents.set(original.cid, files)
    for (const { path, reason } of leftOut) this.excluded.set(path, reason)
  }

  /**
   * Whether every file in a folder is already replicated by `put --encrypt`, in which case the folder needs
   * no replica of its own.
   */
  #hasOnlyEncryptedPuts(cid: string): boolean {
    return this.#contents.get(cid)?.every(path => this.#encryptedPuts.has(basename(path))) === true
  }

  /** Returns a provider that has served every block of the cid. A catalog entry alone is not trusted. */
  async #provenProvider(cid: string, signal: AbortSignal): Promise<PeerKey | undefined> {
    const { store, proofs, self } = this.#ports
    const providers = new Set(store.byCid(cid).flatMap(({ provider }) => (provider === self ? [] : provider)))
    for (const peer of providers.values().take(MAX_PROVIDERS))
      if ((await proofs.request(peer, cid, { sample: AUDIT_SAMPLE_SIZES.all, signal })).verdict === 'passed')
        return peer
    return undefined
  }

  async #runOrRecordLoss(
    { path, name }: Pick<FileAtRisk, 'path' | 'name'>,
    deadline: AbortSignal,
    work: () => Promise<void>
  ): Promise<void> {
    try {
      await work()
    } catch (error) {
      if (deadline.aborted) this.losses.push({ path, name, reason: 'verification timed out' })
      else if (error instanceof NodeError) this.losses.push({ path, name, reason: error.message })
      else throw error
    }
  }
}
