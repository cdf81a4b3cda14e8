import assert from 'node:assert/strict'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { ifLan, LanNodes, skipWithoutLan, untilNeighbours } from '../network/lan-nodes.ts'
import { HOLDER } from '../network/local-nodes.ts'
import { perTest } from '../support/per-test.ts'
import { rights, warnings } from '../system/lan-rights.ts'

describe(`the network trust policy${ifLan}`, function () {
  this.timeout(300_000)
  const test = perTest()
  skipWithoutLan()

  it('disconnects a peer with a blocked IPv4 address that connects over IPv6', async () => {
    const net = test.use(await LanNodes.create())
    for (const host of [0, 1])
      await net.lan.ip(host, 'address', 'add', `fd00::${host + 1}/64`, 'dev', 'eth0', 'nodad')
    const [owner, guest] = await Promise.all([net.start(0, { dial: false }), net.start(1, { dial: false })])
    await guest.connect('/ip6/fd00::1/tcp/4801')
    assert.equal((await owner.cli('block', '10.77.0.2')).code, 0)
    await eventually(async () => (await owner.peers()).length === 0)
    await assert.rejects(guest.connect('/ip6/fd00::1/tcp/4801'))
  })

  it('trusts a LAN with public IP addresses only if configured to or upgraded from an older release, and revokes that trust if networks.json is corrupt', async () => {
    const net = test.use(await LanNodes.create({ addresses: host => [`11.77.0.${host + 1}/24`] }))
    let [owner, guest] = await Promise.all([
      net.start(0, HOLDER),
      net.start(1, { ...HOLDER, trustLan: ['any'] })
    ])
    await untilNeighbours(owner, guest)
    assert.deepEqual(await rights(owner, guest), [false, false, false])
    const saved = join(owner.folder, 'data/networks.json')
    await owner.stop()
    // Earlier releases have neither the file nor its witness, and are recognised by their catalog.
    await writeFile(join(owner.folder, 'data/catalogue.db'), '')
    await rm(saved)
    await rm(join(owner.folder, 'data/format.json'))
    await rm(join(owner.folder, 'data/witnesses'), { recursive: true })
    owner = await net.start(0, HOLDER)
    await untilNeighbours(owner, guest)
    assert.match(await warnings(owner), /public network 11.77.0.0\/24 is trusted/)
    assert.partialDeepStrictEqual((await owner.status()).warningDetails, [
      { reason: 'public-network-trusted' }
    ])
    assert.deepEqual(await rights(owner, guest), [true, true, true])
    await writeFile(saved, '{"isDe')
    for (const _ of [1, 2]) {
      await owner.kill()
      owner = await net.start(0, HOLDER)
      assert.match(await warnings(owner), /11.77.0.0\/24 is not trusted/)
      assert.partialDeepStrictEqual((await owner.status()).warningDetails, [{ reason: 'untrusted-network' }])
    }
  })
})
