import assert from 'node:assert/strict'
import type { Status } from '../../../../../src/node/api/api.ts'
import { networkChecks } from '../../../../../src/node/network/reach/network-checks.ts'
import {
  quotaWarnings,
  type ReachabilityStatus,
  reachabilityView
} from '../../../../../src/node/network/reach/reachability-view.ts'
import { RelayQuota } from '../../../../../src/reach/relay-quota.ts'

const NOW = 10 * 60_000
const test = { by: 'ben', at: NOW - 5 * 60_000, succeeded: true }
const none: ReachabilityStatus = { hasAddress: false, relays: [], findsPaths: true, isOnline: false }

const CASES: Array<[facts: Partial<ReachabilityStatus>, by: string, detail: string, advice: RegExp | null]> =
  [
    [{}, 'lan', 'from this LAN only', /--bootstrap/],
    [
      { hasAddress: true, bootstrap: [{ address: '/ip4/11.1.0.1/tcp/4801', isConnected: false }] },
      'address',
      'possibly from anywhere (not tested yet)',
      /cannot reach the bootstrap address/
    ],
    [{ isOnline: true }, 'lan', 'from this LAN only', /UPnP/],
    [
      { hasAddress: true, port: 5000 },
      'address',
      'possibly from anywhere (not tested yet)',
      /firewalls .* port 5000/
    ],
    [{ hasAddress: true, hasInbound: true }, 'address', 'possibly from anywhere (not tested yet)', null],
    [
      { hasAddress: true, test, hasInbound: true, isRelayOff: true },
      'address',
      'from anywhere (confirmed by BEN 5 minutes ago); relaying is off, so peers behind routers cannot connect to each other through this node',
      /without --relay off/
    ],
    [{ hasAddress: true, test }, 'address', 'from anywhere (confirmed by BEN 5 minutes ago)', null],
    [
      { relays: ['cy', 'di'] },
      'relay',
      'from anywhere, directly or through the relays CY and DI, within a daily quota',
      /^turn on UPnP/
    ],
    [
      { relays: ['cy'], findsPaths: false },
      'relay',
      'from anywhere, directly or through the relay CY, within a daily quota',
      /^turn on UPnP.*also install the package node-datachannel.*TCP fails/
    ],
    [
      { relays: ['cy'], randomPorts: { router: 'own', peer: 'di' } },
      'relay',
      'from anywhere, directly or through the relay CY, within a daily quota; the connection to DI is relayed because your router picks a random port for each connection (symmetric NAT)',
      /^turn on UPnP/
    ],
    [
      { hasAddress: true, relays: ['cy'], test: { ...test, at: NOW, succeeded: false } },
      'relay',
      "from anywhere, directly or through the relay CY, within a daily quota; BEN could not connect to this node's public address just now",
      /firewall/
    ]
  ]

describe("a node's reachability", () => {
  for (const [reachStatus, by, detail, advice] of CASES) {
    it(`is summarised in one line: ${detail}`, () => {
      const view = reachabilityView({ ...none, ...reachStatus }, peer => peer.toUpperCase(), NOW)
      assert.deepEqual([view.by, view.detail], [by, detail])
      if (advice === null) assert.equal(view.advice, null)
      else assert.match(view.advice as string, advice)
    })
  }
})

