import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { seededRandom } from '../../src/base/random.ts'
import { PROGRAM_PATH } from '../../src/cli/invocation.ts'
import { DEMO_NETWORK, nodesDialledBy } from '../../src/testnet/demo.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import { ProgramRun } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { requires } from '../support/platform.ts'

describe('p2pnode demo', () => {
  // Registered first, so that the process has exited before its folder is removed.
  const test = perTest()
  let folder: string

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-demo-'))
  })

  afterEach(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))

  it('runs each step once, exits with 0, and leaves no files behind', async () => {
    const run = test.use(new ProgramRun(['demo', '3', '--json'], { env: { TMPDIR: folder } }))
    const steps: unknown[] = []
    for await (const line of run.printed()) steps.push(line.type === 'step' ? line.step : line.type)
    assert.deepEqual(await run.ended, { code: 0, signal: null }, run.stderr)
    assert.equal(steps.at(-1), 'done')
    for (const step of ['start', 'share', 'search', 'flood', 'kill', 'get', 'verified']) {
      assert.equal(steps.filter(seen => seen === step).length, 1, step)
    }
    assert.deepEqual(await readdir(folder), [])
  })

  it('shows the four protocols on one screen, with names', async () => {
    const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM_PATH, 'demo'])
    const lines = stdout.trimEnd().split('\n')
    assert.ok(lines.length < 24 && lines.slice(0, -1).every(line => line.length <= 80), stdout)
    assert.match(
      stdout,
      /1\. Discovery.*2\. Gossip.*eva \(3 hops\).*3\. Flood.*─ ana: 1 hit; TTL used up.*: cleo\..*4\. Download.*ben is killed.*Next/s
    )
  })

  it('connects the downloading node directly to two sources at any network size, so that one source can be killed', () => {
    for (let nodes = 2; nodes <= 64; nodes++) {
      const getter = nodes - 1
      const edges = DEMO_NETWORK.topology(nodes, seededRandom(DEMO_NETWORK.seed))
      const holders = nodesDialledBy(edges, getter)
      assert.equal(new Set(holders).size, Math.min(2, getter), `${nodes} nodes`)
      for (const holder of holders) {
        assert.ok(holder < getter)
        assert.ok(
          edges.some(([a, b]) => a === holder && b === getter),
          `${nodes} nodes`
        )
      }
    }
  })

  it('exits with 130 and leaves no files behind when interrupted', async function () {
    requires(this, 'POSIX signals')
    const run = test.use(new ProgramRun(['demo', '2', '--json'], { env: { TMPDIR: folder } }))
    await run.line(({ step }) => step === 'link', 120_000)
    assert.deepEqual(await run.end('SIGINT'), { code: 130, signal: null })
    assert.deepEqual(await readdir(folder), [])
  })

  it('leaves no files behind when killed', async function () {
    requires(this, 'POSIX signals')
    const run = test.use(new ProgramRun(['demo', '2', '--json'], { env: { TMPDIR: folder } }))
    await run.line(({ step }) => step === 'link', 120_000)
    await run.end('SIGKILL')
    await eventually(async () => assert.deepEqual(await readdir(folder), []))
  })

  it('stops starting nodes when interrupted during startup', async function () {
    requires(this, 'POSIX signals')
    const run = test.use(new ProgramRun(['demo', '4', '--json'], { env: { TMPDIR: folder } }))
    await run.line(({ step }) => step === 'start', 120_000)
    assert.deepEqual(await run.end('SIGINT'), { code: 130, signal: null })
    assert.deepEqual(
      run.lines.map(line => JSON.parse(line)).map(({ step, code }) => step ?? code),
      ['start', 'interrupted']
    )
    assert.deepEqual(await readdir(folder), [])
  })
})
