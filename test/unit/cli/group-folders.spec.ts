import assert from 'node:assert/strict'
import { aFollow } from '../../support/api-samples.ts'
import { startCliNode } from '../../support/cli-node.ts'
import { fakeGroupFolders } from '../../support/fake-group.ts'
import { FakeNode } from '../../support/fake-node.ts'

describe('group folder ls', () => {
  it("shows each member's state and the unshared files with a command to fix them, and escapes control characters in names", async () => {
    const folder = await fakeGroupFolders.join('Holiday')
    const member = (nickname: string, given: object) =>
      ({
        peerId: 'peer',
        nickname,
        state: 'joined',
        path: `/downloads/Holiday/${nickname}`,
        follow: null,
        ...given
      }) as const
    const members = [
      member('ben', {
        follow: aFollow({ state: 'waiting', obstacle: 'unavailable', asOf: null, pending: null })
      }),
      member('carla', { state: 'removed' }),
      member('dan', { problem: { message: 'the disk is full' } })
    ]
    const handIns = [
      { path: 'my sheet.txt', state: 'withheld', message: 'p2pnode share --with-private PATH' },
      { path: 'poem.txt', state: 'waiting' },
      { path: 'essay.txt', state: 'received' }
    ]
    const list = async () => [
      { ...folder, members, strays: ['/downloads/Holiday/top.jpg'], handIns },
      {
        ...folder,
        id: 'f'.repeat(32),
        name: 'Essays\x1b[2J',
        isInbox: true,
        isJoined: false,
        path: null,
        own: null
      }
    ]
    await using cli = await startCliNode(
      Object.assign(new FakeNode(), { groupFolders: { ...fakeGroupFolders, list } })
    )
    const { code, out } = await cli.command('group folder ls')
    assert.equal(code, 0)
    assert.match(
      out,
      /ben\/ from ben\S*: no files yet\n.*carla\S*: this member was removed; the files are kept\n.*waiting: the disk is full/
    )
    assert.match(out, /not shared: \S+top\.jpg\n.*p2pnode group folder move 01234567\n/)
    assert.match(out, /an inbox of ana.*\n {2}not joined; to join it: p2pnode group folder join f{8}\n$/)
    assert.match(out, /received 1 of 3 files\n +not handed in: .*--with-private ['"].+my sheet.txt['"]\n/)
    assert.match(out, /not yet received: poem.txt\n +received: essay.txt/)
    assert.ok(!out.includes('\x1b'))
  })

  it("shows an inbox's creator what each member has handed in and withdrawn, and tells members that deleting takes nothing back", async () => {
    const inbox = { ...(await fakeGroupFolders.join('Essays')), isInbox: true }
    const files = [
      { path: 'draft.txt', size: 1, state: 'withdrawn' },
      { path: 'essay.txt', size: 1, state: 'received' }
    ]
    const received = { files, total: 5, withdrawn: 1, lastAt: new Date(2026, 2, 1, 9, 30).getTime() }
    const ben = {
      peerId: 'peer',
      nickname: 'ben',
      state: 'left',
      path: '/Essays/ben',
      follow: null,
      received
    }
    const list = async () => [inbox, { ...inbox, own: null, members: [ben] }]
    await using cli = await startCliNode(
      Object.assign(new FakeNode(), { groupFolders: { ...fakeGroupFolders, list } })
    )

    const { out } = await cli.command('group folder ls')

    assert.match(out, /receives them, and keeps them even if you delete them/)
    assert.match(
      out,
      /4 files handed in, and 1 withdrawn by the member but kept here; the last one arrived 2026-03-01 09:30/
    )
    assert.match(out, /withdrawn: draft.txt\n +received: essay.txt\n +and 3 more/)
  })

  it('shows what a hand-in leaves out, and a member who withdrew everything', async () => {
    const inbox = { ...(await fakeGroupFolders.join('Essays')), isInbox: true }
    const items = [{ path: '.git\x1b', message: 'ignored (hidden)', reason: 'ignored', rule: 'hidden' }]
    const received = { files: [], total: 2, withdrawn: 2, lastAt: null }
    const ben = { peerId: 'peer', nickname: 'ben', state: 'left', path: '/ben', follow: null, received }
    const list = async () => [
      { ...inbox, handIns: [], leftOut: { items, total: 101 } },
      { ...inbox, own: null, members: [ben] }
    ]
    await using cli = await startCliNode(
      Object.assign(new FakeNode(), { groupFolders: { ...fakeGroupFolders, list } })
    )

    const { out } = await cli.command('group folder ls')

    assert.match(out, /received 0 of 0 files; 101 items left out\n +left out: \.git\S+ \(hidden\)\n/)
    assert.match(out, /and 100 more.*\n.*zip file/)
    assert.match(out, /the member withdrew everything; 2 files kept here/)
    assert.ok(!out.includes('\x1b'))
  })
})
