/**
 * A test network: a server behind nginx, configured as in the server guide; a campus network that can reach
 * only tinyproxy; and a home network.
 */
import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { DaemonOptions } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { whyNoRouters } from '../../src/testnet/internet.ts'
import { selfSigned } from '../support/tls-files.ts'
import { HomeNodes } from './home-nodes.ts'

export const HOST = 'files.example.org'
export const ADDRESS = `wss://${HOST}`
export const PROXY = '11.1.1.1:8888'
export const PASSWORD = 'open-sesame'

export async function whyNoCampus(): Promise<string | undefined> {
  const missing = ['nginx', 'tinyproxy', 'openssl'].find(tool => spawnSync(tool, ['-v']).error)
  return (await whyNoRouters()) ?? (missing && `needs ${missing}`)
}

export async function startCampus(resources: AsyncDisposableStack) {
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-campus-'))
  resources.defer(() => rm(folder, { recursive: true, force: true }))
  const net = resources.use(await HomeNodes.create({ homes: ['plain', 'plain'], servers: 2 }))
  const [web, gateway, campus, home] = [...net.internet.servers, ...net.internet.homes].map(
    each => each.namespace
  ) as [string, string, string, string]
  const exec = (namespace: string, ...words: string[]) =>
    promisify(execFile)('ip', ['netns', 'exec', namespace, ...words])
  await exec(campus, 'sh', '-c', 'ip route add 11.1.1.1 via 192.168.1.1 && ip route delete default')

  const { cert, key } = await selfSigned(folder, HOST)
  const guide = await readFile(new URL('../../docs/guides/server.md', import.meta.url), 'utf8')
  const block = /```nginx\r?\n([^`]+)```/
    .exec(guide)![1]!
    .replace(/\S+fullchain\.pem/, cert)
    .replace(/\S+privkey\.pem/, key)
    .replace('location', `location /film { root ${folder}; } location`)
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    name => `${name}_temp_path ${name};`
  )
  const files = {
    hosts: `127.0.0.1 localhost\n11.1.0.1 ${HOST} nas\n`,
    'nginx.conf': `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ${temporary.join(' ')} ${block} }`,
    'proxy.conf': `Port 8888\nListen 11.1.1.1\nTimeout 600\nMaxClients 100\nConnectPort 443\nBasicAuth ana ${PASSWORD}\n`
  }
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text)
  // `ip netns exec` gives each command its own mounts.
  const withNames = ['sh', '-c', `mount --bind ${folder}/hosts /etc/hosts && exec "$@"`, 'sh']
  const serve = async (namespace: string, port: number, ...words: string[]) => {
    const child = spawn('ip', ['netns', 'exec', namespace, ...withNames, ...words], { stdio: 'ignore' })
    const exited = once(child, 'exit')
    const kill = async () => void (await Promise.all([child.kill('SIGKILL'), exited]))
    resources.defer(kill)
    await eventually(async () => (await exec(namespace, 'ss', '-ltn')).stdout.includes(`:${port} `))
    return kill
  }
  const startProxy = () => serve(gateway, 8888, 'tinyproxy', '-d', '-c', join(folder, 'proxy.conf'))
  await serve(web, 443, 'nginx', '-p', folder, '-c', 'nginx.conf', '-e', 'stderr')
  const killProxy = await startProxy()

  const envOf = (variables: Record<string, string> = {}) => [
    'env',
    ...Object.entries({
      https_proxy: '',
      no_proxy: '',
      NO_PROXY: '',
      HTTPS_PROXY: `http://ana:${PASSWORD}@${PROXY}`,
      NODE_EXTRA_CA_CERTS: cert,
      ...variables
    }).map(pair => pair.join('='))
  ]
  const server = await net.start({ server: 0 }, 'server', undefined, {
    listen: /^listen: \[(.+\/ws)\]/m.exec(guide)![1]!.split(', '),
    announce: [ADDRESS],
    trustProxy: ['127.0.0.1']
  })
  return {
    net,
    folder,
    cert,
    server,
    gateway,
    startProxy,
    killProxy,
    runOnCampus: (...words: string[]) => exec(campus, ...envOf(), ...words),
    /** Drops the packets that the home sends to the server's TCP port. */
    blockTcp: () =>
      exec(
        home,
        'nft',
        'table inet wall { chain out { type filter hook output priority 0; tcp dport 4801 drop; }; }'
      ),
    onCampus: (name: string, options: Partial<DaemonOptions> = {}, variables?: Record<string, string>) =>
      net.start({ home: 0, prefix: envOf(variables) }, name, undefined, { lan: false, ...options }),
    atHome: (name: string, options: Partial<DaemonOptions> = {}) =>
      net.start({ home: 1, prefix: [...withNames, ...envOf({ HTTPS_PROXY: '' })] }, name, undefined, {
        lan: false,
        ...options
      })
  }
}
