/**
 * The single entry point to a node, for every caller and role. A run lasts from a start to the next stop or
 * restart. The gate prevents use of a stopped run's components, whose outdated state could overwrite that of
 * the next run, or be written to a data folder that another node has since opened.
 */
import { abortable } from '../../base/abort.ts'
import type { GuestApi, NodeApi } from '../../node/api/api.ts'
import { hasErrorCode, NodeError, stoppingError } from '../../node/api/errors.ts'
import { type ApiMethod, buildApi, type MethodImplementation, methodOf } from '../../node/api/methods.ts'
import type { ApiGateRule } from '../../node/api/operations.ts'
import { GuestNode } from '../../node/features/guests/guest-node.ts'
import { temporaryNodeError } from './temporary-node.ts'

export interface NodeAvailability {
  isStopped(): boolean
  /** Returns the error that made the node stop by itself, if any. */
  failure(): NodeError | undefined
  /**
   * Returns a promise that resolves when restarting has finished, or undefined if no restart is in progress.
   */
  pendingRestart(): Promise<void> | undefined
  /**
   * Whether a network switch is in progress: from the request to create, join or leave a group until the node
   * runs in its new network.
   */
  isChangingNetwork(): boolean
  closed: Promise<void>
}

export class ApiGate {
  readonly node: NodeApi
  readonly #inner: () => NodeApi
  readonly #state: NodeAvailability

  /** @param inner - evaluated on each call, because a restart replaces the node's components */
  constructor(inner: () => NodeApi, state: NodeAvailability) {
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
   * Returns the pending restart, so that a caller can await it before calling a synchronous method, which
   * would otherwise throw. Undefined during a network switch, when requests that would reveal data must be
   * refused rather than carried over into the next network.
   */
  pendingRestart(): Promise<void> | undefined {
    return this.#state.isChangingNetwork() ? undefined : this.#state.pendingRestart()
  }

  #guard({ name, rule, sources = [] }: ApiMethod, current: () => object): MethodImplementation {
    const call = (args: unknown[]): unknown => (methodOf(current(), name) as MethodImplementation)(...args)
    const optionsAt = sources.indexOf('options')

    return (...args) => {
      const given = signalIn(args)
      const options = args[optionsAt] as { signal?: AbortSignal } | undefined
      if (optionsAt !== -1 && options?.signal === undefined)
        args[optionsAt] = { ...options, signal: new AbortController().signal }
      return this.#invoke(rule, () => call(args), given)
    }
  }

  #invoke(rule: ApiGateRule, call: () => unknown, signal: AbortSignal | undefined): unknown {
    if (rule === 'read') return call()
    if (rule.startsWith('stream')) return this.#stream(rule, call, signal)
    if (rule.startsWith('wait')) return this.#whenRunning(rule, call, signal)
    this.#checkAllowed(rule)
    if (this.#state.pendingRestart() !== undefined) throw this.#interruptionError()
    return call()
  }

  /** A stream starts its work when it is first read, so the node's availability is checked at that point. */
  async *#stream(
    rule: ApiGateRule,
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
      throw this.#withStopCause(error)
    } finally {
      await events.return?.()
    }
  }

  async #whenRunning<T>(
    rule: ApiGateRule,
    call: () => T,
    signal: AbortSignal | undefined
  ): Promise<Awaited<T>> {
    for (;;) {
      // Rechecks that the call is allowed after each node restart, because a switch into or out of a group
      // may have been waiting for the same restart.
      this.#checkAllowed(rule)
      const restarting = this.#state.pendingRestart()
      if (restarting === undefined) break
      await abortable(restarting, signal)
    }

    try {
      return await call()
    } catch (error) {
      throw this.#withStopCause(error)
    }
  }

  #checkAllowed(rule: ApiGateRule): void {
    if (this.#state.isStopped()) throw this.#interruptionError()
    if (!rule.endsWith('reveals') || !this.#state.isChangingNetwork()) return
    const message = 'the node is switching networks; try again in a few seconds'
    throw new NodeError({ code: 'conflict', field: 'network', reason: 'switching-networks', message })
  }

  /**
   * Adds the cause to a `stopping` error, because the node's components know only that they are stopping, not
   * why.
   */
  #withStopCause(error: unknown): unknown {
    if (!hasErrorCode(error, 'stopping')) return error
    const failure = this.#state.failure()
    return failure !== undefined && [error, error.cause].includes(failure)
      ? error
      : this.#interruptionError(error)
  }

  #interruptionError(stop: NodeError = stoppingError()): NodeError {
    const { failure, isStopped, isChangingNetwork, pendingRestart } = this.#state
    const cause = failure()
    const code = 'stopping'

    if (cause !== undefined) return new NodeError({ code, message: cause.message }, { cause })
    if (isStopped()) return stop
    if (isChangingNetwork())
      return new NodeError({ code, reason: 'switching-networks', message: 'the node is switching networks' })

    return new NodeError({
      code,
      message: `the node ${pendingRestart() ? 'is restarting' : 'has restarted'}`
    })
  }

  /**
   * Leaves the network. Like `stop`, it may be called repeatedly, and resolves when the data folder is
   * released.
   */
  async #leave(options: Parameters<NodeApi['leave']>[0]): Promise<void> {
    const { isStopped, pendingRestart, closed } = this.#state
    while (!isStopped() && pendingRestart() !== undefined) await pendingRestart()
    if (!isStopped()) await this.#inner().leave(options)
    await closed
  }
}

/**
 * Merges the features' methods into one node API, in which missing methods throw. A later feature may
 * override a method.
 */
export function mergeFeatureApis(features: ReadonlyArray<{ api: object }>): NodeApi {
  const refuse = (): never => {
    throw temporaryNodeError()
  }
  const api = Object.assign({}, ...features.map(({ api }) => api))
  return { ...api, ...buildApi(({ name }) => methodOf(api, name) ?? refuse) }
}

function signalIn(args: readonly unknown[]): AbortSignal | undefined {
  return args
    .map(arg => (arg as { signal?: unknown } | null | undefined)?.signal)
    .find(signal => signal instanceof AbortSignal)
}
