import assert from 'node:assert/strict'
import { addressesForJoining, addressesForLink } from '../../../src/base/join-addresses.ts'

const at = (host: string): string => `${host}/tcp/4801/p2p/self`

describe('the address that a node suggests to peers joining from outside its LAN', () => {
  it('is undefined if the node has only private addresses and local host names', () => {
    const ips = ['127.0.0.1', '10.0.0.2', '100.64.0.7', '169.254.1.1', '172.17.0.1', '192.168.1.20']
    const hosts = [...ips.map(ip => `/ip4/${ip}`), '/ip6/fd00::1', '/ip6/::1', '/dns4/nas.local', '/dns4/nas']
    assert.equal(addressesForJoining(hosts.map(at)).elsewhere, undefined)
  })

  it("is the node's public address, unless the node is known to be unreachable", () => {
    const addresses = ['/ip4/192.168.1.20', '/ip6/2a00::1', '/ip4/11.2.0.1'].map(at)
    assert.equal(addressesForJoining(addresses).elsewhere, '11.2.0.1:4801')
    assert.equal(addressesForJoining(addresses, false).elsewhere, undefined)
    assert.equal(addressesForJoining([at('/dns4/example.org')]).elsewhere, at('/dns4/example.org'))
  })

  it("is the relay's address for a relayed node", () => {
    const relayed = '/ip4/11.1.0.1/tcp/4801/p2p/relay/p2p-circuit/p2p/self'
    assert.equal(addressesForJoining([at('/ip4/192.168.1.20'), relayed], false).elsewhere, '11.1.0.1:4801')
  })
})

describe('addressesForLink', () => {
  it('includes the public address in a share link even if several private addresses precede it', () => {
    const addresses = ['127.0.0.1', '192.168.1.20', '172.17.0.1', '192.168.56.1', '11.2.0.1'].map(ip =>
      at(`/ip4/${ip}`)
    )
    assert.deepEqual(addressesForLink(addresses), [addresses[1], addresses[2], addresses[4]])
  })
})
