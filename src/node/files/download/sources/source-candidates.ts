/**
 * Tracks the peers that may have a download's content or some files of its folder, and which of those peers
 * have failed to deliver.
 */
import type { PeerKey } from '../../../../base/ports.ts'
import type { DownloadRecord } from '../download-record.ts'

/** The maximum number of a folder's files that are looked up in the catalog, sampled evenly. */
const MAX_LOOKED_UP = 2_000
/**
 * The maximum number of peers to use that have some of a folder's files; the peers with the most files are
 * chosen.
 */
const MAX_FILE_PROVIDERS = 8
const MAX_FOUND = 64

/** Returns an id for the newest connection to a peer, or undefined if the peer is not connected. */
export type ConnectionIdLookup = (peer: PeerKey) => number | undefined

export class SourceCandidates {
  /** The candidate peers, sorted. */
  peers: readonly PeerKey[] = []
  /** A key that is equal for equal sets of `peers`. */
  key = ''
  /** The cids of the folder's files that are looked up. */
  files: ReadonlySet<string> = new Set()
  #known: readonly PeerKey[] = []
  #fileProviders = new Map<PeerKey, Set<string>>()
  /** Peers that the download has found by itself. */
  readonly #found = new Set<PeerKey>()
  /**
   * The connection on which each peer failed to deliver. A peer that did not respond may only have been
   * overloaded.
   */
  readonly #missed = new Map<PeerKey, { connection: number | undefined; wasSilent: boolean }>()

  /** The peers that list some of the folder's files. */
  get fileProviders(): PeerKey[] {
    return [...this.#fileProviders.keys()]
  }

  /**
   * @param providers - peers that currently serve the complete download, in addition to the peers in its
   * record
   */
  update({ sourcePolicy: policy, peers = [], sources }: DownloadRecord, providers: readonly PeerKey[]): void {
    const useful = sources.flatMap(({ peerId, bytes }) => (bytes > 0 ? peerId : []))
    this.#known =
      policy && 'only' in policy
        ? [policy.only]
        : [...(policy?.first ?? []), ...providers, ...peers, ...useful]
    this.#merge()
  }

  setFiles(cids: readonly string[]): void {
    const step = Math.ceil(cids.length / MAX_LOOKED_UP)
    this.files = new Set(cids.filter((_, i) => i % step === 0))
  }

  /**
   * Chooses the peers with the most files. A lookup costs one row per file and peer, so it is skipped if no
   * peer could be better than the chosen ones.
   *
   * @param providers - peers that currently serve the complete download
   */
  lookUpFileProviders(
    providersOf: (cid: string) => readonly PeerKey[],
    providers: readonly PeerKey[] = []
  ): void {
    const complete = providers.filter(peer => this.#fileProviders.get(peer)?.size === this.files.size)
    if (complete.length >= MAX_FILE_PROVIDERS) return

    const fileProviders = new Map<PeerKey, Set<string>>()
    for (const cid of this.files)
      for (const peer of providersOf(cid))
        fileProviders.set(peer, (fileProviders.get(peer) ?? new Set<string>()).add(cid))

    this.#fileProviders = new Map(
      [...fileProviders].sort(([, a], [, b]) => b.size - a.size).slice(0, MAX_FILE_PROVIDERS)
    )
    this.#merge()
  }

  /** False only if the peer lists other files of the folder, but not this one. */
  mayHave(peer: PeerKey, cid: string): boolean {
    return this.#fileProviders.get(peer)?.has(cid) !== false || !this.files.has(cid)
  }

  /** Returns the connected candidates that have not failed on their current connection. */
  usablePeers(connectionOf: ConnectionIdLookup): PeerKey[] {
    return this.peers.filter(
      peer => ![undefined, this.#missed.get(peer)?.connection].includes(connectionOf(peer))
    )
  }

  markUnavailable(
    peers: readonly PeerKey[],
    connectionOf: ConnectionIdLookup,
    { wasSilent = false } = {}
  ): void {
    for (const peer of peers) this.#missed.set(peer, { connection: connectionOf(peer), wasSilent })
  }

  /** Records that these peers have responded. @returns the peers among them that had been unresponsive */
  onResponded(peers: readonly PeerKey[]): PeerKey[] {
    const newPeers = peers.filter(peer => !this.peers.includes(peer)).slice(0, MAX_FOUND - this.#found.size)
    for (const peer of newPeers) this.#found.add(peer)
    if (newPeers.length > 0) this.#merge()

    const recovered = peers.filter(peer => this.#missed.get(peer)?.wasSilent)
    for (const peer of peers) this.#missed.delete(peer)
    return recovered
  }

  /** Clears the failures of unresponsive peers that have since responded to another download. */
  onRecovered(peers: readonly PeerKey[]): void {
    for (const peer of peers) if (this.#missed.get(peer)?.wasSilent) this.#missed.delete(peer)
  }

  resetUnavailable(): void {
    this.#missed.clear()
  }

  #merge(): void {
    this.peers = [...new Set([...this.#known, ...this.#fileProviders.keys(), ...this.#found])].sort()
    this.key = this.peers.join()
  }
}
