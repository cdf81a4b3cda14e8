/**
 * Measures how quickly other requests overtake four queued albums on one slow uplink. Each case starts its
 * own nodes.
 */
import { randomBytes } from 'node:crypto'
import { access, cp, mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually, type LanHost, type ProcessNode } from '../../src/testnet/index.ts'
import { BIN } from '../../src/testnet/program-run.ts'
import {
  linkOf,
  PAYLOAD_FRACTION,
  printTable,
  scratch,
  shapedLan,
  spawnOn,
  startNodes,
  timed
} from './lab.ts'

const KBIT = 2_000
const ALBUMS = ['First', 'Second', 'Third', 'Fourth']
const TRACKS = 5
const TRACK_BYTES = 3_000_000
/** The albums saturate the link for this long before anything else is requested, in ms. */
const HEAD_START_MS = 8_000
/** 900 kbit/s, in bytes/s. */
const PLAY_RATE = 112_500
const PLAY_S = 90
/** The player's read-ahead, in seconds. */
const BUFFER_S = 2
const WITHIN = { within: 600_000 }

interface Fixture {
  /** Ana's uplink is slow. */
  nodes: [ana: ProcessNode, ben: ProcessNode, cleo: ProcessNode]
  benHost: LanHost
  /** Writes a file of random bytes in Ana's share. */
  write(path: string, bytes: number): Promise<void>
  folder: string
  program: string
  /** Queues the four albums on Ben's node. `first` resolves when the first album is complete. */
  queueAlbums(): Promise<{ first: Promise<unknown> }>
}

const CASES: Record<string, (fixture: Fixture) => Promise<string>> = {
  'first album, relative to its own transfer time': async ({ queueAlbums }) => {
    const took = await timed(async () => await (await queueAlbums()).first)
    return (took / ((TRACKS * TRACK_BYTES) / ((KBIT * 1_000 * PAYLOAD_FRACTION) / 8))).toFixed(2)
  },

  'track of 900 kbit/s: start, and silence after that': async ({
    nodes: [ana, ben],
    benHost,
    program,
    queueAlbums
  }) => {
    await queueAlbums()
    await wait(HEAD_START_MS)
    const requestedAt = performance.now()
    const data = join(ben.folder, 'data')
    await using player = spawnOn(
      benHost,
      process.execPath,
      program,
      'cat',
      '--data',
      data,
      `${ana.peerId}/Music/track.wav`
    )
    let [startedAt, playedUntil, silenceMs] = [0, 0, 0]
    for await (const chunk of player.stdout) {
      const now = performance.now()
      startedAt ||= now
      silenceMs += Math.max(0, now - (playedUntil || now))
      playedUntil = Math.max(now, playedUntil) + (1_000 * chunk.length) / PLAY_RATE
      await wait(Math.max(0, playedUntil - now - 1_000 * BUFFER_S))
    }
    return `${((startedAt - requestedAt) / 1_000).toFixed(1)} s, ${(silenceMs / 1_000).toFixed(1)} s`
  },

  'file of 500 kB': async ({ nodes: [ana, ben], queueAlbums }) => {
    await queueAlbums()
    await wait(HEAD_START_MS)
    return await seconds(() => ben.get({ target: `${ana.peerId}/Music/cover.jpg`, timeoutMs: WITHIN.within }))
  },

  'new file of 500 kB in a followed folder': async ({ nodes: [ana, ben], write, queueAlbums }) => {
    const { path } = await ben.follow({ target: `${ana.peerId}/Music/Notes` })
    await eventually(async () => (await ben.follows())[0]?.state === 'up-to-date', WITHIN)
    await queueAlbums()
    await wait(HEAD_START_MS)
    await write('Notes/new.pdf', 500_000)
    return await seconds(() => eventually(() => access(join(path, 'new.pdf')), WITHIN))
  },

  'fifth album, which an idle peer has too': async ({ nodes: [ana, ben, cleo], folder, queueAlbums }) => {
    await cp(join(folder, 'Music/Fifth'), join(folder, 'Records/Fifth'), { recursive: true })
    await cleo.share(join(folder, 'Records'))
    await eventually(async () => (await ben.search('fifth')).hits[0]?.providers.length === 2, WITHIN)
    await queueAlbums()
    await wait(HEAD_START_MS)
    return await seconds(() => ben.get({ target: `${ana.peerId}/Music/Fifth`, timeoutMs: WITHIN.within }))
  }
}

export async function queue(against?: string): Promise<void> {
  const programs = [BIN, ...(against === undefined ? [] : [join(against, 'bin/p2pnode')])]
  const row = printTable([
    `beside four albums at ${KBIT} kbit/s`,
    'p2pnode',
    ...(against === undefined ? [] : [against])
  ])
  for (const [name, run] of Object.entries(CASES))
    row(name, ...(await Promise.all(programs.map(program => measure(run, program)))))
}

async function seconds(work: () => Promise<unknown>): Promise<string> {
  return `${(await timed(work)).toFixed(1)} s`
}

async function measure(run: (fixture: Fixture) => Promise<string>, program: string): Promise<string> {
  await using stack = new AsyncDisposableStack()
  const { path: folder } = stack.use(await scratch())
  const lan = stack.use(await shapedLan(3))
  await lan.limit(0, KBIT)
  await lan.limit(2, 100_000)
  const nodes = (await startNodes(lan, folder, stack, program)) as Fixture['nodes']
  const [ana, ben] = nodes
  const write = async (path: string, bytes: number): Promise<void> => {
    await mkdir(dirname(join(folder, 'Music', path)), { recursive: true })
    await writeFile(join(folder, 'Music', path), randomBytes(bytes))
  }
  for (const album of [...ALBUMS, 'Fifth'])
    for (let track = 1; track <= TRACKS; track++) await write(`${album}/${track}.mp3`, TRACK_BYTES)
  await write('track.wav', PLAY_RATE * PLAY_S)
  await write('cover.jpg', 500_000)
  await write('Notes/old.txt', 100)
  await ana.share(join(folder, 'Music'))
  await linkOf(ana, join(folder, 'Music'))
  const queueAlbums: Fixture['queueAlbums'] = async () => {
    const gets: Array<Promise<unknown>> = []
    for (const album of ALBUMS) {
      const { promise: isQueued, resolve } = Promise.withResolvers<unknown>()
      const get = ben.get({ target: `${ana.peerId}/Music/${album}` }, { onProgress: resolve })
      gets.push(get)
      // The race also handles the rejection of an album that outlasts its case.
      await Promise.race([isQueued, get])
    }
    return { first: gets[0] as Promise<unknown> }
  }
  return await run({ nodes, benHost: lan.hosts[1] as LanHost, write, folder, program, queueAlbums })
}
