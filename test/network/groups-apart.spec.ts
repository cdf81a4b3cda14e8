/**
 * The privacy rules between the nodes of one computer.
 */
import assert from 'node:assert/strict'
import { cpSync, existsSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PrivacyLedgerDatabase } from '../../src/adapters/sqlite/privacy-ledger-database.ts'
import { reasonOf } from '../../src/base/reasons.ts'
import { createPrivacyLedgerStore } from '../../src/daemon/core/privacy-ledger-store.ts'
import { eventually } from '../../src/testnet/index.ts'
import { WITHIN } from './local-nodes.ts'
import { type Membership, SeveralGroups } from './several-groups.ts'

describe('The groups of one computer', () => {
  let world: SeveralGroups
  let family: Membership
  let school: Membership

  const path = (name: string): string => world.net.path(name)
  const write = (name: string): Promise<string> => world.net.write(name)
  const ledger = (): string => join(family.data, 'private.db')
  const reasonOfRefusal = (request: Promise<unknown>) =>
    request.then(
      () => 'accepted',
      error => error.reason ?? reasonOf(error)
    )

  async function receivePrivately(group: Membership, name: string, output?: string): Promise<string> {
    await group.founder.share(await write(`theirs/${name}`), { to: [group.peerId] })
    await group.founder.scan()
    await group.get(name, output)
    return join(output ?? group.downloads, name)
  }

  /** Shares `Pictures` with the family and `Notes` with the class, each with one file. */
  async function shareOneFolderEach(): Promise<void> {
    await Promise.all([write('Pictures/old.txt'), write('Notes/old.txt')])
    await Promise.all([family.share(path('Pictures')), school.share(path('Notes'))])
    await Promise.all([family.scan(), school.scan()])
  }

  /** Leaves a data folder of 0.10.0 whose main node's gap 0.9.0 has cleared. */
  async function confirmWithOlderRelease(lacksCommits: boolean): Promise<void> {
    writeFileSync(join(family.data, 'format.json'), '{"format":6,"hasLedger":true}')
    writeFileSync(join(family.data, 'witnesses/private.db.groups'), lacksCommits ? '1' : '0')

    const database = new PrivacyLedgerDatabase(family.data, () => {})
    database.open()
    database.updateState({ doubt: undefined, commits: 1_000 })
    database.commit()
    database.close()
  }

  beforeEach(async () => {
    world = await SeveralGroups.start()
    family = await world.add('family')
    school = await world.add('class')
  })
  afterEach(() => world[Symbol.asyncDispose]())

  describe('have one privacy ledger, which', () => {
    it("withholds one group's private download from the other, through restarts and a restore", async () => {
      await shareOneFolderEach()
      const backup = { body: { path: join(world.folder('stick'), 'class.key') } }
      await school.client.request('POST /group/backup', backup)
      await family.client.request('POST /restart')
      await school.client.request('POST /group/restore', backup)

      cpSync(await receivePrivately(family, 'secret.txt'), path('Notes/copy.txt'))
      await write('Notes/new.txt')

      await school.expect('Notes', ['new.txt', 'old.txt'])
      assert.equal(existsSync(join(school.data, 'private.db')), false)
    })

    it("lets a share include only its own node's received files", async () => {
      await school.share(world.folder('Notes'), { includeReceived: true })
      await receivePrivately(family, 'secret.txt', path('Notes'))
      await receivePrivately(school, 'sheet.txt', path('Notes'))

      await school.expect('Notes', ['sheet.txt'])
    })

    it('releases with `withPrivate` only the files that a new share contains', async () => {
      const secret = await receivePrivately(family, 'secret.txt')
      await receivePrivately(family, 'chosen.txt', world.folder('Notes'))
      await school.share(path('Notes'), { withPrivate: true })
      await school.expect('Notes', ['chosen.txt'])

      renameSync(secret, path('Notes/secret.txt'))
      await write('Notes/new.txt')
      await school.expect('Notes', ['chosen.txt', 'new.txt'])
      await world.restart()
      await school.expect('Notes', ['chosen.txt', 'new.txt'])
    })

    it("lets an inbox pass on its hand-ins, but not the other group's private download", async () => {
      const { id } = await school.client.request('POST /group/folders', {
        body: { name: 'Essays', inbox: true }
      })
      const [{ founder }, inbox] = [school, join(school.downloads, 'Essays')]
      await eventually(() => founder.groupFolders.join(id), WITHIN)
      await write('class-founder/downloads/Essays/class-founder/essay.txt')
      await school.share(inbox, { to: [founder.peerId], includeReceived: true })
      await eventually(() => existsSync(join(inbox, 'class-founder/essay.txt')), WITHIN)

      renameSync(await receivePrivately(family, 'secret.txt'), join(inbox, 'class-founder/secret.txt'))
      await eventually(async () => {
        const { errors = [], files } = (await school.scan()).find(({ hasHandIns }) => hasHandIns) ?? {}
        assert.deepEqual([files, errors.map(({ path }) => path)], [1, ['class-founder/secret.txt']])
      }, WITHIN)
    })

    it('each node confirms alone after it is lost', async () => {
      await shareOneFolderEach()
      await world.restart(() => rmSync(ledger()))
      await Promise.all([write('Pictures/new.txt'), write('Notes/new.txt')])

      await school.confirm()
      await school.expect('Notes', ['new.txt', 'old.txt'])
      await world.restart()
      await family.expect('Pictures', ['old.txt'])

      await family.confirm()
      await family.expect('Pictures', ['new.txt', 'old.txt'])
    })

    const losses: Record<string, () => unknown> = {
      lost: () => rmSync(ledger()),
      'replaced by an older one': () => cpSync(path('older.db'), ledger()),
      'found damaged': () => writeFileSync(`${ledger()}.corrupt-1`, ''),
      'copied with the data folder': () => {
        renameSync(family.data, path('original'))
        cpSync(path('original'), family.data, { recursive: true })
      },
      'restored while no node ran': async () => {
        const store = createPrivacyLedgerStore(family.data, () => {})
        await store.open()
        store.setGap('restored')
        await store.close()
      }
    }
    for (const [how, lose] of Object.entries(losses))
      it(`stays in doubt for a group node if it was ${how}, and then confirmed by an older release`, async () => {
        await shareOneFolderEach()
        await world.restart(() => cpSync(ledger(), path('older.db')))
        await receivePrivately(family, 'secret.txt')

        await world.restart(async () => {
          await lose()
          await confirmWithOlderRelease(how === 'replaced by an older one')
          await write('Notes/new.txt')
        })
        await school.expect('Notes', ['old.txt'])

        await school.confirm()
        await world.restart()
        await school.expect('Notes', ['new.txt', 'old.txt'])
      })
  })

  describe("leave out each other's", () => {
    it('downloads folder, in a share, a preview and a send, but not a copy', async () => {
      await Promise.all([write('Downloads/p2pnode/album.txt'), write('Downloads/own.txt')])
      const previewed = school.client.events('POST /shares/preview', { body: { path: path('Downloads') } })
      assert.partialDeepStrictEqual((await Array.fromAsync(previewed)).at(-1), { files: 1, refused: 1 })
      for await (const event of school.client.events('POST /sends', {
        body: { paths: [path('Downloads')] }
      })) {
        assert.match(JSON.stringify(event), /other-group-folder/)
        break
      }

      await school.share(path('Downloads'))
      cpSync(path('Downloads/p2pnode/album.txt'), path('Downloads/copy.txt'))
      await school.expect('Downloads', ['copy.txt', 'own.txt'])

      const [error] = (await school.scan()).flatMap(({ errors }) => errors)
      assert.partialDeepStrictEqual(error, { path: 'p2pnode', reason: 'other-group-folder' })
      assert.match(error?.message ?? '', /the group family/)
    })

    it('followed folder, from when it is followed, and after it has moved', async () => {
      await Promise.all([write('theirs/Album/beach.txt'), write('Notes/own.txt')])
      await family.founder.share(path('theirs/Album'))
      await family.founder.scan()
      await school.share(path('Notes'))

      const body = { target: `${family.founder.peerId}/Album`, output: path('Notes/Album') }
      const follow = await eventually(() => family.client.request('POST /follows', { body }), WITHIN)
      await eventually(() => existsSync(join(follow.path, 'beach.txt')), WITHIN)
      await school.expect('Notes', ['own.txt'])

      await family.client.request('DELETE /follows/:id', { params: { id: follow.id } })
      await world.restart(() => renameSync(follow.path, path('Notes/Renamed')))
      await school.expect('Notes', ['own.txt'])
    })

    it('new downloads folder, even if it was shared before', async () => {
      await Promise.all([write('Pictures/own.txt'), write('Pictures/Class/sheet.txt')])
      await family.share(path('Pictures'))
      await family.expect('Pictures', ['Class/sheet.txt', 'own.txt'])

      await school.client.request('PUT /settings/:name', {
        params: { name: 'downloads' },
        body: { value: path('Pictures/Class') }
      })
      await family.expect('Pictures', ['own.txt'])
      await school.client.request('PUT /settings/:name', {
        params: { name: 'downloads' },
        body: { value: path('Pictures') }
      })
      await family.expect('Pictures', [])
    })

    it('folders after that group is left, also in a node that runs alone', async () => {
      await Promise.all([
        write('Home/Marks/marks.txt'),
        write('Home/own.txt'),
        write('Downloads/p2pnode-class/a.txt')
      ])
      await school.share(path('Home/Marks'), { to: [school.founder.peerId] })
      await school.client.request('POST /group/leave', { body: { force: true } })

      await world.restart(async () => {
        const alone = await world.net.join('ana', { downloads: family.downloads }, [])
        await Promise.all([alone.share(path('Home')), alone.share(path('Downloads'))])
        assert.deepEqual((await alone.scan()).map(({ files }) => files).sort(), [0, 1])
        await alone.kill()
      }, [family])
      await family.expect('Home', ['own.txt'])
    })

    for (const list of ['shares.json', 'follows.json', 'group-folders.json', 'settings.json'])
      it(`folders, and every new file until confirmed, if ${list} is damaged`, async () => {
        await shareOneFolderEach()
        await world.restart(() => {
          writeFileSync(join(school.data, list), '{')
          writeFileSync(join(school.data, 'group.json'), '{')
        }, [family])
        await write('Pictures/new.txt')

        await family.expect('Pictures', ['old.txt'])
        const { warningDetails } = await family.client.request('GET /status')
        assert.partialDeepStrictEqual(warningDetails, [{ reason: 'other-group-unreadable' }])

        await family.confirm()
        await family.expect('Pictures', ['new.txt', 'old.txt'])
        if (list !== 'settings.json')
          assert.deepEqual(
            readdirSync(school.data).filter(name => name.includes('corrupt')),
            []
          )
      })

    it('folders, but nothing else, if only its group file is damaged', async () => {
      await shareOneFolderEach()
      await world.restart(() => writeFileSync(join(school.data, 'group.json'), '{'), [family])
      await write('Pictures/new.txt')

      await family.expect('Pictures', ['new.txt', 'old.txt'])
    })
  })

  describe('never overlap a restricted share', () => {
    it('by sharing, changing an audience or moving a share, in either order', async () => {
      const to = [family.founder.peerId]
      await family.share(world.folder('Home/Health'), { to })
      await school.share(world.folder('Notes'))
      const nested = await family.share(world.folder('Notes/Both'))
      const restricted = await family.share(world.folder('Letters'), { to })
      const open = await school.share(world.folder('Sheets'))
      await family.share(path('Sheets'))

      const requests = [
        () => school.share(path('Home')),
        () => school.share(path('Home/Health')),
        () => school.share(world.folder('Home/Health/2020')),
        () => school.share(world.folder('Downloads/p2pnode/Album')),
        () => family.share(world.folder('Notes/Doctor'), { to }),
        () => family.client.request('PATCH /shares/:id', { params: nested, body: { to } }),
        () => school.client.request('PATCH /shares/:id', { params: open, body: { to: 'lan' } }),
        () =>
          family.client.request('POST /shares/:id/move', {
            params: restricted,
            body: { path: path('Notes/Doctor') }
          }),
        () => school.client.request('POST /shares/:id/move', { params: open, body: { path: path('Home') } })
      ]
      for (const request of requests)
        assert.equal(await reasonOfRefusal(request()), 'overlaps-other-group', String(request))
    })

    it('by restoring a backup', async () => {
      await write('Home/Marks/marks.txt')
      const { id } = await school.share(path('Home/Marks'), { to: [school.founder.peerId] })
      const backup = join(world.folder('stick'), 'class.key')
      await school.client.request('POST /group/backup', { body: { path: backup } })
      await family.share(world.folder('Pictures'))

      const moved = [{ from: path('Home/Marks'), to: world.folder('Pictures/Marks') }]
      const restored = await school.client.request('POST /group/restore', { body: { path: backup, moved } })
      assert.deepEqual(restored.skippedShares, [path('Pictures/Marks')], id)

      const inOtherShare = { body: { path: path('Pictures/class.key') } }
      await assert.rejects(school.client.request('POST /group/backup', inOtherShare), /inside the share/)
    })

    for (const place of ['Downloads/p2pnode-class/Essays', 'Downloads/Essays'])
      it(`but hand in from ${place} while the other group shares Downloads`, async () => {
        await write('Downloads/own.txt')
        await family.share(path('Downloads'))
        const inbox = await school.founder.groupFolders.create('Essays', { inbox: true })

        const request = { params: { id: inbox.id }, body: { output: path(place) } }
        await eventually(() => school.client.request('POST /group/folders/:id/join', request), WITHIN)
        await write(`${place}/ana/essay.txt`)

        await eventually(() => existsSync(path('class-founder/downloads/Essays/ana/essay.txt')), WITHIN)
        await family.expect('Downloads', ['own.txt'])
      })
  })
})
