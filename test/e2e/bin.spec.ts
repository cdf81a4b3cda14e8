import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmod, chown, cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { newToken, startApi, writeApiFile } from '../../src/adapters/http/index.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import { temporaryFolder } from '../disk/files/temporary.ts'
import { PEER } from '../support/api-samples.ts'
import { FakeNode } from '../support/fake-node.ts'
import { requires } from '../support/platform.ts'

const ROOT = resolve(import.meta.dirname, '../..')
const BIN = join(ROOT, 'bin', 'p2pnode')

/** A preload script that makes Node report an old version, and optionally removes `process.execve`. */
const PRETEND_OLD = `
const versions = { ...process.versions, node: process.env.PRETENDED_NODE || '20.11.0' }
Object.defineProperty(process, 'versions', { value: versions })
if (process.env.WITHOUT_EXECVE) delete process.execve
`

describe('bin/p2pnode', () => {
  let folder: string
  let old: string

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-bin-'))
    old = join(folder, 'old.cjs')
    await writeFile(old, PRETEND_OLD)
  })

  after(() => rm(folder, { recursive: true }))

  const run = (args: string[], env: Record<string, string> = {}, command = process.execPath) =>
    new Promise<{ code: number; out: string; err: string }>(done => {
      const options = { env: { ...process.env, XDG_DATA_HOME: folder, XDG_CACHE_HOME: folder, ...env } }
      execFile(command, args, options, (error, out, err) => {
        done({ code: error === null ? 0 : Number(error.code), out, err })
      })
    })

  it('prints its version', async () => {
    assert.match((await run([BIN, '--version'])).out, /^\d+\.\d+\.\d+\n$/)
  })

  it('keeps no compiled code in the cache folder of another user (needs root)', async function () {
    if (process.getuid?.() !== 0) this.skip()
    const cache = join(folder, 'foreign')
    await mkdir(cache)
    await chown(cache, 65_534, 65_534)

    await run([BIN, 'peers'], { XDG_CACHE_HOME: cache })

    assert.deepEqual(await readdir(cache), [])
  })

  it('prints a one-line error if the current folder was deleted', async function () {
    requires(this, 'a POSIX shell')
    const deleted = join(folder, 'gone')
    await mkdir(deleted)
    const { code, err } = await run(
      ['-c', 'cd "$0" && rmdir "$0" && exec "$@"', deleted, process.execPath, BIN, 'peers'],
      {},
      'sh'
    )
    assert.deepEqual([code, err], [2, 'p2pnode: the current folder was deleted; change to another one\n'])
  })

  it('prints a one-line error that suggests setting HOME if the user id has no name and no home folder', async function () {
    const nameless = [
      '--user',
      '--map-user=54321',
      'env',
      '-u',
      'HOME',
      '-u',
      'XDG_DATA_HOME',
      process.execPath
    ]
    if ((await run([...nameless, '--version'], {}, 'unshare')).code !== 0) {
      ;(this.test as { title: string }).title += ' [skipped: no user namespaces here]'
      this.skip()
    }
    const { code, err } = await run([...nameless, BIN, 'peers'], {}, 'unshare')
    assert.deepEqual(
      [code, err],
      [2, 'p2pnode: no home folder was found; set HOME, or use --data and --downloads\n']
    )
  })

  it('exits with 2 on a usage error, with the reason on stderr', async () => {
    const { code, out, err } = await run([BIN, 'serch', 'a', '--json'])
    assert.equal(code, 2)
    assert.equal(out, '')
    assert.equal(JSON.parse(err).code, 'usage')
  })

  it('exits with 0 after a usage error under launchd, so that launchd does not restart the program', async () => {
    const { code, err } = await run([BIN, 'start', '--no-such-flag'], { XPC_SERVICE_NAME: 'p2pnode' })
    assert.match(err, /no-such-flag/)
    assert.equal(code, 0)
  })

  it('prefers the packaged Node.js for `start`, if it is newer and can be executed', async function () {
    requires(this, 'Linux')
    await using copy = await temporaryFolder()
    await cp(join(ROOT, 'bin'), copy.join('bin'), { recursive: true })
    await copy.write('dist/program/main.js', "exports.main = () => console.log('installed')")
    const chosen = async (command: string, version: string, shell = '/bin/sh') => {
      const packaged = `node_modules/node-linux-${process.arch}`
      await copy.write(`${packaged}/package.json`, JSON.stringify({ version }))
      await chmod(await copy.write(`${packaged}/bin/node`, `#!${shell}\necho v${version}`), 0o755)
      return (await run([copy.join('bin/p2pnode'), command])).out.trim()
    }
    const patched = process.versions.node.replace(/\d+$/, '99')
    assert.equal(await chosen('start', patched), `v${patched}`)
    assert.equal(await chosen('start', process.versions.node), 'installed')
    assert.equal(await chosen('start', patched, '/no/such/loader'), 'installed')
    assert.equal(await chosen('peers', patched), 'installed')
  })

  it('exits with 7 if no node is running', async () => {
    const { code, err } = await run([BIN, 'peers', '--json'])
    assert.equal(code, 7)
    assert.equal(JSON.parse(err).code, 'not-running')
  })

  it('restarts with a limited V8 young generation for `start`, but not for other commands', async function () {
    requires(this, 'POSIX signals')
    const report = join(folder, 'report.cjs')
    await writeFile(report, "process.on('exit', () => console.error(process.execArgv.join(' ')))")
    const isLimited = async (...args: string[]) =>
      /--max-semi-space-size=8/.test((await run([BIN, ...args], { NODE_OPTIONS: `--require ${report}` })).err)
    assert.deepEqual([await isLimited('start', '--help'), await isLimited('peers')], [true, false])
  })

  it('finds its sources through a symbolic link', async function () {
    requires(this, 'symbolic links')
    const link = join(folder, 'link')
    await symlink(BIN, link)
    assert.equal((await run([link, 'peers'])).code, 7)
  })

  describe('with an outdated Node.js, and a packaged Node.js built for another libc', function () {
    requires(this, 'a POSIX shell')
    let copy: string

    before(async () => {
      copy = join(folder, 'copy')
      await cp(join(ROOT, 'bin'), join(copy, 'bin'), { recursive: true })
      await symlink(join(ROOT, 'src'), join(copy, 'src'))
      const packaged = join(copy, 'node_modules', `node-${process.platform}-${process.arch}`, 'bin')
      await mkdir(packaged, { recursive: true })
      // This script fails with the same error as a binary whose loader is missing.
      await writeFile(join(packaged, 'node'), '#!/no/such/loader\n', { mode: 0o755 })
    })

    const peers = (PATH: string, PRETENDED_NODE = '') =>
      run(['--require', old, join(copy, 'bin/p2pnode'), 'peers'], { PATH, PRETENDED_NODE })

    it('uses a newer Node.js from the PATH', async () => {
      const { code, err } = await peers(`${folder}:${dirname(process.execPath)}`)
      assert.equal(code, 7, err)
    })

    it('prints the required Node.js version if no newer version is found', async () => {
      const { code, err } = await peers(folder)
      assert.equal(code, 1)
      assert.match(err, /^p2pnode needs Node 26 or newer, this is 20\.11\.0.*\n$/)
    })

    it('refuses Node 25, as importing the package does', async () => {
      const library = (PRETENDED_NODE: string) =>
        run(['--require', old, join(ROOT, 'src/daemon/core/node-version.ts')], { PRETENDED_NODE })
      for (const { code, err } of [await peers(folder, '25.9.0'), await library('25.9.0')]) {
        assert.equal(code, 1)
        assert.match(err, /needs Node 26 or newer.* is 25\.9\.0/)
      }
      assert.deepEqual([(await peers(folder, '26.0.0')).code, (await library('26.0.0')).code], [7, 0])
    })
  })

  for (const without of ['', '1']) {
    it(`delegates to the checkout's Node.js ${without ? 'as a child' : 'by replacing itself'}`, async () => {
      const { code, err } = await run(['--require', old, BIN, 'peers', '--json'], { WITHOUT_EXECVE: without })
      assert.equal(code, 7)
      assert.equal(JSON.parse(err).code, 'not-running')
    })
  }

  describe("when it runs the checkout's Node.js as a child process", () => {
    /**
     * Runs `events` until the first event is printed, then signals the outer process and returns its exit
     * code.
     */
    const signalled = async (signal: NodeJS.Signals) => {
      const node = new FakeNode()
      node.endless = true
      node.eventLog = [{ type: 'neighbour:left', peerId: PEER, nickname: 'bob' }]
      const token = newToken()
      const server = await startApi({ node, token, host: '127.0.0.1', port: 0, explicit: true })
      try {
        await writeApiFile(folder, { url: server.url, token, pid: process.pid })
        const args = ['--require', old, BIN, 'events', '--data', folder]
        const env = { ...process.env, WITHOUT_EXECVE: '1', XDG_CACHE_HOME: folder }
        const outer = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'ignore'] })
        await once(outer.stdout, 'data')
        outer.kill(signal)
        const [code] = await once(outer, 'exit')
        await eventually(() => assert.equal(node.aborted, 1))
        return code
      } finally {
        await server.close()
      }
    }

    it("forwards a signal to the child, and exits with the child's exit code", async function () {
      requires(this, 'POSIX signals')
      assert.equal(await signalled('SIGINT'), 130)
    })

    it('leaves no child behind when it is killed', async () => {
      assert.equal(await signalled('SIGKILL'), null)
    })
  })
})

describe('npm ci', () => {
  const machines = [
    ['darwin', 'arm64'],
    ['darwin', 'x64'],
    ['linux', 'arm64'],
    ['linux', 'x64'],
    ['win32', 'arm64'],
    ['win32', 'x64']
  ] as const

  for (const [os, cpu] of machines) {
    it(`installs a sufficiently new Node.js for ${os} on ${cpu}, as an optional dependency`, async () => {
      const lock = JSON.parse(await readFile(join(ROOT, 'package-lock.json'), 'utf8'))
      const packages: Array<Record<string, unknown>> = Object.values(lock.packages)
      // An install script would download Node.js outside npm, and fail the install if that download failed.
      const [node, ...more] = packages.filter(
        it => (it.bin as { node?: string })?.node && !it.hasInstallScript && it.os === os && it.cpu === cpu
      )
      assert.deepEqual([node?.optional, more], [true, []])
      assert.match(String(node?.version), /^v?26\./)
    })
  }
})
