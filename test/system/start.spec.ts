import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ProgramRun, runCli } from '../../src/testnet/index.ts'

const READY_MS = 60_000
const ISOLATED_FLAGS = [
  '--listen',
  '127.0.0.1:0',
  '--api',
  '127.0.0.1:0',
  '--no-lan',
  '--no-dht',
  '--no-dial'
]

describe('p2pnode start', () => {
  it('reports readiness, refuses a second node on the same data folder, and reuses the PeerId after kill -9', async () => {
    await using resources = new AsyncDisposableStack()
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-start-'))
    resources.defer(() => rm(folder, { recursive: true, maxRetries: 5 }))
    const data = ['--data', join(folder, 'data')]
    const start = () =>
      resources.use(
        new ProgramRun([
          'start',
          '--json',
          ...data,
          '--downloads',
          join(folder, 'downloads'),
          ...ISOLATED_FLAGS
        ])
      )
    const ready = (run: ProgramRun) => run.line<{ peerId: string }>(({ type }) => type === 'ready', READY_MS)

    const first = start()
    const { peerId } = await ready(first)
    assert.partialDeepStrictEqual(JSON.parse(first.lines[0]!), { type: 'ready', peerId })

    const second = start()
    assert.notEqual((await second.ended).code, 0)
    assert.ok(second.stderr.includes(`${first.pid}`), second.stderr)

    await first.end('SIGKILL')
    const third = start()
    assert.equal((await ready(third)).peerId, peerId)
    assert.equal((await runCli([], ['stop', ...data])).code, 0)
    assert.equal((await third.ended).code, 0)
  }).timeout(3 * READY_MS)
})
