/**
 * Opens test/fixtures/data-2.
 */

import assert from 'node:assert/strict'
import { mkdtemp, readFile, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, ProgramRun, type TestApi } from '../../src/testnet/index.ts'
import { remoteApi } from '../../src/testnet/process-node.ts'
import { unpackFixture } from '../support/old-data.ts'
import { requires } from '../support/platform.ts'

const WITHIN = { within: 30_000 }

type Started = TestApi & { address: string; url: string }

describe('Two nodes upgraded from before 0.2.0, one of which stores replicas for the other', function () {
  requires(this, 'POSIX paths')
  let resources: AsyncDisposableStack
  let folder: string
  let author: Started
  let holder: Started

  before(async () => {
    resources = new AsyncDisposableStack()
    folder = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-old-')))
    resources.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
    await unpackFixture('data-2', folder)
    ;[author, holder] = await Promise.all([start('author'), start('holder', '--pledge', '50MB')])
  })

  after(async () => await resources.disposeAsync())

  async function start(name: string, ...flags: string[]): Promise<Started> {
    const data = join(folder, name)
    const own = ['--data', data, '--downloads', `${data}-downloads`, '--listen', '/ip4/127.0.0.1/tcp/0']
    const isolated = ['--api', '127.0.0.1:0', '--no-lan', '--no-dht', '--no-dial']
    const times = ['--replica-times', 'pollMs=300,checkMs=300']
    // Otherwise the warnings would depend on this machine's router.
    isolated.push('--trust-lan', 'any')
    const run = resources.use(new ProgramRun(['start', '--json', ...own, ...isolated, ...times, ...flags]))
    const ready = await run.line<{ addresses: [string]; api: string }>(({ type }) => type === 'ready', 30_000)
    return { ...(await remoteApi(run, data)), address: ready.addresses[0], url: `${ready.api}/api/v1` }
  }

  const text = async (...path: string[]): Promise<string> =>
    (await readFile(join(folder, ...path), 'utf8')).trim()

  it('still accept the passwords and session tokens from before the upgrade', async () => {
    const headers = { authorization: `Bearer ${await text('vic.token')}` }
    assert.equal((await fetch(`${author.url}/replicas`, { headers })).status, 200)
    assert.equal((await fetch(`${author.url}/users`, { headers })).status, 403)
    const login = await fetch(`${author.url}/login`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ user: 'ada', password: 'blue danube' })
    })
    assert.equal(login.status, 200)
  })

  it('keep the finished folder download, and reshare it under its cid', async () => {
    const [download, ...others] = await author.downloads()
    assert.deepEqual([download?.name, download?.state, others], ['songs', 'done', []])
    await eventually(async () => (await author.shares()).some(({ cid }) => cid === download?.cid), WITHIN)
  })

  it("can restore every replica on the storing node without a connection to the owner's node", async () => {
    assert.deepEqual(await holder.downloads(), [])
    await eventually(async () => (await holder.search('beach')).hits.length > 0, WITHIN)
    for (const { cid, name } of (await holder.replicas()).replicas)
      await holder.get({ target: cid, output: join(folder, `copy of ${name}`) })
    for (const path of ['thesis.txt', 'album/cover.txt', 'album/summer/beach.bin'])
      assert.ok((await text(`copy of ${path}`)) === (await text(path)), path)
    const diary = await holder.get({ target: await text('diary.link') })
    assert.equal(await readFile(diary.path, 'utf8'), 'dear diary\n')
  })

  it('verify all replicas as intact once they reconnect, and show no warnings', async () => {
    const begun = Date.now()
    await author.connect(holder.address)
    await eventually(async () => {
      const { replicas } = await author.replicas()
      const states = replicas.map(({ state, holders }) => (holders[0]?.checkedAt ?? 0) > begun && state)
      assert.deepEqual(states, ['safe', 'safe', 'safe'])
      return true
    }, WITHIN)
    for (const node of [author, holder]) assert.deepEqual((await node.status()).warnings, [])
  })

  it('show the share link of a new encrypted replica to administrators only', async () => {
    const { cid } = await author.put({ path: join(folder, 'diary.txt'), replicas: 1, encrypt: true })
    const shownTo = async (token: string): Promise<string> =>
      await (
        await fetch(`${author.url}/replicas?cid=${cid}`, { headers: { authorization: `Bearer ${token}` } })
      ).text()
    assert.match(await shownTo(JSON.parse(await text('author', 'api.json')).token), /key=/)
    const viewed = await shownTo(await text('vic.token'))
    assert.ok(viewed.includes(cid))
    assert.doesNotMatch(viewed, /key=|diary/)
  })
})
