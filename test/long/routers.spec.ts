/**
 * Checks that the routers of `src/testnet` behave like home routers. Other specs test how nodes behave behind
 * them.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { Internet, type LanHost, whyNoDelay, whyNoRouters } from '../../src/testnet/index.ts'

const run = promisify(execFile)
const why = await whyNoRouters()
const whyNotSlow = await whyNoDelay()
const TESTNET = new URL('../../src/testnet/index.ts', import.meta.url).href
/** How long to wait when no response is expected. */
const SILENCE_MS = 1_500
const FIRST_HOME = '11.2.0.1'

/** A server script that sends each client its observed address and port. */
const LISTEN = `require('node:net').createServer(s => s.end(s.remoteAddress + ' ' + s.remotePort))
  .listen(4801, '0.0.0.0', () => console.log('listening'))`
const DIAL = `const [host, from, waitMs] = process.argv.slice(1)
  const s = require('node:net').connect({ port: 4801, host, localPort: Number(from) })
  s.setTimeout(Number(waitMs), () => s.destroy(new Error('silence')))
  s.on('data', d => process.stdout.write(d)).on('error', e => process.stdout.write(e.code ?? e.message))`

async function listen({ namespace }: LanHost): Promise<AsyncDisposable> {
  const { child } = run('ip', ['netns', 'exec', namespace, process.execPath, '-e', LISTEN])
  await new Promise(resolve => child.stdout?.once('data', resolve))
  const ended = new Promise(resolve => child.once('exit', resolve))
  return {
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await ended
    }
  }
}

/**
 * Connects from `port` on `from` to port 4801 of `host`, and returns the response, the error code, or
 * "silence" on timeout.
 */
async function dial(from: LanHost, host: string, port = 0, waitMs = 60_000): Promise<string> {
  const command = [
    'netns',
    'exec',
    from.namespace,
    process.execPath,
    '-e',
    DIAL,
    host,
    `${port}`,
    `${waitMs}`
  ]
  return (await run('ip', command)).stdout
}

describe(`routers of a test network${why === undefined ? '' : ` (skipped: ${why})`}`, () => {
  before(function () {
    if (why !== undefined) this.skip()
  })

  it('allow outbound connections, block inbound ones, and simulate outages and packet loss', async () => {
    await using internet = await Internet.create({ homes: ['plain', 'random-ports'], servers: 1 })
    const { homes, servers } = internet
    const [plain, random, server] = [homes[0], homes[1], servers[0]] as [LanHost, LanHost, LanHost]
    await using _server = await listen(server)
    await using _home = await listen(plain)
    assert.equal(await dial(plain, server.address, 5_000), '11.2.0.1 5000')
    assert.match(await dial(random, server.address, 5_000), /^11\.2\.1\.1 (?!5000$)\d+$/)
    assert.equal(await dial(server, FIRST_HOME, 0, SILENCE_MS), 'silence')

    await internet.line(0, 'down')
    assert.notEqual(await dial(plain, server.address, 5_001, SILENCE_MS), '11.2.0.1 5001')
    await internet.line(0, 'up')
    assert.equal(await dial(plain, server.address, 5_002), '11.2.0.1 5002')
    await internet.lose(0, 99)
    assert.equal(await dial(plain, server.address, 5_003, SILENCE_MS), 'silence')
    await internet.lose(0, 0)
    assert.equal(await dial(plain, server.address, 5_004), '11.2.0.1 5004')
  })

  it('pass inbound connections to a forwarded port', async () => {
    await using internet = await Internet.create({ homes: ['forwarding'], servers: 1 })
    const [home, server] = [internet.homes[0], internet.servers[0]] as [LanHost, LanHost]
    await using _home = await listen(home)
    assert.match(await dial(server, FIRST_HOME), /^11\.1\.0\.1 /)
  })

  it(`add latency to a network link${whyNotSlow === undefined ? '' : ` (skipped: ${whyNotSlow})`}`, async function () {
    if (whyNotSlow !== undefined) this.skip()
    await using internet = await Internet.create({ homes: ['plain', 'plain'], servers: 1 })
    const [home, server] = [internet.homes[0], internet.servers[0]] as [LanHost, LanHost]
    await using _server = await listen(server)
    await internet.delay(0, 1_600)
    const start = performance.now()
    assert.match(await dial(home, server.address), /^11\.2\.0\.1 /)
    assert.ok(performance.now() - start >= 2 * 1_600, 'a handshake and an answer take two round trips')
    await internet.delay(1, 20)
    assert.match(await dial(internet.homes[1] as LanHost, server.address), /^11\.2\.1\.1 /)
  })

  it('are removed by the next test network if the process that created them was killed', async () => {
    const make = `const { Internet } = await import(${JSON.stringify(TESTNET)})
      const { homes } = await Internet.create({ homes: ['plain'], servers: 0 })
      console.log(homes[0].namespace)
      process.kill(process.pid, 'SIGKILL')`
    const killed = run(process.execPath, ['--input-type=module', '-e', make])
    const { stdout } = await killed.catch((error: { stdout: string }) => error)
    const left = stdout.trim()
    assert.match((await run('ip', ['netns', 'list'])).stdout, new RegExp(`^${left}\\b`, 'm'))
    await using _next = await Internet.create({ homes: [], servers: 1 })
    assert.doesNotMatch((await run('ip', ['netns', 'list'])).stdout, new RegExp(`^${left}\\b`, 'm'))
  })
})
