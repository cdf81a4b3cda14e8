import assert from 'node:assert/strict'
import { listenOnSecretPath } from '../../../../src/adapters/http/web-send/secret-listener.ts'
import type { InterfaceAddress } from '../../../../src/adapters/libp2p/host/addresses.ts'
import { phoneAddresses } from '../../../../src/adapters/libp2p/host/phone-addresses.ts'

function adapter(name: string, address: string, mac = '02:00:00:00:00:01'): InterfaceAddress {
  return { name, address, mac, family: 'IPv4', cidr: `${address}/24`, netmask: '', internal: false }
}

describe('The addresses for a phone', () => {
  const wifi = adapter('wlan0', '192.168.7.20')
  const listening = ['10.8.0.6', wifi.address].map(ip => `/ip4/${ip}/tcp/4801`)

  for (const [name, mac] of [['tap0'], ['vEthernet (WSL)'], ['Ethernet 2', '00:ff:12:34:56:78']] as const)
    it(`list a physical adapter before ${name}, which has the default route`, () => {
      const virtual = adapter(name, '10.8.0.6', mac)
      assert.deepEqual(phoneAddresses(listening, [virtual, wifi]), [wifi.address, virtual.address])
    })

  it('are only those of permitted adapters on which the node listens', () => {
    assert.deepEqual(phoneAddresses(listening, [wifi, adapter('eth0', '10.0.0.2')]), [wifi.address])
    assert.deepEqual(phoneAddresses(listening, []), ['127.0.0.1'])
  })

  it('all open until the server closes, and omit one that cannot be bound', async function () {
    // Other systems have only one loopback address.
    if (process.platform !== 'linux') this.skip()
    const errors: unknown[] = []
    const network = {
      addresses: () => ['127.0.0.1', '192.0.2.1', '127.0.0.2'],
      onError: (error: unknown) => void errors.push(error)
    }
    await using resources = new AsyncDisposableStack()
    const { urls } = resources.use(await listenOnSecretPath(network, app => app.get('/:path', () => 'page')))
    const all = [urls.url, ...(urls.otherUrls ?? [])]

    assert.deepEqual(
      all.map(url => new URL(url).hostname),
      ['127.0.0.1', '127.0.0.2']
    )
    assert.match(errors.join(), /EADDRNOTAVAIL/)
    for (const url of all) {
      assert.equal(await (await fetch(url)).text(), 'page')
      assert.equal((await fetch(`${url}x`)).status, 404)
    }

    await resources.disposeAsync()
    // Another test's server may have taken the port.
    for (const url of all)
      assert.equal(
        await fetch(url).then(
          ({ ok }) => ok,
          () => false
        ),
        false
      )
  })
})
