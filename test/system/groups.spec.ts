import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setImmediate as turn } from 'node:timers/promises'
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { GroupStorage } from '../../src/daemon/core/group-storage.ts'
import { createNode } from '../../src/index.ts'
import { eventually, type TestNode, Testnet } from '../../src/testnet/index.ts'
import { formatInvitation, parseInvitation } from '../../src/wire/group-message.ts'
import { LocalNodes } from '../network/local-nodes.ts'

const TCP = { listen: ['/ip4/127.0.0.1/tcp/0'] }

/** Node 0 is the founder, and the next `members` nodes join as `m1`, `m2`, … */
async function startGroup(nodes: number, members: number, node: object = {}): Promise<Testnet> {
  return await Testnet.start({ nodes, topology: () => [], node }, async net => {
    await net.node(0).group.create('family')
    for (let index = 1; index <= members; index++) {
      const { link } = await net.node(0).group.invite(`m${index}`)
      assert.equal((await net.node(index).group.join(link)).isReached, true)
    }
  })
}

async function shareText(node: TestNode, name: string, text = name): Promise<{ path: string; cid: string }> {
  const path = join(node.folder, name)
  await writeFile(path, text)
  await node.share(path)
  return { path, cid: (await eventually(() => node.link(path))).cid }
}

async function finds(node: TestNode, text: string): Promise<boolean> {
  return (await node.search({ text, timeoutMs: 300 })).hits.length > 0
}

