/**
 * Tests the nginx configuration in docs/reference/api.md in front of a real node.
 */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import type { ClientRequest, IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { eventually, ProgramRun } from '../../src/testnet/index.ts'
import { freePort } from '../support/free-port.ts'
import { selfSigned } from '../support/tls-files.ts'
import { zeros } from '../support/uploads.ts'

const NGINX = ['nginx', '/usr/sbin/nginx'].find(path => spawnSync(path, ['-v']).status === 0)
const SOON_MS = 60_000
const UPLOAD_BYTES = 512 * 1024 ** 2

describe(`a node served by nginx under a subpath${NGINX ? '' : ' [skipped: needs nginx]'}`, () => {
  it('redirects /p2p to /p2p/, accepts a login, and streams events and a large upload without buffering', async function () {
    if (NGINX === undefined) return this.skip()
    await using running = new AsyncDisposableStack()
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-nginx-'))
    running.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
    const port = await freePort()
    const origin = `https://files.example.org:${port}`
    const env = { P2PNODE_DATA: join(folder, 'data'), P2PNODE_DOWNLOADS: join(folder, 'downloads') }
    const flags = [
      '--no-lan',
      '--listen',
      '127.0.0.1:0',
      '--api',
      '127.0.0.1:0',
      '--api-origin',
      `${origin}/p2p/`
    ]
    const node = running.use(new ProgramRun(['start', '--json', ...flags], { env }))
    const { api } = await node.line<{ api: string }>(({ type }) => type === 'ready', SOON_MS)

    const manual = await readFile(new URL('../../docs/reference/api.md', import.meta.url), 'utf8')
    const block = /```nginx\r?\n([^`]+)```/.exec(manual)?.[1] ?? assert.fail('no nginx block')
    const { cert, key } = await selfSigned(folder, 'files.example.org')
    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      name => `${name}_temp_path ${name};`
    )
    await writeFile(
      join(folder, 'nginx.conf'),
      `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
      http { access_log off; ${temporary.join(' ')}
        server { listen 127.0.0.1:${port} ssl; ssl_certificate ${cert}; ssl_certificate_key ${key};
          ${block.replace('http://127.0.0.1:4800', api)} } }`
    )
    const nginx = spawn(NGINX, ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], { stdio: 'inherit' })
    const exited = once(nginx, 'exit')
    running.defer(async () => void (await Promise.all([nginx.kill(), exited])))

    const ca = await readFile(cert)
    const call = (
      method: string,
      path: string,
      more: Record<string, string | number> = {}
    ): ClientRequest => {
      const headers = { host: new URL(origin).host, origin, ...more }
      return request({
        host: '127.0.0.1',
        port,
        servername: 'files.example.org',
        ca,
        method,
        path,
        headers,
        agent: false
      })
    }
    const responseOf = async (sent: ClientRequest): Promise<IncomingMessage> =>
      (await once(sent, 'response'))[0]
    const redirect = await eventually(() => responseOf(call('GET', '/p2p').end()), {
      within: SOON_MS,
      what: 'nginx'
    })
    assert.deepEqual([redirect.statusCode, redirect.headers.location], [308, '/p2p/'])
    for (const [name, value] of Object.entries({
      host: 'other.example.org',
      origin: 'https://other.example.org'
    }))
      assert.equal((await responseOf(call('GET', '/p2p/healthz', { [name]: value }).end())).statusCode, 403)

    const opening = running.use(new ProgramRun(['open', '--print', '--json'], { env }))
    const [page, code] = (await opening.line<{ url: string }>(line => 'url' in line, SOON_MS)).url.split('#')
    assert.equal(page, `${origin}/p2p/`)
    const login = call('POST', '/p2p/api/v1/login', { 'content-type': 'application/json' })
    const { token } = (await json(await responseOf(login.end(JSON.stringify({ code }))))) as { token: string }
    const authorization = `Bearer ${token}`

    let events = ''
    const stream = await responseOf(call('GET', '/p2p/api/v1/events', { authorization }).end())
    stream.setEncoding('utf8').on('data', text => (events += text))
    running.defer(() => void stream.destroy())

    const headers = {
      authorization,
      'content-type': 'application/octet-stream',
      'content-length': UPLOAD_BYTES
    }
    const sending = call('PUT', '/p2p/api/v1/files?path=film.mp4', headers)
    const response = responseOf(sending)
    sending.write(Buffer.alloc(1024))
    const hasPart = async (): Promise<boolean> =>
      (await readdir(env.P2PNODE_DOWNLOADS)).some(name => name.endsWith('.part'))
    await eventually(hasPart, { within: SOON_MS, what: 'the upload reaches the node before it has ended' })
    await eventually(async () => events.includes('event: share:added'), {
      within: SOON_MS,
      what: 'a live event'
    })
    await pipeline(zeros(UPLOAD_BYTES - 1024), sending)
    const { path } = (await json(await response)) as { path: string }
    assert.equal((await stat(path)).size, UPLOAD_BYTES)
  })
})
