import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { ifLan, LanNodes, skipWithoutLan } from '../network/lan-nodes.ts'
import { failsWith } from '../network/transfer-outcomes.ts'
import { perTest } from '../support/per-test.ts'

describe(`a file that is shared with the LAN${ifLan}`, function () {
  this.timeout(120_000)
  const test = perTest()

  skipWithoutLan()

  it('is served to a peer on that LAN, but not to a peer on another 10.x network', async () => {
    // Both hosts are on one link but in different subnets, as if a router were between them.
    const net = test.use(await LanNodes.create({ addresses: host => [`10.${77 + host}.0.1/24`] }))
    for (const host of [0, 1]) {
      await net.lan.ip(host, '-6', 'address', 'flush', 'dev', 'eth0')
      await net.lan.ip(host, 'route', 'add', `10.${78 - host}.0.0/24`, 'dev', 'eth0')
    }
    const [owner, requester] = [await net.start(0), await net.start(1)]
    const path = join(owner.folder, 'plan.txt')
    await writeFile(path, 'for the LAN')
    const { id } = await owner.share(path, { to: 'lan' })
    const isHashed = async (): Promise<string> => {
      const cid = (await owner.shares()).find(share => share.id === id)?.cid
      assert.ok(cid != null)
      return cid
    }
    const cid = await eventually(isHashed, { within: 30_000, what: 'the cid' })
    const target = `p2p:${cid}?name=plan.txt&p=${owner.address}`
    await requester.connect(owner.address)
    assert.equal((await owner.peers())[0]?.path, 'direct')
    await failsWith(() => requester.get({ target, timeoutMs: 100 }), /not shared with you/)
    // The requester moves to the owner's subnet.
    await net.lan.ip(1, 'route', 'delete', '10.77.0.0/24', 'dev', 'eth0')
    await net.lan.ip(1, 'address', 'add', '10.77.0.2/24', 'dev', 'eth0')
    await net.lan.ip(1, 'address', 'delete', '10.78.0.1/24', 'dev', 'eth0')
    const isOnLan = async (): Promise<boolean> => (await owner.peers())[0]?.path === 'lan'
    await eventually(isOnLan, { within: 30_000, what: 'a connection from the LAN' })
    assert.equal((await requester.get({ target })).bytesDone, 11)
  })
})
