/**
 * Maintains one connection to the sender of each transfer code, shared by callers and by downloads that
 * continue without a caller.
 */
import type { PeerKey } from '../../../base/ports.ts'
import { CodeError, dhtTopicOf, formatCode, parseSendCode, type SendCode } from '../../../send/index.ts'
import { badInputError, stoppingError } from '../../api/errors.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { Rooms } from './rooms.ts'
import type { CodeRendezvous, SendStream } from './send-ports.ts'
import { SenderLink } from './sender-link.ts'
import { SenderSearch, type SenderSearchPorts } from './sender-search.ts'
import { CODE_LIFETIME_MS } from './sends.ts'

/** The default timeout for finding a sender, in ms. */
const DEFAULT_TIMEOUT_MS = 30_000
/**
 * How long an unused connection to a sender stays open, in ms, because a client that streams a file makes
 * several requests in a row.
 */
const LINGER_MS = 1_000

export interface SenderLinksPorts extends SenderSearchPorts {
  rooms: Pick<Rooms, 'open'>
  mayJoinRoomOf(sender: PeerKey): boolean
  /**
   * Opens a DHT rendezvous for an Internet code. @throws NodeError `unreachable` if the DHT cannot be used
   */
  openRendezvous(topic: Uint8Array, rendezvous: readonly string[] | undefined): Promise<CodeRendezvous>
}

export interface SenderLinkOptions {
  timeoutMs?: number | undefined
  /** The DHT bootstrap nodes, which override the configured ones. */
  rendezvous?: string[] | undefined
  /** Whether only an invitation is wanted. */
  invitation?: boolean | undefined
}

/** Keeps a connection to a sender open until the lease is disposed. */
export interface LinkLease extends Disposable {
  link: SenderLink
  /** The code in its canonical spelling. */
  code: string
  /** Returns another lease on the same `SenderLink`. */
  renew(): LinkLease
}

interface Entry {
  code: string
  link: SenderLink
  closing: AbortController
  leases: Set<LinkLease>
  cancelLinger?: () => void
  /**
   * Keeps the connection to the sender open for a download that resumed when this node restarted, until the
   * user runs `get CODE` again. The user may do so only after the download has finished.
   */
  reserved?: LinkLease
}

export class SenderLinks {
  readonly #ports: SenderLinksPorts
  readonly #entries = new Map<string, Entry>()
  readonly #running = new Set<Promise<void>>()
  readonly #stopping = new AbortController()

  constructor(ports: SenderLinksPorts) {
    this.#ports = ports
  }

