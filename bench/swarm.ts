/**
 * Measures whole networks in virtual time, where the processor is no limit: how long a crowd takes to download one folder, and
 * how many files searches find while nodes come and go.
 *
 *   npm run bench -- swarm [--only crowd,churn] [--downloaders 30] [--files 200,12] [--seed 1]
 */
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { sample, seededRandom } from '../src/base/random.ts'
import { eventually, Testnet } from '../src/testnet/index.ts'
import { selfOrganising } from '../test/network/self-organising.ts'

const SECOND = 1_000
const MINUTE = 60 * SECOND
const FOLDER_BYTES = 48e6
/** The rate of every uplink, in bytes per second. */
const UPLOAD_RATE = 2e6
/** The nodes beside the bootstrap node. */
const NODES = Array.from({ length: 14 }, (_, i) => i + 1)
const CHURN = { steps: 60, stepMs: 10 * SECOND, away: 3 }

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      only: { type: 'string', default: 'crowd,churn' },
      downloaders: { type: 'string', default: '30' },
      files: { type: 'string', default: '200,12' },
      seed: { type: 'string', default: '1' }
    }
  })
  const only = values.only.split(',')
  const seed = Number(values.seed)

  if (only.includes('crowd'))
    for (const files of values.files.split(','))
      console.log(await crowd(Number(values.downloaders), Number(files), seed))
  if (only.includes('churn')) console.log(await churn(seed))
}

async function crowd(downloaders: number, files: number, seed: number): Promise<string> {
  const node = { dial: true, dht: true, uploadRate: UPLOAD_RATE }
  await using net = await Testnet.start({ nodes: 1, time: 'virtual', seed, link: { delayMs: 1 }, node })
  for (let i = 0; i < downloaders; i++) await net.add([0])

  const path = join(net.folder, 'photos')
  mkdirSync(path)
  for (let i = 0; i < files; i++)
    writeFileSync(join(path, `${i}.jpg`), randomBytes(Math.round(FOLDER_BYTES / files)))
  await net.node(0).share(path)
  await net.sleep(MINUTE)
  const { link } = await eventually(() => net.node(0).link(path))

  const start = performance.now()
  await Promise.all(net.nodes.slice(1).map(each => each.get({ target: link })))
  const copies = (performance.now() - start) / SECOND / (FOLDER_BYTES / UPLOAD_RATE)
  return `${downloaders} downloaders of ${files} files: the last finishes after ${copies.toFixed(2)} times one copy's time`
}

/** In each step, one node is killed and the one that has been away longest returns. A search follows at the step's end. */
async function churn(seed: number): Promise<string> {
  const random = seededRandom(seed)
  await using net = await selfOrganising({ nodes: NODES.length + 1, seed })
  for (const i of NODES) await net.shareFile(i, `essay ${i}.txt`, `by ${i}`)
  await net.node(0).kill()

  const away: number[] = []
  const online = (): number[] => NODES.filter(i => !away.includes(i))
  const anyOnline = (): number => sample(online(), 1, random)[0] as number
  let [due, found] = [0, 0]
  for (let step = 0; step < CHURN.steps; step++) {
    const leaving = anyOnline()
    away.push(leaving)
    await net.node(leaving).kill()
    if (away.length > CHURN.away) await net.restart(away.shift() as number)
    await net.sleep(CHURN.stepMs)

    const searcher = anyOnline()
    const names = (await net.node(searcher).search('essay')).hits.map(({ name }) => name)
    const owners = online().filter(i => i !== searcher)
    due += owners.length
    found += owners.filter(i => names.includes(`essay ${i}.txt`)).length
  }
  return `under churn, searches find ${found} of the ${due} files of online nodes`
}
