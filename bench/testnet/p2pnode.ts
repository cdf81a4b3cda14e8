/**
 * The testnet benchmark's scenario on the built package, so that the cost of importing it is a user's.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { random, Testnet } from 'p2pnode/testnet'
import { CostMeter, DEGREE, FILE_BYTES, readScenario, SEED, WAIT } from './scenario.ts'

const { nodes, files, time } = readScenario()
const meter = new CostMeter()
meter.endPhase('import')

await using net = await Testnet.start({ nodes, topology: random(DEGREE), seed: SEED, time })
meter.endPhase('start')

const [file] = await Promise.all(
  Array.from({ length: files }, (_, i) => net.shareFile(i, `file${i}.bin`, randomBytes(FILE_BYTES), WAIT))
)
assert.ok(file !== undefined)
await net.caughtUp(files, WAIT)
meter.endPhase('gossip')

const { hits } = await net.node(nodes - 1).search({ text: file.name, strategy: 'flood' })
assert.ok(
  hits.some(({ cid }) => cid === file.cid),
  'the flood missed the file'
)
meter.endPhase('flood')

await net.node(1).get({ target: file.cid })
meter.endPhase('download')
meter.report()
