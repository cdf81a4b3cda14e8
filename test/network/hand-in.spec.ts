/**
 * What a member of an inbox is told about its hand-in.
 */
import assert from 'node:assert/strict'
import { rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { mock } from 'node:test'
import { FollowClient } from '../../src/adapters/libp2p/follow/follow-streams.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeFiles } from '../support/page-samples.ts'
import { LocalNodes } from './local-nodes.ts'

const within = { within: 30_000 }

async function classroom(net: LocalNodes) {
  const teacher = await net.start('teacher')
  await teacher.node.group.create('Class')
  const { link } = await teacher.node.group.invite('pupil')
  const pupil = await net.start('pupil', [], { dial: true, join: link })
  // The backup must have the pupil's address.
  await eventually(
    async () => (await teacher.node.group.members()).every(({ devices }) => devices.length > 0),
    within
  )
  const backup = join(net.folder, 'backup')
  await teacher.node.group.backup(backup)

  const { id } = await teacher.node.groupFolders.create('Homework', { inbox: true })
  const { own } = await eventually(() => pupil.node.groupFolders.join(id), within)
  const inbox = async () => (await pupil.node.groupFolders.list())[0]!
  const shows = (state: string) =>
    eventually(async () => assert.deepEqual((await inbox()).handIns, [{ path: 'main.py', state }]), within)
  const write = (...paths: string[]) =>
    writeFiles(own!.path, Object.fromEntries(paths.map(path => [path, path])))
  return { teacher, backup, own: own!.path, inbox, shows, write }
}

describe('a hand-in', function () {
  this.timeout(90_000)
  afterEach(() => mock.restoreAll())

  it('lists what it leaves out, with a folder as one item and without litter', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { own, inbox, shows, write } = await classroom(net)
    await writeFiles(own, { '.p2pignore': 'node_modules/' })
    await write('main.py', '.gitignore', '.github/a.yml', '.github/b.yml', 'src/solution.tmp')
    await write('node_modules/a/index.js', '.DS_Store', 'src/Thumbs.db', 'desktop.ini', '._main.py')
    await write('~$essay.docx', '.~lock.essay.odt#', '.main.py.swp', '.p2pnode-trash/1/old.py')
    await symlink('nowhere', join(own, 'data'))

    await shows('received')

    const { items = [], total } = (await inbox()).leftOut ?? {}
    assert.deepEqual(
      items.map(({ path, rule }) => `${path}: ${rule}`),
      [
        '.github: hidden',
        '.gitignore: hidden',
        'data: a broken link',
        'node_modules: in .p2pignore',
        'src/solution.tmp: temporary'
      ]
    )
    assert.equal(total, 5)
  })

  it('keeps that list current and bounded, while the creator is offline and nothing is handed in', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { teacher, own, inbox, write } = await classroom(net)
    await teacher.stop()
    const counts = (expected: Array<number | undefined>) =>
      eventually(async () => {
        const { handIns, leftOut } = await inbox()
        assert.deepEqual([handIns?.length, leftOut?.items.length, leftOut?.total], expected)
      }, within)

    await write('.bashrc')
    await counts([0, 1, 1])
    await rm(join(own, '.bashrc'))
    await counts([0, undefined, undefined])
    await write(...Array.from({ length: 101 }, (_, i) => `${i}.tmp`))
    await counts([0, 100, 101])
  })

  it('is no longer shown as received after the creator lost it, even if the first reports fail', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { teacher, backup, shows, write } = await classroom(net)
    await write('main.py')
    await shows('received')
    await teacher.stop()

    const { request } = FollowClient.prototype
    let failures = 4
    mock.method(
      FollowClient.prototype,
      'request',
      function (this: FollowClient, ...args: Parameters<typeof request>) {
        const fails = args[1].stored?.length === 0 && failures-- > 0
        return fails ? Promise.reject(new Error('the stream was reset')) : request.apply(this, args)
      }
    )
    await (await net.start('new', [], { dial: true })).node.group.restore(backup)

    await shows('waiting')
  })
})
