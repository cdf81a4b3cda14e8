/**
 * Tests `p2pnode start` as a process, from startup to exit.
 */

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import {
  type CliOutcome,
  eventually,
  type Printed,
  ProgramRun,
  runCli,
  type TestApi
} from '../../src/testnet/index.ts'
import { remoteApi } from '../../src/testnet/process-node.ts'
import { writeNoise } from '../support/noise-file.ts'
import { requires } from '../support/platform.ts'

const MIB = 1024 * 1024
/** The timeout for the `ready` line. The target is 1 s on an idle machine. */
const READY_MS = 30_000

interface Ready {
  type: 'ready'
  peerId: string
  nickname: string
  addresses: string[]
  api: string
  data: string
}

interface Node {
  run: ProgramRun
  ready: Ready
  data: string
  cli(...args: string[]): Promise<CliOutcome>
  api(): Promise<TestApi>
}

describe('p2pnode start', function () {
  this.timeout(60_000)
  let folder: string
  let runs: ProgramRun[]

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-start-'))
    runs = []
  })

  afterEach(async () => {
    await Promise.all(runs.map(run => run[Symbol.asyncDispose]()))
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  /** Runs `start` on the data folder `name`, with flags that isolate the node. `flags` override them. */
  function launch(name: string, flags: readonly string[] = [], prefix: readonly string[] = []): ProgramRun {
    const own = ['--data', join(folder, name), '--downloads', join(folder, `${name}-downloads`)]
    const isolated = ['--api', '127.0.0.1:0', '--no-lan', '--no-dht', '--no-dial', '--name', name]
    const run = new ProgramRun(['start', '--json', ...own, ...isolated, ...flags], { prefix })
    runs.push(run)
    return run
  }

  const LOOPBACK = ['--listen', '/ip4/127.0.0.1/tcp/0']

  async function start(name: string, flags: readonly string[] = LOOPBACK): Promise<Node> {
    const run = launch(name, flags)
    const ready = await run.line<Ready>(({ type }) => type === 'ready', READY_MS)
    const data = join(folder, name)
    const cli = (...args: string[]) => runCli([], [...args, '--data', data, '--json'])
    return { run, ready, data, cli, api: () => remoteApi(run, data) }
  }

  /**
   * Waits for a failed start, and returns its exit code and the single error on stderr. The same error must
   * be the last line on stdout.
   */
  async function refused(run: ProgramRun): Promise<{ code: number | null; error: Printed }> {
    const { code } = await run.ended
    const errors = run.stderr
      .split('\n')
      .filter(line => line.startsWith('{"type":"error"'))
      .map(line => JSON.parse(line) as Printed)
    assert.equal(errors.length, 1, run.stderr)
    // A usage error occurs before the JSON stream on stdout starts.
    if (errors[0]?.code !== 'usage') assert.deepEqual(JSON.parse(run.lines.at(-1) ?? '{}'), errors[0])
    return { code, error: errors[0] as Printed }
  }

  /** Listens on a port, as another program would, so that a node cannot bind it. */
  async function occupy(port: number, host: string): Promise<{ port: number } & AsyncDisposable> {
    const server = createServer().listen(port, host)
    await once(server, 'listening')
    const { port: got } = server.address() as { port: number }
    return { port: got, [Symbol.asyncDispose]: async () => void server.close() }
  }

  describe('when it is ready', () => {
    it('prints a `ready` line first, with its identity, addresses and data folder', async () => {
      const { run, ready, data, cli } = await start('ann')
      assert.equal(JSON.parse(run.lines[0] as string).type, 'ready')
      assert.deepEqual(Object.keys(ready).sort(), ['addresses', 'api', 'data', 'nickname', 'peerId', 'type'])
      assert.match(ready.peerId, /^12D3KooW\w{44}$/)
      assert.deepEqual([ready.nickname, ready.data], ['ann', data])
      assert.match(ready.api, /^http:\/\/127\.0\.0\.1:\d+$/)
      assert.match(ready.addresses.join(), new RegExp(`^/ip4/127\\.0\\.0\\.1/tcp/\\d+/p2p/${ready.peerId}$`))
      const { objects } = await cli('id')
      assert.deepEqual(objects, [{ peerId: ready.peerId, nickname: 'ann', addresses: ready.addresses }])
    })

    it('prints only JSON objects, one per line, ending with `done`', async function () {
      requires(this, 'POSIX signals')
      const path = join(folder, 'poem.txt')
      await writeFile(path, 'roses are red')
      const { run, cli } = await start('ann')
      await cli('share', path)
      await cli('search', 'poem')
      await run.line(
        ({ type, share }) => type === 'share:updated' && (share as Printed).cid !== null,
        READY_MS
      )
      assert.deepEqual(await run.end('SIGTERM'), { code: 0, signal: null })
      const types = run.lines.map(line => {
        const object = JSON.parse(line) as Printed
        assert.equal(JSON.stringify(object), line)
        return object.type
      })
      assert.equal(types[0], 'ready')
      assert.equal(types.at(-1), 'done')
      for (const type of ['share:added', 'search:started', 'search:ended', 'node:leaving']) {
        assert.ok(types.includes(type), type)
      }
    })

    it('listens on a free port if another program is using 4801', async () => {
      await using resources = new AsyncDisposableStack()
      // Another test's node may hold the port briefly. If it stays in use, its owner serves as the other
      // program.
      await eventually(() => occupy(4801, '0.0.0.0')).then(
        occupied => resources.use(occupied),
        () => undefined
      )
      const { ready } = await start('ann', [])
      const ports = new Set(ready.addresses.map(address => /\/tcp\/(\d+)\//.exec(address)?.[1]))
      assert.equal(ports.has('4801'), false)
      assert.ok(ready.addresses.length > 0)
    })
  })

  describe('when it opens a data folder', () => {
    it('refuses a second node and reports the process id of the first, which keeps running', async () => {
      const { run, cli } = await start('ann')
      const { code, error } = await refused(launch('ann', LOOPBACK))
      assert.equal(code, 2)
      assert.equal(error.code, 'conflict')
      assert.match(error.message as string, new RegExp(`process ${run.pid}\\b.*--data`))
      assert.equal((await cli('status')).code, 0)
    })

    it("restores the node's identity and shares after kill -9; until then, `status` fails with not-running", async () => {
      const path = join(folder, 'poem.txt')
      await writeFile(path, 'roses are red')
      const before = await start('ann')
      await before.cli('share', path)
      assert.deepEqual(await before.run.end('SIGKILL'), { code: null, signal: 'SIGKILL' })
      const { code, stderr } = await before.cli('status')
      assert.deepEqual([code, JSON.parse(stderr).code], [7, 'not-running'])
      const { ready, cli } = await start('ann')
      assert.equal(ready.peerId, before.ready.peerId)
      const [{ shares }] = (await cli('shares')).objects as [{ shares: Array<{ path: string }> }]
      assert.deepEqual(
        shares.map(share => share.path),
        [path]
      )
    })

    it('exits with 6 if the folder cannot be created', async () => {
      await writeFile(join(folder, 'file'), '')
      const { code, error } = await refused(launch('file/data', LOOPBACK))
      assert.deepEqual([code, error.code], [6, 'disk'])
      assert.match(error.message as string, /file[/\\]data/)
    })

    describe('without file permissions', function () {
      requires(this, 'POSIX file modes')
      let unprivileged: readonly string[]

      before(async function () {
        const prefix = await withoutPrivilege()
        if (prefix === undefined) {
          this.test?.parent?.eachTest(test => {
            test.title += ' (skipped: as root, this needs setpriv)'
          })
          this.skip()
        }
        unprivileged = prefix
      })

      it('exits with 6 if the folder is not writable', async () => {
        await mkdir(join(folder, 'ann'), { mode: 0o500 })
        const { code, error } = await refused(launch('ann', LOOPBACK, unprivileged))
        assert.deepEqual([code, error.code], [6, 'disk'])
        assert.match(error.message as string, /ann/)
      })

      it('exits with 6 if the key is unreadable, and does not replace the key', async () => {
        const { run, data } = await start('ann')
        await run.end('SIGTERM')
        const key = join(data, 'key')
        const bytes = await readFile(key)
        await chmod(key, 0o000)
        const { code, error } = await refused(launch('ann', LOOPBACK, unprivileged))
        await chmod(key, 0o600)
        assert.deepEqual([code, error.code], [6, 'disk'])
        assert.match(error.message as string, /key/)
        assert.deepEqual(await readFile(key), bytes)
      })
    })
  })

  describe('refuses', () => {
    it('an invalid address with exit code 2, naming the field, the value and a valid example', async () => {
      const { code, error } = await refused(launch('ann', [...LOOPBACK, '--bootstrap', 'somewhere']))
      assert.deepEqual([code, error.field], [2, 'bootstrap'])
      assert.match(error.message as string, /somewhere.*192\.168\.1\.5:4801/)
    })

    it('an unknown flag with exit code 2, and suggests the correct spelling', async () => {
      const { code, error } = await refused(launch('ann', ['--bootstarp', 'x']))
      assert.equal(code, 2)
      assert.match(error.message as string, /--bootstarp.*--bootstrap/s)
    })

    it('a listen port that is in use, and reports the cause', async () => {
      await using occupied = await occupy(0, '127.0.0.1')
      const address = `/ip4/127.0.0.1/tcp/${occupied.port}`
      const { code, error } = await refused(launch('ann', ['--listen', address]))
      assert.deepEqual([code, error.field], [2, 'listen'])
      assert.match(error.message as string, new RegExp(`${address}: the port is in use; port 0`))
      // The failed start leaves nothing behind that blocks the next one.
      await start('ann')
    })

    it('a listen address that the machine does not have, and reports only that address', async () => {
      const address = '/ip4/203.0.113.9/tcp/0'
      const { code, error } = await refused(launch('ann', [...LOOPBACK, '--listen', address]))
      assert.deepEqual([code, error.field], [2, 'listen'])
      assert.equal(error.message, `cannot listen on ${address}: this machine has no such address`)
    })

    it('an API port that is in use, and reports the cause', async () => {
      await using occupied = await occupy(0, '127.0.0.1')
      const { code, error } = await refused(
        launch('ann', [...LOOPBACK, '--api', `127.0.0.1:${occupied.port}`])
      )
      assert.deepEqual([code, error.field], [2, 'api'])
      assert.match(error.message as string, /the port is in use/)
    })

    it('a --share path that does not exist with only a warning, and still shares the other paths', async () => {
      const existing = join(folder, 'there')
      await mkdir(existing)
      await writeFile(join(existing, 'a.txt'), 'a')
      const missing = join(folder, 'missing')
      const { run, cli } = await start('ann', [...LOOPBACK, '--share', missing, '--share', existing])
      const [{ shares }] = (await cli('shares')).objects as [{ shares: Array<{ path: string }> }]
      assert.deepEqual(
        shares.map(({ path }) => path),
        [existing]
      )
      const [{ warnings }] = (await cli('status')).objects as [{ warnings: string[] }]
      assert.equal(warnings.filter(warning => warning.includes(missing)).length, 1, warnings.join('\n'))
      assert.ok(run.stderr.includes(JSON.stringify(missing).slice(1, -1)), run.stderr)
    })
  })

  describe('keeps running', function () {
    requires(this, 'POSIX signals')
    it('under nohup when its terminal is closed (SIGHUP)', async () => {
      const { run, cli } = await start('ann')
      process.kill(run.pid, 'SIGHUP')
      assert.equal((await cli('status')).code, 0)
      assert.doesNotMatch(run.lines.join(), /node:leaving/)
    })

    const outputs = [
      ['the reader of its stdout has exited', '> >(head -1)'],
      ['the disk that holds its log is full', '> /dev/full 2>&1']
    ] as const
    for (const [what, redirection] of outputs) {
      it(`when ${what}`, async function () {
        if (process.platform !== 'linux') {
          ;(this.test as { title: string }).title += ' [skipped: only Linux has /dev/full]'
          this.skip()
        }
        const run = launch('ann', LOOPBACK, ['bash', '-c', `exec "$0" "$@" ${redirection}`])
        const cli = (...args: string[]) => runCli([], [...args, '--data', join(folder, 'ann'), '--json'])
        const assertResponds = async () => assert.equal((await cli('status')).code, 0)
        await eventually(() => readFile(join(folder, 'ann/api.json')), { within: READY_MS })
        await assertResponds()
        // Trigger an event, so that the node writes to its output.
        const path = join(folder, 'poem.txt')
        await writeFile(path, 'roses are red')
        assert.equal((await cli('share', path)).code, 0)
        await assertResponds()
        assert.deepEqual(await run.end('SIGTERM'), { code: 0, signal: null })
      })
    }
  })

  describe('exits', () => {
    it('with 0 on SIGTERM during a download, as provider and as downloader', async function () {
      requires(this, 'POSIX signals')
      const path = join(folder, 'large.bin')
      await writeNoise(path, 64 * MIB)
      const ann = await start('ann', [...LOOPBACK, '--share', path, '--upload-rate', '512KiB'])
      const bob = await start('bob', [...LOOPBACK, '--bootstrap', ann.ready.addresses[0] as string])
      const api = await bob.api()
      const cid = await eventually(
        async () => {
          const [found] = (await api.search('large')).hits
          assert.ok(found !== undefined)
          return found.cid
        },
        { within: 30_000, what: 'the file is found' }
      )
      const get = new ProgramRun(['get', cid, '--data', bob.data, '--json'])
      runs.push(get)
      await get.line(({ bytesDone }) => (bytesDone as number) > 0, READY_MS)
      for (const { run } of [bob, ann]) assert.deepEqual(await run.end('SIGTERM'), { code: 0, signal: null })
      assert.equal((await get.ended).code, 7, get.stderr)
      const last = JSON.parse(get.lines.at(-1) as string) as Printed
      assert.equal(last.type, 'error')
    })

    it('when the test network process that started it is killed', async () => {
      const flags = [
        '--data',
        join(folder, 'ann'),
        '--downloads',
        join(folder, 'got'),
        '--api',
        '127.0.0.1:0'
      ]
      const network = `
        const { ProgramRun } = await import('${new URL('../../src/testnet/index.ts', import.meta.url)}')
        const run = new ProgramRun(${JSON.stringify(['start', '--json', '--no-lan', ...LOOPBACK, ...flags])})
        await run.line(({ type }) => type === 'ready', ${READY_MS})
        console.log('ready')`
      const outer = spawn(process.execPath, ['--input-type=module', '-e', network], {
        stdio: ['ignore', 'pipe', 'inherit']
      })
      await once(outer.stdout, 'data')
      const status = async () => (await runCli([], ['status', '--data', join(folder, 'ann')])).code
      assert.equal(await status(), 0)
      outer.kill('SIGKILL')
      await eventually(async () => assert.equal(await status(), 7))
    })

    it('with 0 on `leave`, and its peers drop its catalog entries immediately', async () => {
      const path = join(folder, 'poem.txt')
      await writeFile(path, 'roses are red')
      const ann = await start('ann', [...LOOPBACK, '--share', path])
      const bob = await start('bob', [...LOOPBACK, '--bootstrap', ann.ready.addresses[0] as string])
      const api = await bob.api()
      const entries = async (): Promise<number> => (await api.status()).catalogue.entries
      await eventually(async () => (await entries()) === 1, { what: 'the poem is known' })
      const { code, objects } = await ann.cli('leave')
      assert.partialDeepStrictEqual(
        { code, objects },
        { code: 0, objects: [{ left: true, leftOut: [{ path }] }] }
      )
      assert.deepEqual(await ann.run.ended, { code: 0, signal: null })
      await eventually(async () => (await entries()) === 0, { what: 'the poem is forgotten' })
      assert.equal((await bob.cli('search', 'poem', '--timeout', '2s')).code, 3)
    })
  })
})

/**
 * Returns the command prefix that makes a process subject to file permissions: empty for an ordinary user,
 * and for root a `setpriv` call that drops the capabilities to override them. Undefined if `setpriv` fails.
 */
async function withoutPrivilege(): Promise<string[] | undefined> {
  if (process.getuid?.() !== 0) return []
  const prefix = ['setpriv', '--bounding-set', '-dac_override,-dac_read_search', '--']
  try {
    await promisify(execFile)('setpriv', [...prefix.slice(1), 'true'])
    return prefix
  } catch {
    return undefined
  }
}
