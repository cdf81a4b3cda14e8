/**
 * What all shares and reshares offer, and to whom.
 */

import type { PeerKey } from '../../base/ports.ts'
import type { ParsedQuery } from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { ListingState } from '../../wire/listing.ts'
import { FOLDER_MIME } from './entries/share-entries.ts'
import type { KnownFile } from './share-files.ts'
import type { ShareList } from './share-list.ts'
import { announcedName } from './share-name.ts'
import type { SavedShare, SharePorts } from './share-ports.ts'

export class SharedContent {
  readonly #list: ShareList
  readonly #allows: SharePorts['allows']

  constructor(list: ShareList, allows: SharePorts['allows']) {
    this.#list = list
    this.#allows = allows
  }

  /** What is offered to everybody. */
  totals(): { files: number; bytes: number } {
    const totals = { files: 0, bytes: 0 }
    for (const offer of this.#list.all()) {
      if (offer.saved.to !== 'all') continue
      const { files, bytes } = offer.view()
      totals.files += files
      totals.bytes += bytes
    }
    return totals
  }

  /** Of the public shares, or of those that are restricted to `peer`. */
  listing(peer?: PeerKey): ListingState {
    const isMeant = ({ to }: SavedShare): boolean =>
      peer === undefined ? to === 'all' : to !== 'all' && this.#allows(to, peer)
    const states = new Set(
      this.#list
        .all()
        .filter(({ saved }) => isMeant(saved))
        .map(({ listing }) => listing)
    )
    if (peer === undefined && this.#list.batches.isBehind) return 'scanning'
    return states.has('scanning') ? 'scanning' : states.has('partial') ? 'partial' : 'whole'
  }

  /** The entry that a folder inside a public share would have. Its size is that of its blocks, and its date is unknown. */
  publicSubfolder(cid: string): Entry | undefined {
    for (const { saved, entries } of this.#list.all()) {
      const inside = saved.to === 'all' ? entries.folder.tree.pathOf(cid) : undefined
      const folder = inside ? entries.folder.tree.find(cid) : undefined
      if (folder === undefined) continue
      const path = `${announcedName(saved)}/${inside}`
      return {
        cid,
        name: path.slice(path.lastIndexOf('/') + 1),
        path,
        size: folder.size,
        mime: FOLDER_MIME,
        modified: 0
      }
    }
    return undefined
  }

  /** Whether a share has an entry with this cid, served yet or not. */
  has(cid: string): boolean {
    const folders = this.#list.all().flatMap(({ entries }) => [...entries.listed.folders.values()].flat())
    return this.#list.batches.has(cid) || folders.some(entry => entry.cid === cid)
  }

  /** The files of the user's share at a real path. */
  filesAt(real: string): KnownFile[] | undefined {
    const offer = this.#list.all('share').find(each => each.real === real)
    return offer?.entries.files()
  }

  /** Own entries that all may see. */
  announced(): Entry[] {
    const open = this.#list.all().filter(({ saved }) => saved.to === 'all')
    return open.flatMap(offer => offer.entries.all())
  }

  /** Entries of the restricted shares that a peer may fetch, in small groups. With a query, those that may match. */
  restrictedFor(peer: PeerKey, query?: ParsedQuery): Iterable<Entry[]> {
    return this.#list.batches.unannounced(audience => audience !== 'all' && audience(peer), query)
  }

  /** The cids of the user's public shares. */
  openRoots(): string[] {
    return this.#list
      .all('share')
      .flatMap(({ saved, entries }) => (saved.to === 'all' && entries.root?.cid) || [])
  }
}
