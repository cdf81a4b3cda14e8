/**
 * Explores random histories of our own code. `P2PNODE_SOAK=1` runs 200 seeds on six nodes, and several virtual
 * days on sixteen.
 */
import assert from 'node:assert/strict'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { tryOrUndefined } from '../../src/base/try-or-undefined.ts'
import { drawHistory } from '../../src/testnet/explore/history.ts'
import { planOf } from '../../src/testnet/explore/options.ts'
import { explore, type Scenario, type Step, type Testnet, type World } from '../../src/testnet/index.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'
import { type Crowd, crowd, verified } from '../network/crowd-scenario.ts'
import { everyday } from '../network/everyday-scenario.ts'

const SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 1)
const SEED_COUNT = process.env.P2PNODE_SOAK ? 200 : 20
const ROUNDS = process.env.P2PNODE_SOAK ? 260 : 3
/**
 * The heap that a traced message takes according to heap snapshots, and the number of messages that a trace
 * keeps.
 */
const TRACE = { messageBytes: 260, maxMessages: 100_000 }
/**
 * What the network keeps on purpose each round, according to heap snapshots: unshare rules, and a bounded
 * cache of signed heads.
 */
const RETAINED_MIB_PER_ROUND = 0.05

setFlagsFromString('--expose-gc')
const gc = runInNewContext('gc')
/** Also drops the caches that V8 keeps while it has enough memory. */
const collectGarbage = () => gc({ type: 'major', execution: 'sync', flavor: 'last-resort' })

/** Returns the pending timers, and the heap without compiled code and the trace. */
async function resourcesOf(net: Testnet) {
  const traced = tryOrUndefined(RangeError, () => net.trace().length) ?? TRACE.maxMessages

  // Each periodic DHT query holds many timers for ten seconds, and the nodes take turns.
  let timers = Infinity
  for (let i = 0; i < 12; i++) {
    await net.sleep(15_000).then(collectGarbage)
    timers = Math.min(timers, VirtualTime.current!.pendingTimers)
  }

  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !/code|trusted/.test(space_name))
  const bytes = spaces.reduce((sum, space) => sum + space.space_used_size, 0) - traced * TRACE.messageBytes
  return { timers, heapMiB: bytes / 2 ** 20 }
}

/** Returns one history in which every round ends its faults, and then runs the step `endRound`. */
function roundsOf(scenario: Scenario<Crowd>): Step[] {
  const { kinds, nodes } = planOf(scenario, { seeds: [SEED] })
  const ending: Step[] = [...nodes.map((index): Step => ['revive', index]), ['heal'], ['endRound']]
  const drawRound = (round: number): Step[] =>
    drawHistory(kinds, { seed: SEED * ROUNDS + round, nodes, length: 40 })

  return Array.from({ length: ROUNDS }, (_, round) => [...drawRound(round), ...ending]).flat()
}

describe(`Six nodes in ${SEED_COUNT} random histories (seed ${SEED})`, () => {
  it('find files, finish downloads, update their copies and give no strikes', async () => {
    const seeds = Array.from({ length: SEED_COUNT }, (_, i) => SEED * 1_000 + i)

    await explore(everyday, { seeds })
  }).timeout(SEED_COUNT * 60_000 + 1_200_000)
})

describe(`Sixteen nodes during ${ROUNDS} rounds of faults (seed ${SEED})`, () => {
  for (const isGroup of [false, true])
    it(`stay connected, find and fetch what they should, and leak nothing, ${isGroup ? 'in' : 'outside'} a group`, async () => {
      const scenario = crowd(isGroup)
      const samples: Array<{ timers: number; heapMiB: number }> = []
      const endRound = async (world: World<Crowd>): Promise<void> => {
        await scenario.check(world)
        samples.push(await resourcesOf(world.net))
      }

      // The rounds share one network, so that leaks add up.
      const steps = { ...scenario.steps, endRound: { run: endRound } }
      await explore({ ...scenario, steps, check: () => {} }, { seeds: [SEED], history: roundsOf(scenario) })
      console.log(`      verified ${JSON.stringify(verified)}; ${JSON.stringify(samples.slice(-2))}`)
      assert.ok(Object.values(verified).every(count => count > 0))

      // The first rounds fill caches. The number of timers varies with the number of connections.
      const [early, last] = [samples[1]!, samples.at(-1)!]
      assert.ok(last.timers <= early.timers * 1.1, JSON.stringify(samples))
      assert.ok(
        last.heapMiB - (ROUNDS - 2) * RETAINED_MIB_PER_ROUND <= early.heapMiB * 1.05,
        JSON.stringify(samples)
      )
    }).timeout(ROUNDS * 600_000)
})
