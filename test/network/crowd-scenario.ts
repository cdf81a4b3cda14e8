/**
 * A scenario for `explore`: sixteen nodes choose their own neighbours, and their bootstrap node dies first.
 *
 * Two nodes have wrong clocks, two are undialable, one has a slow line, and one drops or corrupts a tenth of
 * its messages. After the steps, the network is split into halves, heals, and removes all files.
 */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { sample, seededRandom } from '../../src/base/random.ts'
import {
  type ExploredFile,
  eventually,
  type Scenario,
  type Testnet,
  type World
} from '../../src/testnet/index.ts'
import { neighboursOf } from './self-organising.ts'

export interface Crowd {
  withdrawn: ExploredFile[]
  /** The nodes that have been cut off, in one or both directions, since the last check. */
  unplugged: Set<number>
  /** The faulty node's interceptor, from the first `lie` step until the next check. */
  lies?: Disposable | undefined
}

const MINUTE = 60_000
const HOUR = 60 * MINUTE
/** How long nodes may take to recover from a change of the network. */
const GRACE_MS = 90_000
/** Each half then has more than the six neighbours below which a node dials anyone. */
const NODES = Array.from({ length: 16 }, (_, index) => index)
const [AHEAD, BEHIND, SLOW, FAULTY] = [3, 5, 7, 9]
/** Includes the first node to join, which must not be stranded. */
const UNDIALABLE = [0, 11]
const SKEWS_MS = new Map([
  [AHEAD, HOUR],
  [BEHIND, -24 * HOUR]
])

/** How many expectations have been verified, so that a test can tell that none of the checks is idle. */
export const verified = { due: 0, withdrawn: 0, downloads: 0 }

export function crowd(isGroup: boolean): Scenario<Crowd> {
  return {
    network: {
      nodes: NODES.length,
      topology: () => [],
      link: { delayMs: 20, jitterMs: 30, rate: 1_000_000 },
      node: index => ({
        dial: true,
        dht: true,
        ...(SKEWS_MS.has(index) && { clock: { now: () => Date.now() + skewOf(index) } })
      })
    },
    within: 24 * HOUR,
    setUp: world => setUp(world, isGroup),
    steps: {
      withdraw: { draw: ({ pick }) => [pick([0, 1, 2, 3])], run: withdraw },
      unplug: { draw: ({ nodes, pick }) => [pick(nodes), pick(['both', 'in', 'out'])], run: unplug },
      lie: { draw: () => [], run: lie },
      probe: { draw: ({ nodes, pick }) => [pick(nodes), pick(['auto', 'flood'])], run: probe }
    },
    // The oracle must know which nodes are cut off, and which version of a file they have.
    weights: { share: 6, download: 6, cut: 0, partition: 0, edit: 0 },
    check
  }
}

function skewOf(index: number): number {
  return SKEWS_MS.get(index) ?? 0
}

async function setUp({ net }: World, isGroup: boolean): Promise<Crowd> {
  const bootstrap = await net.add([])
  if (isGroup) await bootstrap.group.create('class')
  const invitation = isGroup ? (await bootstrap.group.invite('students')).link : undefined

  for (const index of NODES) {
    if (UNDIALABLE.includes(index)) net.refuseInbound(index)
    if (index !== SLOW) net.setLink(index, SLOW, { delayMs: 150, rate: 32_000 })

    if (invitation === undefined) await net.restart(index, { bootstrap: [bootstrap.address] })
    else await net.node(index).group.join(invitation)
    await net.sleep(2_000)
  }
  await net.sleep(30_000)

  // If the first node to join is undialable, it learns of the others only from its next periodic DHT query.
  for (const index of NODES) {
    const hasOtherNeighbour = async () => (await neighboursOf(net, index)).some(each => NODES.includes(each))
    await eventually(hasOtherNeighbour, { within: 6 * MINUTE, what: `node ${index} to find a second peer` })
  }
  await bootstrap.kill()

  return { withdrawn: [], unplugged: new Set() }
}

function lie({ net, seed, state }: World<Crowd>): void {
  const noise = seededRandom(seed)
  state.lies ??= net.intercept({ from: FAULTY }, message => {
    if (noise.next() > 0.1) return undefined
    return message.type === 'block' ? { ...message, data: new Uint8Array(message.data.length) } : 'drop'
  })
}

function unplug({ net, state }: World<Crowd>, index: number, direction: string): void {
  const others = NODES.filter(each => each !== index)
  if (direction !== 'in') net.cut(index, others, { oneWay: true })
  if (direction !== 'out') net.cut(others, index, { oneWay: true })
  state.unplugged.add(index)
}

/** Checks a search while the faults last. */
async function probe(world: World<Crowd>, index: number, strategy: 'auto' | 'flood'): Promise<void> {
  await world.net.sleep(GRACE_MS)
  await assertSearch(world, index, strategy)
}

/** Spares files that somebody is downloading, so that every download can finish. */
async function withdraw({ net, files, downloads, state, isUp }: World<Crowd>, rank: number): Promise<void> {
  const unused = files.filter(file => !downloads.some(each => each.file === file))
  const file = unused.filter(({ owner }) => isUp(owner) && skewOf(owner) === 0)[rank]
  if (file === undefined) return

  await net.node(file.owner).unshare(file.path)
  state.withdrawn.push(...files.splice(files.indexOf(file), 1))
}

