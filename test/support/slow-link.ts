/**
 * A bandwidth-limited link between two nodes: a TCP proxy that is dialled instead of the target node.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** The minimum sleep, in ms. Shorter delays accumulate, because timers are too coarse for them. */
const MIN_SLEEP_MS = 4

export class SlowLink implements AsyncDisposable {
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  readonly #frozen = new WeakSet<Socket>()
  readonly #bytesPerSecond: number
  /** The simulated arrival time of the last byte forwarded so far. */
  #arrivedAt = 0
  #held: PromiseWithResolvers<void> | undefined
  /** The number of bytes that may still pass while the link is held. */
  #allowance = 0

  private constructor(port: number, bytesPerSecond: number) {
    this.#bytesPerSecond = bytesPerSecond
    this.#server = createServer(socket => this.#join(socket, connect(port, '127.0.0.1')))
  }

  /** @param to - multiaddr of a node on loopback */
  static async open(to: string, bytesPerSecond: number): Promise<SlowLink> {
    const link = new SlowLink(Number(/\/tcp\/(\d+)/.exec(to)?.[1]), bytesPerSecond)
    await once(link.#server.listen(0, '127.0.0.1'), 'listening')
    return link
  }

  /** The proxy's multiaddr. */
  get address(): string {
    return `/ip4/127.0.0.1/tcp/${(this.#server.address() as AddressInfo).port}`
  }

  /** Lets at most `bytes` more bytes through, then blocks both directions until `release`. */
  hold(bytes = 0): void {
    this.#allowance = bytes
    this.#held?.resolve()
    this.#held = Promise.withResolvers()
  }

  /** Silently drops all further data on existing connections, as after an outage. New connections work. */
  freeze(): void {
    for (const socket of this.#sockets) this.#frozen.add(socket)
  }

  release(): void {
    this.#held?.resolve()
    this.#held = undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.release()
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #join(near: Socket, far: Socket): void {
    for (const [from, to] of [
      [near, far],
      [far, near]
    ] as const) {
      this.#sockets.add(from)
      from.setNoDelay(true)
      from.on('close', () => {
        this.#sockets.delete(from)
        to.destroy()
      })
      // The nodes must detect a broken connection themselves.
      from.on('error', () => undefined)
      void this.#forward(from, to)
    }
  }

  async #forward(from: Socket, to: Socket): Promise<void> {
    try {
      for await (const chunk of from) {
        await this.#throttle((chunk as Buffer).length)
        if (!this.#frozen.has(from) && !to.write(chunk)) await once(to, 'drain')
      }
      to.end()
    } catch {
      // One socket failed, so its counterpart is closed too.
      to.destroy()
    }
  }

  async #throttle(bytes: number): Promise<void> {
    while (this.#held !== undefined && this.#allowance < bytes) await this.#held.promise
    this.#allowance -= bytes
    const now = performance.now()
    this.#arrivedAt = Math.max(this.#arrivedAt, now) + (1_000 * bytes) / this.#bytesPerSecond
    if (this.#arrivedAt - now > MIN_SLEEP_MS) await sleep(this.#arrivedAt - now)
  }
}
