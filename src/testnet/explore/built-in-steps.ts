/**
 * The steps that every exploration draws. Any subset of a history is valid, because a step that does not
 * apply does nothing.
 */
import { stat, utimes, writeFile } from 'node:fs/promises'
import { eventually } from '../eventually.ts'
import type { Testnet } from '../testnet.ts'
import type { Choices, DrawnKind, Json } from './history.ts'
import type { OwnWorld, StartedDownload } from './world.ts'

export interface BuiltInStep extends DrawnKind {
  run(world: OwnWorld, ...args: Json[]): unknown
}

/** The largest file has two blocks. */
const SIZES = [100, 100, 50_000, 1_100_000]
/** Most sleeps are short, so that faults interrupt running work. The longest lets nodes detect a cut. */
const SLEEPS_MS = [30, 30, 200, 200, 1_000, 1_000, 3_000, 10_000, 45_000]

export const BUILT_IN_STEPS: Readonly<Record<string, BuiltInStep>> = {
  share: {
    weight: 3,
    draw: ({ nodes, earlier, pick }) => [pick(nodes), `file${earlier.length}.bin`, pick(SIZES)],
    run: share
  },
  edit: { weight: 1, draw: choices => [drawName(choices), choices.pick(SIZES)], run: edit },
  download: { weight: 3, draw: choices => [choices.pick(choices.nodes), drawName(choices)], run: download },
  stop: { weight: 1, run: (world, index: number) => end(world, index, 'stop') },
  kill: { weight: 1, run: (world, index: number) => end(world, index, 'kill') },
  pause: { weight: 1, run: pause },
  revive: { weight: 3, draw: choices => [drawAbsentNode(choices)], run: revive },
  cut: {
    weight: 1,
    draw: choices => [drawSide(choices), choices.pick(['both', 'both', 'out', 'in'])],
    run: cut
  },
  partition: { weight: 1, draw: choices => [drawSide(choices)], run: partition },
  heal: { weight: 2, draw: () => [], run: heal },
  sleep: { weight: 6, draw: ({ pick }) => [pick(SLEEPS_MS)], run: ({ net }, ms: number) => net.sleep(ms) }
}

/** Ends all faults, and waits for the links of the topology. */
export async function recover(world: OwnWorld, within: number): Promise<void> {
  world.faults.dispose()

  for (const index of world.nodes) await revive(world, index)
  await world.net.heal({ within, signal: world.signal })
}

function drawName({ earlier, pick }: Choices): Json {
  const names = earlier.filter(([kind]) => kind === 'share').map(([, , name]) => name)
  return pick(names) ?? 'none'
}

function drawAbsentNode({ nodes, earlier, pick }: Choices): Json {
  const lastStepOf = (index: number): string | undefined =>
    earlier.findLast(
      ([name, node]) => node === index && ['stop', 'kill', 'pause', 'revive'].includes(name)
    )?.[0]

  const absent = nodes.filter(index => (lastStepOf(index) ?? 'revive') !== 'revive')
  return pick(absent.length > 0 ? absent : nodes)
}

function drawSide({ nodes, pick }: Choices): number[] {
  const member = pick(nodes)
  return nodes.filter(index => index === member || pick([true, false, false, false]))
}

async function share(world: OwnWorld, owner: number, name: string, size: number): Promise<void> {
  if (!world.isUp(owner) || world.files.some(file => file.name === name)) return

  const content = world.net.randomBytes(size, name)
  const file = await world.net.shareFile(owner, name, content, { signal: world.signal })
  world.files.push({ ...file, owner, content })
}

async function edit({ net, files, isUp, signal }: OwnWorld, name: string, size: number): Promise<void> {
  const file = files.find(each => each.name === name)
  if (file === undefined || !isUp(file.owner)) return

  // The real date would differ in a replay.
  const modifiedAt = new Date((await stat(file.path)).mtimeMs + 60_000)
  const content = net.randomBytes(size, file.cid)
  await writeFile(file.path, content)
  await utimes(file.path, modifiedAt, modifiedAt)

  const owner = net.node(file.owner)
  await owner.scan()
  const { cid } = await eventually(() => owner.link(file.path), { what: `a link to ${name}`, signal })
  files[files.indexOf(file)] = { ...file, cid, size, content }
}

/** Resolves when the node has queued or refused the download. */
async function download(world: OwnWorld, node: number, name: string): Promise<void> {
  const file = world.files.find(each => each.name === name)
  if (file === undefined || file.owner === node || !world.isUp(node)) return
  if (world.downloads.some(each => each.node === node && each.file === file)) return

  const started: StartedDownload = { node, file }
  world.downloads.push(started)

  await new Promise<void>(resolve => {
    const onProgress = ({ id }: { id: string }): void => {
      started.id = id
      resolve()
    }
    const onError = (error: unknown): void => {
      started.error = error
      resolve()
    }
    world.net.node(node).get({ target: file.cid }, { onProgress, signal: world.signal }).catch(onError)
  })
}

async function end({ net, isUp }: OwnWorld, index: number, how: 'stop' | 'kill'): Promise<void> {
  if (isUp(index)) await net.node(index)[how]()
}

function pause({ net, pauses, isUp }: OwnWorld, index: number): void {
  if (isUp(index)) pauses.set(index, net.pause(index))
}

async function revive({ net, pauses }: OwnWorld, index: number): Promise<void> {
  pauses.get(index)?.[Symbol.dispose]()
  pauses.delete(index)

  if (net.stateOf(index) === 'stopped') await net.restart(index)
}

function cut({ net, nodes }: OwnWorld, side: number[], direction: string): void {
  const rest = nodes.filter(index => !side.includes(index))
  if (direction !== 'in') net.cut(side, rest, { oneWay: true })
  if (direction !== 'out') net.cut(rest, side, { oneWay: true })
}

/** A partition changes the block list of every node, which a paused node cannot do. */
async function partition({ net }: OwnWorld, side: number[]): Promise<void> {
  if (!hasPausedNode(net)) await net.partition(side)
}

/** Does not wait for the links, so that the next steps overlap with the reconnection. */
async function heal({ net, nodes }: OwnWorld): Promise<void> {
  for (const index of nodes) net.restore(index, nodes.slice(0, index))
  if (!hasPausedNode(net)) await net.partition()
}

function hasPausedNode(net: Testnet): boolean {
  return net.nodes.some(({ index }) => net.stateOf(index) === 'paused')
}
