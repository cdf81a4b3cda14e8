import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { noise } from '@libp2p/noise'
import { GroupAdmission } from '../../src/adapters/libp2p/group/admission.ts'
import { createDialOnlyHost } from '../../src/adapters/libp2p/host/host.ts'
import { Rendezvous } from '../../src/adapters/libp2p/rendezvous/rendezvous.ts'
import type { RunningNode } from '../../src/daemon.ts'
import { groupTopic } from '../../src/node/network/group/internet-option.ts'
import { eventually } from '../../src/testnet/index.ts'
import { formatInvitation, parseInvitation } from '../../src/wire/group-message.ts'
import { membershipOf } from '../support/group-tickets.ts'
import { ifDht, useDht } from './internet-nodes.ts'
import { LocalNodes } from './local-nodes.ts'

const signal = new AbortController().signal
const TCP = { listen: ['/ip4/127.0.0.1/tcp/0'] }

function untilConnected({ node }: RunningNode, ...others: RunningNode[]): Promise<void> {
  const wanted = others.map(({ peerId }) => peerId).sort()
  return eventually(async () =>
    assert.deepEqual(
      node
        .peers()
        .map(({ peerId }) => peerId)
        .sort(),
      wanted
    )
  )
}

async function invite(founder: RunningNode, label: string): Promise<string> {
  return (await founder.node.group.invite(label)).link
}

