/**
 * Requests to replica holders, paced to stay within their stream and rate limits.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { ReplicaMessage } from '../../../wire/replica-message.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { sleep } from '../../timing/timers.ts'
import type { ErrorReporter, ReplicaLinks } from './ports.ts'

/**
 * The maximum number of concurrent requests to one replica holder. It is half of the holder's stream limit,
 * because the holder may still count streams that this node has closed.
 */
const REQUESTS_PER_PEER = 4
const RESPONSE_TIMEOUT_MS = 10_000
/** Requests are retried, because a connected peer that fails once is more likely overloaded than dead. */
const ATTEMPTS = 2
const BUSY_ATTEMPTS = 100
const RETRY_MS = 250

export interface ReplicaClientPorts extends Pick<ErrorReporter, 'onDebug'> {
  clock: Clock
  links: ReplicaLinks
  signal: AbortSignal
}

export class ReplicaClient {
  readonly #ports: ReplicaClientPorts
  readonly #lanes = new KeyedTaskQueue<PeerKey>(REQUESTS_PER_PEER)

  constructor(ports: ReplicaClientPorts) {
    this.#ports = ports
  }

  /** Returns undefined if the peer does not respond or stays busy. Rejects only when the node stops. */
  async request(peer: PeerKey, message: ReplicaMessage): Promise<ReplicaMessage | undefined> {
    const { links, signal } = this.#ports
    return await this.#lanes.run(peer, async () => {
      for (let attempt = 0, failures = 0; attempt < BUSY_ATTEMPTS; attempt++) {
        const response = await this.#send(peer, message)
        if (response === undefined) {
          if (++failures === ATTEMPTS || !links.isConnected(peer)) break
        } else if (response.type !== 'refused' || response.reason !== 'busy') return response
        await sleep(this.#ports.clock, RETRY_MS, { signal })
      }
      return undefined
    })
  }

  async #send(peer: PeerKey, message: ReplicaMessage): Promise<ReplicaMessage | undefined> {
    const { links, signal, onDebug } = this.#ports
    signal.throwIfAborted()
    using limit = timeLimit(this.#ports.clock, RESPONSE_TIMEOUT_MS, signal)
    try {
      return await links.request(peer, message, limit.signal)
    } catch (error) {
      signal.throwIfAborted()
      onDebug(error, `${message.type} request to ${peer}`)
      return undefined
    }
  }
}
