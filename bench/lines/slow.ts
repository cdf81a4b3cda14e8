/**
 * Measures one download between two home networks, over each kind of network path. Every case runs in its own
 * process and namespaces.
 */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import {
  eventually,
  type LanHost,
  type ProcessNode,
  type RouterKind,
  startPrivateDht
} from '../../src/testnet/index.ts'
import { HomeNodes, waitUntilReachable } from '../../test/network/home-nodes.ts'
import { sha256Of, writeNoise } from '../../test/support/noise-file.ts'
import {
  interfaceBytes,
  linkOf,
  PAYLOAD_FRACTION,
  printTable,
  runOn,
  scratch,
  spawnOn,
  timed
} from './lab.ts'

interface Path {
  routers: [RouterKind, RouterKind]
  /** Starts the sender in home 0 and the receiver in home 1, able to find each other. */
  start(net: HomeNodes, stack: AsyncDisposableStack): Promise<[ProcessNode, ProcessNode]>
  /** The expected form of the sender's address, as the receiver reports it after the download. */
  address: RegExp
}

const PATHS: Record<string, Path> = {
  tcp: {
    routers: ['forwarding', 'plain'],
    start: net => withRelay(net, ['/ip4/11.2.0.1/tcp/4801']),
    address: /\/tcp\/\d+\/p2p\/\w+$/
  },
  punched: { routers: ['plain', 'plain'], start: net => withRelay(net), address: /\/punched\// },
  dht: { routers: ['plain', 'plain'], start: throughDht, address: /\/hyperdht\// },
  webrtc: {
    routers: ['plain', 'plain'],
    start: net => net.internet.dropTcpWithHomes(0).then(() => withRelay(net)),
    address: /\/webrtc\//
  },
  relay: {
    routers: ['random-ports', 'random-ports'],
    start: net => withRelay(net),
    address: /\/p2p-circuit\//
  }
}
/**
 * SCTP cannot fill a fast link that has a long round trip, so the file for such WebRTC cases is sized for
 * this rate, in bytes/s.
 */
const FAR_WEBRTC_RATE = 0.1e6
const FAR_MS = 200
/** Links up to this rate need so little CPU time that all their cases run concurrently. */
const PARALLEL_KBIT = 2_000
const OUTAGE_MS = 15_000
const SERVER = `require('node:http').createServer((_, to) => require('node:fs').createReadStream(process.argv[1]).pipe(to)).listen(4801, () => console.log())`

interface Case {
  path: string
  kbit: number
  rttMs: number
  seconds: number
  hasOutage?: boolean
}

interface Outcome {
  /** The download rate, in bytes/s. */
  rate: number
  searchS?: number
  recoveryS?: number
  error?: string
}

export async function slow(rates: number[], rtts: number[], paths: string[], seconds: number): Promise<void> {
  const row = printTable([
    'kbit/s',
    'round trip, ms',
    ...paths.map(path => (path === 'curl' ? 'curl, part of the line' : `${path}, relative to curl`)),
    'slowest search, s'
  ])
  for (const kbit of rates)
    for (const group of kbit <= PARALLEL_KBIT ? [rtts] : rtts.map(rtt => [rtt])) {
      const rows = group.map(async rttMs => {
        const outcomes: Array<Promise<Outcome>> = []
        for (const path of paths) {
          outcomes.push(measureInChildProcess({ path, kbit, rttMs, seconds }))
          if (kbit > PARALLEL_KBIT) await outcomes.at(-1)
        }
        return { rttMs, outcomes: await Promise.all(outcomes) }
      })
      for (const { rttMs, outcomes } of await Promise.all(rows)) {
        const linkRate = bytesPerSecond(kbit)
        const curl = outcomes[paths.indexOf('curl')]?.rate ?? linkRate
        const cells = outcomes.map(
          ({ rate, error }, i) => error ?? (rate / (paths[i] === 'curl' ? linkRate : curl)).toFixed(2)
        )
        row(kbit, rttMs, ...cells, Math.max(...outcomes.map(({ searchS = 0 }) => searchS)).toFixed(1))
      }
    }
}

export async function outage(paths: string[]): Promise<void> {
  const row = printTable(['path', `bytes flow again after an outage of ${OUTAGE_MS / 1_000} s, s`])
  const cases = paths.map(async path => ({
    path,
    ...(await measureInChildProcess({ path, kbit: 2_000, rttMs: 40, seconds: 30, hasOutage: true }))
  }))
  for (const { path, recoveryS, error } of await Promise.all(cases))
    row(path, error ?? recoveryS?.toFixed(1) ?? '')
}

function bytesPerSecond(kbit: number): number {
  return (kbit * 1_000 * PAYLOAD_FRACTION) / 8
}

async function measureInChildProcess(testCase: Case): Promise<Outcome> {
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...process.execArgv,
    import.meta.filename,
    JSON.stringify(testCase)
  ])
  return JSON.parse(stdout)
}