async function check(world: World<Crowd>): Promise<void> {
  const { net, files, downloads, state } = world
  state.lies?.[Symbol.dispose]()
  state.lies = undefined
  state.unplugged.clear()

  await assertDownloadsFinish(world)
  await assertSplitHeals(world)
  await assertCatalogsAgree(world)

  for (const index of NODES)
    for (const strategy of ['auto', 'flood'] as const) await assertSearch(world, index, strategy)

  await removeEverything(net)
  for (const list of [files, downloads, state.withdrawn]) list.length = 0
}

async function assertDownloadsFinish({ net, downloads }: World<Crowd>): Promise<void> {
  for (const { node, id, file } of downloads) {
    // In memory, there is no relay through which an undialable owner could be asked to dial back. The faulty
    // node is rightly banned for its corrupt blocks.
    const isExcused = UNDIALABLE.includes(file.owner) || file.owner === FAULTY || node === FAULTY
    const isSettled = async () => {
      const download = (await net.node(node).downloads()).find(each => each.id === id)
      assert.ok(download?.state === 'done' || isExcused, JSON.stringify(download))
      return download
    }

    const what = `node ${node} to download from node ${file.owner}`
    const download = await eventually(isSettled, { within: 15 * MINUTE, what })
    if (download?.state !== 'done') continue

    assert.ok((await readFile(download.path)).equals(file.content), file.name)
    verified.downloads++
  }
}

/** Nobody searches or downloads across the cut, because that would dial the other half and hide a failure. */
async function assertSplitHeals(world: World<Crowd>): Promise<void> {
  const { net, seed } = world
  await net.sleep(GRACE_MS)
  await assertConnected(net)

  const side = sample(NODES, NODES.length / 2, seededRandom(seed))
  const rest = NODES.filter(index => !side.includes(index))
  net.cut(side, rest)
  for (const owner of [...SKEWS_MS.keys(), side[0] as number, rest[0] as number]) {
    const content = net.randomBytes(100)
    const shared = await net.shareFile(owner, `${content.toString('hex', 0, 8)}.bin`, content)
    world.files.push({ ...shared, owner, content })
  }
  await withdraw(world, 0)
  // After a short cut, dials that were already pending may join the halves, so this one outlasts them.
  await net.sleep(12 * MINUTE)

  net.restore(side, rest)
  await net.sleep(GRACE_MS)
  await assertConnected(net)

  let across = 0
  for (const index of side)
    across += (await neighboursOf(net, index)).filter(each => rest.includes(each)).length
  assert.ok(across >= 7, `only ${across} links join the halves`)
}

async function assertConnected(net: Testnet): Promise<void> {
  const reached = new Set([0])
  for (const index of reached) for (const each of await neighboursOf(net, index)) reached.add(each)

  assert.equal(reached.size, NODES.length, `the overlay is split: one part is ${[...reached]}`)
}

/** A node caches the entries of every provider whose clock is not ahead of its own. */
async function assertCatalogsAgree({ net, files }: World<Crowd>): Promise<void> {
  const areEqual = async (): Promise<void> => {
    const providers = files.map(({ owner }) => owner)
    for (const index of NODES)
      for (const { state } of await net.node(index).downloads()) if (state === 'done') providers.push(index)

    for (const index of NODES) {
      const cached = providers.filter(each => skewOf(each) <= skewOf(index))
      assert.equal((await net.node(index).status()).catalogue.entries, cached.length, `node ${index}`)
    }
  }
  await eventually(areEqual, { within: 5 * MINUTE, what: 'the catalogs to agree' })
}

async function assertSearch(
  { net, files, state, isUp }: World<Crowd>,
  index: number,
  strategy: 'auto' | 'flood'
): Promise<void> {
  const isSound = (each: number): boolean => each !== FAULTY && isUp(each) && !state.unplugged.has(each)
  if (!isSound(index)) return

  const neighbours = await neighboursOf(net, index)
  const { hits, done } = await net.node(index).search({ text: 'ext:bin', strategy, limit: 200 })
  const subject = `${strategy} search of node ${index}, with gaps ${JSON.stringify(done.gaps)}`
  const isFound = ({ cid, owner }: ExploredFile): boolean =>
    hits.some(hit => hit.cid === cid && hit.providers.some(each => each.peerId === net.node(owner).peerId))

  for (const file of state.withdrawn.filter(({ owner }) => isSound(owner))) {
    assert.ok(!isFound(file), `the withdrawn ${file.path} was found by the ${subject}`)
    verified.withdrawn++
  }

  for (const file of files) {
    // Only its neighbours know that a node exists whose clock is ahead of everyone's.
    const isUnknown = file.owner === AHEAD && index !== AHEAD && !neighbours.includes(AHEAD)
    if (isUnknown || !isSound(file.owner)) continue

    // A flood may be lost at the faulty peer, or outrun the slow one.
    const isExcused = strategy === 'flood' || index === BEHIND
    assert.ok(isFound(file) || done.gaps.length > 0, `full coverage was claimed falsely by the ${subject}`)
    assert.ok(isFound(file) || isExcused, `${file.path} was missed by the ${subject}`)
    verified.due++
  }
}

async function removeEverything(net: Testnet): Promise<void> {
  for (const node of NODES.map(index => net.node(index))) {
    for (const { id } of await node.shares()) await node.unshare(id)
    for (const { id } of await node.downloads()) await node.cancel(id)

    const downloads = join(node.folder, 'downloads')
    const names = existsSync(downloads) ? await readdir(downloads) : []
    for (const name of names) await rm(join(downloads, name), { recursive: true })
    await rm(join(node.folder, 'files'), { recursive: true, force: true })
  }
  await net.caughtUp(0, 5 * MINUTE)
}