describe('the `doctor` command diagnoses connectivity in the case of', () => {
  const bootstrap = [{ address: '/ip4/11.1.0.1/tcp/4801', isConnected: false }]
  const online = { isOnline: true, relays: ['cy'] }
  const cases: Array<[what: string, facts: Partial<ReachabilityStatus>, expected: RegExp, absent: RegExp]> = [
    ['no port mapping', online, /forward TCP and UDP port 4801/, /refused/],
    [
      'a port mapping that the router refused',
      { router: { kind: 'refused', reason: 'error 606' } },
      /refused it \(error 606\)/,
      /turn on UPnP/
    ],
    [
      'double NAT',
      { ...online, router: { kind: 'double-nat', ip: '192.168.0.2' } },
      /double NAT.*192\.168\.0\.2/,
      /UPnP/
    ],
    [
      'carrier-grade NAT',
      { ...online, router: { kind: 'double-nat', ip: '100.64.0.7' } },
      /carrier-grade NAT/,
      /UPnP|--announce/
    ],
    [
      'a router without an address',
      { ...online, router: { kind: 'double-nat', ip: undefined } },
      /no public address/,
      /UPnP/
    ],
    ['a mapping without UDP', { hasAddress: true, router: { kind: 'tcp-only' } }, /mapped only TCP/, /UPnP/],
    [
      'an unreachable bootstrap address',
      { bootstrap },
      /cannot reach the bootstrap address \/ip4\/11\.1\.0\.1/,
      /--bootstrap|proxy/
    ],
    [
      'a proxy-only network',
      { bootstrap, proxyVariable: 'HTTPS_PROXY' },
      /HTTPS_PROXY is set/,
      /--bootstrap/
    ],
    [
      'no proxy while direct connections work',
      { ...online, bootstrap, proxyVariable: 'HTTPS_PROXY' },
      /cannot reach/,
      /proxy/i
    ],
    [
      'an IPv4 bootstrap address on a machine with only IPv6',
      { bootstrap, hasAddress: true, isIPv6Only: true },
      /this machine has no IPv4 address/,
      /firewalls/
    ],
    ['a public node without inbound connections', { hasAddress: true }, /none yet: .*firewalls/, /UPnP/],
    [
      'a node that listens only on loopback',
      { isLoopbackOnly: true },
      /listens only on loopback/,
      /UPnP|this LAN only/
    ]
  ]
  for (const [what, given, expected, absent] of cases) {
    it(what, () => {
      const reachStatus = { ...none, ...given }
      const reach = reachabilityView(reachStatus, String, NOW)
      const status = { addresses: ['here'], neighbours: 0, reach, warningDetails: [] } as unknown as Status
      const checks = networkChecks(status, reachStatus)
      for (const { detail, advice = '' } of checks)
        assert.doesNotMatch(detail.replace(advice, ''), /p2pnode |--[a-z]/)
      const text = checks.map(({ detail }) => detail).join('\n')
      assert.match(text, expected)
      assert.doesNotMatch(text, absent)
    })
  }
})

it('the port forwarding advice names the port that the node listens on', () => {
  const { advice } = reachabilityView({ ...none, isOnline: true, port: 5903 }, String, NOW)
  assert.match(advice ?? '', /port 5903 .*YOUR-PUBLIC-IP:5903$/)
})

describe('the `doctor` command, when a bootstrap address is unreachable,', () => {
  const bootstrap = [{ address: '/ip4/11.1.0.1/tcp/4801', isConnected: false }]
  for (const neighbours of [0, 1])
    for (const hasAddress of [false, true])
      it(`reports the address in exactly one failed check (neighbours: ${neighbours}, has a public address: ${hasAddress})`, () => {
        const reachStatus = { ...none, bootstrap, hasAddress }
        const reach = reachabilityView(reachStatus, String, NOW)
        const status = { addresses: ['here'], neighbours, reach, warningDetails: [] } as unknown as Status
        const reports = networkChecks(status, reachStatus).filter(({ detail }) => /cannot reach/.test(detail))
        assert.deepEqual(
          reports.map(({ ok }) => ok),
          [false]
        )
      })

  it('explains why the dead address is not a failure while the node is online through other peers', () => {
    const reachStatus = { ...none, bootstrap, isOnline: true }
    const reach = reachabilityView(reachStatus, String, NOW)
    const status = { addresses: ['here'], neighbours: 1, reach, warningDetails: [] } as unknown as Status
    const check = networkChecks(status, reachStatus).find(({ name }) => name === 'bootstrap')
    assert.equal(check?.ok, true)
    assert.match(check.detail, /^not needed now, .*cannot reach/)
  })
})

describe('the operator of a relay', () => {
  const MIB = 1024 * 1024

  it('sees a warning for as long as any client network has used up its quota of relayed traffic', () => {
    const quota = new RelayQuota(1024 * MIB, 0)
    assert.deepEqual(quotaWarnings(quota.usage(0)), [])
    quota.spend(['5.6.7.8', '5.6.7.9'], 64 * MIB, 0)
    quota.spend(['9.9.9.9'], MIB, 0)
    assert.match(quotaWarnings(quota.usage(NOW)).join(), /^2 networks .* 64 MiB per network.*--relay SIZE/)
    assert.deepEqual(quotaWarnings(quota.usage(12 * NOW)), [])
  })

  it('is warned when the total quota is exhausted', () => {
    const quota = new RelayQuota(10 * MIB, 0)
    quota.spend(['5.6.7.8'], 10 * MIB, 0)
    assert.match(
      quotaWarnings(quota.usage(NOW)).join(),
      /its daily quota of 10 MiB.*stop the node and start it with a larger --relay SIZE/
    )
  })
})