describe(`a group with the Internet option${ifDht}`, () => {
  const dht = useDht()

  it('forms by invitation without any address, serves no LAN share, and reconnects after a restart', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await dht.start(net, 'ana', { trustLan: ['any'] })
    const internet = { state: 'on', rendezvous: [dht.address] }
    assert.deepEqual((await ana.node.group.create('family', { internet: true })).internet, internet)
    const invitation = await ana.node.group.invite('ben')
    assert.deepEqual([invitation.rendezvous, invitation.isLocalOnly], [[dht.address], undefined])
    // The invitation specifies the DHT.
    let ben = await dht.start(net, 'ben', { rendezvous: [] })
    assert.deepEqual((await ben.node.group.preview(invitation.link)).rendezvous, [dht.address])
    const joined = await ben.node.group.join(invitation.link)
    assert.deepEqual([joined.isReached, joined.internet], [true, internet])
    const carla = await dht.start(net, 'carla', { join: await invite(ana, 'carla'), rendezvous: [] })
    await untilConnected(carla, ana, ben)

    await ana.node.share(dirname(await net.write('album/lake.txt', 'lake')))
    await ana.node.share(await net.write('diary.txt', 'diary'), { to: 'lan' })
    await ana.node.scan(undefined, { signal })
    await eventually(async () => {
      const paths = (await Array.fromAsync(ben.node.browse('ana', { signal }))).map(({ path }) => path)
      assert.deepEqual(paths, ['album', 'album/lake.txt'])
    })
    assert.ok(
      ben.node.peers().every(({ path, address }) => path === 'direct' && address.includes('/hyperdht/'))
    )
    assert.equal(ben.node.status().reach.by, 'rendezvous')

    await ben.stop()
    await untilConnected(ana, carla)
    ben = await dht.start(net, 'ben', { rendezvous: [] })
    await untilConnected(ben, ana, carla)
    const done = (await Array.fromAsync(ben.node.get({ target: 'ana/album' }, { signal }))).at(-1)!
    assert.equal(await readFile(join(done.path, 'lake.txt'), 'utf8'), 'lake')
  })

  it('refuses streams to a non-member or a removed member that knows a DHT key, and refuses a join with a revoked invitation', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await dht.start(net, 'ana')
    await ana.node.group.create('family', { internet: true })
    const [valid, revoked] = [await invite(ana, 'ben'), await invite(ana, 'mallory')]
    await ana.node.group.remove('mallory')
    const topic = groupTopic(parseInvitation(revoked).rendezvous!)
    const ping = async (link: string | undefined): Promise<void> => {
      const privateKey = await generateKeyPair('Ed25519')
      const admission = link && new GroupAdmission(await membershipOf(privateKey, link))
      const host = await createDialOnlyHost({
        privateKey,
        encrypter: admission ? admission.wrap(noise()) : noise()
      })
      await using stack = new AsyncDisposableStack()
      stack.defer(async () => await host.stop())
      const rendezvous = stack.use(
        new Rendezvous({ nodes: [dht.address], ...host.services, onDebug: () => {} })
      )
      const key = await eventually(
        async () => (await Array.fromAsync(rendezvous.dht.lookup(topic, signal)))[0] ?? assert.fail()
      )
      await (await rendezvous.dial(key, { maxBackoffMs: 0 })).newStream('/ipfs/ping/1.0.0')
    }
    await ping(valid)
    await assert.rejects(ping(undefined), /Protocol selection failed|could not negotiate/)
    await assert.rejects(ping(revoked), /removed from the group/)
    const mallory = await dht.start(net, 'mallory')
    await assert.rejects(mallory.node.group.join(revoked), /has revoked this invitation; nothing was changed/)
    assert.equal(mallory.node.group.current(), null)
  })

  it('asks an existing member for consent once, sends nothing to the DHT without consent, and lets the option be switched off for all members', async () => {
    await using net = await LocalNodes.inMemory()
    await using watched = createSocket('udp4').bind(0, '127.0.0.1')
    await once(watched, 'listening')
    let packets = 0
    watched.on('message', () => packets++)
    const ana = await dht.start(net, 'ana', TCP)
    await ana.node.group.create('family')
    const invitation = await ana.node.group.invite('ben')
    assert.equal(invitation.isLocalOnly, true)
    // The group's DHT is used together with the DHT in the `rendezvous` setting.
    const own = { ...TCP, rendezvous: [`127.0.0.1:${watched.address().port}`] }
    let ben = await dht.start(net, 'ben', own)
    await ben.node.group.join(invitation.link)
    await assert.rejects(ben.node.group.setInternet(true), { code: 'forbidden' })

    await ana.node.group.setInternet(true)
    const reasons = () => ben.node.status().warningDetails.map(({ reason }) => reason)
    await eventually(async () => assert.deepEqual(reasons(), ['internet-consent']))
    assert.equal((await ben.node.group.setInternet(false)).internet?.state, 'declined')
    await ben.node.restart()
    await untilConnected(ben, ana)
    assert.deepEqual([reasons(), packets], [[], 0])

    assert.equal((await ben.node.group.setInternet(true)).internet?.state, 'on')
    assert.ok(packets > 0)
    await ben.stop()
    ben = await dht.start(net, 'ben')
    const carla = await dht.start(net, 'carla', { join: await invite(ana, 'carla') })
    await untilConnected(carla, ana, ben)
    assert.equal((await ana.node.group.setInternet(false)).internet, undefined)
    await eventually(async () =>
      assert.ok([ben, carla].every(({ node }) => node.group.current()?.internet === undefined))
    )
    await untilConnected(carla, ana)
  })

  it('lets a member look up the group again after the option was switched off and on', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await dht.start(net, 'ana', { rendezvous: [] })
    const choice = { rendezvous: [dht.address] }
    await ana.node.group.create('family', { internet: true, ...choice })
    const ben = await dht.start(net, 'ben', { join: await invite(ana, 'ben'), rendezvous: [] })
    await eventually(async () => ana.node.status().neighbours === 1)
    await ana.node.group.setInternet(false)
    await eventually(async () => ben.node.status().neighbours === 0 && !ben.node.group.current()?.internet)
    await ana.node.group.setInternet(true, choice)
    await ben.node.group.setInternet(true)
    await untilConnected(ben, ana)
  })

  it('is neither created nor joined while its DHT cannot be reached', async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await dht.start(net, 'ana', { rendezvous: [] })
    await assert.rejects(ana.node.group.create('family', { internet: true }), {
      reason: 'rendezvous-unreachable'
    })
    assert.equal(ana.node.group.current(), null)
    await ana.node.group.create('family')
    await assert.rejects(ana.node.group.setInternet(true), { reason: 'rendezvous-unreachable' })
    const link = parseInvitation(await invite(ana, 'ben'))
    const needsPublicDht = formatInvitation({
      ...link,
      rendezvous: { secret: new Uint8Array(32), nodes: [] }
    })
    const ben = await dht.start(net, 'ben', { rendezvous: [] })
    await assert.rejects(
      ben.node.group.join(needsPublicDht),
      /no member could be reached, because .* --force; the node is still in the open network/
    )
    assert.equal((await ben.node.group.join(needsPublicDht, { force: true })).isReached, false)
    assert.deepEqual(
      ben.node.status().warningDetails.map(({ reason }) => reason),
      ['rendezvous-unreachable']
    )
    const carla = await dht.start(net, 'carla', { join: needsPublicDht })
    assert.match(
      carla.node.status().warnings.join(),
      /the group uses the public DHT, but the rendezvous setting/
    )
  })
})
