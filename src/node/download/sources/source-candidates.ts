/**
 * The peers that may have a download, or some files of its folder, and those of them that have failed to deliver.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { DownloadRecord } from '../download-record.ts'

/** Files of a folder that are looked up in the catalog, spread evenly over it. */
const MAX_LOOKED_UP = 2_000
/** Of the peers that have some of those files, the ones with the most. */
const MAX_HOLDERS = 8
const MAX_FOUND = 64

/** Identifies the newest connection to a peer. Undefined without one. */
export type ConnectionOf = (peer: PeerKey) => number | undefined

export class SourceCandidates {
  /** Sorted. */
  peers: readonly PeerKey[] = []
  /** Equal for equal peers. */
  key = ''
  /** The cids of the folder's files that are looked up. */
  files: ReadonlySet<string> = new Set()
  #known: readonly PeerKey[] = []
  #holders = new Map<PeerKey, Set<string>>()
  /** Peers that the download has found by itself. */
  readonly #found = new Set<PeerKey>()
  /** The connection on which each peer had nothing to give. A silent peer may only have been overloaded. */
  readonly #missed = new Map<PeerKey, { connection: number | undefined; wasSilent: boolean }>()

  /** The peers that list some of the folder's files. */
  get holders(): PeerKey[] {
    return [...this.#holders.keys()]
  }

  /** @param offering - peers that offer the whole download now, in addition to those of its record */
  update({ sourcePolicy: policy, peers = [], sources }: DownloadRecord, offering: readonly PeerKey[]): void {
    const useful = sources.flatMap(({ peerId, bytes }) => (bytes > 0 ? peerId : []))
    this.#known =
      policy && 'only' in policy
        ? [policy.only]
        : [...(policy?.first ?? []), ...offering, ...peers, ...useful]
    this.#merge()
  }

  setFiles(cids: readonly string[]): void {
    const step = Math.ceil(cids.length / MAX_LOOKED_UP)
    this.files = new Set(cids.filter((_, i) => i % step === 0))
  }

  lookUpFiles(holdersOf: (cid: string) => readonly PeerKey[]): void {
    const holders = new Map<PeerKey, Set<string>>()
    for (const cid of this.files)
      for (const peer of holdersOf(cid)) holders.set(peer, (holders.get(peer) ?? new Set<string>()).add(cid))
    this.#holders = new Map([...holders].sort(([, a], [, b]) => b.size - a.size).slice(0, MAX_HOLDERS))
    this.#merge()
  }

  /** False only if the peer lists other files of the folder, but not this one. */
  mayHave(peer: PeerKey, cid: string): boolean {
    return this.#holders.get(peer)?.has(cid) !== false || !this.files.has(cid)
  }

  /** The connected peers that have not missed on their current connection. */
  promising(connectionOf: ConnectionOf): PeerKey[] {
    return this.peers.filter(
      peer => ![undefined, this.#missed.get(peer)?.connection].includes(connectionOf(peer))
    )
  }

  onMissed(peers: readonly PeerKey[], connectionOf: ConnectionOf, { wasSilent = false } = {}): void {
    for (const peer of peers) this.#missed.set(peer, { connection: connectionOf(peer), wasSilent })
  }

  /** @returns those that had been silent */
  onAnswered(peers: readonly PeerKey[]): PeerKey[] {
    const news = peers.filter(peer => !this.peers.includes(peer)).slice(0, MAX_FOUND - this.#found.size)
    for (const peer of news) this.#found.add(peer)
    if (news.length > 0) this.#merge()
    const recovered = peers.filter(peer => this.#missed.get(peer)?.wasSilent)
    for (const peer of peers) this.#missed.delete(peer)
    return recovered
  }

  /** These peers have answered another download after a silence. */
  onRecovered(peers: readonly PeerKey[]): void {
    for (const peer of peers) if (this.#missed.get(peer)?.wasSilent) this.#missed.delete(peer)
  }

  forgetMisses(): void {
    this.#missed.clear()
  }

  #merge(): void {
    this.peers = [...new Set([...this.#known, ...this.#holders.keys(), ...this.#found])].sort()
    this.key = this.peers.join()
  }
}
