/**
 * Detects a duplicate identity without a third node: a dial whose handshake proves this node's own key.
 *
 * A forwarded port or a hostile proxy can lead a dial back to this node. The handshake therefore counts only
 * if this host was answering no handshake meanwhile, and so cannot have been its other end.
 */
import type {
  ConnectionEncrypter,
  Libp2p,
  MessageStream,
  MultiaddrConnection,
  SecuredConnection
} from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { withOverrides } from '../../../base/with-overrides.ts'
import { OnDemandInterval } from '../../../node/timing/on-demand-interval.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import type { EncrypterFactory } from '../group/admission.ts'
import { HostService } from '../host-service.ts'
import { ipOf, isHolePunched } from './addresses.ts'
import { withoutPeerId } from './reported-addresses.ts'

/** The interval between dials of a duplicate, in ms. */
const RECHECK_MS = 10_000
const DIAL_TIMEOUT_MS = 8_000

export interface OwnKeyWatchOptions {
  host: () => Pick<Libp2p, 'dial' | 'peerId'>
  onDebug: (error: unknown, what: string) => void
}

export class OwnKeyWatch extends HostService<OwnKeyWatchOptions> {
  /** Called when a duplicate identity is detected while none was known. */
  onDuplicateDetected: () => void = () => {}
  /** The address of the duplicate, which is a new object after each proof. */
  #duplicate: { address: Multiaddr } | undefined
  readonly #inbound = { started: 0, ended: 0 }
  #isChecking = false
  readonly #rechecks = new OnDemandInterval(systemClock, {
    intervalMs: RECHECK_MS,
    task: () => void this.#recheck(),
    hasWork: () => this.hasDuplicate
  })

  start(): void {
    this.#rechecks.start()
    this.stopped.addEventListener('abort', () => this.#rechecks.stop())
  }

  get hasDuplicate(): boolean {
    return this.#duplicate !== undefined
  }

  wrap<Components>(factory: EncrypterFactory<Components>): EncrypterFactory<Components> {
    return components => {
      const inner = factory(components)

      return withOverrides<ConnectionEncrypter>(inner, {
        secureInbound: async (connection, options) => {
          this.#inbound.started++
          return await inner.secureInbound(connection, options).finally(() => this.#inbound.ended++)
        },
        secureOutbound: async (connection, options) => {
          const { ended } = this.#inbound
          const secured = await inner.secureOutbound(connection, options)
          this.#refuseDuplicate(connection, secured, this.#inbound.started === ended)
          return secured
        }
      })
    }
  }

  /** Dials addresses at which another node claims this node's PeerId. Never rejects. */
  async check(addresses: readonly Multiaddr[]): Promise<void> {
    if (this.#isChecking || this.hasDuplicate) return

    this.#isChecking = true
    await this.#dial(addresses.map(withoutPeerId))
    this.#isChecking = false
  }

  /** @param isOtherNode - whether this host cannot have been the other end of the handshake */
  #refuseDuplicate(connection: MessageStream, secured: SecuredConnection, isOtherNode: boolean): void {
    const { remoteAddr: address } = connection as MultiaddrConnection
    if (!secured.remotePeer.equals(this.options.host().peerId)) return
    if (ipOf(address) === undefined || isHolePunched(address)) return
    if (!isOtherNode && !this.#duplicate?.address.equals(withoutPeerId(address))) return

    if (!this.hasDuplicate) this.onDuplicateDetected()
    this.#duplicate = { address: withoutPeerId(address) }
    this.#rechecks.wake()

    const error = new Error('the node there has the same identity as this one; see: p2pnode status')
    secured.connection.abort(error)
    throw error
  }

  async #recheck(): Promise<void> {
    const known = this.#duplicate
    if (known === undefined) return

    await this.#dial([known.address])
    if (this.#duplicate === known) this.#duplicate = undefined
  }

  async #dial(addresses: Multiaddr[]): Promise<void> {
    using limit = timeLimit(systemClock, DIAL_TIMEOUT_MS, this.stopped)
    try {
      await this.options.host().dial(addresses, { signal: limit.signal })
    } catch (error) {
      this.options.onDebug(error, 'duplicate identity check')
    }
  }
}
