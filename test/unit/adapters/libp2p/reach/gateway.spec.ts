import assert from 'node:assert/strict'
import { multiaddr } from '@multiformats/multiaddr'
import type { InterfaceAddress } from '../../../../../src/adapters/libp2p/host/addresses.ts'
import {
  parseDefaultGateways,
  sortDefaultRouteFirst
} from '../../../../../src/adapters/libp2p/host/default-route.ts'
import { isPrivateGateway } from '../../../../../src/adapters/libp2p/reach/router/gateway.ts'

const LINUX = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask
tun0\t00000000\t00000000\t0001\t0\t0\t0\t00000080
eth0\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000
eth0\t0001A8C0\t00000000\t0001\t0\t0\t100\t00FFFFFF`
const MACOS = `Routing tables

Internet:
Destination        Gateway            Flags               Netif Expire
default            192.168.1.1        UGScg                 en0
127                127.0.0.1          UCS                   lo0

Internet6:
Destination                             Gateway                         Flags               Netif Expire
default                                 fe80::%utun0                    UGcIg               utun0`
const WINDOWS = `Aktive Routen:
     Netzwerkziel    Netzwerkmaske          Gateway    Schnittstelle Metrik
          0.0.0.0          0.0.0.0      192.168.1.1    192.168.1.23     25
        127.0.0.0        255.0.0.0   Auf Verbindung         127.0.0.1    331`

it('the default gateway is parsed from the routing tables of Linux, macOS and Windows', () => {
  assert.deepEqual([LINUX, MACOS, WINDOWS].map(parseDefaultGateways), Array(3).fill(['192.168.1.1']))
  assert.deepEqual(parseDefaultGateways('eth0\t0001A8C0\t00000000\t0001'), [])
})

it('the default route with the lowest metric comes first', () => {
  const linux = `wlan0\t00000000\t0102A8C0\t0003\t0\t0\t600\t00000000\n${LINUX}`
  const windows = `0.0.0.0    0.0.0.0    192.168.2.1    192.168.2.9    281\r\n${WINDOWS}`
  assert.deepEqual([linux, windows].map(parseDefaultGateways), Array(2).fill(['192.168.1.1', '192.168.2.1']))
})

it("sortDefaultRouteFirst puts the address in the default gateway's subnet first, then public, other private and loopback addresses", () => {
  const ips = ['192.168.1.20', '11.2.0.1', '192.168.56.1', '127.0.0.1']
  const own = ips.map(address => ({ address, cidr: `${address}/24`, family: 'IPv4' }) as InterfaceAddress)
  const addresses = ips.map(ip => multiaddr(`/ip4/${ip}/tcp/4801`))
  assert.deepEqual(
    sortDefaultRouteFirst(addresses.toReversed(), ['192.168.1.1'], own).map(String),
    addresses.map(String)
  )
})

it("sortDefaultRouteFirst puts the LAN's address first although a VPN has the preferred default route", () => {
  const own = [
    { address: '10.8.0.2', cidr: '10.8.0.2/24', mac: '00:00:00:00:00:00', family: 'IPv4' },
    { address: '192.168.1.20', cidr: '192.168.1.20/24', mac: '02:00:00:00:00:01', family: 'IPv4' }
  ] as InterfaceAddress[]
  const addresses = own.map(({ address }) => multiaddr(`/ip4/${address}/tcp/4801`))
  const [first] = sortDefaultRouteFirst(addresses, ['10.8.0.1', '192.168.1.1'], own)
  assert.equal(String(first), '/ip4/192.168.1.20/tcp/4801')
})

it('only a gateway with an RFC 1918 address counts as a home router for port mapping', () => {
  const gateways = [
    '192.168.1.1',
    '10.0.0.1',
    '172.31.0.1',
    '192.0.2.1',
    '172.32.0.1',
    '100.64.0.1',
    '8.8.8.8'
  ]
  assert.deepEqual(gateways.filter(isPrivateGateway), gateways.slice(0, 3))
})
