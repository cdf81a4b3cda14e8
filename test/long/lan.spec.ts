import assert from 'node:assert/strict'
import { eventually } from '../../src/testnet/index.ts'
import {
  findOneAnother,
  finds,
  ifLan,
  joinedAt,
  LanNodes,
  loseOneAnother,
  meet,
  NOTICE_MS,
  skipWithoutLan
} from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

const OUTAGE_MS = 10_000

describe(`two nodes on a LAN whose cable is pulled${ifLan}`, () => {
  const test = perTest()

  skipWithoutLan()

  it('are neighbours again once the cable is plugged back in', async () => {
    const net = test.use(await LanNodes.create())
    const [first, second] = [await net.start(0), await net.start(1)]
    await findOneAnother(first, second)
    await net.lan.cable(1, 'down')
    const pulledAt = Date.now()
    await loseOneAnother(first, second)
    console.log(`      both noticed the loss after ${Date.now() - pulledAt} ms`)
    await eventually(() => Date.now() - pulledAt > OUTAGE_MS, { within: OUTAGE_MS + 1_000 })
    await net.lan.cable(1, 'up')
    const pluggedAt = Date.now()
    await findOneAnother(first, second)
    console.log(`      neighbours again ${Date.now() - pluggedAt} ms after the plug`)
    await finds(first, second)
  })
})

describe(`two nodes on a LAN, told of nobody${ifLan}`, () => {
  const test = perTest()

  skipWithoutLan()

  it('find one another on a cable without DHCP, where machines give themselves 169.254 addresses', async () => {
    const own = ['169.254.3.1/16', '169.254.9.2/16']
    const net = test.use(await LanNodes.create({ addresses: host => own.slice(host, host + 1) }))
    await meet(net, /^\/ip4\/169\.254\.3\.1\/tcp\//)
  })

  it('find one another on a LAN with IPv6 only', async () => {
    const net = test.use(await LanNodes.create({ addresses: host => [`fd77::${host + 1}/64`] }))
    // The zone is there when the second one called.
    await meet(net, /^\/ip6(zone\/eth0\/ip6)?\/(fe80:|fd77::1\/)/)
  })

  it('find one another when each starts while the other is down, also with what they remember', async () => {
    const net = test.use(await LanNodes.create())
    const first = await net.start(0)
    const second = await net.start(1)
    await findOneAnother(first, second)
    await first.kill()
    await eventually(() => joinedAt(second, first) === undefined, { within: NOTICE_MS, what: 'the loss' })
    await second.kill()
    const again = await net.start(1)
    assert.deepEqual(await again.peers(), [])
    const late = await net.start(0)
    await findOneAnother(again, late)
    await finds(late, again)
  })
})
