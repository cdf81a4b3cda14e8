import assert from 'node:assert/strict'
import type { MultiaddrConnection } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { Machine } from '../../../../src/adapters/libp2p/host/machine.ts'

describe('Machine with a chosen adapter', () => {
  const TCP = '/ip4/198.51.100.7/tcp/4801'
  const cases = [
    { name: 'refuses a TCP connection whose local address is unknown', remote: TCP, isRefused: true },
    {
      name: 'accepts a TCP connection from a permitted address',
      remote: TCP,
      localIp: '127.0.0.1',
      isRefused: false
    },
    {
      name: 'accepts a relayed connection, which has no local address',
      remote: `${TCP}/p2p-circuit`,
      isRefused: false
    }
  ]

  for (const { name, remote, localIp, isRefused } of cases)
    it(name, () => {
      const connection = { remoteAddr: multiaddr(remote), localIp } as unknown as MultiaddrConnection
      assert.equal(new Machine(['chosen0']).refuses(connection), isRefused)
    })
})
