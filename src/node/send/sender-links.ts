/**
 * One link per code, shared by everything that uses it: callers, and downloads that continue without one.
 */
import type { PeerKey } from '../../base/ports.ts'
import { CodeError, formatCode, readCode, type SendCode, topicOf } from '../../send/index.ts'
import { badInput, stoppingError } from '../api/errors.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { CodeRendezvous, SendStream } from './send-ports.ts'
import { SenderLink } from './sender-link.ts'
import { SenderSearch, type SenderSearchPorts } from './sender-search.ts'
import { CODE_MS } from './sends.ts'

/** How long to look for a sender by default, ms. */
const DEFAULT_TIMEOUT_MS = 30_000
/** An unused link stays open for this long, ms: a reader makes several requests in a row. */
const LINGER_MS = 1_000

export interface SenderLinksPorts extends SenderSearchPorts {
  /** For an Internet code. @throws NodeError `unreachable` when the DHT cannot be used */
  meet(topic: Uint8Array, rendezvous: readonly string[] | undefined): Promise<CodeRendezvous>
}

export interface SenderLinkOptions {
  timeoutMs?: number | undefined
  /** Bootstrap nodes of the DHT, in place of the setting. */
  rendezvous?: string[] | undefined
}

/** Keeps a link open until it is disposed. */
export interface LinkLease extends Disposable {
  link: SenderLink
  /** In its canonical spelling. */
  code: string
  /** Another lease on the same link. */
  renew(): LinkLease
}

interface Entry {
  code: string
  link: SenderLink
  closing: AbortController
  leases: Set<LinkLease>
  cancelLinger?: () => void
  /** Held for a user who repeats the command after a restart, perhaps only after the download has finished. */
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

  /** @throws NodeError `bad-input` for a misspelled code; `no-source` when nobody sends with it */
  async open(
    text: string,
    { timeoutMs, rendezvous }: SenderLinkOptions,
    signal: AbortSignal
  ): Promise<LinkLease> {
    const code = codeOf(text)
    const withinMs = timeoutMs ?? DEFAULT_TIMEOUT_MS
    const known = this.#entries.get(formatCode(code))
    if (known === undefined) {
      const searching = AbortSignal.any([signal, this.#stopping.signal])
      await using opening = new AsyncDisposableStack()
      const meeting = opening.use(await this.#meet(code, rendezvous))
      await meeting?.check(searching)
      const { peer, stream } = await this.#searchIn(meeting).find(code, withinMs, searching)
      opening.move()
      meeting?.route(peer)
      return this.#lease(this.#add(code, peer, stream, meeting))
    }
    using lease = this.#lease(known)
    known.reserved?.[Symbol.dispose]()
    await known.link.offer(withinMs, signal)
    return lease.renew()
  }

  /** Reconnects to the sender of a download that has no caller. @param isReserved - see `Entry.reserved` */
  async restore(
    text: string,
    peer: PeerKey,
    { rendezvous }: SenderLinkOptions,
    isReserved: boolean
  ): Promise<LinkLease> {
    let entry = this.#entries.get(text)
    if (entry === undefined) {
      const code = codeOf(text)
      const meeting = await this.#meet(code, rendezvous)
      meeting?.route(peer)
      entry = this.#add(code, peer, undefined, meeting)
    }
    if (isReserved) entry.reserved ??= this.#lease(entry)
    return this.#lease(entry)
  }

  async #meet(
    code: SendCode,
    rendezvous: readonly string[] | undefined
  ): Promise<CodeRendezvous | undefined> {
    const topic = topicOf(code)
    return topic && (await this.#ports.meet(topic, rendezvous))
  }

  /** An Internet code is never looked up among this node's peers. */
  #searchIn(meeting: CodeRendezvous | undefined): SenderSearch {
    if (meeting === undefined) return new SenderSearch(this.#ports)
    return new SenderSearch({
      ...this.#ports,
      self: meeting.self,
      links: meeting.links,
      find: (_address, signal) => meeting.find(signal),
      joins: meeting.changes,
      obstacle: () => meeting.obstacle(),
      neighbours: () => 1,
      contacts: () => 1,
      unreachedBootstrap: () => []
    })
  }

  #add(
    code: SendCode,
    peer: PeerKey,
    stream: SendStream | undefined,
    meeting: CodeRendezvous | undefined
  ): Entry {
    const { onError } = this.#ports
    const search = this.#searchIn(meeting)
    const link = new SenderLink(peer, {
      clock: this.#ports.clock,
      connect: signal => search.ask(peer, code, signal),
      onError
    })
    const entry: Entry = { code: formatCode(code), link, closing: new AbortController(), leases: new Set() }
    this.#entries.set(entry.code, entry)
    const life = timeLimit(this.#ports.clock, CODE_MS, entry.closing.signal, this.#stopping.signal)
    const running = link.run(stream, life.signal).finally(async () => {
      life[Symbol.dispose]()
      await meeting?.[Symbol.asyncDispose]().then(undefined, onError)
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
        // A sender ends an incomplete send only after its receiver has left.
        if (link.isSettled && !link.isComplete && entry.reserved) leases.delete(entry.reserved)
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
    return readCode(text)
  } catch (cause) {
    if (!(cause instanceof CodeError)) throw cause
    const advice = /\s/.test(text) ? '; if this is a file name, search for it and use its row number' : ''
    throw badInput('target', cause.message + advice, cause)
  }
}
