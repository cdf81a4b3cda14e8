/**
 * The part of `npm run bench -- follow` in which the author changes the folder five times a second, and one
 * follower is 300 ms away. Without the kernel's netem, it also needs vde-switch and vde-wirefilter.
 */
import { randomBytes } from 'node:crypto'
import { appendFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { delayLink } from '../src/testnet/delay.ts'
import { eventually, Lan } from '../src/testnet/index.ts'
import { scratch } from './lines/lab.ts'
import type { startSyncthing } from './syncthing.ts'

const CHANGES = 100
const STEP_MS = 200
const ROUND_TRIP_MS = 300
const SMALL_BYTES = 20_000
const PHOTO_BYTES = 2_000_000

/**
 * Starts the author and resolves when it is ready.
 * @returns a function that starts the followers and returns their folders
 */
export type Start = (...args: Parameters<typeof startSyncthing>) => Promise<() => Promise<string[]>>

interface Activity {
  change(folder: string, index: number): void
  hasArrived(copy: string, index: number): boolean
}

const adding = (name: string, bytes: number): Activity => ({
  change: (folder, i) => writeFileSync(join(folder, `${name} ${i}.jpg`), randomBytes(bytes)),
  hasArrived: (copy, i) => existsSync(join(copy, `${name} ${i}.jpg`))
})
const besideLog = adding('note', SMALL_BYTES)

export const ACTIVITIES: Record<string, Activity> = {
  'small files': adding('small', SMALL_BYTES),
  'photos of 2 MB': adding('photo', PHOTO_BYTES),
  deletions: {
    change: (folder, i) => rmSync(join(folder, `old ${i}.txt`)),
    hasArrived: (copy, i) => !existsSync(join(copy, `old ${i}.txt`))
  },
  'beside a growing file': {
    ...besideLog,
    change: (folder, i) => {
      appendFileSync(join(folder, 'growing.log'), randomBytes(SMALL_BYTES))
      besideLog.change(folder, i)
    }
  }
}

/** Returns, for each activity, how many changes have arrived halfway and at the end, and the time for the rest. */
export async function measureBusyFolder(start: Start): Promise<string[]> {
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await scratch()).path
  const lan = stack.use(await Lan.create({ hosts: 2 }))
  stack.use(await delayLink(lan.hub, 'port1', ROUND_TRIP_MS))

  // The deletions must not be most of the folder, which would need a confirmation.
  const original = join(folder, 'original')
  const old = Array.from({ length: 5 * CHANGES }, (_, i) => `old ${i}.txt`)
  mkdirSync(original)
  for (const name of old) writeFileSync(join(original, name), name)

  const [copy = ''] = await (await start(lan, folder, original, stack))()
  await eventually(() => old.every(name => existsSync(join(copy, name))), { within: 120_000 })

  const cells: string[] = []
  for (const activity of Object.values(ACTIVITIES)) {
    await sleep(5_000)
    cells.push(await measureActivity(activity, original, copy))
  }
  return cells
}

async function measureActivity(
  { change, hasArrived }: Activity,
  original: string,
  copy: string
): Promise<string> {
  const arrived = (): number => Array.from({ length: CHANGES }).filter((_, i) => hasArrived(copy, i)).length
  const counts: number[] = []
  for (let i = 0, begunAt = performance.now(); i < CHANGES; i++) {
    change(original, i)
    await sleep(Math.max(0, begunAt + (i + 1) * STEP_MS - performance.now()))
    if ((i + 1) % (CHANGES / 2) === 0) counts.push(arrived())
  }

  const stoppedAt = performance.now()
  await eventually(() => arrived() === CHANGES, { within: 300_000, what: 'the remaining changes' })
  return `${counts.join(', ')}; ${((performance.now() - stoppedAt) / 1_000).toFixed(1)} s`
}
