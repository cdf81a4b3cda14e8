import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { eventually, Internet, Lan, type LanHost, whyNoMapping } from '../../src/testnet/index.ts'
import { startProcessNode } from '../../src/testnet/process-node.ts'
import { perTest } from '../support/per-test.ts'

const run = promisify(execFile)
const whyNot = await whyNoMapping()
const WITHIN = { within: 40_000 }
/** A node considers a port mapping every five seconds. */
const ONE_ROUND_MS = 6_000
const COUNT_REQUESTS = `add table inet count; add chain inet count out { type filter hook output priority 0; };
  add rule inet count out ip daddr 192.168.1.1 meta l4proto tcp counter; add rule inet count out udp dport { 1900, 5351 } counter`

describe(`the setting port-mapping${whyNot === undefined ? '' : ` (skipped: ${whyNot})`}`, function () {
  this.timeout(120_000)
  const test = perTest()
  before(function () {
    if (whyNot !== undefined) this.skip()
  })

  const nft = async ({ namespace }: LanHost, command: string) =>
    (await run('ip', ['netns', 'exec', namespace, 'nft', command])).stdout
  const hasSentRequests = async (host: LanHost) =>
    /packets [1-9]/.test(await nft(host, 'list table inet count'))
  const start = async (host: LanHost, options = {}) => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-mapping-'))
    test.use({ [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true, maxRetries: 5 }) })
    await nft(host, COUNT_REQUESTS)
    const prefix = ['ip', 'netns', 'exec', host.namespace]
    const node = await startProcessNode({
      index: 0,
      folder,
      prefix,
      node: { lan: true, dial: true, ...options }
    })
    test.use({ [Symbol.asyncDispose]: async () => void (await node.stop()) })
    return node
  }

  it('requests no mapping by default, which does not affect LAN discovery', async () => {
    const lan = test.use(await Lan.create({ hosts: 2, addresses: host => [`192.168.1.${host + 2}/24`] }))
    const [quiet, published] = lan.hosts as [LanHost, LanHost]
    for (const host of [0, 1]) await lan.ip(host, 'route', 'replace', 'default', 'via', '192.168.1.1')
    const ana = await start(quiet)
    const ben = await start(published, { portMapping: true })
    await eventually(async () => (await ana.status()).boundary?.strangers[0]?.peerId === ben.peerId, WITHIN)
    await eventually(() => hasSentRequests(published), WITHIN)
    await sleep(ONE_ROUND_MS)
    assert.equal(await hasSentRequests(quiet), false)
  })

  it('shows the mapped port in the status, and can be saved @long', async () => {
    const internet = test.use(await Internet.create({ homes: ['mapping'], servers: 1 }))
    const node = await start(internet.homes[0] as LanHost)
    await node.cli('config', 'set', 'port-mapping', 'on')
    await node.cli('restart')
    await eventually(
      async () => assert.deepEqual((await node.status()).reach.mappedPort, { ip: '11.2.0.1', port: 4801 }),
      WITHIN
    )
    await node.cli('config', 'set', 'port-mapping', 'off')
    await node.cli('restart')
    await sleep(ONE_ROUND_MS)
    assert.equal((await node.status()).reach.mappedPort, undefined)
  })
})
