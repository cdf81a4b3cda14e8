/**
 * Native programs for comparison: curl from nginx over TLS followed by sha256sum, and libtorrent. Programs
 * that are not installed are skipped.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { eventually } from '../../src/testnet/index.ts'
import { freePort } from '../../test/support/free-port.ts'
import type { NoiseFile } from './noise.ts'

const run = promisify(execFile)
/** Debian's python3-libtorrent works only with Debian's own Python. */
const PYTHON = '/usr/bin/python3'
const TORRENT = join(import.meta.dirname, 'torrent.py')

/**
 * A program to compare with. `get` downloads the file into a folder and returns the elapsed time, in seconds.
 */
interface Rival extends AsyncDisposable {
  get(folder: string): Promise<number>
}

interface RivalSpec {
  /** A command that succeeds if the program is installed. */
  check: readonly [command: string, ...args: string[]]
  needs: string
  start(file: NoiseFile, folder: string): Promise<Rival>
}

const RIVALS: Record<string, RivalSpec> = {
  nginx: { check: ['nginx', '-v'], needs: 'nginx and curl', start: startNginx },
  libtorrent: { check: [PYTHON, '-c', 'import libtorrent'], needs: 'python3-libtorrent', start: startTorrent }
}

export async function hasLibtorrent(): Promise<boolean> {
  return await isInstalled(RIVALS.libtorrent as RivalSpec)
}

function isInstalled({ check: [command, ...args] }: RivalSpec): Promise<boolean> {
  return run(command, args).then(
    () => true,
    () => false
  )
}

/** Starts the installed programs and returns them by name. Prints what to install for the missing ones. */
export async function startRivals(
  file: NoiseFile,
  folder: string,
  stack: AsyncDisposableStack
): Promise<Map<string, Rival>> {
  const rivals = new Map<string, Rival>()
  for (const [name, spec] of Object.entries(RIVALS)) {
    if (await isInstalled(spec)) rivals.set(name, stack.use(await spec.start(file, folder)))
    else console.log(`${name} is left out: install ${spec.needs}`)
  }
  return rivals
}

async function startNginx(file: NoiseFile, folder: string): Promise<Rival> {
  const own = join(folder, 'nginx')
  await mkdir(own)
  const [key, certificate] = [join(own, 'key.pem'), join(own, 'cert.pem')]
  await run('openssl', [
    ...['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=localhost'],
    ...['-keyout', key, '-out', certificate]
  ])
  const port = await freePort()
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    name => `${name}_temp_path ${own}/${name};`
  )
  const server = `listen 127.0.0.1:${port} ssl; ssl_certificate ${certificate}; ssl_certificate_key ${key};`
  await writeFile(
    join(own, 'nginx.conf'),
    `daemon off; master_process off; pid ${own}/pid; error_log ${own}/log; events {}
    http { access_log off; sendfile on; ${temporary.join(' ')} server { ${server} root ${dirname(file.path)}; } }`
  )
  const child = spawn('nginx', ['-e', `${own}/log`, '-c', `${own}/nginx.conf`], { stdio: 'inherit' })
  const url = `https://127.0.0.1:${port}/source`
  const isResponding = (): Promise<boolean> =>
    run('curl', ['-skfI', url]).then(
      () => true,
      () => false
    )
  await eventually(isResponding, { within: 10_000, what: 'nginx answers' })
  return {
    async get(target) {
      const start = performance.now()
      const path = join(target, 'file')
      await run('curl', ['-skf', '-o', path, url])
      const { stdout } = await run('sha256sum', [path])
      const seconds = (performance.now() - start) / 1000
      if (!stdout.startsWith(file.sha256)) throw new Error('curl got other bytes')
      return seconds
    },
    [Symbol.asyncDispose]: () => stop(child)
  }
}

/** Starts a libtorrent seed. @param file - the file or folder to seed */
export async function startTorrent(file: Pick<NoiseFile, 'path'>): Promise<Rival> {
  const child = spawn(PYTHON, [TORRENT, 'seed', file.path], { stdio: ['pipe', 'pipe', 'inherit'] })
  const [port] = (await once(createInterface(child.stdout), 'line', {
    signal: AbortSignal.timeout(120_000)
  })) as [string]
  const torrent = `${file.path}.torrent`
  return {
    // libtorrent verifies each piece, and finishes when it has written all pieces.
    get: async target => Number((await run(PYTHON, [TORRENT, 'get', target, torrent, port])).stdout),
    [Symbol.asyncDispose]: () => stop(child)
  }
}

async function stop(child: ChildProcess): Promise<void> {
  const exit = once(child, 'exit')
  child.kill()
  await exit
}
