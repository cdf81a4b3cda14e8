/**
 * Allocates the slots of each source: one for a folder download, plus a few for file downloads and for
 * updates of followed folders. Streamed files, transfers by send code and replicas need no slot. Pure.
 */
import type { PeerKey } from '../../../../base/ports.ts'
import type { DownloadKind, DownloadSnapshot } from './scheduler-types.ts'

export const SLOTS_PER_SOURCE: Readonly<Record<DownloadKind, number>> = {
  folder: 1,
  file: 4,
  follow: 4,
  replica: Infinity,
  urgent: Infinity
}

export class SourceSlots {
  /** The ids of the downloads that hold a slot, by kind and source. */
  readonly #occupants = new Map<string, Set<string>>()
  /** The account whose folder download each source is serving. */
  readonly #accounts = new Map<PeerKey, string>()

  /**
   * A running file download keeps its slots. The slots of a running folder download are only reserved for its
   * account, so an earlier folder download of that account can preempt it.
   */
  constructor(running: readonly DownloadSnapshot[]) {
    for (const { id, kind, account, sources, turns } of running)
      for (const peer of turns.filter(each => sources.includes(each)))
        if (kind === 'folder') this.#accounts.set(peer, account)
        else if (this.hasFreeSlot(peer, kind)) this.#add(peer, kind, id)
  }

  hasFreeSlot(peer: PeerKey, kind: DownloadKind): boolean {
    return (this.#occupantsAt(peer, kind)?.size ?? 0) < SLOTS_PER_SOURCE[kind]
  }

  /** Whether the download is a file, and each of its sources is already serving another file. */
  wouldShareSources({ kind, sources }: DownloadSnapshot): boolean {
    return (
      kind === 'file' &&
      sources.length > 0 &&
      sources.every(peer => this.#occupantsAt(peer, kind) !== undefined)
    )
  }

  mustWait(download: DownloadSnapshot): boolean {
    const { needsSlot, sources } = download
    return needsSlot && sources.length > 0 && !sources.some(peer => this.#mayTakeSlot(download, peer))
  }

  /** Gives a download a slot at each of its sources that has one free. @returns those sources */
  take(download: DownloadSnapshot): PeerKey[] {
    const peers = download.sources.filter(peer => this.#mayTakeSlot(download, peer))
    for (const peer of peers) this.#add(peer, download.kind, download.id)
    return peers
  }

  #mayTakeSlot({ id, kind, account, isFirst }: DownloadSnapshot, peer: PeerKey): boolean {
    const isReservedForOther =
      kind === 'folder' && !isFirst && (this.#accounts.get(peer) ?? account) !== account
    if (isReservedForOther) return false

    return this.hasFreeSlot(peer, kind) || this.#occupantsAt(peer, kind)?.has(id) === true
  }

  #occupantsAt(peer: PeerKey, kind: DownloadKind): Set<string> | undefined {
    return this.#occupants.get(`${kind} ${peer}`)
  }

  #add(peer: PeerKey, kind: DownloadKind, id: string): void {
    this.#occupants.set(`${kind} ${peer}`, (this.#occupantsAt(peer, kind) ?? new Set<string>()).add(id))
  }
}
