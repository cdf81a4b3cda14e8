/**
 * Programs in native code: curl from nginx over TLS and then sha256sum, and libtorrent. Nothing is installed for it.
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
/** Debian's module is for Debian's Python. */
const PYTHON = '/usr/bin/python3'
const TORRENT = join(import.meta.dirname, 'torrent.py')

/** A program beside ours: `get` fetches the file into a folder, and says how long that took, s. */
interface Rival extends AsyncDisposable {
  get(folder: string): Promise<number>
}

interface Offer {
  /** Says whether it is there. */
  check: readonly [command: string, ...args: string[]]
  needs: string
  start(file: NoiseFile, folder: string): Promise<Rival>
}

const OFFERS: Record<string, Offer> = {
  nginx: { check: ['nginx', '-v'], needs: 'nginx and curl', start: startNginx },
  libtorrent: { check: [PYTHON, '-c', 'import libtorrent'], needs: 'python3-libtorrent', start: startTorrent }
}

export async function hasLibtorrent(): Promise<boolean> {
  return await isInstalled(OFFERS.libtorrent as Offer)
}

function isInstalled({ check: [command, ...args] }: Offer): Promise<boolean> {
  return run(command, args).then(
    () => true,
    () => false
  )
}

/** Those that are installed, by name; says what the others need. */
export async function startRivals(
  file: NoiseFile,
  folder: string,
  stack: AsyncDisposableStack
): Promise<Map<string, Rival>> {
  const rivals = new Map<string, Rival>()
  for (const [name, offer] of Object.entries(OFFERS)) {
    if (await isInstalled(offer)) rivals.set(name, stack.use(await offer.start(file, folder)))
    else console.log(`${name} is left out: install ${offer.needs}`)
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
  const answers = (): Promise<boolean> =>
    run('curl', ['-skfI', url]).then(
      () => true,
      () => false
    )
  await eventually(answers, { within: 10_000, what: 'nginx answers' })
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
    [Symbol.asyncDispose]: () => stopped(child)
  }
}

/** @param file - or a folder */
export async function startTorrent(file: Pick<NoiseFile, 'path'>): Promise<Rival> {
  const child = spawn(PYTHON, [TORRENT, 'seed', file.path], { stdio: ['pipe', 'pipe', 'inherit'] })
  const [port] = (await once(createInterface(child.stdout), 'line', {
    signal: AbortSignal.timeout(120_000)
  })) as [string]
  const torrent = `${file.path}.torrent`
  return {
    // It checks each piece, and is done when it has written all.
    get: async target => Number((await run(PYTHON, [TORRENT, 'get', target, torrent, port])).stdout),
    [Symbol.asyncDispose]: () => stopped(child)
  }
}

async function stopped(child: ChildProcess): Promise<void> {
  const exit = once(child, 'exit')
  child.kill()
  await exit
}
