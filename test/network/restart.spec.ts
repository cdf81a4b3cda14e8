/**
 * A restarted node lists its previous entries immediately, and soon brings them up to date with the disk.
 */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { createNode, type RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import { freePort } from '../support/free-port.ts'

const DAY_MS = 24 * 60 * 60_000

describe('A restarted node', function () {
  this.timeout(60_000)
  let folder: string
  let share: string

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-restart-'))
    share = join(folder, 'share')
    await mkdir(share)
    for (const name of ['red apple', 'green apple', 'pear']) await writeFile(join(share, `${name}.txt`), name)
  })

  afterEach(async () => {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  const start = (): Promise<RunningNode> =>
    createNode({
      data: join(folder, 'data'),
      downloads: join(folder, 'downloads'),
      shares: [share],
      listen: ['/ip4/127.0.0.1/tcp/0'],
      lan: false
    })
  const files = ({ node }: RunningNode): string[] =>
    node
      .entries()
      .filter(({ mime }) => mime !== 'inode/directory')
      .map(({ name }) => name)
      .sort()
  const waitForFiles = async (running: RunningNode, names: string[]): Promise<void> => {
    const hasFiles = async (): Promise<boolean> => `${files(running)}` === `${names}`
    await eventually(hasFiles, { what: `${names} are offered` })
  }
  const ALL = ['green apple.txt', 'pear.txt', 'red apple.txt']

  it('lists its previous entries immediately', async () => {
    const first = await start()
    await waitForFiles(first, ALL)
    await first.stop()
    await using again = await start()
    assert.deepEqual(files(again), ALL)
  })

  it('withdraws deleted files and updates files that changed while it was stopped', async () => {
    const first = await start()
    await waitForFiles(first, ALL)
    await first.stop()
    await rm(join(share, 'pear.txt'))
    await writeFile(join(share, 'red apple.txt'), 'another apple')
    await using again = await start()
    await waitForFiles(again, ['green apple.txt', 'red apple.txt'])
    const size = async (): Promise<boolean> =>
      again.node.entries().some(({ name, size }) => name === 'red apple.txt' && size === 13)
    await eventually(size, { what: 'the new red apple is offered' })
    await waitForFiles(again, ['green apple.txt', 'red apple.txt'])
  })

  it('pauses a share whose folder is missing, and keeps its entries', async () => {
    const first = await start()
    await waitForFiles(first, ALL)
    await first.stop()
    await rm(share, { recursive: true })
    await using again = await start()
    const isPaused = async (): Promise<boolean> => again.node.shares()[0]?.state === 'paused'
    await eventually(isPaused, { what: 'the share is paused' })
    assert.deepEqual(files(again), ALL)
  })

  it('renames a corrupt file index, warns about it and rebuilds all entries', async () => {
    const first = await start()
    await waitForFiles(first, ALL)
    await first.stop()
    const id = first.peerId
    const indexPath = join(folder, 'data', 'files.db')
    await writeFile(indexPath, 'no database '.repeat(1_000))
    await using again = await start()
    await waitForFiles(again, ALL)
    assert.equal(again.peerId, id)
    assert.ok(existsSync(`${indexPath}.corrupt-1`))
    assert.ok(again.node.status().warnings.some(warning => warning.includes('files.db.corrupt-1')))
  })

  it('cannot have its saved data overwritten by calls on the old, stopped node object', async () => {
    const first = await start()
    const { node } = first
    const { access } = node
    await first.stop()
    await using again = await start()
    await again.node.addValues('age', ['7'])
    await again.node.access.block('10.1.0.0/16')

    const stopping = { name: 'NodeError', code: 'stopping' }
    await assert.rejects(node.addValues('age', ['8']), stopping)
    await assert.rejects(access.block('10.2.0.0/16'), stopping)
    const signal = AbortSignal.timeout(30_000)
    await assert.rejects(Array.fromAsync(node.search({ text: 'pear' }, { signal })), stopping)
    assert.throws(() => node.entries(), stopping)
    assert.equal(node.status().peerId, again.peerId)

    await again.node.restart()
    assert.deepEqual(again.node.values(), [{ name: 'age', value: '7' }])
    assert.deepEqual(
      again.node.access.blocks().map(({ target }) => target),
      ['10.1.0.0/16']
    )
  })

  it('ends its event stream and unlocks the data folder on leave(), also during a restart', async () => {
    const { node } = await start()
    const events = Array.fromAsync(node.events({ signal: new AbortController().signal }))
    await Promise.all([node.restart(), node.leave()])
    await using _again = await start()
    const types = (await events).map(({ event }) => event.type).filter(type => type.startsWith('node:'))
    assert.deepEqual(types.sort(), ['node:leaving', 'node:restarted'])
    await node.leave()
  })

  it('keeps every change that is requested during a restart', async () => {
    await using running = await start()
    const { node } = running
    const { access } = node
    let isRestarting = true
    const restarted = node.restart().finally(() => {
      isRestarting = false
    })
    const calls: Promise<unknown>[] = []
    await eventually(() => {
      calls.push(node.addValues('n', [`${calls.length}`]))
      return !isRestarting || calls.length === 100
    })
    await Promise.all([restarted, ...calls])
    await access.block('10.1.0.0/16')
    assert.equal(node.values().length, calls.length)
    assert.equal(node.access.blocks().length, 1)
  })
})

describe('Two neighbours that are offline for weeks', function () {
  this.timeout(90_000)
  let folder: string
  let ticking: NodeJS.Timeout

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-friends-'))
    // The test controls the date, which otherwise advances in real time.
    mock.timers.enable({ apis: ['Date'], now: Date.now() })
    ticking = setInterval(() => mock.timers.tick(20), 20)
  })

  afterEach(async () => {
    clearInterval(ticking)
    mock.timers.reset()
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  it('reconnect, however long ago they first connected', async () => {
    const ports = { ann: await freePort(), bob: await freePort() }
    const start = (name: 'ann' | 'bob'): Promise<RunningNode> =>
      createNode({
        data: join(folder, name),
        downloads: join(folder, `${name}-got`),
        listen: [`/ip4/127.0.0.1/tcp/${ports[name]}`],
        lan: false
      })
    for (let meeting = 0; meeting < 3; meeting++) {
      await using ann = await start('ann')
      await using bob = await start('bob')
      if (meeting === 0) {
        const address = bob.node.status().addresses[0] as string
        await ann.node.connect(address, { signal: new AbortController().signal })
      }
      const areNeighbours = async (): Promise<boolean> =>
        [ann, bob].every(({ node }) => node.peers().some(({ neighbour }) => neighbour))
      await eventually(areNeighbours, { what: `meeting ${meeting + 1}` })
      await ann.stop()
      await bob.stop()
      mock.timers.tick(20 * DAY_MS)
    }
  })
})
