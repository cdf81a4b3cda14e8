/**
 * The one way into a node, for every caller and role. The parts of a stopped run must not be used: they hold outdated state,
 * and would write it over that of the next run, or into a data folder that another node has opened since.
 */
import { abortable } from '../../base/abort.ts'
import type { GuestApi, NodeApi } from '../../node/api/api.ts'
import { hasFault, NodeError, stoppingError } from '../../node/api/errors.ts'
import { buildApi, type Implementation, type Method, methodOf } from '../../node/api/methods.ts'
import type { GateRule } from '../../node/api/operations.ts'
import { GuestNode } from '../../node/guests/guest-node.ts'
import { temporaryNode } from './temporary-node.ts'

export interface Availability {
  isStopped(): boolean
  /** Why the node has stopped by itself. */
  failure(): NodeError | undefined
  /** Resolves when no restart is in progress; undefined when none is. */
  restarting(): Promise<void> | undefined
  /** From the request to create, join or leave a group until the node runs in its new network. */
  isChangingNetwork(): boolean
  closed: Promise<void>
}

export class Gate {
  readonly node: NodeApi
  readonly #inner: () => NodeApi
  readonly #state: Availability

  /** @param inner - evaluated for each call, because a restart replaces the parts of the node */
  constructor(inner: () => NodeApi, state: Availability) {
    this.#inner = inner
    this.#state = state
    this.node = {
      ...buildApi(method => this.#guard(method, inner)),
      asGuest: account =>
        buildApi<GuestApi>(method =>
          method.name in GuestNode.prototype ? this.#guard(method, () => inner().asGuest(account)) : undefined
        ),
      leave: options => this.#leave(options)
    }
  }

  /**
   * For callers that can wait even for the methods that return at once. Undefined during a change of network: requests that
   * would reveal something must then be refused, not carried over into the next network.
   */
  restarting(): Promise<void> | undefined {
    return this.#state.isChangingNetwork() ? undefined : this.#state.restarting()
  }

  #guard({ name, rule }: Method, current: () => object): Implementation {
    const call = (args: unknown[]): unknown => (methodOf(current(), name) as Implementation)(...args)
    return (...args) => this.#invoke(rule, () => call(args), signalIn(args))
  }

  #invoke(rule: GateRule, call: () => unknown, signal: AbortSignal | undefined): unknown {
    if (rule === 'read') return call()
    if (rule.startsWith('stream')) return this.#stream(rule, call, signal)
    if (rule.startsWith('wait')) return this.#whenRunning(rule, call, signal)
    this.#refuse(rule)
    if (this.#state.restarting() !== undefined) throw this.#interruption()
    return call()
  }

  /** A stream starts its work when it is first read, so that is when it passes the gate. */
  async *#stream(
    rule: GateRule,
    call: () => unknown,
    signal: AbortSignal | undefined
  ): AsyncGenerator<unknown> {
    const first = await this.#whenRunning(
      rule,
      async () => {
        const events = (call() as AsyncIterable<unknown>)[Symbol.asyncIterator]()
        return { events, result: await events.next() }
      },
      signal
    )
    const { events } = first
    let { result } = first
    try {
      for (; result.done !== true; result = await events.next()) yield result.value
    } catch (error) {
      throw this.#explained(error)
    } finally {
      await events.return?.()
    }
  }

  async #whenRunning<T>(rule: GateRule, call: () => T, signal: AbortSignal | undefined): Promise<Awaited<T>> {
    for (;;) {
      // Also after the wait: a change of network may have waited for the same restart.
      this.#refuse(rule)
      const restarting = this.#state.restarting()
      if (restarting === undefined) break
      await abortable(restarting, signal)
    }
    try {
      return await call()
    } catch (error) {
      throw this.#explained(error)
    }
  }

  #refuse(rule: GateRule): void {
    if (this.#state.isStopped()) throw this.#interruption()
    if (!rule.endsWith('reveals') || !this.#state.isChangingNetwork()) return
    const message = 'the node is switching networks; try again in a few seconds'
    throw new NodeError({ code: 'conflict', field: 'network', reason: 'switching-networks', message })
  }

  /** The parts of a run know only that they are stopping, not why. */
  #explained(error: unknown): unknown {
    if (!hasFault(error, 'stopping')) return error
    const failure = this.#state.failure()
    return failure !== undefined && [error, error.cause].includes(failure) ? error : this.#interruption(error)
  }

  #interruption(stop: NodeError = stoppingError()): NodeError {
    const { failure, isStopped, isChangingNetwork, restarting } = this.#state
    const cause = failure()
    const code = 'stopping'
    if (cause !== undefined) return new NodeError({ code, message: cause.message }, { cause })
    if (isStopped()) return stop
    if (isChangingNetwork())
      return new NodeError({ code, reason: 'switching-networks', message: 'the node is switching networks' })
    return new NodeError({ code, message: `the node ${restarting() ? 'is restarting' : 'has restarted'}` })
  }

  /** Like `stop`, it may be repeated, and resolves when the data folder is free. */
  async #leave(options: Parameters<NodeApi['leave']>[0]): Promise<void> {
    const { isStopped, restarting, closed } = this.#state
    while (!isStopped() && restarting() !== undefined) await restarting()
    if (!isStopped()) await this.#inner().leave(options)
    await closed
  }
}

/** The methods of some features as one node, which refuses all others. A later feature may replace a method. */
export function nodeOf(features: ReadonlyArray<{ api: object }>): NodeApi {
  const refuse = (): never => {
    throw temporaryNode()
  }
  const api = Object.assign({}, ...features.map(({ api }) => api))
  return { ...api, ...buildApi(({ name }) => methodOf(api, name) ?? refuse) }
}

function signalIn(args: readonly unknown[]): AbortSignal | undefined {
  return args
    .map(arg => (arg as { signal?: unknown } | null | undefined)?.signal)
    .find(signal => signal instanceof AbortSignal)
}
