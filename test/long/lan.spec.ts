import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { run } from '../../src/adapters/os/programs.ts'
import { eventually } from '../../src/testnet/index.ts'
import {
  assertDiscovery,
  assertFindsFile,
  ifLan,
  joinedAt,
  LanNodes,
  LOSS_DETECTION_MS,
  skipWithoutLan,
  untilDisconnected,
  untilNeighbours
} from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

const OUTAGE_MS = 10_000

describe(`two nodes on a LAN whose cable is pulled${ifLan}`, () => {
  const test = perTest()

  skipWithoutLan()

  it('are neighbours again once the cable is plugged back in', async () => {
    const net = test.use(await LanNodes.create())
    const [first, second] = [await net.start(0), await net.start(1)]
    await untilNeighbours(first, second)
    await net.lan.cable(1, 'down')
    const pulledAt = Date.now()
    await untilDisconnected(first, second)
    console.log(`      both noticed the loss after ${Date.now() - pulledAt} ms`)
    await eventually(() => Date.now() - pulledAt > OUTAGE_MS, { within: OUTAGE_MS + 1_000 })
    await net.lan.cable(1, 'up')
    const pluggedAt = Date.now()
    await untilNeighbours(first, second)
    console.log(`      neighbours again ${Date.now() - pluggedAt} ms after the plug`)
    await assertFindsFile(first, second)
  })
})

describe(`two nodes on a LAN without bootstrap addresses${ifLan}`, () => {
  const test = perTest()

  skipWithoutLan()

  it('discover each other without DHCP, using link-local 169.254 addresses', async () => {
    const own = ['169.254.3.1/16', '169.254.9.2/16']
    const net = test.use(await LanNodes.create({ addresses: host => own.slice(host, host + 1) }))
    await assertDiscovery(net, /^\/ip4\/169\.254\.3\.1\/tcp\//)
  })

  for (const [blocked, rule] of Object.entries({
    discovery: 'udp dport 5353 drop',
    dials: 'tcp dport 4801 reject'
  }))
    it(`meet within 30 s after firewalls that blocked ${blocked} for 130 s are opened`, async () => {
      const net = test.use(await LanNodes.create())
      const onBoth = (command: string) =>
        Promise.all(
          net.lan.hosts.map(({ namespace }) => run('ip', ['netns', 'exec', namespace, 'nft', command]))
        )
      await onBoth(
        `add table inet wall; add chain inet wall in { type filter hook input priority 0; }; add rule inet wall in iifname eth0 ${rule}`
      )
      const [first, second] = await Promise.all([net.start(0), net.start(1)])
      // The query interval and the dial backoff grow in real time.
      await setTimeout(130_000)
      assert.deepEqual(await first.peers(), [])

      await onBoth('delete table inet wall')
      await untilNeighbours(first, second)
    })

  it('discover each other on an IPv6-only LAN', async () => {
    const net = test.use(await LanNodes.create({ addresses: host => [`fd77::${host + 1}/64`] }))
    // The address includes a zone if the second node dialled.
    await assertDiscovery(net, /^\/ip6(zone\/eth0\/ip6)?\/(fe80:|fd77::1\/)/)
  })

  it('rediscover each other after both are killed and restarted in turn with their saved state', async () => {
    const net = test.use(await LanNodes.create())
    const first = await net.start(0)
    const second = await net.start(1)
    await untilNeighbours(first, second)
    await first.kill()
    await eventually(() => joinedAt(second, first) === undefined, {
      within: LOSS_DETECTION_MS,
      what: 'the loss'
    })
    await second.kill()
    const again = await net.start(1)
    assert.deepEqual(await again.peers(), [])
    const late = await net.start(0)
    await untilNeighbours(again, late)
    await assertFindsFile(late, again)
  })
})