  async stop(): Promise<void> {
    this.#stopping.abort(stoppingError())
    await Promise.all(this.#running)
  }

  /** @throws NodeError `bad-input` for a misspelled code; `no-source` if no peer is sending with it */
  async open(
    text: string,
    { timeoutMs, rendezvous, invitation }: SenderLinkOptions,
    signal: AbortSignal
  ): Promise<LinkLease> {
    const code = codeOf(text)
    const withinMs = timeoutMs ?? DEFAULT_TIMEOUT_MS
    const known = this.#entries.get(formatCode(code))
    if (known === undefined) {
      const searching = AbortSignal.any([signal, this.#stopping.signal])
      await using opening = new AsyncDisposableStack()
      const codeRendezvous = opening.use(await this.#openRendezvous(code, rendezvous))
      await codeRendezvous?.check(searching)
      const { peer, stream } = await this.#createSearch(codeRendezvous, invitation).find(
        code,
        withinMs,
        searching
      )
      opening.move()
      codeRendezvous?.routeConnectionsTo(peer)
      return this.#lease(this.#add(code, peer, stream, codeRendezvous))
    }
    using lease = this.#lease(known)
    known.reserved?.[Symbol.dispose]()
    await known.link.waitForOffer(withinMs, signal)
    return lease.renew()
  }

  /**
   * Reconnects to the sender of a download that runs in the background.
   * @param isReserved - whether to keep the connection open until the user runs `get CODE` again
   */
  async restore(
    text: string,
    peer: PeerKey,
    { rendezvous }: SenderLinkOptions,
    isReserved: boolean
  ): Promise<LinkLease> {
    let entry = this.#entries.get(text)
    if (entry === undefined) {
      const code = codeOf(text)
      const codeRendezvous = await this.#openRendezvous(code, rendezvous)
      codeRendezvous?.routeConnectionsTo(peer)
      entry = this.#add(code, peer, undefined, codeRendezvous)
    }
    if (isReserved) entry.reserved ??= this.#lease(entry)
    return this.#lease(entry)
  }

  async #openRendezvous(
    code: SendCode,
    rendezvous: readonly string[] | undefined
  ): Promise<CodeRendezvous | undefined> {
    const topic = dhtTopicOf(code)
    return topic && (await this.#ports.openRendezvous(topic, rendezvous))
  }

  /**
   * Creates the search for a sender. An Internet code is looked up only through its rendezvous, never among
   * this node's peers.
   */
  #createSearch(codeRendezvous: CodeRendezvous | undefined, wantsInvitation = false): SenderSearch {
    const ports = { ...this.#ports, wantsInvitation }
    if (codeRendezvous === undefined) return new SenderSearch(ports)
    return new SenderSearch({
      ...ports,
      self: codeRendezvous.self,
      nickname: undefined,
      links: codeRendezvous.links,
      find: (_address, signal) => codeRendezvous.find(signal),
      joins: codeRendezvous.changes,
      connectionProblem: () => codeRendezvous.connectionProblem(),
      neighbourCount: () => 1,
      connectedPeerCount: () => 1,
      unreachedBootstrapAddresses: () => []
    })
  }

  #add(
    code: SendCode,
    peer: PeerKey,
    stream: SendStream | undefined,
    codeRendezvous: CodeRendezvous | undefined
  ): Entry {
    const { rooms, mayJoinRoomOf, onError } = this.#ports
    const search = this.#createSearch(codeRendezvous)
    const link = new SenderLink(peer, {
      clock: this.#ports.clock,
      connect: signal => search.handshake(peer, code, signal),
      openRoom: cid =>
        codeRendezvous === undefined && mayJoinRoomOf(peer)
          ? rooms.open(formatCode(code), peer, cid)
          : undefined,
      onError
    })
    const entry: Entry = { code: formatCode(code), link, closing: new AbortController(), leases: new Set() }
    this.#entries.set(entry.code, entry)
    const lifetime = timeLimit(
      this.#ports.clock,
      CODE_LIFETIME_MS,
      entry.closing.signal,
      this.#stopping.signal
    )
    const running = link.run(stream, lifetime.signal).finally(async () => {
      lifetime[Symbol.dispose]()
      await codeRendezvous?.[Symbol.asyncDispose]().then(undefined, onError)
      this.#running.delete(running)
    })
    this.#running.add(running)
    return entry
  }

  #lease(entry: Entry): LinkLease {
    const { link, code, leases } = entry
    const lease: LinkLease = {
      link,
      code,
      renew: () => this.#lease(entry),
      [Symbol.dispose]: () => {
        if (!leases.delete(lease)) return
        // Release the reserved lease too, because the sender ends an incomplete transfer only after this node
        // has disconnected.
        if (link.isAcknowledgedOrEnded && !link.isComplete && entry.reserved) leases.delete(entry.reserved)
        if (leases.size > 0) return
        if (link.isComplete) this.#close(entry)
        else entry.cancelLinger = this.#ports.clock.timers.after(LINGER_MS, () => this.#close(entry))
      }
    }
    entry.cancelLinger?.()
    leases.add(lease)
    return lease
  }

  #close(entry: Entry): void {
    if (this.#entries.get(entry.code) === entry) this.#entries.delete(entry.code)
    entry.closing.abort()
  }
}

function codeOf(text: string): SendCode {
  try {
    return parseSendCode(text)
  } catch (cause) {
    if (!(cause instanceof CodeError)) throw cause
    const advice = /\s/.test(text) ? '; if this is a file name, search for it and use its row number' : ''
    throw badInputError('target', cause.message + advice, cause)
  }
}
