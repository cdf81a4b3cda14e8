/**
 * Measures which network path transfers take between two home networks, and their speed:
 * `npm run bench -- homes [--delay MS] [--mb 300]`. Emulates the Internet with network namespaces, so it
 * needs Linux, root, `ip`, `nft` and `miniupnpd`.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { eventually, type ProcessNode, type RouterKind, whyNoMapping } from '../src/testnet/index.ts'
import { findsAndFetches, HomeNodes, waitUntilReachable } from '../test/network/home-nodes.ts'
import { describeMachine } from './machine.ts'

const PAIRS: Array<[RouterKind, RouterKind]> = [
  ['plain', 'plain'],
  ['answering', 'answering'],
  ['mapping', 'random-ports'],
  ['forwarding', 'random-ports'],
  ['plain', 'random-ports'],
  ['random-ports', 'random-ports']
]
const SMALL_BYTES = 3e6

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { delay: { type: 'string', default: '0' }, mb: { type: 'string', default: '300' } }
  })
  const why = await whyNoMapping()
  if (why !== undefined) throw new Error(why)
  console.log(`${describeMachine()}\n`)
  console.log(
    `| routers | path | 3 MB, each way | \`send\` of a folder, each way | ${values.mb} MB, each way |`
  )
  console.log('| --- | --- | --- | --- | --- |')
  for (const homes of PAIRS)
    console.log(`| ${(await measure(homes, Number(values.mb), Number(values.delay))).join(' | ')} |`)
}

async function measure(homes: [RouterKind, RouterKind], mb: number, delayMs: number): Promise<string[]> {
  await using net = await HomeNodes.create({ homes, servers: 1 })
  if (delayMs > 0) await net.internet.delay(1, delayMs)
  const server = await net.start({ server: 0 }, 'server')
  const announce = homes[0] === 'forwarding' ? ['/ip4/11.2.0.1/tcp/4801'] : []
  const ana = await net.start({ home: 0 }, 'ana', server, { announce })
  const ben = await net.start({ home: 1 }, 'ben', server)
  await Promise.all([ana, ben].map(waitUntilReachable))
  if (homes[0] === 'mapping')
    await eventually(async () => (await ana.status()).reach.by === 'address', { within: 30_000 })
  const inBothDirections = async (
    run: (to: ProcessNode, from: ProcessNode) => Promise<string>
  ): Promise<string> => `${await run(ana, ben)}, ${await run(ben, ana)}`

  const small = await inBothDirections(
    async (to, from) => `${(await findsAndFetches(to, from, SMALL_BYTES)).toFixed(1)} s`
  )
  const { path, address = '' } = (await ben.peers()).find(({ peerId }) => peerId === ana.peerId) ?? {}
  const sent = await inBothDirections((to, from) => sendFolder(net, to, from))
  const large = await inBothDirections((to, from) =>
    findsAndFetches(to, from, mb * 1e6).then(
      seconds => `${(mb / seconds).toFixed(0)} MB/s`,
      error => `"${(error as Error).message}"`
    )
  )
  const transport =
    path === 'relayed'
      ? 'relay'
      : address.includes('/webrtc')
        ? 'WebRTC'
        : address.includes('/punched')
          ? 'punched TCP'
          : 'TCP'
  return [homes.join(' and '), transport, small, sent, large]
}

async function sendFolder(net: HomeNodes, to: ProcessNode, from: ProcessNode): Promise<string> {
  const folder = join(from.folder, 'letters')
  await mkdir(folder)
  await writeFile(join(folder, 'first.txt'), from.peerId)
  const start = performance.now()
  const path = await net.send(from, folder, to)
  if ((await readFile(join(path, 'first.txt'), 'utf8')) !== from.peerId)
    throw new Error('another letter came')
  return `${((performance.now() - start) / 1_000).toFixed(1)} s`
}
