/**
 * Sources for the transfer torture test, each with a different fault.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, truncate, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { DiskReader, Scanner } from '../../src/adapters/files/index.ts'
import { FileServer } from '../../src/adapters/libp2p/transfer/file-server.ts'
import { ContentError } from '../../src/content/index.ts'
import { Uploads } from '../../src/node/network/upload/uploads.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import type { BlockSource } from '../../src/swarm/index.ts'
import { IDLE_FILE_SERVER_PORTS, IDLE_UPLOAD_PORTS } from '../support/idle-ports.ts'
import { openProtocols } from '../support/open-protocols.ts'
import type { SourceKind } from './torture-plan.ts'
import { type Content, content, type Seed, served, startHost, startSeed } from './transfer-hosts.ts'

const KIB = 1024
/** The upload rate limit, so that faults occur during a transfer rather than after it. */
const BYTES_PER_SECOND = 6 * 1024 * KIB
const DIES_AFTER_MS = 250
const DISCONNECT_EVERY_MS = 150
const SCRIPT = fileURLToPath(import.meta.url)
const never = new Promise<never>(() => undefined)

export interface Source extends AsyncDisposable {
  address: string
  /** Aborts the source's connections. Does nothing if the source runs in another process. */
  abortConnections(): void
}

/** @param seed - the seed that `file` was generated from */
export async function startSource(
  kind: SourceKind,
  file: Content,
  { folder, seed }: { folder: string; seed: number }
): Promise<Source> {
  if (kind === 'killed') return await startKilled(file.bytes.length, seed)
  const source = await startInProcess(kind, file, folder)
  return {
    address: `${source.host.getMultiaddrs()[0]}`,
    abortConnections: () => {
      for (const connection of source.host.getConnections()) connection.abort(new Error('cut'))
    },
    [Symbol.asyncDispose]: () => source[Symbol.asyncDispose]()
  }
}

async function startInProcess(kind: SourceKind, file: Content, folder: string): Promise<Seed> {
  const limit = { bytesPerSecond: BYTES_PER_SECOND }
  const original = served(file)
  const seed = (overrides: Parameters<typeof served>[1] = {}, options: object = limit): Promise<Seed> =>
    startSeed([served(file, overrides)], options)
  switch (kind) {
    case 'slow':
      return await seed({}, { bytesPerSecond: 400 * KIB })
    case 'corrupt':
      return await seed({ read: async block => flipped(await original.read(block), block % 2 === 0) })
    case 'silent':
      return await seed({ read: () => never })
    case 'boaster':
      return await seed({
        read: async () => {
          throw new ContentError({ code: 'vanished', name: 'file.bin' })
        }
      })
    case 'short':
      return await seed({ read: async block => (await original.read(block)).subarray(1) })
    case 'forger':
      return await startSeed([
        {
          ...original,
          innerNodes: async () => (await original.innerNodes()).map(node => flipped(node, true))
        }
      ])
    case 'partial':
      return await seed({ has: block => block % 3 !== 1 })
    case 'dies':
      return repeating(await seed(), DIES_AFTER_MS, stop => void stop())
    case 'flaky':
      return repeating(await seed(), DISCONNECT_EVERY_MS, (_, { host }) => {
        for (const connection of host.getConnections()) connection.abort(new Error('cut'))
      })
    case 'changed':
    case 'truncated':
      return await fromDisk(kind, file, folder)
    default:
      return await seed()
  }
}

/**
 * Starts a source in a child process that kills itself with SIGKILL once half of the file's blocks have been
 * requested.
 */
async function startKilled(size: number, seed: number): Promise<Source> {
  const child = spawn(process.execPath, [...process.execArgv, SCRIPT, `${size}`, `${seed}`], {
    stdio: ['ignore', 'pipe', 'inherit']
  })
  const ended = once(child, 'close')
  const [address] = await Promise.race([once(child.stdout.setEncoding('utf8'), 'data'), ended])
  return {
    address: `${address}`.trim(),
    abortConnections: () => undefined,
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await ended
    }
  }
}

/**
 * Starts a source that serves a file from disk. The file is changed or truncated during the transfer, without
 * the source being notified.
 */
async function fromDisk(how: 'changed' | 'truncated', file: Content, folder: string): Promise<Seed> {
  const path = join(await mkdtemp(join(folder, `${how}-`)), 'file.bin')
  await writeFile(path, file.bytes)
  const files = new DiskReader(() => file.manifest.digests)
  const metadata = await new Scanner().metadata(path)
  const seed = await serving({
    find: async cid => (cid === file.manifest.root ? await files.open({ cid, file: metadata! }) : undefined)
  })
  const damage = async (): Promise<void> => {
    if (how === 'truncated') await truncate(path, Math.floor(file.bytes.length / 2))
    else await writeFile(path, flipped(file.bytes, true))
    await utimes(path, new Date(), new Date())
  }
  const timer = setTimeout(() => void damage().catch(() => undefined), DIES_AFTER_MS)
  return disposing(seed, async () => {
    clearTimeout(timer)
    await files.stop()
  })
}

async function serving(source: BlockSource): Promise<Seed> {
  const host = await startHost()
  const uploads = new Uploads({ ...IDLE_UPLOAD_PORTS, clock: systemClock, bytesPerSecond: BYTES_PER_SECOND })
  const server = new FileServer({
    ...IDLE_FILE_SERVER_PORTS,
    protocols: openProtocols(host),
    sources: [source],
    uploads
  })
  await server.start(new AbortController().signal)
  const peer = host.peerId.toString()
  return { host, server, uploads, peer, [Symbol.asyncDispose]: async () => await host.stop() }
}

function repeating(seed: Seed, everyMs: number, act: (stop: () => Promise<void>, seed: Seed) => void): Seed {
  const timer = setInterval(() => act(async () => await seed.host.stop(), seed), everyMs)
  return disposing(seed, async () => clearInterval(timer))
}

function disposing(seed: Seed, first: () => Promise<void>): Seed {
  return {
    ...seed,
    [Symbol.asyncDispose]: async () => {
      await first()
      await seed[Symbol.asyncDispose]()
    }
  }
}

function flipped(bytes: Uint8Array, shouldFlip: boolean): Uint8Array {
  const copy = Uint8Array.from(bytes)
  if (shouldFlip && copy.length > 0) copy[copy.length >> 1] = (copy[copy.length >> 1] as number) ^ 1
  return copy
}

const [, script, size, seed] = process.argv
if (script === SCRIPT && size !== undefined) {
  const file = content(Number(size), Number(seed))
  const { read, blocks, ...rest } = served(file)
  let reads = 0
  const dying = async (block: number): Promise<Uint8Array> => {
    if (++reads > blocks / 2) process.kill(process.pid, 'SIGKILL')
    return await read(block)
  }
  const { host } = await startSeed([{ ...rest, blocks, read: dying }], { bytesPerSecond: BYTES_PER_SECOND })
  console.log(`${host.getMultiaddrs()[0]}`)
}
