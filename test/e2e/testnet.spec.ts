import assert from 'node:assert/strict'
import { mkdtempDisposable, readdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { readApiFile } from '../../src/adapters/http/api-file.ts'
import { openClient } from '../../src/client/client.ts'
import { eventually, ProgramRun, runCli, Testnet } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { requires } from '../support/platform.ts'

type Listed = Record<'name' | 'peerId' | 'address' | 'api' | 'data', string>

describe('p2pnode testnet', () => {
  const test = perTest()

  async function start(args: string[], env = {}): Promise<{ run: ProgramRun; temp: string }> {
    const temp = test.use(await mkdtempDisposable(join(tmpdir(), 'p2pnode-cli-'))).path
    const run = test.use(new ProgramRun(['testnet', ...args], { env: { TMPDIR: temp, ...env } }))
    return { run, temp }
  }

  it('lists its nodes in the first JSON line, reports when a node exits, and stops the nodes and deletes their folders on SIGTERM', async function () {
    requires(this, 'POSIX signals')
    const { run, temp } = await start(['2', '--topology', 'line', '--json'], {
      P2PNODE_SHARE: import.meta.filename
    })
    const ready = await run.line<{ type: string; nodes: [Listed, Listed] }>(() => true, 50_000)
    const [first, second] = ready.nodes
    assert.deepEqual(Object.keys(ready), ['type', 'nodes'])
    assert.equal(ready.type, 'ready')
    assert.deepEqual(Object.keys(first), ['name', 'peerId', 'address', 'api', 'data'])

    const client = await openClient(first.data, AbortSignal.timeout(30_000))
    assert.equal(client.url, first.api)
    assert.equal((await client.request('GET /peers')).peers[0]?.peerId, second.peerId)
    assert.deepEqual((await client.request('GET /shares')).shares, [], "the user's settings are ignored")

    await client.request('POST /leave')
    const exited = await run.line(({ type }) => type === 'exited', 30_000)
    assert.deepEqual(exited, { type: 'exited', name: 'node0', code: 0, signal: null })

    const pid = (await readApiFile(second.data))?.pid as number
    assert.deepEqual(await run.end('SIGTERM'), { code: 0, signal: null })
    assert.deepEqual(run.lines.slice(2), ['{"type":"done"}'])
    assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' })
    assert.deepEqual(await readdir(temp), [])
  })

  it('prints a working curl example in its text output, and leaves no running node or temporary folder when killed with SIGKILL', async function () {
    requires(this, 'POSIX signals')
    const { run, temp } = await start(['1'])
    const [, token, url] = await eventually(
      () =>
        /curl -H "authorization: (.*)"[ \\\n]+(\S+)/.exec(run.lines.join('\n')) ?? assert.fail(run.stderr),
      { within: 50_000 }
    )
    const request = (): Promise<Response> =>
      fetch(url as string, {
        headers: { authorization: token as string },
        signal: AbortSignal.timeout(30_000)
      })
    assert.deepEqual(await (await request()).json(), { peers: [] })
    assert.match(run.lines[0] as string, /^NAME +API +ADDRESS$/)
    assert.deepEqual(
      run.lines.filter(line => line.replace(temp, '/tmp').length > 80),
      []
    )

    await run.end('SIGKILL')
    await eventually(() => assert.rejects(request(), TypeError))
    await eventually(async () => assert.deepEqual(await readdir(temp), []))
  })

  it('deletes its folder after SIGKILL only when its nodes have exited, because a stopping node still writes', async function () {
    requires(this, 'POSIX signals')
    const { run, temp } = await start(['1', '--json'])
    const [{ data }] = (await run.line<{ nodes: [Listed] }>(() => true, 50_000)).nodes
    const pid = (await readApiFile(data))?.pid as number
    process.kill(pid, 'SIGSTOP')
    try {
      await run.end('SIGKILL')
      await sleep(500)
      assert.equal((await readApiFile(data))?.pid, pid)
    } finally {
      process.kill(pid, 'SIGCONT')
    }
    await eventually(async () => assert.deepEqual(await readdir(temp), []))
  })

  it('refuses too many nodes, and names the limit', async () => {
    for (const [count, limit] of [['33', /32/]] as const) {
      const { code, stderr } = await runCli([], ['testnet', count])
      assert.equal(code, 2)
      assert.match(stderr, limit)
    }
  })
})

describe('a test node in its own process', () => {
  it('listens only on loopback if its list of addresses is empty', async () => {
    await using net = await Testnet.start({ nodes: 1, isolation: 'process', node: { listen: [] } })
    for (const address of (await net.node(0).status()).addresses)
      assert.match(address, /^\/ip4\/127\.0\.0\.1\//)
  })
})
