import assert from 'node:assert/strict'
import { multiaddr } from '@multiformats/multiaddr'
import { dialableAddressGroups } from '../../../../../src/adapters/libp2p/reach/dial-backs.ts'

it('the addresses that a peer is asked to dial back list IPv4 before IPv6, and exclude LAN addresses', () => {
  const [lan, six, four] = [
    '/ip4/192.168.1.2/tcp/4801',
    '/ip6/2a00:1::2/tcp/4801',
    '/ip4/11.2.0.1/tcp/4801'
  ].map(text => multiaddr(text)) as [
    ReturnType<typeof multiaddr>,
    ReturnType<typeof multiaddr>,
    ReturnType<typeof multiaddr>
  ]
  assert.deepEqual(dialableAddressGroups([lan, six, four]), [[four], [six]])
  assert.deepEqual(dialableAddressGroups([lan, six]), [[six]])
  assert.deepEqual(dialableAddressGroups([lan]), [])
})
