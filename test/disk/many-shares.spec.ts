import assert from 'node:assert/strict'
import { readFile, rm, utimes } from 'node:fs/promises'
import { mock } from 'node:test'
import { eventually } from '../../src/testnet/eventually.ts'
import { ShareFixture } from './share-fixture.ts'

/** Enough for the list of shares to be journaled. */
const SHARES = 120

async function shareMany(net: ShareFixture): Promise<string[]> {
  const paths = Array.from({ length: SHARES }, (_, i) => `album ${i}`)
  for (const path of paths) {
    await net.folder.write(`${path}/track`, path)
    // An old file is hashed without a timer.
    await utimes(net.folder.join(`${path}/track`), 1_000, 1_000)
  }
  await Promise.all(paths.map(path => net.shares.share(net.folder.join(path))))
  await net.scan()
  return net.shares.list().map(({ id }) => id)
}

const savedList = (net: ShareFixture): Promise<string> =>
  readFile(net.folder.join('data/shares.json'), 'utf8')

describe('A node with many shares', function () {
  this.timeout(60_000)

  it('removes a share without rewriting the list, or checking whether the others are still announced', async () => {
    await using net = await ShareFixture.start({ checkMs: 3_600_000 })
    const [first = '', second = ''] = await shareMany(net)
    await net.shares.setAudience(first, 'lan')
    const before = await savedList(net)
    const checks = mock.method(net.library, 'isAnnounced')

    await net.shares.unshare(second)
    assert.equal(net.announced.size, SHARES - 2)
    assert.ok(checks.mock.callCount() < 10, `${checks.mock.callCount()} checks`)
    assert.equal(await savedList(net), before)
  })

  it('rewrites the list at the next periodic check after a removal', async () => {
    await using net = await ShareFixture.start({ checkMs: 500 })
    const [first = '', second = ''] = await shareMany(net)
    await net.shares.setAudience(first, 'lan')

    await net.shares.unshare(second)
    await eventually(async () => assert.ok(!(await savedList(net)).includes(second)))
  })

  it('does not serve a removed share again if the journal is lost before the list is rewritten', async () => {
    const crashed = await ShareFixture.start({ checkMs: 3_600_000 })
    const [first = '', second = ''] = await shareMany(crashed)
    await crashed.shares.setAudience(first, 'lan')
    const before = await savedList(crashed)

    await crashed.shares.unshare(second)
    await crashed.stop()
    await crashed.folder.write('data/shares.json', before)
    await rm(crashed.folder.join('data/shares.json.journal'), { force: true })

    await using net = await ShareFixture.start({ folder: crashed.folder })
    assert.deepEqual(
      net.shares.suspendedShares().map(({ id }) => id),
      [second]
    )
  })
})
