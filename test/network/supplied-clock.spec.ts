import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { PartialClock } from '../../src/base/ports.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const START = Date.now()
const never = () => () => undefined
const CLOCKS: Record<string, PartialClock> = {
  'with timers': { now: () => START, timers: { uptime: () => 0, after: never, every: never } },
  'without timers': { now: () => START }
}

describe('An injected clock that never advances', () => {
  for (const [kind, clock] of Object.entries(CLOCKS))
    it(`does not stall hashing, searches or downloads, ${kind}`, async () => {
      const signal = AbortSignal.timeout(30_000)
      await using nodes = await LocalNodes.inMemory()
      const ana = await nodes.start('ana', [], { clock })
      const ben = await nodes.start('ben', [ana], { clock })
      const bytes = randomBytes(3e6)
      const folder = dirname(await nodes.write('Music/waltz.bin', bytes))
      for (let i = 0; i < 20; i++) await nodes.write(`Music/polka ${i}.txt`, `polka ${i}`)
      await ana.node.scan((await ana.node.share(folder)).id, { signal })

      const hits = async (text: string, strategy?: 'flood') => {
        const events = await Array.fromAsync(
          ben.node.search({ text, ...(strategy && { strategy }) }, { signal })
        )
        return events.filter(({ type }) => type === 'hit').length
      }
      await eventually(async () => assert.equal(await hits('waltz'), 1), { within: 20_000 })
      assert.equal(await hits('waltz', 'flood'), 1)
      assert.equal(await hits('tango'), 0)

      const { path } = await getSent(ben, (await ana.node.link(folder)).link)
      assert.ok(bytes.equals(await readFile(join(path, 'waltz.bin'))))
    })
})
