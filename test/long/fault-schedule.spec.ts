/**
 * Runs the fault schedule for half a virtual hour, or for about two days with `P2PNODE_SOAK=1`.
 */
import assert from 'node:assert/strict'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { tryOrUndefined } from '../../src/base/try-or-undefined.ts'
import { Testnet } from '../../src/testnet/index.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'
import { FaultSchedule } from '../network/fault-schedule.ts'
import { neighboursOf } from '../network/self-organising.ts'

const SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 1)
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

describe(`Sixteen nodes during ${ROUNDS} rounds of faults (seed ${SEED})`, () => {
  afterEach(() => Testnet.stopAll())

  for (const isGroup of [false, true])
    it(`stay connected, find and fetch what they should, and leak nothing, ${isGroup ? 'in' : 'outside'} a group`, async () => {
      await using schedule = await FaultSchedule.start(SEED, isGroup)
      const samples = []
      for (let round = 1; round <= ROUNDS; round++) {
        await schedule.runRound()
        if (round > 1) samples.push(await resourcesOf(schedule.net))
      }
      console.log(`      checked ${JSON.stringify(schedule.checked)}; ${JSON.stringify(samples.slice(-2))}`)
      assert.ok(Object.values(schedule.checked).every(count => count > 0))

      // The first rounds fill caches. The number of timers varies with the number of connections.
      const [early, last] = [samples[0]!, samples.at(-1)!]
      assert.ok(last.timers <= early.timers * 1.1, JSON.stringify(samples))
      assert.ok(
        last.heapMiB - (ROUNDS - 2) * RETAINED_MIB_PER_ROUND <= early.heapMiB * 1.05,
        JSON.stringify(samples)
      )
    }).timeout(ROUNDS * 600_000)
})

describe('The start of the fault schedule', () => {
  it('does not strand a first node that is undialable', async () => {
    await using schedule = await FaultSchedule.start(107, false)
    await schedule.net.sleep(60_000)

    assert.notDeepEqual(await neighboursOf(schedule.net, 1), [])
  }).timeout(600_000)
})
