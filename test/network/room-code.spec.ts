import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import type { RunningNode } from '../../src/daemon.ts'
import type { RoomEvent } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { parseReceivedInvitation } from '../../src/typed/invitation-text.ts'
import { LocalNodes } from './local-nodes.ts'

/** Starts a founder with an open room code, and students in the open network. */
async function classroom(net: LocalNodes, size: number) {
  // Virtual time has no mDNS, so a large room needs the DHT to find the sender's address.
  const network = { dial: true, dht: size > 3 }
  const hub = await net.start('hub', [], network)
  const options = { bootstrap: hub.node.status().addresses.slice(0, 1), ...network }
  const teacher = await net.start('teacher', [], options)
  await teacher.node.group.create('class')
  const students: RunningNode[] = []
  for (let i = 0; i < size; i++) students.push(await net.start(`student${i}`, [], options))

  const events: RoomEvent[] = []
  const stopping = new AbortController()
  const watch = async (): Promise<void> => {
    for await (const event of teacher.node.inviteRoom({ signal: stopping.signal })) events.push(event)
  }
  const ended = watch().catch((error: Error) => error)
  await eventually(() => events.length > 0)
  const { code } = events[0] as Extract<RoomEvent, { type: 'code' }>
  const joined = (): string[] => {
    const last = events.at(-1)
    return last?.type === 'progress' ? last.devices.flatMap(each => (each.hasJoined ? each.label : [])) : []
  }
  return { teacher, students, code, events, ended, joined, stop: () => stopping.abort() }
}

async function invitationBy({ node }: RunningNode, target: string): Promise<string> {
  const content = await node.openContent({ target }, { signal: new AbortController().signal })
  return await text(content.read()).finally(() => content.close())
}

describe('a room code', () => {
  it('is refused at once by a member, and admits a removed member again', async () => {
    await using net = await LocalNodes.inMemory()
    const hub = await net.join('hub', { dial: true })
    const options = { bootstrap: [hub.address], dial: true }
    const [teacher, ben] = [await net.start('teacher', [], options), await net.join('ben', options)]
    await teacher.node.group.create('class')
    await ben.cli('group', 'join', (await teacher.node.group.invite('ben')).link)

    const refused = await ben.cli('group', 'join', '4821-apricot-fox-violin')
    assert.match(refused.err, /already in the group class; to be in both groups/)

    await teacher.node.group.remove('ben')
    await eventually(async () => (await ben.status()).group?.isRemoved === true)
    const stopping = new AbortController()
    using _stop = { [Symbol.dispose]: () => stopping.abort() }
    const events = teacher.node.inviteRoom({ signal: stopping.signal })[Symbol.asyncIterator]()
    const { code } = (await events.next()).value as Extract<RoomEvent, { type: 'code' }>
    void Array.fromAsync({ [Symbol.asyncIterator]: () => events }).catch(() => undefined)
    const joined = await ben.cli('group', 'join', code)

    assert.deepEqual([joined.code, (await ben.status()).group?.isRemoved], [0, false], joined.err)
  })

  it('is recognizable from its invitation, and can be used again', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { students, code } = await classroom(net, 1)
    const student = students[0] as RunningNode

    const first = await invitationBy(student, code)
    assert.equal(parseReceivedInvitation(first).isSpent, false)
    assert.equal(await invitationBy(student, code), first)
  })

  for (const size of [3, 30])
    it(`admits ${size} devices within a minute, each with its own invitation${size > 3 ? ' @long' : ''}`, async function () {
      this.timeout(600_000)
      await using net = await LocalNodes.inVirtualTime()
      const { teacher, students, code, joined } = await classroom(net, size)

      const startedAt = Date.now()
      await Promise.all(
        students.map(async each => await each.node.group.join(await invitationBy(each, code)))
      )
      await eventually(() => joined().length === size)

      assert.ok(Date.now() - startedAt < 60_000, `${Date.now() - startedAt} ms`)
      const labels = students.map(({ peerId }, i) => `student${i}~${peerId.slice(-4)}`)
      assert.deepEqual(joined().sort(), labels.sort())
      const members = await teacher.node.group.members()
      assert.deepEqual(
        members.map(({ devices }) => devices.length),
        Array(size + 1).fill(1)
      )
    })

  it('repeats an invitation, and ends at a removal, which affects no other device', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { teacher, students, code, events, ended, joined } = await classroom(net, 3)
    const [ana, ben, late] = students as [RunningNode, RunningNode, RunningNode]

    await assert.rejects(
      Array.fromAsync(ana.node.get({ target: code }, { signal: new AbortController().signal })),
      { reason: 'invitation-code' }
    )
    const link = await invitationBy(ana, code)
    await delay(5_000)
    assert.equal(await invitationBy(ana, code), link)
    assert.deepEqual(
      [(await teacher.node.group.members()).length, joined(), ana.node.downloads()],
      [2, [], []]
    )

    await ana.node.group.join(link)
    await ben.node.group.join(await invitationBy(ben, code))
    await teacher.node.group.remove(ana.peerId)
    await ended

    assert.partialDeepStrictEqual(events.at(-1), { type: 'done', reason: 'removal' })
    await assert.rejects(invitationBy(late, code), { code: 'no-source' })
    await assert.rejects(late.node.group.join(link), /revoked/)
    assert.deepEqual(
      teacher.node.peers().map(({ peerId }) => peerId),
      [ben.peerId]
    )
  })

  it('ends when its caller stops', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { students, code, ended, stop } = await classroom(net, 1)

    stop()
    await ended

    await assert.rejects(invitationBy(students[0] as RunningNode, code), { code: 'no-source' })
  })

  it('ends after five wrong attempts', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { teacher, students, code, ended } = await classroom(net, 1)
    const wrong = code.replace(/\w+$/, word => (word === 'violin' ? 'fox' : 'violin'))

    for (let i = 0; i < 5; i++) await assert.rejects(invitationBy(students[0] as RunningNode, wrong))

    assert.match(String(await ended), /5 wrong codes/)
    assert.equal((await teacher.node.group.members()).length, 1)
  })

  it('is refused outside a group', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { node } = await net.start('ana')

    await assert.rejects(
      Array.fromAsync(node.inviteRoom({ signal: new AbortController().signal })),
      /not in a group/
    )
  })
})
