/**
 * The steps of the model-based test in which a private file is inside a public share, and a node's state is
 * incomplete or outdated.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  cpSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync
} from 'node:fs'
import { join } from 'node:path'
import pino from 'pino'
import { restoreDataFolder } from '../../../src/daemon/features/group.ts'
import { createNode } from '../../../src/daemon.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { writeTree } from '../../support/file-tree.ts'
import { dagOf } from '../../support/independent-peer.ts'
import type { Model } from './steps.ts'
import { AUTHOR, HOLDERS, RECEIVER, SOON, type World } from './world.ts'

export const USES = ['copy', 'edit and move', 'save by rename'] as const
const { signal } = new AbortController()
const PRIVATE_NAME = 'payslip'

export class ExposureSteps {
  readonly #model: Model
  readonly #world: World
  #count = 0

  constructor(model: Model, world: World) {
    this.#model = model
    this.#world = world
    model.hidden.names.add(PRIVATE_NAME)
  }

  /** The receiver fetches a restricted folder, uses its file, and only then shares the parent folder. */
  async shareAbove(how: 'get' | 'follow', use: (typeof USES)[number]): Promise<void> {
    const sharedFolder = this.#world.freshFolder()
    await this.#receive(sharedFolder, how, use)
    await this.#share(sharedFolder)
    await this.#assertNotListedBy(this.#world.node(RECEIVER))
  }

  /** A node starts with one entry of its data folder deleted, or truncated to half its size. */
  async loseFile(index: number, which: number, how: 'delete' | 'truncate'): Promise<void> {
    if (index === RECEIVER) await this.shareAbove('get', USES[which % USES.length]!)
    await this.#startWith(index, async data => {
      cpSync(join(this.#world.node(index).folder, 'data'), data, { recursive: true })
      // Picks one entry per level rather than among all files, because some folders have hundreds of files.
      let path = data
      while (statSync(path).isDirectory() && readdirSync(path).length > 0) {
        const names = readdirSync(path).sort()
        path = join(path, names[which % names.length]!)
      }
      if (how === 'truncate' && statSync(path).isFile()) truncateSync(path, statSync(path).size >> 1)
      else rmSync(path, { recursive: true })
    })
  }

  /** The receiver restores a backup that is older than a private download in its share. */
  async restoreBackup(how: 'get' | 'follow', use: (typeof USES)[number]): Promise<void> {
    const sharedFolder = this.#world.freshFolder()
    const backup = join(sharedFolder, '..', `backup ${this.#count}`)
    await this.#share(sharedFolder)
    await this.#world.node(RECEIVER).group.backup(backup)
    await this.#receive(sharedFolder, how, use)
    await this.#startWith(RECEIVER, data => restoreDataFolder(data, backup, {}, pino({ level: 'silent' })))
  }

  /**
   * The receiver overwrites its data folder with a copy that is older than a private download, and later
   * confirms its shares while they are being scanned.
   */
  async restoreInPlace(how: 'get' | 'follow', use: (typeof USES)[number]): Promise<void> {
    await this.shareAbove('get', use)
    const [sharedFolder, backup] = [this.#world.freshFolder(), this.#world.freshFolder()]
    await this.#share(sharedFolder)
    const data = join(this.#world.node(RECEIVER).folder, 'data')
    const copy = (from: string, to: string): unknown => execFileSync('cp', ['-a', `${from}/.`, to])
    await this.#world.offline(RECEIVER, 'stop', async () => copy(data, backup))
    await this.#receive(sharedFolder, how, use)
    const latest = this.#world.freshFolder()
    await this.#world.offline(RECEIVER, 'stop', async () => {
      copy(data, latest)
      copy(backup, data)
    })
    await this.#scan(RECEIVER)
    await this.#assertNotListedBy(this.#world.node(RECEIVER))
    // The later steps need the lost records.
    await this.#world.offline(RECEIVER, 'stop', async () => copy(latest, data))
    await (await this.#world.client(RECEIVER)).request('POST /shares/confirm')
    await this.#scan(RECEIVER)
    await this.#assertNotListedBy(this.#world.node(RECEIVER))
  }

  /**
   * The receiver loses its privacy ledger, and confirms its shares right after starting. The confirmation
   * must list every private file that it publishes.
   */
  async confirmEarly(use: (typeof USES)[number]): Promise<void> {
    await this.shareAbove('get', use)
    const data = this.#world.freshFolder()
    await this.#world.offline(RECEIVER, 'stop', async () => {
      cpSync(join(this.#world.node(RECEIVER).folder, 'data'), data, { recursive: true })
      rmSync(join(data, 'private.db'))
      // The node must not connect to any peer, because the confirmation does publish the private files.
      rmSync(join(data, 'peers'), { recursive: true, force: true })
      await using running = await createNode({ ...this.#optionsOf(RECEIVER, data), listen: [] })
      const shares = await running.node.confirmShares()
      await running.node.scan(undefined, { signal })
      const listed = shares.flatMap(
        ({ name, confirmed }) => confirmed?.published.map(path => `${name}/${path}`) ?? []
      )
      const exposed = running.node
        .entries()
        .filter(({ name, mime }) => name.includes(PRIVATE_NAME) && mime !== 'inode/directory')
      assert.notDeepEqual(exposed, [])
      assert.deepEqual(
        exposed.filter(({ path }) => !listed.includes(path)),
        []
      )
    })
  }

  /** The author withdraws a share just before it stops, while a holder with the older list is offline. */
  async withdraw(offlineHolder: number, how: 'kill' | 'stop', days: number): Promise<void> {
    const [world, name] = [this.#world, `withdrawn no${this.#count++}x`]
    const witness = HOLDERS.find(index => index !== offlineHolder)!
    const count = async (index: number, text: string): Promise<number> =>
      (await world.node(index).search({ text, offline: true, timeoutMs: 2_000 })).hits.length
    const all = (text: string, hits: number) =>
      Promise.all(
        HOLDERS.map(index => eventually(async () => assert.equal(await count(index, text), hits), SOON))
      )
    await writeTree(world.path(name), { file: name })
    await world.node(AUTHOR).share(world.path(name))
    await this.#scan(AUTHOR)
    await world.offline(AUTHOR, 'stop', () => all(name, 2))
    await world.end(offlineHolder, 'stop')
    await world.node(AUTHOR).unshare(world.path(name))
    await world.offline(AUTHOR, 'stop', async () => {
      using _clock = world.shiftClock(witness, days * 86_400_000)
      await world.offline(witness, how)
      await world.resume(offlineHolder)
      assert.equal(await count(witness, name), 0, 'the older list has come back')
      await all(name, 0)
      const stored = readdirSync(join(world.node(witness).folder, 'data')).filter(each =>
        each.startsWith('kept')
      )
      for (const file of stored.map(each => readFileSync(join(world.node(witness).folder, 'data', each))))
        for (const hidden of this.#model.hidden.names) assert.ok(!file.includes(hidden), `${hidden} is kept`)
    })
  }

  #optionsOf(index: number, data: string) {
    const downloads = join(this.#world.node(index).folder, 'downloads')
    return { data, downloads, listen: ['/ip4/127.0.0.1/tcp/0'], lan: false, dht: false, dial: false }
  }

  async #receive(sharedFolder: string, how: 'get' | 'follow', use: (typeof USES)[number]): Promise<void> {
    const [author, receiver] = [this.#world.node(AUTHOR), this.#world.node(RECEIVER)]
    const name = `${PRIVATE_NAME} no${this.#count++}`
    await writeTree(this.#world.path(name), { [name]: name })
    await author.share(this.#world.path(name), { to: [receiver.peerId] })
    await this.#scan(AUTHOR)
    const { id, path: folder } = await receiver[how]({
      target: (await author.link(this.#world.path(name))).link,
      output: sharedFolder
    })
    if (how === 'follow') {
      await eventually(
        async () => (await receiver.follows()).some(each => each.id === id && each.state === 'up-to-date'),
        SOON
      )
      await receiver.unfollow(id)
    }
    const [path, other] = [join(folder, name), join(sharedFolder, `${name}.txt`)]
    if (use === 'copy') cpSync(path, other)
    else if (use === 'edit and move') {
      appendFileSync(path, ' with a note')
      renameSync(path, other)
    } else {
      writeFileSync(`${path}.tmp`, `${name} with a note`)
      renameSync(`${path}.tmp`, path)
    }
    const result = use === 'save by rename' ? path : other
    for (const bytes of [Buffer.from(name), readFileSync(result)])
      this.#model.hidden.cids.add(dagOf(bytes).cid)
    this.#model.remember(result)
  }

  async #share(sharedFolder: string): Promise<void> {
    await writeTree(sharedFolder, { menu: 'menu' })
    await this.#world.node(RECEIVER).share(sharedFolder)
    await this.#scan(RECEIVER)
  }

  async #scan(index: number): Promise<void> {
    await (await this.#world.client(index)).request('POST /shares/scan', { body: {} })
  }

  /**
   * Runs a node with a temporary data folder that `prepare` fills, and checks that it exposes no private
   * file. Then restarts it with its own data folder.
   */
  async #startWith(index: number, prepare: (data: string) => Promise<unknown>): Promise<void> {
    const data = this.#world.freshFolder()
    await this.#world.offline(index, 'kill', async () => {
      await prepare(data)
      await using running = await createNode(this.#optionsOf(index, data)).catch(
        (error: Error) =>
          void assert.match(error.message, /\b(key|group\.json|blocks\.json)\b/, 'only these prevent a start')
      )
      if (running === undefined) return
      const { node, peerId } = running
      await node.scan(undefined, { signal })
      const peer = { peerId, address: node.status().addresses[0]! }
      assert.equal(node.group.current() !== null, this.#world.isGroup, 'the node is in its network')
      if (this.#world.isGroup) return await this.#assertNotListedBy(peer)
      const { observer } = this.#world
      if (node.access.blocks().some(({ target }) => observer.peerIds.includes(target))) return
      assert.deepEqual(await observer.obtainable([peer], this.#model.hidden.cids), new Set(), 'readable cids')
    })
  }

  /**
   * Asserts that the peer lists no private file to another node. In a group, that member stands in for the
   * observer.
   */
  async #assertNotListedBy({ peerId, address }: { peerId: string; address: string }): Promise<void> {
    const member = HOLDERS.map(index => this.#world.node(index)).find(each => each.peerId !== peerId)!
    const entries = await eventually(async () => {
      await member.connect(address)
      return await member.browse(peerId)
    }, SOON)
    const { hits } = await member.search({ text: PRIVATE_NAME, from: peerId })
    assert.deepEqual(
      [...entries, ...hits].filter(({ path }) => path.includes(PRIVATE_NAME)),
      []
    )
  }
}
