/**
 * A service on a libp2p host. Its listeners, timers and protocols end when it stops. It cannot be started
 * again.
 */
import type { Libp2p, Libp2pEvents } from '@libp2p/interface'
import type { Protocol, Protocols, RequestProtocol, Responder, StreamHandler } from './protocols.ts'

export abstract class HostService<Options> {
  protected readonly options: Options
  readonly #stopping = new AbortController()
  protected readonly stopped: AbortSignal = this.#stopping.signal
  readonly #running = new DisposableStack()
  readonly #served = new Map<Protocol, Protocols>()

  constructor(options: Options) {
    this.options = options
  }

  async stop(): Promise<void> {
    this.#running.dispose()
    this.#stopping.abort(new Error('the node is stopping'))
    for (const [protocol, protocols] of this.#served) await protocols.unhandle(protocol)
  }

  protected runEvery(ms: number, task: () => void): void {
    this.#running.use(setInterval(task, ms).unref())
  }

  protected listen<Type extends keyof Libp2pEvents>(
    host: Pick<Libp2p, 'addEventListener' | 'removeEventListener'>,
    type: Type,
    listener: (event: Libp2pEvents[Type]) => void
  ): void {
    host.addEventListener(type, listener)
    this.#running.defer(() => host.removeEventListener(type, listener))
  }

  protected accept(protocols: Protocols, protocol: Protocol, handler: StreamHandler): Promise<void> {
    this.#served.set(protocol, protocols)
    return protocols.handle(protocol, handler)
  }

  protected respond<M>(
    protocols: Protocols,
    protocol: RequestProtocol<M>,
    responder: Responder<M>
  ): Promise<void> {
    this.#served.set(protocol, protocols)
    return protocols.serve(protocol, responder)
  }
}
