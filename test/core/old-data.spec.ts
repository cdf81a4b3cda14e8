/**
 * Tests that a node keeps its state after the program is upgraded.
 */

import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, ProgramRun, type TestApi } from '../../src/testnet/index.ts'
import { remoteApi } from '../../src/testnet/process-node.ts'
import { unpackOldData } from '../support/old-data.ts'
import { requires } from '../support/platform.ts'

const MIB = 1024 * 1024
const BOB = '12D3KooWHx7ccYtXcMqBMQv38DbjM7ayPXq99BpA2kE8Yq1XyXqk'
const ANN = '12D3KooWFCnCeKfs1jQjtyMKjynh6jrbT4z1W4K6m8aV4RGzoY4r'

describe('A node that starts on the data folder of a killed version 0.1.0 node', function () {
  requires(this, 'POSIX paths')
  this.timeout(60_000)
  let folder: string
  let resources: AsyncDisposableStack
  let bob: TestApi
  let peerId: string

  before(async () => {
    resources = new AsyncDisposableStack()
    folder = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-old-')))
    resources.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
    ;({ api: bob, peerId } = await start(await unpackOldData(folder)))
  })

  after(async () => await resources.disposeAsync())

  async function start(data: string, ...flags: string[]) {
    const own = ['--data', data, '--downloads', join(folder, 'downloads'), '--listen', '/ip4/127.0.0.1/tcp/0']
    const isolated = ['--api', '127.0.0.1:0', '--no-lan', '--no-dht', '--no-dial', '--name', 'old']
    // Otherwise the warnings would depend on this machine's router.
    isolated.push('--trust-lan', 'any')
    const run = resources.use(new ProgramRun(['start', '--json', ...own, ...isolated, ...flags]))
    const ready = await run.line<{ peerId: string; addresses: string[] }>(
      ({ type }) => type === 'ready',
      30_000
    )
    return { ...ready, api: await remoteApi(run, data) }
  }

  it('keeps its peer id, and loads without warnings', async () => {
    assert.equal(peerId, BOB)
    assert.deepEqual((await bob.status()).warnings, [])
  })

  it('restores every share, including who may access it', async () => {
    const ready = await eventually(async () => {
      const shares = await bob.shares()
      assert.ok(shares.every(({ cid, state }) => cid !== null && state === 'ready'))
      return shares
    })
    assert.deepEqual(ready.map(({ name, to, files }) => [name, to, files]).sort(), [
      ['friends', [ANN], 1],
      ['notes', 'all', 2],
      ['office.txt', 'lan', 1],
      ['songs', 'all', 2],
      ['unicorn.txt', 'all', 1]
    ])
  })

  it('keeps all values and saved searches', async () => {
    assert.deepEqual(await bob.values(), [
      { name: 'value', value: '12' },
      { name: 'value', value: '-3.5' },
      { name: 'temperature', value: '21.25' }
    ])
    const wants = await bob.wants()
    assert.deepEqual(
      wants.map(({ text, get, matches }) => [text, get, matches.map(({ name }) => name)]),
      [
        ['unicorn', false, ['unicorn.txt']],
        ['dragon', true, []]
      ]
    )
  })

  it('keeps all downloads, and resumes a paused download from where it stopped', async () => {
    const downloads = await bob.downloads()
    const named = (name: string) => downloads.find(download => download.name === name)!
    assert.deepEqual(downloads.map(({ name }) => name).sort(), [
      'long.bin',
      'longer.bin',
      'songs',
      'unicorn.txt'
    ])
    assert.deepEqual([named('songs').state, named('unicorn.txt').state], ['done', 'done'])
    assert.deepEqual([named('long.bin').state, named('long.bin').bytesDone], ['paused', 2 * MIB])

    const long = join(folder, 'long.bin')
    await writeFile(long, Buffer.concat([...'abcdef'].map(letter => Buffer.alloc(MIB, letter))))
    const source = await start(join(folder, 'source'), '--share', long)
    await bob.connect(source.addresses[0] as string)
    await bob.resume(named('long.bin').id)
    const done = await eventually(
      async () => {
        const current = (await bob.downloads()).find(({ name }) => name === 'long.bin')
        assert.equal(current?.state, 'done')
        return current
      },
      { within: 30_000 }
    )
    assert.equal(done.sources.find(({ peerId }) => peerId === source.peerId)?.bytes, 4 * MIB)
  })

  it('downloads a file by its row number in the last search that version 0.1.0 ran', async () => {
    const { path } = await bob.get({ target: '5', output: join(folder, 'row-5.txt') })
    assert.equal(await readFile(path, 'utf8'), 'a unicorn\n')
  })

  it('finds its own files in a search, including files shared only with the LAN or with named peers', async () => {
    const { hits } = await bob.search('txt -row')
    assert.deepEqual(hits.map(({ name }) => name).sort(), [
      'january.txt',
      'key.txt',
      'office.txt',
      'one.txt',
      'shopping.txt',
      'two.txt',
      'unicorn.txt'
    ])
  })

  it('keeps its peer id if the datastore and accounts file are damaged, and warns that it moved both aside', async () => {
    const other = join(folder, 'damaged')
    await mkdir(other)
    const data = await unpackOldData(other)
    await writeFile(join(data, 'datastore', 'CURRENT'), '')
    await writeFile(join(data, 'accounts.json'), '[')
    const { peerId, api } = await start(data)
    assert.equal(peerId, BOB)
    const { warnings } = await api.status()
    const asides = ['datastore.corrupt-1', 'accounts.json.corrupt-1'].map(name => join(data, name))
    assert.deepEqual(
      warnings,
      asides.map(path => `a damaged file was moved to ${path}`)
    )
  })
})
