import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { cp, mkdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import pino from 'pino'
import { PutKeyFiles } from '../../src/adapters/files/index.ts'
import { loadIdentity } from '../../src/adapters/libp2p/host/identity.ts'
import { GroupStorage } from '../../src/daemon/core/group-storage.ts'
import { backUpDataFolder, restoreDataFolder } from '../../src/daemon/features/group.ts'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { peerToBytes } from '../../src/wire/ids.ts'
import { IS_WINDOWS } from '../support/platform.ts'
import { LocalNodes } from './local-nodes.ts'

const SOON = { within: 30_000 }
const log = pino({ level: 'silent' })
const { signal } = new AbortController()

describe('a group founder on a new machine', function () {
  this.timeout(60_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let file: string
  const start = (name: string) => nodes.start(name, [], { dial: true })
  const dataOf = (name: string): string => join(nodes.folder, name, 'data')
  async function member(name: string): Promise<RunningNode> {
    const running = await start(name)
    await running.node.group.join((await ana.node.group.invite(name)).link)
    return running
  }
  async function sharePhotos(): Promise<string> {
    const photos = dirname(await nodes.write('files/Photos/a.txt', 'a'))
    await ana.node.share(photos)
    await ana.node.scan(undefined, { signal })
    return photos
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    file = join(nodes.folder, 'family.key')
    ana = await start('ana')
    await ana.node.group.create('family')
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('recovers its members, followers, invitations and encryption keys from a backup, although its address and share path have changed', async () => {
    const ben = await member('ben')
    const { link } = await ana.node.group.invite('cy')
    const photos = await sharePhotos()
    const { path } = await ben.node.follows.add({ target: (await ana.node.link(photos)).link })
    await eventually(() => readFile(join(path, 'a.txt')), SOON)
    const putKey = { key: new Uint8Array(32).fill(7), name: 'will.txt' }
    await new PutKeyFiles(join(dataOf('ana'), 'put-keys')).save('0123456789abcdef.p2pe', putKey)
    await ana.stop()
    await backUpDataFolder(dataOf('ana'), file, false, log)
    const moved = [{ from: dirname(photos), to: join(nodes.folder, 'elsewhere') }]
    await rename(moved[0]!.from, moved[0]!.to)
    await writeFile(join(moved[0]!.to, 'Photos', 'b.txt'), 'b')
    assert.partialDeepStrictEqual((await restoreDataFolder(dataOf('new'), file, {}, log)).shares, [
      { isMissing: true }
    ])
    assert.partialDeepStrictEqual((await restoreDataFolder(dataOf('new'), file, { moved }, log)).shares, [
      { isMissing: false }
    ])
    const restored = await start('new')
    assert.equal(restored.peerId, ana.peerId)
    await restored.node.confirmShares()
    await eventually(() => readFile(join(path, 'b.txt')), SOON)
    const cy = await start('cy')
    await cy.node.group.join(link)
    await cy.node.connect(restored.node.status().addresses[0]!, { signal })
    assert.deepEqual(
      await new PutKeyFiles(join(dataOf('new'), 'put-keys')).find('0123456789abcdef.p2pe'),
      putKey
    )
  })

  it('relocates a restored share by the most specific path mapping', async () => {
    const photos = await sharePhotos()
    await ana.node.group.backup(file)
    const to = join(nodes.folder, 'Pictures')
    const moved = [
      { from: dirname(photos), to: join(nodes.folder, 'elsewhere') },
      { from: photos, to }
    ]
    assert.equal((await restoreDataFolder(dataOf('new'), file, { moved }, log)).shares[0]?.path, to)
  })

  it('learns which members were removed after the backup, and can remove members added after it, when it restores the backup while running', async () => {
    const ben = await member('ben')
    await ana.node.group.backup(file)
    const cy = await member('cy')
    await member('dee')
    await cy.node.connect(ben.node.status().addresses[0]!, { signal })
    await ana.node.group.remove('dee')
    const dee = (await ana.node.group.members()).at(-1)!.id
    await ana.stop()
    const running = await start('new')
    const { node } = running
    const key = await readFile(join(dataOf('new'), 'key'))
    const { replaced = '', peerId } = await node.group.restore(file)
    assert.deepEqual([peerId, node.status().peerId, running.peerId], [ana.peerId, ana.peerId, ana.peerId])
    assert.deepEqual(await readFile(join(replaced, 'key')), key)
    await node.connect(cy.node.status().addresses[0]!, { signal })
    const { id } = (await node.group.members()).find(({ label }) => label === null)!
    await node.group.remove(`~${id.slice(-6)}`)
    await eventually(async () => cy.node.group.current()?.isRemoved === true)
    const saved = await new GroupStorage(dataOf('new')).file.load()
    assert.equal(saved?.removals.length, 1)
    assert.ok(Buffer.from(saved.removals[0]!).includes(Buffer.from(peerToBytes(dee))))
  })

  it('keeps the invitations, member removals and unshares made since its backup when that backup is restored', async () => {
    const photos = await sharePhotos()
    await ana.node.group.backup(file)
    await ana.node.unshare(photos)
    for (const label of ['ben', 'cy']) await ana.node.group.invite(label)
    await ana.node.group.remove('cy')
    const before = await ana.node.group.members()
    await ana.node.group.restore(file)
    assert.deepEqual([await ana.node.group.members(), ana.node.shares()], [before, []])
  })

  it('writes the backup with mode 0600, overwrites a file only with `force`, and keeps the backup out of shares', async () => {
    const { group } = ana.node
    await group.backup(file)
    if (!IS_WINDOWS) assert.equal((await stat(file)).mode & 0o777, 0o600)
    await assert.rejects(group.backup(file), { code: 'conflict', field: 'force' })
    await assert.rejects(group.backup(join(dataOf('ana'), 'key'), { force: true }), /inside the data folder/)
    const photos = await sharePhotos()
    await group.backup(file, { force: true })
    await symlink(photos, join(nodes.folder, 'link'), 'junction')
    await assert.rejects(group.backup(join(nodes.folder, 'link', 'x')), /inside the share/)
    await cp(file, join(photos, 'family.key'))
    await ana.node.scan(undefined, { signal })
    assert.ok(ana.node.entries().every(({ name }) => name !== 'family.key'))
    await assert.rejects(
      restoreDataFolder(dataOf('new'), join(photos, 'family.key'), {}, log),
      /inside the share/
    )
  })

  it('refuses to restore a damaged or unrelated file, or while in another group, and keeps its identity', async () => {
    await ana.node.group.backup(file)
    const { node, peerId } = await start('new')
    const text = await readFile(file, 'utf8')
    const cases = [
      [text.slice(0, 300), /damaged or incomplete/],
      [text.replace(/\n.{4}/, '\nAAAA'), /damaged or incomplete/],
      ['', /not a group backup/],
      [await readFile(join(dataOf('ana'), 'group.json'), 'utf8'), /not a group backup/]
    ] as const
    for (const [content, error] of cases)
      await assert.rejects(node.group.restore(await nodes.write('bad', content)), {
        reason: 'invalid-backup',
        message: error
      })
    await assert.rejects(node.group.restore(nodes.folder), /not a group backup/)
    await assert.rejects(node.group.restore(`${file}.missing`), { code: 'not-found' })
    await node.group.create('others')
    await assert.rejects(
      node.group.restore(file),
      /another group, others; to be in both groups, run: .* --group /
    )
    assert.equal(node.status().peerId, peerId)
    await node.group.leave()
    await node.group.restore(await nodes.write('crlf', text.replaceAll('\n', '\r\n')))
  })

  it('refuses a restore that would orphan the replicas that peers store for the current identity, unless forced', async () => {
    await ana.node.group.backup(file)
    const { node } = await nodes.start('new', [await nodes.start('holder', [], { pledge: '1MB' })])
    const path = await nodes.write('will.txt', 'my will')
    await Array.fromAsync(node.replicas.put({ path, replicas: 1 }, { signal }))
    await assert.rejects(node.group.restore(file), { field: 'force', message: /will.txt/ })
    assert.equal((await node.group.restore(file, { force: true })).peerId, ana.peerId)
  })

  for (const key of ['missing', 'new'])
    it(`can still invite members with only group.json and a ${key} identity key, whereas an ordinary member with the same loss must rejoin`, async () => {
      let ben = await member('ben')
      for (const name of ['ana', 'ben']) {
        await mkdir(dataOf(`${name}2`), { recursive: true })
        await cp(join(dataOf(name), 'group.json'), join(dataOf(`${name}2`), 'group.json'))
        if (key === 'new') await loadIdentity(join(dataOf(`${name}2`), 'key'))
      }
      const { node } = await start('ana2')
      assert.match(node.status().warnings.join(), /new identity.*group restore/)
      await node.connect(ben.node.status().addresses[0]!, { signal })
      await assert.rejects(
        start('ben2'),
        /identity key that is missing from the data folder.*group leave --force/
      )
      await new GroupStorage(dataOf('ben2')).switchTo(undefined)
      ben = await start('ben2')
      assert.equal((await ben.node.group.join((await node.group.invite('again')).link)).isReached, true)
    })

  it('can restore its backup into a data folder from which the node cannot start', async () => {
    await ana.node.group.backup(file)
    await ana.stop()
    await writeFile(join(dataOf('ana'), 'group.json'), '{')
    await rm(join(dataOf('ana'), 'key'))
    const { replaced = '' } = await restoreDataFolder(dataOf('ana'), file, {}, log)
    assert.ok(existsSync(join(replaced, 'group.json')))
    assert.equal((await start('ana')).peerId, ana.peerId)
  })
})
