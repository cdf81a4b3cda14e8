import assert from 'node:assert/strict'
import { multiaddr } from '@multiformats/multiaddr'
import {
  type InterfaceAddress,
  isOnOurLan,
  isPublicOrAttached,
  scopeOf,
  scopeOfIp,
  subnetPrefixOf
} from '../../../../../src/adapters/libp2p/host/addresses.ts'

describe('addresses', () => {
  const cases: Array<[string, string]> = [
    ['/ip4/127.0.0.1/tcp/1', 'loopback'],
    ['/ip6/::1/tcp/1', 'loopback'],
    ['/ip4/0.0.0.0/tcp/1', 'loopback'],
    ['/ip6/::/tcp/1', 'loopback'],
    ['/ip4/10.1.2.3/tcp/1', 'private'],
    ['/ip4/172.31.0.1/tcp/1', 'private'],
    ['/ip4/192.168.0.1/tcp/1', 'private'],
    ['/ip4/100.64.0.1/tcp/1', 'private'],
    ['/ip6/fd00::1/tcp/1', 'private'],
    ['/ip6/fe80::1/tcp/1', 'private'],
    ['/ip4/8.8.8.8/tcp/1', 'public'],
    ['/ip6/2001:4860:4860::8888/tcp/1', 'public'],
    ['/dns4/example.org/tcp/1', 'public'],
    ['/memory/x', 'memory']
  ]
  for (const [address, reach] of cases) {
    it(`${address} is ${reach}`, () => assert.equal(scopeOf(multiaddr(address)), reach))
  }

  /**
   * A first and a last address of each special-purpose range. `next` is a public address just outside the
   * range, if there is one.
   */
  const special: Array<{ range: string; first: string; last: string; next?: string }> = [
    { range: '192.0.0.0/24 (RFC 6890)', first: '192.0.0.0', last: '192.0.0.255', next: '192.0.1.0' },
    { range: '192.0.2.0/24 (RFC 5737)', first: '192.0.2.0', last: '192.0.2.255', next: '192.0.3.0' },
    { range: '192.88.99.0/24 (RFC 7526)', first: '192.88.99.0', last: '192.88.99.255', next: '192.88.100.0' },
    { range: '198.18.0.0/15 (RFC 2544)', first: '198.18.0.0', last: '198.19.255.255', next: '198.20.0.0' },
    { range: '224.0.0.0/4 (RFC 5771)', first: '224.0.0.0', last: '239.255.255.255' },
    { range: '240.0.0.0/4 (RFC 1112)', first: '240.0.0.0', last: '255.255.255.255' },
    {
      range: '64:ff9b:1::/48 (RFC 8215)',
      first: '64:ff9b:1::',
      last: '64:ff9b:1:ffff::1',
      next: '64:ff9b::808:808'
    },
    { range: '100::/64 (RFC 6666)', first: '100::', last: '100::ffff:ffff:ffff:ffff' },
    { range: '100:0:0:1::/64 (RFC 9780)', first: '100:0:0:1::', last: '100::1:ffff:ffff:ffff:ffff' },
    { range: '2001::/23 (RFC 2928)', first: '2001::', last: '2001:1ff:ffff::1', next: '2001:200::' },
    { range: '2001:db8::/32 (RFC 3849)', first: '2001:db8::', last: '2001:db8:ffff::1', next: '2001:db9::' },
    { range: '3fff::/20 (RFC 9637)', first: '3fff::', last: '3fff:fff:ffff::1' },
    { range: '5f00::/16 (RFC 9602)', first: '5f00::', last: '5f00:ffff::1' },
    { range: 'ff00::/8 (RFC 4291)', first: 'ff02::fb', last: 'ffff::1' }
  ]
  for (const { range, first, last, next } of special) {
    it(`${range} is not public`, () => {
      assert.deepEqual([first, last].map(scopeOfIp), ['private', 'private'])
      if (next !== undefined) assert.equal(scopeOfIp(next), 'public')
    })
  }

  it('an IPv4-mapped IPv6 address (RFC 4291, section 2.5.5.2) has the scope of its IPv4 address', () => {
    assert.deepEqual(['::ffff:127.0.0.1', '::ffff:a01:101'].map(scopeOfIp), ['loopback', 'private'])
  })

  it('a private address is dialable only if a local interface is in its subnet', () => {
    assert.ok(isPublicOrAttached(multiaddr('/ip4/127.0.0.1/tcp/1')))
    assert.ok(isPublicOrAttached(multiaddr('/ip4/8.8.8.8/tcp/1')))
    assert.ok(
      !isPublicOrAttached(multiaddr('/ip4/10.255.254.253/tcp/1')),
      'or this machine is on 10.255.254.0'
    )
  })

  describe('isOnOurLan, which controls access to LAN shares,', () => {
    const WIFI = '10.1.1.5/24 2001:db8:1::5/64 fe80::5/64'
    const VPN = '10.8.0.2/8'
    const NO_HARDWARE = '00:00:00:00:00:00'
    const lans: Array<{ ip: string; who: string; isOn: boolean; lan?: string; vpn?: string }> = [
      { ip: '127.0.0.1', who: 'this machine', isOn: true },
      { ip: '10.8.0.2', who: 'this machine by its VPN address', isOn: true },
      { ip: '10.1.1.77', who: 'a machine on the same Wi-Fi', isOn: true, vpn: '' },
      { ip: '2001:db8:1::77', who: 'a machine on the same Wi-Fi by its global IPv6 address', isOn: true },
      { ip: 'fe80::77', who: 'a machine on the same link by its link-local address', isOn: true },
      { ip: '169.254.9.2', who: 'a machine connected directly by cable', isOn: true, lan: '169.254.3.1/16' },
      { ip: '10.2.0.7', who: 'another machine in a VPN that covers all of 10.x', isOn: false },
      { ip: '10.2.0.7', who: 'a machine behind a router', isOn: false, vpn: '' },
      { ip: '2001:db8:2::77', who: 'a machine in another IPv6 network', isOn: false },
      { ip: '100.64.9.9', who: 'a customer of the same carrier', isOn: false, lan: '100.64.1.1/10' },
      { ip: '8.8.8.8', who: 'a machine on the Internet', isOn: false }
    ]
    for (const { ip, who, isOn, lan = WIFI, vpn = VPN } of lans) {
      it(`${isOn ? 'counts' : 'does not count'} as a LAN peer: ${who}`, () => {
        const own = [
          ...interfacesOf('lo', '127.0.0.1/8 ::1/128', NO_HARDWARE),
          ...interfacesOf('wlan0', lan, '02:00:00:00:00:01'),
          ...interfacesOf('tun0', vpn, NO_HARDWARE)
        ]
        assert.equal(isOnOurLan(ip, own), isOn)
      })
    }
  })
})

/** Builds interfaces in the format of `os.networkInterfaces()`, with the name added. */
function interfacesOf(name: string, networks: string, mac: string): InterfaceAddress[] {
  return networks
    .split(' ')
    .filter(cidr => cidr !== '')
    .map(cidr => {
      const [address = ''] = cidr.split('/')
      const common = { name, address, cidr, mac, netmask: '', internal: name === 'lo' }
      return address.includes(':') ? { ...common, family: 'IPv6', scopeid: 0 } : { ...common, family: 'IPv4' }
    })
}

describe('subnetPrefixOf', () => {
  const cases: Array<[ip: string, group: string]> = [
    ['203.0.113.9', '203.0.113'],
    ['2001:db8:1:2::3', '2001:db8:1'],
    ['2001:0db8:0001:ffff::', '2001:db8:1'],
    ['2001:DB8::1', '2001:db8:0'],
    ['::1', '0:0:0'],
    ['2001:db8::', '2001:db8:0']
  ]
  for (const [ip, group] of cases) it(`maps ${ip} to ${group}`, () => assert.equal(subnetPrefixOf(ip), group))
})
