import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { cp, readdir, readFile, rename, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'

describe('Restoring a group member from a backup', function () {
  this.timeout(180_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  const at = (path: string): string => join(nodes.folder, path)
  const [OWN, COPY] = ['ben/downloads/Trip/ben', 'ana/downloads/Trip/ben']
  const kept = () =>
    ana.node.follows
      .list()[0]
      ?.kept?.map(path => basename(path))
      .sort()
  const waitForFiles = (expected: Record<string, string>, folder = COPY) =>
    eventually(
      async () => {
        const names = (await readdir(at(folder))).filter(name => !name.startsWith('.'))
        const files = names.map(async name => [name, await readFile(at(`${folder}/${name}`), 'utf8')])
        assert.deepEqual(Object.fromEntries(await Promise.all(files)), expected)
        if (folder === COPY) assert.equal(ana.node.follows.list()[0]?.state, 'up-to-date')
      },
      { within: 60_000 }
    )
  const ownShare = (path = OWN) => ben.node.shares().find(share => share.path === at(path))!
  const newLaptop = async (...others: RunningNode[]) => {
    await rm(at('ben'), { recursive: true })
    ben = await nodes.start('new', [], { dial: true })
    await ben.node.group.restore(at('group.key'))
    for (const other of others)
      await ben.node.connect(other.node.status().addresses[0]!, new AbortController())
  }
  const replace = async (from: string, to: string) => {
    await rm(at(to), { recursive: true, force: true })
    await cp(at(from), at(to), { recursive: true, preserveTimestamps: true })
  }
  const restore = async (name: string, other: RunningNode) => {
    await rm(at(`${name}/data`), { recursive: true })
    const laptop = await nodes.start(name, [], { dial: true })
    await laptop.node.group.restore(at('group.key'))
    await laptop.node.connect(other.node.status().addresses[0]!, new AbortController())
    return laptop
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ana = await nodes.start('ana')
    await ana.node.group.create('family')
    ben = await nodes.start('ben', [], { dial: true, join: (await ana.node.group.invite('ben')).link })
    await ana.node.groupFolders.create('Trip')
    await eventually(() => ben.node.groupFolders.join('Trip'))
    await writeTree(at(OWN), { may: 'may', diary: 'short' })
    await waitForFiles({ may: 'may', diary: 'short' })
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  for (const kind of ['group backup', 'copy of the data folder'])
    it(`leaves files newer than the backup on a peer that follows the member's folder, until that peer's user discards them (${kind})`, async () => {
      await ben.node.group.backup(at('group.key'))
      await ben.stop()
      await replace('ben', 'stick')
      ben = await nodes.start('ben', [ana])
      await writeTree(at(OWN), { june: 'june', diary: 'long' })
      await waitForFiles({ may: 'may', june: 'june', diary: 'long' })
      await ben.stop()
      await replace('stick', 'ben')
      ben = kind === 'group backup' ? await restore('ben', ana) : await nodes.start('ben', [ana])
      await waitForFiles({ may: 'may', june: 'june', diary: 'short', 'diary (2)': 'long' })
      assert.deepEqual(kept(), ['diary (2)', 'june'])

      await rm(at(`${OWN}/may`))
      await writeTree(at(OWN), { june: 'another' })
      await waitForFiles({ june: 'another', 'june (2)': 'june', diary: 'short', 'diary (2)': 'long' })
      await eventually(() => assert.equal(ana.node.shares().find(({ path }) => path === at(COPY))?.files, 2))
      await ana.node.follows.resolve({ path: at(COPY), keep: 'theirs' })
      await waitForFiles({ june: 'another', diary: 'short' })
      assert.equal(kept(), undefined)
    })

  it('reports to the author which files a follower has retained, and recovers the unedited files without overwriting', async () => {
    await ben.node.group.backup(at('group.key'))
    await replace(OWN, 'stick')
    await assert.rejects(ben.node.recoverShare(ownShare().id), /no follower has reported/)
    const film = 'frame'.repeat(300_000)
    await writeTree(at(OWN), { film, diary: 'long', note: 'ben' })
    await waitForFiles({ may: 'may', film, diary: 'long', note: 'ben' })
    await ben.stop()
    await replace('stick', OWN)
    ben = await restore('ben', ana)
    await eventually(() => assert.deepEqual(ownShare().kept, { files: 3, isFetching: false }))
    await writeTree(at(COPY), { note: 'ana' })
    await rm(at(`${OWN}/may`))
    await ana.stop()
    await ben.node.recoverShare(ownShare().id)
    await ben.stop()
    ben = await nodes.start('ben')
    ana = await nodes.start('ana', [ben])
    await waitForFiles({ film, diary: 'short', 'diary (2)': 'long' }, OWN)
    await eventually(() => assert.match(ownShare().remarks.join(), /may be incomplete/))
    await eventually(() => assert.deepEqual(kept(), ['note']))
    await eventually(() => assert.equal(ana.node.shares().find(({ path }) => path === at(COPY))?.files, 3))
  })

  it("recovers the member's files from peers when it rejoins an album, without bringing back deleted files from a peer's outdated copy @long", async () => {
    const join = (await ana.node.group.invite('cai')).link
    let cai = await nodes.start('cai', [], { dial: true, join })
    await eventually(() => cai.node.groupFolders.join('Trip'))
    await waitForFiles({ may: 'may', diary: 'short' }, 'cai/downloads/Trip/ben')
    await cai.stop()
    await ben.node.group.backup(at('group.key'))
    await rm(at(`${OWN}/may`))
    await writeTree(at(OWN), { june: 'june' })
    await waitForFiles({ june: 'june', diary: 'short' })
    await ben.stop()
    // Now only the member with the older version can supply the original diary.
    await writeTree(at(COPY), { diary: 'edited' })
    await ana.stop()
    ana = await nodes.start('ana', [], { reshare: false })
    cai = await nodes.start('cai', [ana])
    await newLaptop(ana, cai)
    await eventually(() => assert.equal(ben.node.peers().length, 2))
    assert.match((await ben.node.groupFolders.list())[0]!.problem!.message, /recover its files/)
    await ben.node.groupFolders.join('Trip')
    const own = 'new/downloads/Trip/ben'
    await waitForFiles({ june: 'june', diary: 'short' }, own)
    await waitForFiles({ june: 'june', diary: 'short' }, 'cai/downloads/Trip/ben')
    assert.equal(ownShare(own).warning, null)
    for (const name of ['june', 'diary']) await rm(at(`${own}/${name}`))
    await waitForFiles({ diary: 'edited' })
  })

  it("keeps recovering an album's files after the user moves the album, and saves only one numbered copy of a file whose name is taken @long", async () => {
    const name = process.platform === 'win32' ? 'film' : 'film 10:30'
    // Repetitive content would be compressed, and so arrive at once despite the upload limit.
    const film = randomBytes(1_000_000).toString('base64')
    const others = { may: 'may', [name.replace(':', '_')]: film }
    await writeTree(at(OWN), { [name]: film })
    await waitForFiles({ ...others, diary: 'short' })
    await ben.node.group.backup(at('group.key'))
    await ana.node.settings.set('upload-rate', '10KB')
    await Promise.all([ben.stop(), ana.stop()])
    await newLaptop()
    await ben.node.groupFolders.join('Trip')
    await writeTree(at('new/downloads/Trip/ben'), { diary: 'new' })
    ana = await nodes.start('ana', [ben])
    await eventually(
      async () => (await readdir(at('new/downloads/Trip/ben'))).some(each => /^film.*\.part$/.test(each)),
      { within: 30_000 }
    )
    await rename(at('new/downloads/Trip'), at('moved'))
    await ben.node.groupFolders.join('Trip', { output: at('moved') })
    await ana.node.settings.set('upload-rate', '100MB')
    await waitForFiles({ may: 'may', [name]: film, diary: 'new', 'diary (2)': 'short' }, 'moved/ben')
    await waitForFiles({ ...others, diary: 'new', 'diary (2)': 'short' })
  })

  it('recovers the files of an album that is newer than the backup', async () => {
    await ben.node.group.backup(at('group.key'))
    await ben.node.groupFolders.create('Party')
    await writeTree(at('ben/downloads/Party/ben'), { cake: 'cake' })
    await eventually(() => ana.node.groupFolders.join('Party'))
    await waitForFiles({ cake: 'cake' }, 'ana/downloads/Party/ben')
    await ben.stop()
    await newLaptop(ana)
    await eventually(() => ben.node.groupFolders.join('Party'))
    await waitForFiles({ cake: 'cake' }, 'new/downloads/Party/new')
  })

  it('stops sharing the subfolder of the identity that a restore replaces', async () => {
    await ben.node.group.backup(at('group.key'))
    await ben.stop()
    ben = await nodes.start('new', [], { dial: true, join: (await ana.node.group.invite('new')).link })
    await eventually(() => ben.node.groupFolders.join('Trip'))
    await ben.node.group.restore(at('group.key'))
    assert.equal(ownShare('new/downloads/Trip/new'), undefined)
  })

  it("reports the member's old subfolder in a copied group inbox as not shared, if the new device joined with a new invitation", async () => {
    await ana.node.groupFolders.create('Essays', { inbox: true })
    await eventually(() => ben.node.groupFolders.join('Essays'))
    await ben.stop()
    await writeTree(at('ben/downloads/Essays/ben'), { essay: 'essay' })
    await replace('ben/downloads/Essays', 'new/downloads/Essays')
    ben = await nodes.start('new', [], { dial: true, join: (await ana.node.group.invite('new')).link })
    const { strays } = await eventually(() => ben.node.groupFolders.join('Essays'))
    assert.deepEqual(strays, [at('new/downloads/Essays/ben')])
  })

  it('resumes syncing the group inbox folders that the member created or contributes to', async () => {
    await ana.node.groupFolders.create('Essays', { inbox: true })
    await ben.node.groupFolders.create('Forms', { inbox: true })
    await eventually(() => ben.node.groupFolders.join('Essays'))
    await eventually(() => ana.node.groupFolders.join('Forms'))
    await writeTree(at(''), {
      'ben/downloads/Essays/ben/essay': 'essay',
      'ana/downloads/Forms/ana/form': 'form'
    })
    await waitForFiles({ essay: 'essay' }, 'ana/downloads/Essays/ben')
    await waitForFiles({ form: 'form' }, 'ben/downloads/Forms/ana')
    await ben.node.group.backup(at('group.key'))
    await ben.stop()
    await newLaptop(ana)
    for (const name of ['Essays', 'Forms']) await ben.node.groupFolders.join(name)
    await waitForFiles({ essay: 'essay' }, 'new/downloads/Essays/ben')
    await waitForFiles({ form: 'form' }, 'new/downloads/Forms/ana')
    await eventually(() => assert.equal(ownShare('new/downloads/Essays/ben').files, 1))
  })

  it('does not publish recovered files if their share was restricted after the backup', async () => {
    await writeTree(at('notes'), { open: 'open' })
    const { id } = await ben.node.share(at('notes'))
    await ben.node.group.backup(at('group.key'))
    await ben.node.setAudience(id, [ana.node.status().peerId])
    await writeTree(at('notes'), { secret: 'secret' })
    await eventually(() => ana.node.follows.add({ target: 'ben/notes' }))
    await waitForFiles({ open: 'open', secret: 'secret' }, 'ana/downloads/notes')
    await ben.stop()
    await rm(at('notes/secret'))
    ben = await restore('ben', ana)
    await ben.node.confirmShares()
    await eventually(() => assert.equal(ownShare('notes').kept?.files, 1))
    await ben.node.recoverShare(id)
    await waitForFiles({ open: 'open', secret: 'secret' }, 'notes')
    await eventually(() => assert.equal(ownShare('notes').kept, undefined))
    // A rescan lists no reason for a file until it has checked it again.
    const isPublished = () => ben.node.entries().some(({ name }) => name === 'secret')
    assert.ok(!isPublished())
    await eventually(() =>
      assert.partialDeepStrictEqual(ownShare('notes').errors, [
        { path: 'secret', reason: 'received-privately' }
      ])
    )
    assert.ok(!isPublished())
  })

  it("recovers a share's lost files from a follower, and still withholds a local file that is newer than the backup", async () => {
    await writeTree(at('notes'), { old: 'old' })
    const { id } = await ben.node.share(at('notes'))
    await eventually(() => ana.node.follows.add({ target: 'ben/notes' }))
    await ben.node.group.backup(at('group.key'))
    await writeTree(at('notes'), { lost: 'lost' })
    await waitForFiles({ old: 'old', lost: 'lost' }, 'ana/downloads/notes')
    await ben.stop()
    await rename(at('notes'), at('away'))
    ben = await restore('ben', ana)
    await eventually(() => assert.ok(ownShare('notes').kept))
    await writeTree(at('notes'), { old: 'old', draft: 'draft' })
    await ben.node.recoverShare(id)
    await waitForFiles({ old: 'old', lost: 'lost', draft: 'draft' }, 'notes')
    await eventually(() => assert.equal(ownShare('notes').kept, undefined))
    assert.deepEqual(ownShare('notes').remarks, [])
    await eventually(async () =>
      assert.partialDeepStrictEqual(ownShare('notes').errors, [{ reason: 'not-in-backup' }])
    )
  })

  it("applies another member's changes since the backup, without conflicts", async () => {
    await ana.node.group.backup(at('group.key'))
    await ana.stop()
    await rm(at(`${OWN}/may`))
    await writeTree(at(OWN), { diary: 'long' })
    await ben.node.scan(undefined, new AbortController())
    ana = await restore('ana', ben)
    await waitForFiles({ diary: 'long' })
  })
})
