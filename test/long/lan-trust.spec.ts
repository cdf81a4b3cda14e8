import assert from 'node:assert/strict'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { HOLDER, WITHIN } from '../network/backup-nodes.ts'
import { findOneAnother, ifLan, LanNodes, skipWithoutLan } from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

describe(`trusted networks${ifLan}`, function () {
  this.timeout(120_000)
  const test = perTest()
  let files = 0
  skipWithoutLan()

  async function newFile({ folder }: ProcessNode) {
    const path = join(folder, `plan${++files}.txt`)
    await writeFile(path, path)
    return path
  }

  /** Whether the guest can read a LAN share, use the pledge, and become a holder. */
  async function rights(owner: ProcessNode, guest: ProcessNode) {
    const path = await newFile(owner)
    await owner.share(path, { to: 'lan' })
    const { link } = await eventually(() => owner.link(path), WITHIN)
    const isKept = async (author: ProcessNode) =>
      (await author.put({ path: await newFile(author), replicas: 1 })).state === 'safe'
    // A timeout alone is no refusal.
    const { reads } = await eventually(async () => {
      const error = await guest.get({ target: link, timeoutMs: 500 }).then(
        () => undefined,
        (error: Error) => error
      )
      if (error !== undefined) assert.match(error.message, /not shared with you/)
      return { reads: error === undefined }
    })
    return [reads, await isKept(guest), await isKept(owner)]
  }

  const warnings = async (node: ProcessNode) => (await node.status()).warnings.join('\n')

  it('trusts the first private network, and withholds everything behind another router with the same subnet', async () => {
    // The router is a third host: a node distrusts its own interface for a few seconds after that has changed.
    const net = test.use(await LanNodes.create({ hosts: 3 }))
    await net.lan.ip(0, 'route', 'add', 'default', 'via', '10.77.0.3')
    const [owner, guest] = await Promise.all([net.start(0, HOLDER), net.start(1, HOLDER)])
    await findOneAnother(owner, guest)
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

  it('trusts a public subnet only on request or after an upgrade, and nothing after damage', async () => {
    const net = test.use(await LanNodes.create({ addresses: host => [`11.77.0.${host + 1}/24`] }))
    let [owner, guest] = await Promise.all([
      net.start(0, HOLDER),
      net.start(1, { ...HOLDER, trustLan: ['any'] })
    ])
    await findOneAnother(owner, guest)
    assert.deepEqual(await rights(owner, guest), [false, false, false])
    const saved = join(owner.folder, 'data/networks.json')
    await owner.stop()
    // Earlier releases have neither the file nor its witness.
    await rm(saved)
    await rm(join(owner.folder, 'data/witnesses'), { recursive: true })
    owner = await net.start(0, HOLDER)
    await findOneAnother(owner, guest)
    assert.match(await warnings(owner), /public network 11.77.0.0\/24 is trusted/)
    assert.deepEqual(await rights(owner, guest), [true, true, true])
    await writeFile(saved, '{"isDe')
    for (const _ of [1, 2]) {
      await owner.kill()
      owner = await net.start(0, HOLDER)
      assert.match(await warnings(owner), /11.77.0.0\/24 is not trusted/)
    }
  })
})
