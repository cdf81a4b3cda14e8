/**
 * Runs one history on a new network: start, set-up, steps, recovery, check and disposal, each with a virtual
 * deadline.
 */
import { rm } from 'node:fs/promises'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { debuglog } from 'node:util'
import { abortable } from '../../base/abort.ts'
import { ApplicationError } from '../application.ts'
import { faultSuffix, type OpenNetwork, openNetworks } from '../open-networks.ts'
import { Testnet } from '../testnet.ts'
import { MAX_DELAY_MS } from '../time/virtual-clock.ts'
import { VirtualTime } from '../time/virtual-time.ts'
import { recover } from './built-in-steps.ts'
import type { Failure } from './failure.ts'
import type { Step } from './history.ts'
import type { Plan } from './options.ts'
import type { OwnWorld, World } from './world.ts'

type Stage = [name: string, run: () => Promise<unknown>, extraMs?: number]

const debug = debuglog('p2pnode')

class HangError extends Error {
  override name = 'HangError'
}

/**
 * @returns the first failure, if any
 * @throws if the network does not start, or if `Testnet.stopAll` or the network's `signal` ends the run
 */
export async function runHistory(
  plan: Plan,
  seed: number,
  history: readonly Step[]
): Promise<Failure | undefined> {
  const { network } = plan.scenario
  const stopped = new AbortController()
  const signal = AbortSignal.any([stopped.signal, ...(network.signal ? [network.signal] : [])])

  // This call installs the virtual timers before it returns, so the deadline below is virtual too.
  const starting = Testnet.start({ ...network, seed, time: 'virtual' })
  const opened = [...openNetworks].at(-1)
  using _registration = registerForStopAll(stopped)
  const net = await withDeadline(starting, plan.within).catch(async (error: unknown) => {
    if (!(error instanceof HangError)) throw error

    await stopNetwork(opened, plan.within)
    throw new Error(`the network did not start (seed ${seed}): ${error.message}`, { cause: error })
  })

  const failure = await runStages(plan, net, seed, history, signal)
  const disposalFailure = await stopNetwork(opened, plan.within)
  if (disposalFailure !== undefined) await rm(net.folder, { recursive: true, force: true, maxRetries: 5 })

  // A test runner's hook that has waited for the same disposal gets its turn to stop the exploration.
  await nextTurn()
  signal.throwIfAborted()

  // A failed application explains any later failure of a step or the check.
  if (disposalFailure?.error instanceof ApplicationError)
    return { ...disposalFailure, stage: 'the background' }
  return failure ?? disposalFailure
}

async function runStages(
  { scenario, kinds, nodes, within }: Plan,
  net: World['net'],
  seed: number,
  history: readonly Step[],
  signal: AbortSignal
): Promise<Failure | undefined> {
  const ended = new AbortController()
  const world = {
    net,
    seed,
    nodes,
    files: [],
    downloads: [],
    pauses: new Map(),
    isUp: index => net.stateOf(index) === 'running',
    state: undefined as unknown,
    faults: new DisposableStack(),
    signal: ended.signal
  } satisfies OwnWorld

  const setUp = async (): Promise<void> => {
    world.state = await scenario.setUp?.(world as World)
  }
  const check = async (): Promise<void> => {
    if ((await scenario.check(world)) === false) throw new Error('it returned false')
  }
  const stageOf = ([name, ...args]: Step): Stage => [
    `the step ${JSON.stringify([name, ...args])}`,
    async () => await kinds.get(name)?.run(world, ...structuredClone(args)),
    name === 'sleep' ? Number(args[0]) : 0
  ]
  const stages: Stage[] = [
    ['the set-up', setUp],
    ...history.map(stageOf),
    // The wait for a link ends before the deadline, because its error names the link.
    ['the recovery', () => recover(world, within / 2)],
    ['the check', check]
  ]

  using ending = new DisposableStack()
  ending.defer(() => ended.abort(new Error('the run has ended')))
  for (const [stage, run, extraMs = 0] of stages) {
    try {
      await withDeadline(abortable(run(), signal), Math.min(within + extraMs, MAX_DELAY_MS))
    } catch (error) {
      return { stage, error }
    }
  }
  return undefined
}

/** If the network does not stop, it is abandoned, so that the next one can start. */
async function stopNetwork(network: OpenNetwork | undefined, within: number): Promise<Failure | undefined> {
  if (network === undefined) return undefined

  try {
    await withDeadline(network[Symbol.asyncDispose](), within)
    return undefined
  } catch (error) {
    debug('a network did not stop: %O', error)
    VirtualTime.current?.[Symbol.dispose]()
    openNetworks.delete(network)
    return { stage: 'the disposal', error }
  }
}

/** Without this, an exploration would keep starting networks after its test has timed out. */
function registerForStopAll(stopped: AbortController): Disposable {
  const entry: OpenNetwork = {
    faults: () => [],
    [Symbol.asyncDispose]: async () => stopped.abort(new Error('the exploration has been stopped'))
  }
  openNetworks.add(entry)
  return { [Symbol.dispose]: () => void openNetworks.delete(entry) }
}

async function withDeadline<Result>(work: PromiseLike<Result>, ms: number): Promise<Result> {
  const deadline = Promise.withResolvers<never>()
  const onDeadline = (): void =>
    deadline.reject(new HangError(`it did not finish within ${ms} ms of virtual time${faultSuffix()}`))

  using _timer = setTimeout(onDeadline, ms)
  return await Promise.race([work, deadline.promise])
}
