import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { FaultTolerance } from '@libp2p/interface'
import { createLibp2p } from 'libp2p'
import { lanTcp } from '../../src/adapters/libp2p/host/lan-tcp.ts'
import { Lan } from '../../src/testnet/index.ts'
import { ifLan, skipWithoutLan } from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

const SCRIPT = fileURLToPath(new URL('../network/nodes-at-once.ts', import.meta.url))

describe(`eight nodes that start concurrently on one machine${ifLan}`, function () {
  this.timeout(120_000)
  const test = perTest()

  skipWithoutLan()

  it('each listen on a different port @long', async () => {
    const lan = test.use(await Lan.create({ hosts: 1 }))
    const command = [process.execPath, ...process.execArgv, SCRIPT, '8']
    const inside = ['netns', 'exec', lan.hosts[0]?.namespace as string, ...command]
    const { stdout } = await promisify(execFile)('ip', inside, { timeout: 100_000 })
    const nodes = JSON.parse(stdout) as string[][]
    const ports = nodes.map(addresses => /\/tcp\/(\d+)/.exec(addresses[0] ?? '')?.[1])
    assert.ok(!ports.includes(undefined), `they listen on ${ports}`)
    assert.equal(new Set(ports).size, 8)
    assert.ok(ports.includes('4801'), `they listen on ${ports}`)
  })
})

describe('a host that cannot listen', () => {
  it('reports the address that it could not bind, and the error', async () => {
    const failures: string[] = []
    const onListenError = (address: unknown, { message }: Error): void =>
      void failures.push(`${address}: ${message}`)
    const host = await createLibp2p({
      // An address reserved for documentation, so no machine has it.
      addresses: { listen: ['/ip4/192.0.2.1/tcp/4801'] },
      transports: [lanTcp({ anyPort: true, onListenError })],
      transportManager: { faultTolerance: FaultTolerance.NO_FATAL }
    })
    await host.stop()
    assert.match(failures.join(), /^\/ip4\/192\.0\.2\.1\/tcp\/4801: .*EADDRNOTAVAIL/)
  })
})
