/**
 * Keeps this node connected: dials discovered peers, maintains 6 to 12 neighbours, and reconnects after a disconnection.
 */

import type { Clock, DebugLog, PeerKey, Random } from '../../base/ports.ts'
import type { Warning } from '../../base/reasons.ts'
import { OnDemandInterval } from '../timing/on-demand-interval.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { AccessPolicy } from './access.ts'
import { type CandidateSource, DialBook, type DialCandidate } from './dial-book.ts'
import {
  type ConnectedPeer,
  type Contacts,
  type SupervisedLinks,
  UnsupportedTransportError
} from './ports.ts'

/** Below this number of neighbours the supervisor looks for more. */
export const MIN_NEIGHBOURS = 6
/** This node opens search links only while it has fewer neighbours than this. Inbound links may exceed the limit. */
export const TARGET_NEIGHBOURS = 12
/** The maximum number of concurrent dials. */
const MAX_DIALS = 8
const DIAL_TIMEOUT_MS = 10_000
const TICK_MS = 1_000
/** The delay before reopening a search link, after a failure and after a refusal by the peer respectively, in ms. */
const LINK_RETRY_MS = 5_000
const REFUSED_RETRY_MS = 60_000
const MAX_REFUSED_RETRY_MS = 10 * 60_000
/**
 * How long to wait for a dialled peer to report its protocols before opening a search link anyway, in ms. The report can be lost
 * on a busy machine.
 */
const IDENTIFY_TIMEOUT_MS = 6_000
/**
 * How long to wait for an inbound peer to open the search link before this node opens one, in ms. Normally the dialler opens it.
 */
const INBOUND_LINK_WAIT_MS = 3_000
/**
 * How long after startup a first neighbour is expected, in ms: on the LAN (two rounds of mDNS), and with a bootstrap peer, which
 * may start late.
 */
const LAN_JOIN_MS = 3_000
const BOOTSTRAP_JOIN_MS = 30_000

const SOURCE_TEXTS: Readonly<Record<CandidateSource, string>> = {
  user: 'manual',
  neighbour: 'former neighbour',
  lan: 'LAN',
  memory: 'remembered',
  referral: 'referral'
}

export interface SupervisorOptions {
  self: PeerKey
  /** Addresses that are redialled indefinitely. */
  bootstrap: string[]
  /** Addresses from a group's invitation. Dialed like `bootstrap`, but members are often offline, so failures are not reported. */
  members?: string[] | undefined
  /** If false, only bootstrap addresses, `members` and peers passed to `connect` are dialled. */
  dial: boolean
  /** Whether LAN discovery is running. */
  discovers?: boolean
  /** This node opens search links only while it has fewer neighbours than this. Default: TARGET_NEIGHBOURS. */
  maxChosen?: number | undefined
  /** Records the peers that the owner has specified by address, or has disconnected. */
  access?: Pick<AccessPolicy, 'named' | 'disconnected'>
  contacts: Contacts
  links: SupervisedLinks
  clock: Clock
  random: Random
  /** Returns the PeerId at the end of a multiaddr, if there is one. */
  peerOf(address: string): PeerKey | undefined
  log: DebugLog
  /** Reports a warning to the user. */
  warn(message: string): void
}

export class ConnectionSupervisor {
  readonly #options: SupervisorOptions
  readonly #book: DialBook
  readonly #dialling = new Set<string>()
  readonly #linking = new Map<PeerKey, Promise<void>>()
  readonly #linkAt = new Map<PeerKey, number>()
  /** Peers that the user disconnected. They are neither dialled nor accepted until the user reconnects them. */
  readonly #disconnected: Set<PeerKey>
  /** Connected peers that have no free neighbour slot. */
  readonly #full = new Set<PeerKey>()
  /** Why the last dial of each bootstrap address, and of each member in the invitation, failed. */
  readonly failures = new Map<string, Error>()
  #signal: AbortSignal | undefined
  #wasRefused = false
  #startedAt = 0
  readonly #ticks: OnDemandInterval
  readonly #work = new Set<Promise<void>>()

