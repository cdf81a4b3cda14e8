/**
 * Measures whole networks in virtual time, where the processor is no limit: how long a crowd takes to
 * download one folder, how long a split network takes to heal, and how many files searches find while nodes
 * come and go.
 *
 *   npm run bench -- swarm [--only crowd,split,churn] [--downloaders 30] [--files 200,12] [--seed 1]
 */
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { sample, seededRandom } from '../src/base/random.ts'
import { eventually, Testnet } from '../src/testnet/index.ts'
import { neighboursOf, selfOrganising } from '../test/network/self-organising.ts'

const SECOND = 1_000
const MINUTE = 60 * SECOND
const FOLDER_BYTES = 48e6
/** The rate of every uplink, in bytes per second. */
const UPLOAD_RATE = 2e6
/** The nodes beside the bootstrap node. */
const NODES = Array.from({ length: 14 }, (_, i) => i + 1)
const SPLIT_MINUTES = [1, 5, 25]
const CHURN = { steps: 60, stepMs: 10 * SECOND, away: 3 }

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      only: { type: 'string', default: 'crowd,split,churn' },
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
  if (only.includes('split')) console.log(await split(seed))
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

/**
 * Splits the network without its bootstrap node, and waits until the halves have as many links as each has
 * nodes. Dials across a partition fail at once, so none is pending when it ends.
 */
async function split(seed: number): Promise<string> {
  await using net = await selfOrganising({ nodes: NODES.length + 1, seed })
  await net.node(0).kill()
  const [odd, even] = [NODES.filter(i => i % 2 === 1), NODES.filter(i => i % 2 === 0)]
  const linksAcross = async (): Promise<number> =>
    (await Promise.all(odd.map(i => neighboursOf(net, i)))).flat().filter(i => even.includes(i)).length

  const seconds: string[] = []
  for (const minutes of SPLIT_MINUTES) {
    await net.sleep(MINUTE)
    await net.partition(odd, even)
    await net.sleep(minutes * MINUTE)
    await net.partition()

    const start = performance.now()
    while ((await linksAcross()) < odd.length) {
      if (performance.now() - start > 10 * MINUTE) throw new Error('the halves have not rejoined')
      await net.sleep(100)
    }
    seconds.push(((performance.now() - start) / SECOND).toFixed(1))
  }
  return `after splits of ${SPLIT_MINUTES.join(', ')} minutes, the halves rejoin by ${odd.length} links in ${seconds.join(', ')} s`
}

/**
 * In each step, one node is killed and the one that has been away longest returns. A search follows at the
 * step's end.
 */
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
