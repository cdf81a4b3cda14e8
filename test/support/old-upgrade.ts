/**
 * Starts nodes on the data folders that earlier releases wrote.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { mkdtemp, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, type ProgramRun, type TestApi } from '../../src/testnet/index.ts'
import { remoteApi } from '../../src/testnet/process-node.ts'
import { type Offered, offeredBy, startIsolated } from './offered.ts'
import { unpackFixture } from './old-data.ts'

export const WITHIN = { within: 30_000 }
/** The label, fixture and node names of each release. The first node listed has the most downloads. */
export const RELEASES = [
  ['0.1.0', 'data-1', ['bob']],
  ['commit b33fc4f', 'data-2', ['author', 'holder']],
  ['0.2.0', 'data-3', ['follower', 'author', 'founder', 'member']],
  ['0.3.0', 'data-4', ['ben', 'ana']],
  ['0.4.0', 'data-5', ['ben', 'ana']],
  ['0.5.0', 'data-6', ['ben', 'ana']],
  ['0.6.0', 'data-7', ['ben', 'ana']],
  ['0.7.0', 'data-8', ['ben', 'ana']],
  ['0.8.0', 'data-9', ['ben', 'ana']],
  ['0.9.0', 'data-10', ['ben', 'ana']],
  ['0.10.0', 'data-11', ['ben', 'ana', 'eva']]
] as const

/** Unpacks a fixture before each test of the enclosing suite, and stops its nodes afterwards. */
export function upgradeFixture(fixture: Parameters<typeof unpackFixture>[0]) {
  const expected: Record<string, Offered> = JSON.parse(
    readFileSync(new URL(`../fixtures/${fixture}/offered.json`, import.meta.url), 'utf8')
  )
  let resources: AsyncDisposableStack
  let folder: string

  beforeEach(async () => {
    resources = new AsyncDisposableStack()
    folder = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-old-')))
    resources.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
    await unpackFixture(fixture, folder)
  })
  afterEach(() => resources.disposeAsync())

  function start(name: string, data = join(folder, name)): ProgramRun {
    return resources.use(
      startIsolated(data, join(folder, name === 'bob' ? 'downloads' : `${name}-downloads`))
    )
  }

  /**
   * Starts a node and waits until it shares the expected files. Fails if any other file is shared, even
   * briefly.
   */
  async function startAndVerify(name: string, data = join(folder, name)): Promise<ProgramRun> {
    const run = start(name, data)
    await run.line(({ type }) => type === 'ready', WITHIN.within)
    const seen = new Set<string>()
    await eventually(async () => {
      const offered = await offeredBy(data)
      for (const cid of Object.values(offered.files)) seen.add(cid)
      assert.deepEqual(offered, expected[name])
    }, WITHIN)
    assert.deepEqual(seen, new Set(Object.values(expected[name]?.files ?? {})))
    return run
  }

  async function assertUndamaged(run: ProgramRun, data: string): Promise<TestApi> {
    const api = await remoteApi(run, data)
    assert.doesNotMatch((await api.status()).warnings.join('\n'), /damaged|--confirm/)
    return api
  }

  const pathOf = (path: string): string => join(folder, path)
  const use = <T extends AsyncDisposable>(resource: T): T => resources.use(resource)
  return { expected, pathOf, use, start, startAndVerify, assertUndamaged }
}
