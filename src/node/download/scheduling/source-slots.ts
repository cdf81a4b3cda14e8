/**
 * Whom each source serves: one folder, beside a few files and a few follows. Readers, sends and replicas need no turn. Pure.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { DownloadKind, DownloadSnapshot } from './scheduler-types.ts'

export const SLOTS_PER_SOURCE: Readonly<Record<DownloadKind, number>> = {
  folder: 1,
  file: 4,
  follow: 4,
  replica: Infinity,
  urgent: Infinity
}

export class SourceSlots {
  /** The ids of the downloads that have a turn, by kind and source. */
  readonly #holders = new Map<string, Set<string>>()
  /** The account whose folder each source is serving. */
  readonly #accounts = new Map<PeerKey, string>()

  /** A running file keeps its turns. A running folder keeps them only for its account, whose earlier folders overtake it. */
  constructor(running: readonly DownloadSnapshot[]) {
    for (const { id, kind, account, sources, turns } of running)
      for (const peer of turns.filter(each => sources.includes(each)))
        if (kind === 'folder') this.#accounts.set(peer, account)
        else if (this.isFree(peer, kind)) this.#add(peer, kind, id)
  }

  isFree(peer: PeerKey, kind: DownloadKind): boolean {
    return (this.#at(peer, kind)?.size ?? 0) < SLOTS_PER_SOURCE[kind]
  }

  /** Whether it is a file, and each of its sources serves another one already. */
  isShared({ kind, sources }: DownloadSnapshot): boolean {
    return kind === 'file' && sources.length > 0 && sources.every(peer => this.#at(peer, kind) !== undefined)
  }

  mustWait(download: DownloadSnapshot): boolean {
    const { needsTurn, sources } = download
    return needsTurn && sources.length > 0 && !sources.some(peer => this.#mayHave(download, peer))
  }

  /** Gives a download a turn at each of its sources that has one. @returns those sources */
  take(download: DownloadSnapshot): PeerKey[] {
    const peers = download.sources.filter(peer => this.#mayHave(download, peer))
    for (const peer of peers) this.#add(peer, download.kind, download.id)
    return peers
  }

  #mayHave({ id, kind, account, isFirst }: DownloadSnapshot, peer: PeerKey): boolean {
    if (kind === 'folder' && !isFirst && (this.#accounts.get(peer) ?? account) !== account) return false
    return this.isFree(peer, kind) || this.#at(peer, kind)?.has(id) === true
  }

  #at(peer: PeerKey, kind: DownloadKind): Set<string> | undefined {
    return this.#holders.get(`${kind} ${peer}`)
  }

  #add(peer: PeerKey, kind: DownloadKind, id: string): void {
    this.#holders.set(`${kind} ${peer}`, (this.#at(peer, kind) ?? new Set<string>()).add(id))
  }
}
