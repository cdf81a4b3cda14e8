/**
 * What people mean by a row, a cid, a link, a path or the name of a peer; and links for others.
 */

import { isAbsolute } from 'node:path'
import { abortable } from '../base/abort.ts'
import { parseFolderTarget } from '../base/hit-folders.ts'
import { linkAddresses } from '../base/join-addresses.ts'
import type { PeerKey } from '../base/ports.ts'
import type { EntryStore } from '../catalog/index.ts'
import { ContentError, formatLink, formatPlainLink, type Link, readPasted } from '../content/index.ts'
import type { BlockSource } from '../swarm/index.ts'
import type { Entry } from '../wire/entry.ts'
import type { AskOptions, Download, LinkView } from './api/api.ts'
import { NodeError } from './api/errors.ts'
import type { Target } from './download/download-record.ts'
import type { ProviderFinder } from './download/sources/provider-finder.ts'
import type { HostView } from './node-ports.ts'
import type { Contacts } from './peers/ports.ts'
import type { ListedRows } from './search/listed-rows.ts'
import { refuseInvitation } from './secrets.ts'
import { isInside } from './share/share-refusals.ts'
import type { Shares } from './share/shares.ts'

interface Nicknames {
  nickname(peer: PeerKey): string | undefined
}

export interface TargetPorts {
  self: PeerKey
  store: Pick<EntryStore, 'byCid'>
  host: Pick<HostView, 'addresses' | 'contacts'>
  contacts: Pick<Contacts, 'remember'>
  links: Nicknames
  catalog: Nicknames
  shares: Pick<Shares, 'list' | 'locate' | 'has'>
  finder: Pick<ProviderFinder, 'name' | 'known' | 'restricted'>
  downloads: { list(): Download[] }
  /** Files and folders that this node shares. */
  own: BlockSource
  /** PeerId at the end of a multiaddr, if there is one. Throws NodeError when the text is no multiaddr. */
  peerOf(address: string): PeerKey | undefined
}

export class Targets {
  /** Set by the listings, which are built later. */
  resolveFolder: ((peer: PeerKey, path: string) => Promise<Target>) | undefined
  readonly #ports: TargetPorts
  readonly #rows: ListedRows

  constructor(ports: TargetPorts, rows: ListedRows) {
    this.#ports = ports
    this.#rows = rows
  }

