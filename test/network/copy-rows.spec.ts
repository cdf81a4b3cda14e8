/**
 * What search results and follows say about copies.
 */
import assert from 'node:assert/strict'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { sleep } from '../../src/node/timing/timers.ts'
import { writeFiles } from '../support/page-samples.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes } from './local-nodes.ts'

const never = { signal: new AbortController().signal }

describe('A copy of a course', function () {
  this.timeout(60_000)
  const test = perTest()
  const settle = () => sleep(systemClock, 40_000)
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ana = await net.join('ana')
    ben = await net.join('ben')
    await ana.share(
      await writeFiles(net.path('Course'), {
        'Week/a.txt': 'a'.repeat(500),
        'Week/b.txt': 'b'.repeat(700),
        'c.txt': 'c'
      })
    )
    await settle()
  })

  it('lists a subfolder with an edited file as a folder, with the size of its files', async () => {
    const { path } = await ben.get({ target: `${ana.peerId}/Course` })
    await writeFiles(path, { 'Week/a.txt': 'mine' })
    const cleo = await net.join('cleo')
    await settle()

    const { hits } = await cleo.search({ text: 'week' })
    assert.equal(hits.find(({ name }) => name === 'Week')?.size, 1_200)
    assert.doesNotMatch((await cleo.cli('search', 'week')).out, /B +Week /)
  })

  it('is not its own source when it becomes a follow while its author is offline', async () => {
    await ben.get({ target: `${ana.peerId}/Course` })
    await settle()
    await ana.kill()
    await settle()
    const added = await ben.api.follows.add({ target: `${ana.peerId}/Course` }, never)
    await settle()

    const [follow] = ben.api.follows.list()
    assert.deepEqual(
      [added.forwardedBy, follow?.forwardedBy, follow?.isUnconfirmed],
      [undefined, undefined, true]
    )
  })
})
