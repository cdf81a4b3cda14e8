import { assertDiscovery, ifLan, LanNodes, skipWithoutLan } from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

describe(`two nodes on a LAN without bootstrap addresses${ifLan}`, () => {
  const test = perTest()

  skipWithoutLan()

  it('discover each other without DHCP, using link-local 169.254 addresses', async () => {
    const own = ['169.254.3.1/16', '169.254.9.2/16']
    const net = test.use(await LanNodes.create({ addresses: host => own.slice(host, host + 1) }))
    await assertDiscovery(net, /^\/ip4\/169\.254\.3\.1\/tcp\//)
  })

  it('discover each other on an IPv6-only LAN', async () => {
    const net = test.use(await LanNodes.create({ addresses: host => [`fd77::${host + 1}/64`] }))
    // The address includes a zone if the second node dialled.
    await assertDiscovery(net, /^\/ip6(zone\/eth0\/ip6)?\/(fe80:|fd77::1\/)/)
  })
})
