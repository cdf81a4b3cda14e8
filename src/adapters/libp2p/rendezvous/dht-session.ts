/**
 * One instance of HyperDHT, for as long as the node stays at one address. The library never revises what it
 * has learned about its router, so each change of network needs a new instance.
 */
import { setMaxListeners } from 'node:events'
import { abortable } from '../../../base/abort.ts'
import { NodeError, RANDOM_PORTS_MESSAGE } from '../../../node/api/errors.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { DhtListener, type ListenerEvents } from './dht-listener.ts'
import type { DhtStream, HyperDht } from './hyperdht.ts'
import { formatHostPort, PublicAddressMonitor } from './public-address-monitor.ts'

/** Timeout for withdrawing the announcements, in ms. */
const WITHDRAW_TIMEOUT_MS = 1_000

export interface DhtSessionOptions {
  /** The ping interval of the previous session. */
  pingIntervalMs: number | undefined
  /** Called when the network has changed. Open streams continue for as long as they work. */
  onNetworkChanged(): void
  onDestroyed(): void
  onDebug(error: unknown, what: string): void
}

export class DhtSession {
  readonly dht: HyperDht
  readonly #options: DhtSessionOptions
  readonly #watch: PublicAddressMonitor
  readonly #ended = new AbortController()
  readonly #streams = new Set<DhtStream>()
  /**
   * Resolves once the initial public address is known. Bootstrapping must finish first, because it decides
   * which of its two sockets HyperDHT uses.
   */
  readonly #ready: Promise<void>
  readonly #pingTimer: NodeJS.Timeout
  #listener: DhtListener | undefined
  #localHost: string | undefined
  #verifying: Promise<void> | undefined
  #destroying: Promise<void> | undefined

  constructor(dht: HyperDht, options: DhtSessionOptions) {
    this.dht = dht
    this.#options = options
    this.#watch = new PublicAddressMonitor(options.pingIntervalMs)
    // Lifts the listener limit of `endSignal`, because each dial adds an abort listener to it.
    setMaxListeners(0, this.endSignal)
    this.#ready = this.endIfNetworkChanged()
    this.#pingTimer = setInterval(() => void this.endIfNetworkChanged(), this.pingIntervalMs)
  }

  /** Aborts when the session is outdated or closed. */
  get endSignal(): AbortSignal {
    return this.#ended.signal
  }

  get pingIntervalMs(): number {
    return this.#watch.intervalMs
  }

  /** Ends the session if the network has changed. Never rejects. */
  endIfNetworkChanged(): Promise<void> {
    this.#verifying ??= this.#assertUnchanged()
      .catch(error => this.#endOutdatedSession(error))
      .finally(() => {
        this.#verifying = undefined
      })
    return this.#verifying
  }

  /** Resolves when peers can connect. Only the callbacks of the first call are used. */
  async listen(events: ListenerEvents): Promise<void> {
    await abortable(this.#ready, this.endSignal)
    this.#listener ??= new DhtListener(this.dht, this.pingIntervalMs, {
      ...events,
      onStream: stream => events.onStream(this.#trackStream(stream))
    })
    await abortable(this.#listener.ready, this.endSignal)
  }

  /** @throws NodeError `unreachable` when both peers are behind symmetric NAT; otherwise HyperDHT's error */
  async connect(key: string, signal: AbortSignal): Promise<DhtStream> {
    // Waits for bootstrapping: if the node finds itself reachable during a hole punch, the peer aborts the
    // punch, and the stream opens but carries no data.
    await abortable(this.#ready, signal)
    this.endSignal.throwIfAborted()
    let isCompatible = false
    const holepunch = (): boolean => {
      isCompatible = true
      return true
    }
    const stream = this.dht.connect(Buffer.from(key, 'hex'), { holepunch })
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    stream
      .on('open', resolve)
      .on('error', reject)
      .on('close', () => reject(new Error('the stream was closed')))
    try {
      await abortable(abortable(promise, this.endSignal), signal)
      return this.#trackStream(stream)
    } catch (cause) {
      stream.destroy()
      // If both peers are behind symmetric NAT, HyperDHT reports an aborted hole punch instead of its
      // specific error code.
      const isAborted = String((cause as { code?: unknown }).code).startsWith('HOLEPUNCH_')
      if (!isAborted || isCompatible || !this.dht.randomized) throw cause
      throw new NodeError(
        { code: 'unreachable', reason: 'random-ports', message: RANDOM_PORTS_MESSAGE },
        { cause }
      )
    }
  }

  /** @param topic - the topic whose announcement is withdrawn */
  async close(topic: Uint8Array | undefined): Promise<void> {
    if (!this.endSignal.aborted) {
      const { dht } = this
      this.#end(new Error('this node has left the DHT'))
      // Closing the last stream must not destroy the DHT while the announcements are being withdrawn.
      this.#streams.clear()
      using limit = timeLimit(systemClock, WITHDRAW_TIMEOUT_MS)
      const withdrawals = [this.#listener?.withdraw(), topic && dht.unannounce(topic, dht.defaultKeyPair)]
      await abortable(Promise.all(withdrawals), limit.signal).catch(error =>
        this.#options.onDebug(error, 'leaving the DHT')
      )
    }
    await this.#destroy()
  }

  async #assertUnchanged(): Promise<void> {
    const { dht } = this
    await abortable(dht.fullyBootstrapped(), this.endSignal)
    const known = dht.toArray()
    const replies = await Promise.all(
      this.#watch
        .nodesToPing(known.length > 0 ? known : dht.bootstrapNodes)
        .map(node =>
          dht.ping(node).catch(error => this.#options.onDebug(error, `DHT node ${formatHostPort(node)}`))
        )
    )
    this.endSignal.throwIfAborted()
    const verdict = this.#watch.classify(
      replies.filter(pong => pong !== undefined),
      Date.now()
    )
    if (verdict !== 'unchanged') throw new Error(`the connection to the DHT was interrupted (${verdict})`)
    if (this.#listener?.hasLostRelays) throw new Error('no DHT node is acting as a relay for this node')
    // Also checks the local address, because a public machine that is moved behind a router may keep its
    // public address and port.
    const localHost = dht.localAddress()?.host
    this.#localHost ??= localHost
    if (!dht.firewalled && localHost !== this.#localHost) throw new Error('the local address has changed')
  }

  #endOutdatedSession(reason: unknown): void {
    if (this.endSignal.aborted) return
    this.#options.onDebug(reason, 'rejoining the DHT')
    this.#end(reason)
    this.#options.onNetworkChanged()
    this.#destroyIfUnused()
  }

  #end(reason: unknown): void {
    this.#ended.abort(reason)
    clearInterval(this.#pingTimer)
    this.#listener?.stop()
  }

  #trackStream(stream: DhtStream): DhtStream {
    this.#streams.add(stream)
    return stream.on('close', () => this.#streams.delete(stream) && this.#destroyIfUnused())
  }

  #destroyIfUnused(): void {
    if (this.endSignal.aborted && this.#streams.size === 0) void this.#destroy()
  }

  #destroy(): Promise<void> {
    this.#destroying ??= this.dht
      .destroy({ force: true })
      .catch(error => this.#options.onDebug(error, 'closing the sockets of the DHT'))
      .finally(this.#options.onDestroyed)
    return this.#destroying
  }
}