  async link(target: string): Promise<LinkView> {
    const found = isAbsolute(target) ? await this.#ports.shares.locate(target) : this.#named(target)
    const isOwn = isAbsolute(target) || this.#ports.shares.has(found.cid)
    const { cid, name, size } = found
    const addresses = isOwn ? linkAddresses(this.#ports.host.addresses()) : []
    const link = {
      cid,
      ...(name === null ? {} : { name }),
      ...(size === null ? {} : { size }),
      ...((await this.#isRestricted(cid, target)) ? { restricted: true as const } : {}),
      addresses
    }
    return { link: formatLink(link), cid, name, size, addresses, plainLink: formatPlainLink(link) }
  }

  /** Offered by this node to some only, or fetched from somebody who does so. */
  async #isRestricted(cid: string, target: string): Promise<boolean> {
    const { own, self, shares, downloads, finder } = this.#ports
    const file = await own.find(cid, self)
    if (file !== undefined) return file.restricted === true
    // What was hashed just now is not served yet.
    const around = shares
      .list()
      .filter(share => share.cid === cid || (isAbsolute(target) && isInside(share.path, target)))
    if (around.length > 0) return around.every(({ to }) => to !== 'all')
    if (finder.restricted?.cids.get(cid) !== undefined) return true
    return downloads.list().some(download => download.cid === cid && download.restricted === true)
  }

  entriesOf(cid: string): Entry[] {
    return this.#ports.store.byCid(cid).map(({ entry }) => entry)
  }

  nickname(peer: PeerKey): string | undefined {
    return this.#ports.links.nickname(peer) ?? this.#ports.catalog.nickname(peer)
  }

  /** A row's number, a cid, a link or `PEER/PATH`, with all that is known of it. */
  async resolve(target: string, { terminal, signal }: Partial<AskOptions> = {}): Promise<Target> {
    refuseInvitation('target', target)
    if (/^\d{1,6}$/.test(target)) {
      const { cid, name, restricted, from } = await this.#rows.get(Number(target), terminal)
      return (await this.#folder(cid, signal)) ?? { cid, name, restricted, from }
    }
    const folder = await this.#folder(target, signal)
    if (folder !== undefined) return folder
    try {
      const link = readPasted(target)
      await this.#remember(link)
      const [from] = link.addresses.flatMap(address => this.#peerAt(address) ?? [])
      return { ...(await this.#targetOf(link)), ...(from !== undefined && { from }) }
    } catch (cause) {
      if (!(cause instanceof ContentError)) throw cause
      const message = `${cause.message}; you can also use a link or a search result number`
      throw new NodeError({ code: 'bad-input', field: 'target', message }, { cause })
    }
  }

  async #folder(text: string, signal: AbortSignal | undefined): Promise<Target | undefined> {
    const { peerId, path } = parseFolderTarget(text) ?? {}
    if (!peerId || !path || this.resolveFolder === undefined) return undefined
    // The listing itself continues: other callers share it.
    const target = await abortable(this.resolveFolder(peerId, path), signal)
    const { cid, name = cid, restricted } = target
    await this.#remember({ cid, name, ...(restricted && { restricted }), addresses: [`/p2p/${peerId}`] })
    return { ...target, from: peerId }
  }

  async #targetOf({ cid, name, restricted }: Link): Promise<Target> {
    const { finder, store } = this.#ports
    const listed = finder.restricted?.cids.get(cid)
    if (restricted || listed) return { cid, name: name ?? listed?.name, restricted: true }
    await this.#locateRestricted(cid)
    return { cid, name: name ?? store.byCid(cid)[0]?.entry.name }
  }

  /**
   * Asks the providers of restricted shares for a cid that would otherwise be flooded. They only become its first sources: if a
   * mere claim made it restricted, any peer could cut a public download off from the network. Their name for it is not used,
   * because a later query would contain it.
   */
  async #locateRestricted(cid: string): Promise<void> {
    const { finder, own, self } = this.#ports
    if ((await finder.known(cid)).length > 0 || (await own.find(cid, self)) !== undefined) return
    const offers = (await finder.restricted?.locate(cid)) ?? []
    finder.name(
      cid,
      offers.map(({ provider }) => provider)
    )
  }

  /** What is known of a cid by the catalog. */
  #named(target: string): { cid: string; name: string | null; size: number | null } {
    try {
      const { cid } = readPasted(target)
      const entry = this.#ports.store.byCid(cid)[0]?.entry
      return { cid, name: entry?.name ?? null, size: entry?.size ?? null }
    } catch (cause) {
      if (!(cause instanceof ContentError)) throw cause
      throw new NodeError({ code: 'bad-input', field: 'target', message: cause.message }, { cause })
    }
  }

  async #remember({ cid, name, restricted, addresses }: Link): Promise<void> {
    const peers: PeerKey[] = []
    for (const address of addresses) {
      const peer = this.#peerAt(address)
      if (peer === undefined || peer === this.#ports.self) continue
      if (address !== `/p2p/${peer}`) await this.#ports.contacts.remember(peer, [address])
      peers.push(peer)
    }
    this.#ports.finder.name(cid, peers)
    if (restricted && peers.length > 0) await this.#ports.finder.restricted?.cids.add(peers, [{ cid, name }])
  }

  /** The last address of a link may have been cut: then it names nobody. */
  #peerAt(address: string): PeerKey | undefined {
    try {
      return this.#ports.peerOf(address)
    } catch {
      return undefined
    }
  }

  /** PeerId of `12D3…`, `nick~7f3k` or, when only one has it, `nick`. */
  peer(text: string): PeerKey {
    const contacts = this.#ports.host.contacts().map(({ peer }) => peer)
    if (contacts.includes(text)) return text
    const [nick, tail = ''] = text.split('~') as [string, string?]
    const named = contacts.filter(peer => this.nickname(peer) === nick && peer.endsWith(tail))
    const [first, second] = named
    if (first !== undefined && second === undefined) return first
    const message =
      first === undefined
        ? `no connected peer is called ${text}; \`p2pnode peers\` lists them`
        : `${named.length} peers are called ${text}: use the PeerId`
    throw new NodeError({ code: first === undefined ? 'not-found' : 'conflict', message })
  }
}