  constructor(options: SupervisorOptions) {
    this.#options = options
    this.#disconnected = options.access?.disconnected ?? new Set()
    this.#book = new DialBook(options.random)
    this.#ticks = new OnDemandInterval(options.clock, {
      intervalMs: TICK_MS,
      task: () => this.tick(),
      hasWork: () => this.#hasWork()
    })
  }

  async start(signal: AbortSignal): Promise<void> {
    this.#signal = signal
    this.#startedAt = this.#options.clock.timers.uptime()
    const now = this.#options.clock.steadyNow()
    for (const address of this.#options.bootstrap) this.#addAddress(address, now)
    // Add members by PeerId, so that all their addresses are tried, including those learned later.
    for (const [peer, addresses] of Map.groupBy(this.#options.members ?? [], this.#options.peerOf)) {
      if (peer === undefined) continue
      await this.#options.contacts.remember(peer, addresses)
      this.#book.add({ peer, source: 'user' }, now)
    }
    if (this.#options.dial) {
      for (const peer of await this.#options.contacts.storedPeers())
        this.#book.add({ peer, source: 'memory' }, now)
    }
    this.#ticks.start()
    this.tick()
  }

  async stop(): Promise<void> {
    this.#ticks.stop()
    this.#signal = undefined
    await Promise.allSettled(this.#work)
  }

  /**
   * Returns how long to wait for a first neighbour before calling this again, in ms. Zero or negative once no neighbour is
   * expected.
   */
  remainingJoinMs(): number {
    // A node that gets no neighbour can still search through the word index.
    if (this.#wasRefused || this.#maxChosen === 0) return 0
    const { bootstrap, discovers } = this.#options
    const windowMs = bootstrap.length > 0 ? BOOTSTRAP_JOIN_MS : discovers === true ? LAN_JOIN_MS : 0
    const isConnecting =
      this.#linking.size > 0 ||
      (this.#dialling.size > 0 && this.#options.clock.timers.uptime() - this.#startedAt < LAN_JOIN_MS)
    return isConnecting
      ? TICK_MS
      : Math.min(TICK_MS, this.#startedAt + windowMs - this.#options.clock.timers.uptime())
  }

  warnings(): Warning[] {
    if (this.#full.size === 0 || this.#options.links.neighbours().length > 0) return []
    return [
      {
        reason: 'peers-full',
        message:
          'all reachable peers are at their neighbour limit, so this node has no neighbours and cannot search the network; wait for the automatic retry, or add another public node with: p2pnode connect ADDRESS'
      }
    ]
  }

  /** Handles a peer that was discovered on the LAN, or referred by the peer `from`. */
  async onDiscovered(peer: PeerKey, addresses: string[], from: PeerKey | 'lan'): Promise<void> {
    if (!this.#options.dial || peer === this.#options.self) return
    if (!(await this.#options.contacts.addDiscoveredAddresses(peer, addresses, from))) return
    const source = from === 'lan' ? 'lan' : 'referral'
    const how = from === 'lan' ? 'found on the LAN' : `referred by ${from}`
    if (!this.#book.has(peer)) this.#options.log(`discovery: ${peer}, ${how}`)

    this.#book.add({ peer, source, fresh: from === 'lan' }, this.#options.clock.steadyNow())
    this.tick()
  }

  /** Dials an address that the user supplied, and redials the peer whenever it disconnects. */
  async connect(address: string, signal: AbortSignal): Promise<PeerKey> {
    const known = this.#options.peerOf(address)
    if (known !== undefined) this.#disconnected.delete(known)
    const peer = await this.#dialAndLog({ address }, SOURCE_TEXTS.user, signal)
    this.#disconnected.delete(peer)
    this.#options.access?.named.add(peer)
    await this.#openLink(peer, signal)
    // A peer that rejects this node closes the connection once the handshake has identified it.
    if (!this.#options.contacts.list().some(contact => contact.peer === peer)) {
      throw new Error(
        'it closed the connection immediately; its user may have disconnected or blocked this node'
      )
    }
    this.#book.add({ peer, source: 'user' }, this.#options.clock.steadyNow())
    return peer
  }

  async disconnect(peer: PeerKey): Promise<void> {
    this.#disconnected.add(peer)
    this.#book.remove(peer)
    await this.#options.contacts.hangUp(peer)
  }

  onDisconnected(peer: PeerKey): void {
    this.#linkAt.delete(peer)
    this.#full.delete(peer)
    this.#book.onDisconnected(peer, this.#options.clock.steadyNow())
    this.#ticks.wake()
  }

  /** Resets all dial backoffs, e.g. after a network change, because unreachable peers may now be reachable. */
  resetBackoffs(): void {
    this.#book.resetBackoffs(this.#options.clock.steadyNow())
    this.tick()
  }

  /** Says how this node found a connected peer. `outbound`: another component dialled it, such as the DHT or a download. */
  foundVia(peer: PeerKey): string {
    const { contacts, access } = this.#options
    const candidate = this.#book.candidateFor(peer)
    const isInbound = contacts.list().find(contact => contact.peer === peer)?.direction === 'inbound'

    // Two nodes on a LAN discover each other, and either may dial first.
    if (isInbound && candidate?.source !== 'lan') return 'inbound'
    if (candidate !== undefined) return this.#sourceText(candidate)
    return access?.named.has(peer) ? SOURCE_TEXTS.user : 'outbound'
  }

  onNeighbour(peer: PeerKey): void {
    if (this.#options.dial && !this.#disconnected.has(peer)) {
      this.#book.add({ peer, source: 'neighbour' }, this.#options.clock.steadyNow())
    }
  }

  onNeighbourLeft(): void {
    this.#ticks.wake()
  }

  /** Dials the due candidates and opens missing search links. Cheap; called on every change and once per second while any remain. */
  tick(): void {
    if (this.#signal === undefined || this.#signal.aborted) return
    const contacts = new Map(this.#options.contacts.list().map(contact => [contact.peer, contact]))
    this.#dialDue(contacts)
    this.#openLinks(contacts)
    this.#ticks.wake()
  }

  /** Whether a dial or a search link may become due merely because time passes. */
  #hasWork(): boolean {
    const connected = new Set(this.#options.contacts.list().map(({ peer }) => peer))
    const neighbours = new Set(this.#options.links.neighbours())
    if (neighbours.size < this.#maxChosen && !connected.isSubsetOf(neighbours)) return true

    return this.#book
      .dueCandidates(
        Infinity,
        ({ peer }) => peer !== undefined && (connected.has(peer) || peer === this.#options.self)
      )
      .some(candidate => this.#isWanted(candidate, neighbours.size))
  }

  #isWanted({ source }: DialCandidate, neighbourCount: number): boolean {
    return source === 'user' || neighbourCount < (source === 'lan' ? this.#maxChosen : MIN_NEIGHBOURS)
  }

  get #maxChosen(): number {
    return this.#options.maxChosen ?? TARGET_NEIGHBOURS
  }

  #addAddress(address: string, now: number): void {
    const peer = this.#options.peerOf(address)
    if (peer !== undefined) this.#options.access?.named.add(peer)
    this.#book.add({ peer, address, source: 'user' }, now)
  }

  #dialDue(contacts: ReadonlyMap<PeerKey, ConnectedPeer>): void {
    const now = this.#options.clock.steadyNow()
    const skip = ({ key, peer }: DialCandidate): boolean =>
      this.#dialling.has(key) ||
      (peer !== undefined &&
        (contacts.has(peer) || this.#disconnected.has(peer) || peer === this.#options.self))
    let chosen = this.#options.links.neighbours().length + this.#dialling.size
    for (const candidate of this.#book.dueCandidates(now, skip)) {
      if (this.#dialling.size >= MAX_DIALS) return
      if (!this.#isWanted(candidate, chosen)) continue
      chosen++
      this.#run(this.#dial(candidate))
    }
  }

  async #dialAndLog(
    target: Parameters<Contacts['dial']>[0],
    source: string,
    signal: AbortSignal
  ): Promise<PeerKey> {
    const { contacts, log } = this.#options
    const subject = `dial: ${target.address ?? target.peer} (${source})`
    log(`${subject}, started`)

    try {
      return await contacts.dial(target, signal)
    } catch (error) {
      log(`${subject}, failed`, error)
      throw error
    }
  }

  #sourceText({ peer, address, source }: DialCandidate): string {
    const { members = [], peerOf } = this.#options
    if (address !== undefined) return 'bootstrap'
    return members.some(member => peerOf(member) === peer) ? 'invitation' : SOURCE_TEXTS[source]
  }

  async #dial(candidate: DialCandidate): Promise<void> {
    const { key } = candidate
    this.#dialling.add(key)
    try {
      using limit = timeLimit(this.#options.clock, DIAL_TIMEOUT_MS, this.#signal as AbortSignal)
      const peer = await this.#dialAndLog(candidate, this.#sourceText(candidate), limit.signal)
      if (candidate.source === 'user') this.#options.access?.named.add(peer)
      this.failures.delete(candidate.address ?? key)
      this.#book.onConnected(key, peer, this.#options.clock.steadyNow())
      // An address without a PeerId may lead to a peer that the user disconnected.
      if (this.#disconnected.has(peer)) await this.#options.contacts.hangUp(peer)
    } catch (err) {
      const { message } = err as Error
      if (candidate.source === 'user') this.failures.set(candidate.address ?? key, err as Error)
      if (err instanceof UnsupportedTransportError) return this.#dropAddress(candidate, message)

      this.#warnOfFirstFailure(candidate, message)
      const isGivenUp = this.#book.onFailed(key, this.#options.clock.steadyNow())
      if (isGivenUp) this.#options.log(`dial: ${key}, given up`)
      if (isGivenUp && candidate.peer !== undefined) await this.#options.contacts.forget(candidate.peer)
    } finally {
      this.#dialling.delete(key)
    }
  }

  /** Gives up a bootstrap address, in favour of any untried one for the same peer. */
  #dropAddress({ key, address }: DialCandidate, reason: string): void {
    const { bootstrap, peerOf, clock, warn } = this.#options
    warn(`cannot connect to ${address}: ${reason}`)
    this.#book.remove(key)

    const next = bootstrap.find(other => peerOf(other) === key && !this.failures.has(other))
    if (next !== undefined) this.#addAddress(next, clock.steadyNow())
  }

  /**
   * Warns if a bootstrap dial fails, because a mistyped address would otherwise look like an empty network. Warns only once,
   * because the address is redialled indefinitely.
   */
  #warnOfFirstFailure({ address, failures }: DialCandidate, reason: string): void {
    if (
      this.#signal?.aborted !== false ||
      address === undefined ||
      !this.#options.bootstrap.includes(address)
    )
      return
    if (failures === 0) this.#options.warn(`cannot connect to ${address} yet, retrying: ${reason}`)
  }

  #openLinks(contacts: ReadonlyMap<PeerKey, ConnectedPeer>): void {
    const now = this.#options.clock.steadyNow()
    const neighbours = new Set(this.#options.links.neighbours())
    let chosen = neighbours.size + this.#linking.size
    for (const { peer, direction, since, speaks, path } of contacts.values()) {
      // A search link would permanently occupy one of the relay's few circuits.
      if (path === 'relayed' && chosen > 0) continue
      // `since` is a wall-clock time, and the clock may have been set back.
      const ageMs = Math.abs(this.#options.clock.now() - since)
      const mayLink = speaks || (direction === 'outbound' && ageMs >= IDENTIFY_TIMEOUT_MS)
      if (!mayLink || neighbours.has(peer) || this.#linking.has(peer) || this.#disconnected.has(peer))
        continue
      if ((this.#linkAt.get(peer) ?? 0) > now) continue
      const waited = direction === 'outbound' || (ageMs >= INBOUND_LINK_WAIT_MS && chosen < MIN_NEIGHBOURS)
      if (!waited || chosen >= this.#maxChosen) continue
      chosen++
      this.#run(this.#openLink(peer, this.#signal as AbortSignal))
    }
  }

  /** Opens a search link, or joins the attempt in flight. Resolves when the peer has responded or the attempt has failed. */
  #openLink(peer: PeerKey, signal: AbortSignal): Promise<void> {
    if (this.#options.links.neighbours().includes(peer)) return Promise.resolve()
    const inFlight = this.#linking.get(peer)
    if (inFlight !== undefined) return inFlight
    const attempt = this.#requestLink(peer, signal).finally(() => this.#linking.delete(peer))
    this.#linking.set(peer, attempt)
    return attempt
  }

  async #requestLink(peer: PeerKey, signal: AbortSignal): Promise<void> {
    try {
      using limit = timeLimit(this.#options.clock, DIAL_TIMEOUT_MS, signal)
      const outcome = await this.#options.links.open(peer, limit.signal)
      const delayMs = outcome === 'neighbour' ? LINK_RETRY_MS : refusalDelayMs(outcome.retryAfterS)
      if (outcome !== 'neighbour' && outcome.refused === 'full') this.#full.add(peer)
      else this.#full.delete(peer)
      this.#linkAt.set(peer, this.#options.clock.steadyNow() + delayMs)
      if (outcome !== 'neighbour') await this.#onRefused(peer, outcome.refused, outcome.addresses)
    } catch (err) {
      this.#linkAt.set(peer, this.#options.clock.steadyNow() + LINK_RETRY_MS)
      this.#options.log(`neighbour: link to ${peer}, failed`, err)
    }
  }

  async #onRefused(peer: PeerKey, reason: string, addresses: string[]): Promise<void> {
    this.#wasRefused = true
    this.#options.log(`neighbour: link to ${peer}, refused: ${reason}`)
    for (const address of addresses) {
      const other = this.#options.peerOf(address)
      if (other !== undefined) await this.onDiscovered(other, [address], peer)
    }
  }

  #run(work: Promise<void>): void {
    const done = work.then(
      () => this.#work.delete(done),
      err => {
        this.#work.delete(done)
        this.#options.log('supervisor', err)
      }
    ) as Promise<void>
    this.#work.add(done)
    void done.then(() => this.tick())
  }
}

function refusalDelayMs(retryAfterS: number | undefined): number {
  if (retryAfterS === undefined) return REFUSED_RETRY_MS
  return Math.min(MAX_REFUSED_RETRY_MS, Math.max(LINK_RETRY_MS, retryAfterS * 1_000))
}
