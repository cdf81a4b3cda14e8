import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { inLanguage } from '../../../src/cli/language/language.ts'
import { roomInvitationText } from '../../../src/typed/invitation-text.ts'
import { aTerminal } from '../../support/cli-context.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'
import { fakeGroup } from '../../support/fake-group.ts'

describe('the `group` command', () => {
  let cli: CliNode
  before(async () => {
    cli = await startCliNode()
  })
  after(() => cli[Symbol.asyncDispose]())

  it('does not echo an invitation that was passed as the wrong argument', async () => {
    // Base64url text can contain two hyphens, like the start of an option.
    const secret = `${'Zq7_kW-x'.repeat(20)}--${'pB4-9nJr'.repeat(20)}`
    const lines = [
      'LINK',
      'help LINK',
      'group LINK',
      'group remove x LINK',
      'status --LINK',
      'search x --timeout LINK',
      'start --listen LINK',
      'start --config LINK'
    ]
    for (const line of lines)
      for (const flag of ['--quiet', '--json', '--verbose']) {
        const { code, out, err } = await cli.command(
          `${flag} ${line.replace('LINK', `p2pnode-group:${secret}`)}`
        )
        assert.notEqual(code, 0, line)
        assert.ok(
          !(out + err).includes(secret.slice(0, 8)) && !(out + err).includes(secret.slice(-8)),
          out + err
        )
      }
  })

  it('reports that a member was already removed', async () => {
    const member = await cli.node.group.remove('ana')
    await using again = await startCliNode()
    Object.assign(again.node, {
      group: { ...fakeGroup, remove: async () => ({ ...member, wasRemoved: true }) }
    })
    const { code, out } = await again.command('group remove ana')
    assert.deepEqual([code, out], [0, 'ana was already removed\n'])
  })

  it("reports when `group join` has replaced this node's earlier invitation", async () => {
    await using again = await startCliNode()
    assert.doesNotMatch((await again.command('group join LINK')).err, /replaced/)
    const joined = { ...(await fakeGroup.join('')), replacedInvitation: true }
    Object.assign(again.node, { group: { ...fakeGroup, join: async () => joined } })
    assert.match((await again.command('group join LINK')).err, /replaced this node's earlier invitation/)
  })

  it("reports, when it removes a member, how many devices this node has seen using that member's invitation", async () => {
    await using again = await startCliNode()
    assert.match((await again.command('group remove ana')).err, /not seen any device with that invitation/)
    const devices = ['a', 'b'].map(peerId => ({ peerId, nickname: null, isConnected: false }))
    const member = { ...(await fakeGroup.remove('ana')), devices }
    Object.assign(again.node, { group: { ...fakeGroup, remove: async () => member } })
    assert.match((await again.command('group remove ana')).err, /seen 2 devices with that invitation/)
  })

  it("reports how many members confirmed a member's removal, and names the files whose last replica the removed member stored", async () => {
    await using again = await startCliNode()
    const lastCopies = [{ cid: 'c', name: 'will.txt', hasOriginal: false }]
    const remove = async (label: string, { force = false }) => ({
      ...(await fakeGroup.remove(label)),
      confirmations: { confirmed: force ? 0 : 2, members: 3 },
      lastCopies: force ? lastCopies : []
    })
    Object.assign(again.node, { group: { ...fakeGroup, remove } })
    assert.match((await again.command('group remove ana')).err, /2 of 3 other members confirmed/)
    assert.match(
      (await again.command('group remove ana --force')).err,
      /0 of 3 .* may still admit ana.*last copy of will.txt/s
    )
  })

  it('names the other devices of an invitation before it removes one of them, and asks only in a terminal', async () => {
    await using again = await startCliNode()
    const devices = ['ana', 'ben'].map(nickname => ({
      peerId: `id-${nickname}1`,
      nickname,
      isConnected: true,
      isOnline: true
    }))
    const member = { id: 'invitation', label: 'class', isRemoved: false, devices }
    let removals = 0
    const remove = async () => {
      removals++
      return member
    }
    Object.assign(again.node, { group: { ...fakeGroup, members: async () => [member], remove } })

    const declined = await again.command('group remove ben~ben1', aTerminal('n'))
    assert.deepEqual([declined.code === 0, removals], [false, 0])

    await again.command('group remove ben~ben1', aTerminal('y'))
    await again.command('group remove ben~ben1 --yes', aTerminal('n'))
    await again.command('group remove class', aTerminal('n'))
    assert.match((await again.command('group remove ben~ben1')).err, /also removes .*: ana~ana1\n/)
    assert.equal(removals, 4)
  })

  it('prints the command for a room, the devices that have joined, and why the code ended', async () => {
    const { code, out, err } = await cli.command('group invite --room')

    assert.deepEqual([code, out], [0, 'p2pnode group join 4821-apricot-fox-violin\n'])
    assert.match(
      err,
      /joined\nana~7f3k has joined \(1\)\nthe code has expired because a member was removed\n$/
    )
    for (const line of ['group invite', 'group invite ana --room'])
      assert.equal((await cli.command(line)).code, 2)
  })

  it('asks in a terminal before it joins by code', async () => {
    await using again = await startCliNode()
    let text = 'LINK'
    const openContent = async () => ({
      cid: 'c',
      name: 'link',
      size: text.length,
      mime: '',
      read: () => Readable.from([Buffer.from(text)]),
      close() {}
    })
    Object.assign(again.node, { openContent })
    const joinWith = async (answer: string): Promise<{ out: string; err: string }> => {
      const terminal = aTerminal(answer)
      let err = ''
      Object.assign(terminal.stderr, { write: (chunk: string) => (err += chunk) })
      const { out } = await again.command('group join 4821-apricot-fox-violin', terminal)
      return { out, err }
    }

    const declined = await joinWith('n')
    assert.equal(declined.out, '')
    assert.match(declined.err, /one-time code is used up; to join, ask for a new one/)

    text = roomInvitationText('LINK')
    assert.match((await joinWith('n')).err, /nothing was changed/)
    assert.equal((await joinWith('y')).out, 'joined the group family\n')
  })

  it('warns that a backup is unencrypted and omits some data, and lists the shares that a restore skipped', async () => {
    await using again = await startCliNode()
    assert.match((await again.command('group backup family.key')).err, /not encrypted.*does not contain/s)
    const shares = [{ name: 'Photos', path: 'Photos', to: 'all', isMissing: true }]
    const restored = { ...(await fakeGroup.restore('')), shares, skippedShares: ['Music'] }
    Object.assign(again.node, { group: { restore: async () => restored } })
    assert.match((await again.command('group restore x')).err, /Photos is not on this.*Music was not shared/s)
    assert.match((await again.command('group restore x --moved y')).err, /must be OLD=NEW/)
  })

  for (const line of ['create family', 'join LINK', 'leave'])
    it(`warns that an interrupted ${line} may still complete`, async () => {
      await using again = await startCliNode()
      const interrupt = new AbortController()
      const ended = Promise.withResolvers<void>()
      const slow = async () => {
        interrupt.abort()
        await ended.promise
        return await fakeGroup.join('')
      }
      Object.assign(again.node, { group: { ...fakeGroup, create: slow, join: slow, leave: slow } })
      const { code, err } = await again.command(`group ${line}`, { signal: interrupt.signal })
      ended.resolve()
      assert.equal(code, 130)
      assert.match(err, /may still complete .*: p2pnode group\n/)
    })

  it('prints Spanish when that language is selected', async () => {
    const { out, err } = await inLanguage('es', () => cli.command('group create family'))
    assert.match(out, /^se creó el grupo family/)
    assert.match(err, /invita a alguien/)
    assert.match((await inLanguage('es', () => cli.command('group members'))).out, /INVITACIÓN.*\n.*miembro/)
  })
})
