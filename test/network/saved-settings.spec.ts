import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { commandFor, startDaemon } from '../support/running-daemon.ts'

describe('Saved settings', function () {
  this.timeout(60_000)
  let folder: string
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-settings-'))
  })
  afterEach(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))

  it('can be set without a running node, and are overridden by a flag', async () => {
    const config = (...words: string[]) => commandFor(join(folder, 'data'), 'config', ...words)
    assert.equal((await config('set', 'name', 'Ana', 'María')).out, 'name: Ana María\n')
    await config('set', 'upload-rate', '2MB')
    assert.match((await config('show', '--origin')).out, /^name +Ana María +config set$/m)
    await using ana = await startDaemon(folder, { uploadRate: '1MB' })
    const { nickname, rates } = ana.node.status()
    assert.deepEqual([nickname, rates.upload], ['Ana María', 1e6])
    assert.match((await config('set', 'upload-rate', '3MB')).err, /set by --upload-rate/)
  })

  it('reject invalid values, and keep the saved values', async () => {
    await using ana = await startDaemon(folder)
    const before = ana.node.settings.list()
    const wrong = {
      'upload-rate': 'fast',
      api: '0.0.0.0:80',
      bootstrap: '/no/such',
      reshare: 'maybe',
      downloads: join(ana.data, 'x')
    }
    for (const [name, value] of Object.entries(wrong))
      assert.equal((await ana.command('config', 'set', name, value)).code, 2, name)
    await writeFile(join(folder, 'file'), '')
    await assert.rejects(
      ana.node.settings.set('downloads', join(folder, 'file')),
      /cannot be used as a folder/
    )
    assert.deepEqual(ana.node.settings.list(), before)
  })

  it('change the download rate immediately and the nickname after a restart, and the restart neither changes the listen address nor restores removed shares', async () => {
    const music = join(folder, 'music')
    await mkdir(music)
    await using ana = await startDaemon(join(folder, 'ana'), { share: [music] })
    await using ben = await startDaemon(join(folder, 'ben'), { bootstrap: [ana.address] })
    await ana.node.unshare(music)
    assert.equal((await ana.node.settings.set('download-rate', '1MiB')).needsRestart, false)
    assert.equal(ana.node.status().rates.download, 2 ** 20)
    assert.match((await ana.command('config', 'set', 'name', 'anita')).err, /p2pnode restart/)
    await ana.node.settings.set('downloads', join(folder, 'new'))

    const [, status] = await Promise.all([ana.node.restart(), ana.client.request('GET /status')])
    assert.deepEqual(
      [status.nickname, status.downloads, status.addresses[0]],
      ['anita', join(folder, 'new'), ana.address]
    )
    assert.deepEqual(ana.node.shares(), [])
    assert.ok(ana.node.settings.list().every(({ needsRestart }) => !needsRestart))
    await eventually(async () => assert.equal(ben.node.peers()[0]?.nickname, 'anita'), { within: 30_000 })
    await ana.client.request('POST /blocks', { body: { target: ben.peerId } })
    await eventually(async () => assert.deepEqual(ben.node.peers(), []))
  })

  it('survive a restart during which another program takes the port that the node had picked', async () => {
    await using ana = await startDaemon(folder)
    await using other = createServer()
    const port = Number(/tcp\/(\d+)/.exec(ana.address)?.[1])
    // Retries on every event-loop tick, and so binds the port as soon as it is free.
    const take = () => void other.listen(port, '127.0.0.1')
    other.on('error', () => setImmediate(take))
    take()
    await ana.node.restart()
    assert.ok(other.listening)
    assert.match(ana.node.status().addresses[0] ?? '', new RegExp(`/tcp/(?!${port}/)\\d+/`))
  })

  it('turn resharing off when their file is damaged', async () => {
    await mkdir(join(folder, 'data'))
    await writeFile(join(folder, 'data/settings.json'), '{"reshare": "of')
    await using ana = await startDaemon(folder)
    assert.equal(ana.node.settings.list().find(({ name }) => name === 'reshare')?.value, 'off')
    assert.match(ana.node.status().warnings.join(), /settings were damaged/)
  })
})