describe('a node in a group', () => {
  for (const [transport, options] of [
    ['memory', {}],
    ['TCP', TCP]
  ] as const)
    it(`lets members search, download files and sum stored values over ${transport}, and refuses connections from non-members`, async () => {
      await using net = await startGroup(3, 1, options)
      const [founder, member, outsider] = [net.node(0), net.node(1), net.node(2)]
      const { cid } = await shareText(founder, 'holiday.txt', 'x'.repeat(3_000_000))
      await eventually(() => finds(member, 'holiday'))
      assert.equal((await readFile((await member.get({ target: cid })).path)).length, 3_000_000)
      await founder.addValues('age', ['40'])
      await member.addValues('age', ['2'])
      assert.match(JSON.stringify(await member.aggregate({ op: 'sum', name: 'age' })), /"42"/)
      const members = await founder.group.members()
      assert.deepEqual(
        members.map(({ label, devices }) => [label, devices.map(({ peerId }) => peerId)]),
        [
          ['founder', [founder.peerId]],
          ['m1', [member.peerId]]
        ]
      )
      await assert.rejects(member.group.invite('x'), /only the founder/)
      await assert.rejects(outsider.connect(founder.address), /it is in a private group/)
      await assert.rejects(founder.connect(outsider.address), /it is in the open network/)
      await outsider.group.create('others')
      await assert.rejects(outsider.connect(founder.address), /another group/)
      await assert.rejects(outsider.group.join((await founder.group.invite('x')).link), /for another group/)
      assert.deepEqual(await outsider.peers(), [])
    })

  it('refuses to share or search while the node switches networks', async () => {
    await using net = await startGroup(2, 0)
    const node = net.node(1)
    const path = join(node.folder, 'for the family.txt')
    await writeFile(path, 'secret')
    const { link } = await net.node(0).group.invite('m1')
    const isIn = async () => Boolean((await node.status()).group)
    for (const change of [
      () => node.group.join(`${link}\nthis link is a secret`),
      () => node.group.leave()
    ]) {
      const wasIn = await isIn()
      const changed = change()
      do {
        const refusal = { code: 'conflict', message: /switching networks/ }
        await Promise.all(
          [node.share(path), node.search('family')].map(call => assert.rejects(call, refusal))
        )
        await turn()
      } while ((await isIn()) === wasIn)
      await changed
      assert.deepEqual(await node.shares(), [])
    }
    await assert.rejects(node.group.leave(), /not in a group/)
    await node.share(path)
  })

  it('refuses a share request if that request and a network switch are both waiting for a restart to finish', async () => {
    await using net = await Testnet.start({ nodes: 1 })
    const { folder } = net.node(0)
    const [data, downloads, path] = [join(folder, 'own'), join(folder, 'got'), join(folder, 'secret.txt')]
    await writeFile(path, 'secret')
    await using running = await createNode({ data, downloads, lan: false, listen: '127.0.0.1:0' })
    const { node } = running
    await Promise.all([
      node.restart(),
      node.group.create('family'),
      assert.rejects(node.share(path), /switching networks/)
    ])
  })

  it('extracts an invitation from a message, and refuses to search for an invitation', async () => {
    await using net = await startGroup(2, 0)
    const { link } = await net.node(0).group.invite('m1')
    const quoted = link.replace(/.{60}/g, '$&\r\n> ')
    const broken = link.replace('-', '-\n')
    for (const text of [`Hi Ana,\n${link}\nlove, Mum`, `<${link}>`, `> ${quoted}\nthanks`, broken])
      assert.equal((await net.node(1).group.preview(text)).name, 'family')
    for (const text of [broken, link.slice(link.indexOf(':') + 1)])
      await assert.rejects(net.node(1).search(text), /secret invitation/)
  })

  it('disconnects a removed member from all members, notifies it, and readmits it with a new invitation', async () => {
    await using net = await startGroup(4, 3, TCP)
    const [founder, other, removed, offline] = [net.node(0), net.node(1), net.node(2), net.node(3)]
    await removed.connect(other.address)
    await offline.stop()
    const start = performance.now()
    await founder.group.remove('m2')
    await eventually(async () => {
      for (const node of [founder, other])
        assert.ok((await node.peers()).every(({ peerId }) => peerId !== removed.peerId))
      assert.equal((await removed.status()).group?.isRemoved, true)
    })
    console.log(`      cut off after ${Math.round(performance.now() - start)} ms`)
    assert.match((await removed.status()).warnings.join(), /founder has removed this node/)
    await assert.rejects(removed.connect(other.address), /this node was removed/)

    const { link } = await founder.group.invite('m2')
    await founder.group.remove('m3')
    const back = await net.restart(3)
    await eventually(async () => (await back.status()).group?.isRemoved === true)
    assert.equal((await removed.group.join(link)).isReached, true)
    await other.connect(removed.address)
  })

  it('tells a founder to rejoin with a new invitation before revoking the one in use, and reports the replacement on rejoining', async () => {
    await using net = await startGroup(1, 0)
    const founder = net.node(0)
    const { link } = await founder.group.invite('bea')
    await founder.group.leave()
    assert.equal((await founder.group.join(link)).replacedInvitation, undefined)
    assert.equal((await founder.group.join(link)).replacedInvitation, undefined)
    await assert.rejects(founder.group.remove('bea'), /group invite NEW-LABEL.*group join LINK/)
    const own = await founder.group.invite('me')
    assert.equal((await founder.group.join(own.link)).replacedInvitation, true)
    assert.deepEqual((await founder.group.remove('bea')).devices, [])
    assert.equal((await founder.status()).group?.isRemoved, false)
  })

  it('refuses invalid invitations without changing the data folder, and never uses an invitation as a query', async () => {
    await using net = await startGroup(2, 0)
    const [founder, node] = [net.node(0), net.node(1)]
    const { link } = await founder.group.invite('ana')
    const { link: unused } = await founder.group.invite('bo')
    await assert.rejects(founder.group.invite('ana'), /already has an invitation/)
    await assert.rejects(node.group.join(link.slice(0, -9)), /incomplete or damaged/)
    await assert.rejects(node.group.join('https://example.org'), /not an invitation/)
    for (const request of [
      () => node.search(link),
      () => node.addWant(link),
      () => node.get({ target: link })
    ])
      await assert.rejects(
        request,
        ({ message }: Error) => /secret invitation/.test(message) && !message.includes(link)
      )
    assert.equal((await founder.group.remove('ana')).wasRemoved, false)
    assert.equal((await founder.group.remove('ana')).wasRemoved, true)
    await assert.rejects(node.group.join(link), /revoked this invitation; nothing was changed/)
    assert.equal((await node.status()).group, null)
    await founder.stop()
    const addresses = ['/nonsense', '/ip4/127.0.0.1/tcp/1/p2p/abc', founder.address]
    const odd = formatInvitation({ ...parseInvitation(unused), addresses })
    assert.equal((await node.group.join(odd)).isReached, false)
  })

  it('serves nothing after leaving the group, even with the same --share, and keeps the group key', async () => {
    await using net = await startGroup(2, 0)
    const outsider = net.node(1)
    const folder = join(net.node(0).folder, 'photos')
    await mkdir(folder)
    await writeFile(join(folder, 'private.txt'), 'private')
    let founder = await net.restart(0, { shares: [folder] })
    const { cid } = await eventually(() => founder.link(join(folder, 'private.txt')))
    await founder.addValues('age', ['40'])
    const { link } = await founder.group.invite('spare')
    await assert.rejects(
      founder.get({ target: 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyka', timeoutMs: 50 })
    )
    await founder.group.leave()
    for (const isRestarted of [false, true]) {
      if (isRestarted) founder = await net.restart(0, { shares: [folder] })
      await outsider.connect(founder.address)
      assert.deepEqual(
        [await founder.shares(), await founder.values(), await outsider.browse(founder.peerId)],
        [[], [], []]
      )
      assert.deepEqual(
        (await founder.downloads()).map(({ state }) => state),
        ['paused']
      )
    }
    await assert.rejects(outsider.get({ target: cid, timeoutMs: 300 }))
    assert.match((await founder.status()).warnings.join(), /has left a group/)
    privateKeyFromProtobuf(await readFile(join(founder.folder, 'data', 'key')))
    await founder.share(folder)
    await eventually(() => finds(outsider, 'private'))
    assert.equal((await founder.group.join(link)).isFounder, true)
  })

  it('does not serve a folder synced from a member after leaving the group, and resumes syncing after rejoining', async () => {
    await using net = await startGroup(3, 1)
    const [author, follower, outsider] = [net.node(0), net.node(1), net.node(2)]
    const folder = join(author.folder, 'album')
    await mkdir(folder)
    await writeFile(join(folder, 'one.txt'), 'one')
    await author.share(folder)
    const { link } = await eventually(() => author.link(folder))
    const { path } = await follower.follow({ target: link })
    await eventually(() => readFile(join(path, 'one.txt')))
    await follower.group.leave()
    await outsider.connect(follower.address)
    assert.deepEqual(await outsider.browse(follower.peerId), [])
    await assert.rejects(
      outsider.get({ target: link.replaceAll(author.peerId, follower.peerId), timeoutMs: 300 })
    )
    await writeFile(join(folder, 'two.txt'), 'two')
    await follower.group.join((await author.group.invite('again')).link)
    await eventually(() => readFile(join(path, 'two.txt')))
  })

  it('stores replicas for members, and refuses to leave the group while it has the last replica of a file, unless forced', async () => {
    await using net = await startGroup(2, 1, { pledge: { size: 1_000_000, forAll: false, peers: [] } })
    const [author, holder] = [net.node(0), net.node(1)]
    const path = join(author.folder, 'thesis.txt')
    await writeFile(path, 'thesis')
    assert.equal((await author.put({ path, replicas: 1 })).state, 'safe')
    await author.stop()
    await assert.rejects(holder.group.leave(), {
      code: 'conflict',
      field: 'force',
      message: /last copy of thesis.txt.*--force/
    })
    await holder.group.leave({ force: true })
    assert.deepEqual((await holder.replicas()).replicas, [])
  })

  it('counts the members that have confirmed the removal of another member', async () => {
    await using net = await startGroup(4, 3)
    const { group } = net.node(0)
    await net.node(3).stop()
    assert.deepEqual((await group.remove('m1')).confirmations, { confirmed: 1, members: 2 })
    assert.deepEqual((await group.remove(net.node(2).peerId)).confirmations, { confirmed: 0, members: 1 })
    await net.restart(3)
    await eventually(async () => (await group.members())[2]?.confirmations?.confirmed === 1)
  })

  it('refuses to remove the member that stores the last replica of a file until the user has restored the file', async () => {
    await using nodes = await LocalNodes.inMemory()
    const { node } = await nodes.start('ana', [], { dial: true })
    const ben = await nodes.start('ben', [], { dial: true, pledge: '1MB' })
    await node.group.create('family')
    await ben.node.group.join((await node.group.invite('ben')).link)
    const path = await nodes.write('will.txt', 'my will')
    const { signal } = new AbortController()
    await eventually(async () => {
      const events = await Array.fromAsync(node.replicas.put({ path, replicas: 1 }, { signal }))
      assert.partialDeepStrictEqual(events.at(-1), { state: 'safe' })
    })
    await node.unshare(path)
    await rm(path)
    await assert.rejects(node.group.remove('ben'), {
      field: 'force',
      message: /will.txt.*--restore.*--force/
    })
    await Array.fromAsync(node.replicas.restore({ folder: join(nodes.folder, 'restored') }, { signal }))
    const { lastCopies } = await eventually(() => node.group.remove('ben'))
    assert.partialDeepStrictEqual(lastCopies, [{ name: 'will.txt', hasOriginal: true }])
    assert.partialDeepStrictEqual((await node.replicas.list()).replicas, [{ state: 'short', copies: 0 }])
  })

  it('stops syncing a folder whose author was removed from the group, and resumes when the author rejoins', async () => {
    await using net = await startGroup(2, 1)
    const [founder, author] = [net.node(0), net.node(1)]
    const folder = join(author.folder, 'album')
    await mkdir(folder)
    await writeFile(join(folder, 'one.txt'), 'one')
    await author.share(folder)
    const { path } = await founder.follow({ target: (await eventually(() => author.link(folder))).link })
    await eventually(() => readFile(join(path, 'one.txt')))
    await founder.group.remove('m1')
    assert.partialDeepStrictEqual(await founder.follows(), [{ state: 'paused', obstacle: 'removed' }])
    await writeFile(join(folder, 'two.txt'), 'two')
    await author.group.join((await founder.group.invite('again')).link)
    await eventually(() => readFile(join(path, 'two.txt')))
  })

  it('keeps the data folder locked while it joins or leaves a group', async () => {
    await using net = await startGroup(1, 0)
    const data = join(net.node(0).folder, 'data')
    await assert.rejects(openDataFolder(data), /another node/)
    await net.node(0).stop()
    await (await net.restart(0)).group.leave()
    await assert.rejects(openDataFolder(data), /another node/)
  })

  it('does not start with a damaged or missing group file, and completes an interrupted network switch', async () => {
    await using net = await startGroup(1, 0)
    const data = join(net.node(0).folder, 'data')
    await shareText(net.node(0), 'private.txt')
    await net.node(0).stop()
    const key = await readFile(join(data, 'key'))
    assert.throws(() => privateKeyFromProtobuf(key))
    const file = join(data, 'group.json')
    const text = await readFile(file, 'utf8')
    for (const damaged of [text.slice(0, 100), text.replace(/("membership": ".{60})..../, '$1AAAA')]) {
      await writeFile(file, damaged)
      await assert.rejects(net.restart(0), /group file .* is damaged/)
      assert.equal(await readFile(file, 'utf8'), damaged)
    }
    await rm(file)
    await assert.rejects(net.restart(0), /group file .* is missing/)
    await new GroupStorage(data).switchTo(undefined)
    const node = await net.restart(0)
    assert.deepEqual([(await node.status()).group, await node.shares()], [null, []])
    assert.ok(!existsSync(join(data, 'group-leaving.json')))
  })
})
