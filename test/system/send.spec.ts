/**
 * Runs `send` and `get` in separate network namespaces, without a running node.
 */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { EXIT_CODES } from '../../src/client/exit-codes.ts'
import { Lan } from '../../src/testnet/index.ts'
import { ProgramRun } from '../../src/testnet/program-run.ts'
import { ifLan, skipWithoutLan } from '../network/lan-nodes.ts'
import { TWO_BLOCKS } from '../network/transfer-outcomes.ts'
import { perTest } from '../support/per-test.ts'

const SOON_MS = 60_000

describe(`the send and get commands on two machines of a LAN${ifLan}`, function () {
  this.timeout(180_000)
  const test = perTest()
  let folder: string
  let lan: Lan

  skipWithoutLan()
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-e2e-send-'))
    lan = await Lan.create({ hosts: 2, number: 77 })
  })
  afterEach(async () => {
    await lan[Symbol.asyncDispose]()
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  function run(host: number, ...args: string[]): ProgramRun {
    const prefix = ['ip', 'netns', 'exec', lan.hosts[host]?.namespace as string]
    const env = { P2PNODE_DATA: join(folder, `data${host}`), P2PNODE_DOWNLOADS: join(folder, 'got') }
    return test.use(new ProgramRun(args, { prefix, env }))
  }

  async function codeOf(sending: ProgramRun): Promise<string> {
    return (await sending.line<{ code: string }>(({ type }) => type === 'code', SOON_MS)).code
  }

  it("transfer a file with only its transfer code, without a running node or the sender's address", async () => {
    const path = join(folder, 'film')
    const content = Buffer.alloc(20 * 1024 * 1024, 'f')
    await writeFile(path, content)
    const sending = run(0, 'send', path, '--json')
    const code = await codeOf(sending)
    const begunAt = performance.now()
    const getting = run(1, 'get', ...code.toUpperCase().split('-'), '--json')
    await getting.line(({ bytesDone }) => Number(bytesDone) > 0, SOON_MS)
    console.log(`      first bytes ${Math.round(performance.now() - begunAt)} ms after the command`)
    assert.deepEqual(
      [(await getting.ended).code, (await sending.ended).code],
      [EXIT_CODES.done, EXIT_CODES.done]
    )
    assert.deepEqual(await readFile(join(folder, 'got/film')), content)
    const last = JSON.parse(sending.lines.at(-1) as string)
    assert.deepEqual([last.type, last.receivers[0].hasAll], ['done', true])
  })

  it('keep the received data when `get` is interrupted, and resume with the same code @long', async () => {
    const path = join(folder, 'film')
    const content = Buffer.alloc(8 * 1024 * 1024, 'f')
    await writeFile(path, content)
    const sending = run(0, 'send', path, '--json')
    const code = await codeOf(sending)
    const prefix = ['ip', 'netns', 'exec', lan.hosts[1]?.namespace as string]
    const env = {
      P2PNODE_DATA: join(folder, 'data1'),
      P2PNODE_DOWNLOADS: join(folder, 'got'),
      P2PNODE_DOWNLOAD_RATE: TWO_BLOCKS
    }
    const first = test.use(new ProgramRun(['get', code, '--json'], { prefix, env }))
    await first.line(({ bytesDone }) => Number(bytesDone) > 0, SOON_MS)
    assert.equal((await first.end('SIGINT')).code, EXIT_CODES.interrupted)
    assert.equal(existsSync(join(folder, 'got/film')), false)
    await sending.line(
      ({ receivers: [receiver] = [] }: { receivers?: { isThere: boolean }[] }) => receiver?.isThere === false,
      SOON_MS
    )
    const second = run(1, 'get', code, '--json')
    const { bytesDone } = await second.line(
      ({ state }) => state === 'downloading' || state === 'done',
      SOON_MS
    )
    assert.ok(Number(bytesDone) >= 1024 * 1024, `${bytesDone}`)
    assert.deepEqual(
      [(await second.ended).code, (await sending.ended).code],
      [EXIT_CODES.done, EXIT_CODES.done]
    )
    assert.deepEqual(await readFile(join(folder, 'got/film')), content)
  })
})
