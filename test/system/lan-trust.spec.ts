import assert from 'node:assert/strict'
import { ifLan, LanNodes, skipWithoutLan, untilNeighbours } from '../network/lan-nodes.ts'
import { HOLDER } from '../network/local-nodes.ts'
import { perTest } from '../support/per-test.ts'
import { rights, warnings } from './lan-rights.ts'

describe(`LAN trust${ifLan}`, function () {
  this.timeout(300_000)
  const test = perTest()
  skipWithoutLan()

  it('is granted to the first private network that the node sees, and withdrawn if that subnet appears behind a different router @long', async () => {
    // The router is a third host: a node distrusts its own interface for a few seconds after that has
    // changed.
    const net = test.use(await LanNodes.create({ hosts: 3 }))
    await net.lan.ip(0, 'route', 'add', 'default', 'via', '10.77.0.3')
    const [owner, guest] = await Promise.all([net.start(0, HOLDER), net.start(1, HOLDER)])
    await untilNeighbours(owner, guest)
    assert.match(owner.run.stderr, /10.77.0.0\/24 is now trusted/)
    assert.deepEqual(await rights(owner, guest), [true, true, true])
    await net.lan.ip(2, 'link', 'set', 'eth0', 'address', '02:00:00:00:ca:fe')
    await net.lan.ip(0, 'neighbour', 'flush', 'all')
    assert.match(JSON.stringify((await owner.cli('lan')).objects), /"isPresent":true,"isTrusted":false/)
    assert.match(await warnings(owner), /p2pnode lan trust 10.77.0.0\/24/)
    assert.deepEqual(await rights(owner, guest), [false, false, false])
    assert.equal((await owner.cli('lan', 'trust')).code, 0)
    assert.deepEqual(await rights(owner, guest), [true, true, true])
    assert.equal((await owner.cli('lan', 'forget')).code, 0)
    await owner.connect(guest.address)
    assert.deepEqual(await rights(owner, guest), [false, false, true], 'a named peer may hold copies')
  })
})
