/**
 * Tells which in-memory node the running code belongs to, so that a node can be paused. All its timers and
 * input pass through its context.
 */
import { AsyncLocalStorage } from 'node:async_hooks'

const current = new AsyncLocalStorage<NodeContext>()

export class NodeContext {
  /** The number of contexts that have been created. */
  static count = 0

  readonly serial = NodeContext.count++
  readonly #pauses = new Set<object>()
  /** The timers and packets that wait for the node to resume, in order. */
  readonly #held: Array<() => void> = []

  static current(): NodeContext | undefined {
    return current.getStore()
  }

  /**
   * Runs work that belongs to no node, such as that of a link or of the test, so that no pause holds its
   * timers.
   */
  static outside<T>(task: () => T): T {
    return current.exit(task)
  }

  get isPaused(): boolean {
    return this.#pauses.size > 0
  }

  run<T>(task: () => T): T {
    return current.run(this, task)
  }

  /** Runs a task as this node: at once, or after the pause and the tasks that were held before it. */
  whenAwake(task: () => void): void {
    if (this.isPaused || this.#held.length > 0) this.#held.push(task)
    else this.run(task)
  }

  /** Makes the methods of a node's API, including nested ones, run as this node, whoever calls them. */
  bind<Api extends object>(api: Api): Api {
    return new Proxy(api, {
      get: (target, name) => {
        const member: unknown = Reflect.get(target, name)
        if (typeof member === 'object' && member !== null) return this.bind(member)
        if (typeof member !== 'function') return member
        return (...args: unknown[]) => this.run(() => member.apply(target, args))
      }
    })
  }

  pause(): Disposable {
    const pause = {}
    this.#pauses.add(pause)
    return { [Symbol.dispose]: () => void (this.#pauses.delete(pause) && this.#releaseNext()) }
  }

  /** Each task gets its own turn of the event loop, as it would have had. */
  #releaseNext(): void {
    if (this.#held.length === 0) return

    setImmediate(() => {
      const task = this.isPaused ? undefined : this.#held.shift()
      if (task === undefined) return
      this.#releaseNext()
      this.run(task)
    })
  }
}