async function withRelay(net: HomeNodes, announce: string[] = []): Promise<[ProcessNode, ProcessNode]> {
  const server = await net.start({ server: 0 }, 'server', undefined, { relay: 100 * 2 ** 30 })
  const ana = await net.start({ home: 0 }, 'ana', server, { announce })
  const ben = await net.start({ home: 1 }, 'ben', server)
  await Promise.all([ana, ben].map(waitUntilReachable))
  return [ana, ben]
}

async function throughDht(net: HomeNodes, stack: AsyncDisposableStack): Promise<[ProcessNode, ProcessNode]> {
  const rendezvous = [stack.use(await startPrivateDht(net.internet.servers[0])).address]
  const ana = await net.start({ home: 0 }, 'ana', undefined, { rendezvous })
  await ana.group.create('family', { internet: true })
  const ben = await net.start({ home: 1 }, 'ben', undefined, {
    rendezvous,
    join: (await ana.group.invite('ben')).link
  })
  await eventually(async () => (await ben.status()).neighbours > 0, {
    within: 60_000,
    what: 'the members meet'
  })
  return [ana, ben]
}

async function measure({ path, kbit, rttMs, seconds, hasOutage }: Case): Promise<Outcome> {
  const setup = PATHS[path === 'curl' ? 'tcp' : path]
  if (setup === undefined) throw new Error(`no path ${path}; choose from curl,${Object.keys(PATHS)}`)
  await using folder = await scratch()
  await using net = await HomeNodes.create({ homes: setup.routers, servers: 1 })
  const { internet } = net
  const [sender, receiver] = internet.homes as [LanHost, LanHost]
  await internet.delay(1, rttMs)
  for (const [home, host] of internet.homes.entries()) {
    await internet.limit(home, kbit)
    await runOn(host, 'ip', 'link', 'set', 'eth0', 'gso_max_segs', kbit < PARALLEL_KBIT ? '1' : '6')
  }
  for (const host of [sender, receiver])
    await runOn(host, 'ip', 'route', 'change', 'default', 'via', '192.168.1.1', 'congctl', 'cubic')
  const isFarWebRtc = path === 'webrtc' && rttMs > FAR_MS
  const bytes = Math.round(Math.min(bytesPerSecond(kbit), isFarWebRtc ? FAR_WEBRTC_RATE : Infinity) * seconds)
  const film = join(folder.path, 'film.bin')
  const copy = join(folder.path, 'copy.bin')
  const sum = await writeNoise(film, bytes)

  const interrupt = async (): Promise<Pick<Outcome, 'recoveryS'>> => {
    await wait(10_000)
    await internet.line(1, 'down')
    await wait(OUTAGE_MS)
    await internet.line(1, 'up')
    const before = await interfaceBytes(receiver, 'rx')
    const flows = async (): Promise<boolean> => (await interfaceBytes(receiver, 'rx')) - before > 64 * 1024
    return { recoveryS: await timed(() => eventually(flows, { within: 120_000, what: 'bytes flow' })) }
  }
  const run = async (
    download: () => Promise<unknown>,
    meanwhile?: () => Promise<Partial<Outcome>>
  ): Promise<Outcome> => {
    const [took, more] = await Promise.all([timed(download), hasOutage ? interrupt() : meanwhile?.()])
    if ((await sha256Of(copy)) !== sum) throw new Error('the copy differs')
    return { rate: bytes / took, ...more }
  }

  if (path === 'curl') {
    await using server = spawnOn(sender, process.execPath, '-e', SERVER, film)
    await once(server.stdout, 'data')
    return await run(() =>
      runOn(receiver, 'curl', '-sS', '--noproxy', '*', '-o', copy, 'http://11.2.0.1:4801/')
    )
  }
  await using stack = new AsyncDisposableStack()
  const [ana, ben] = await setup.start(net, stack)
  await writeFile(join(folder.path, 'zanzibar.txt'), 'to be found')
  await ana.share(join(folder.path, 'zanzibar.txt'))
  await ana.share(film)
  const target = await linkOf(ana, film)
  await wait(5_000)
  const search = async (): Promise<Pick<Outcome, 'searchS'>> => {
    await wait((bytes / bytesPerSecond(kbit)) * 500)
    return {
      searchS: await timed(async () => {
        const { hits } = await ben.search('zanzibar')
        if (hits.length === 0) throw new Error('the search found nothing')
      })
    }
  }
  return await run(async () => {
    await ben.get({ target, output: copy })
    const peer = (await ben.peers()).find(({ peerId }) => peerId === ana.peerId)
    if (!setup.address.test(peer?.address ?? '')) throw new Error(`used ${peer?.address}`)
  }, search)
}

if (import.meta.main) {
  const outcome = await measure(JSON.parse(process.argv[2] as string)).catch((error: Error) => ({
    rate: 0,
    error: error.message
  }))
  process.stdout.write(JSON.stringify(outcome), () => process.exit())
}
