/**
 * Transfer scenarios, for a file of any size, in which processes are killed or sources send corrupt blocks.
 */
import assert from 'node:assert/strict'
import { link, mkdir, mkdtemp, open, rm, stat, utimes } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import type { Download, DownloadSource } from '../../src/node/api/api.ts'
import { eventually, type ProcessNode, startProcessNode } from '../../src/testnet/index.ts'
import { sha256Of, writeNoise } from '../support/noise-file.ts'
import type { PerTest } from '../support/per-test.ts'
import { SlowLink } from '../support/slow-link.ts'

const MIB = 1024 * 1024
const NAME = 'cargo.bin'
/** The maximum number of bytes that may be downloaded again after a kill -9. */
const MAX_LOSS_BYTES = 16 * MIB
/**
 * The maximum number of duplicate bytes in the endgame, when the last blocks are requested from both sources:
 * what one source has in flight.
 */
const MAX_END_GAME_BYTES = 4 * MIB
const SETTLE_MS = 60_000
const WRITTEN_AT_S = 1_700_000_000

/** A test file and node processes in a temporary folder, which is deleted on disposal. */
class CrashFixture implements AsyncDisposable {
  readonly folder: string
  readonly sha256: string
  readonly size: number
  readonly #starting: Array<Promise<ProcessNode>> = []
  #isDisposed = false

  private constructor(folder: string, size: number, sha256: string) {
    this.folder = folder
    this.size = size
    this.sha256 = sha256
  }

  static async open(size: number): Promise<CrashFixture> {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-crash-'))
    return new CrashFixture(folder, size, await writeNoise(join(folder, NAME), size))
  }

  /** Starts a node that dials only `bootstrap`. `name` is also the name of its folder. */
  async start(name: string, options: { bootstrap?: string[]; shares?: string[] } = {}): Promise<ProcessNode> {
    const folder = join(this.folder, name)
    await mkdir(folder, { recursive: true })
    if (this.#isDisposed) throw new Error(`${name} comes too late`)
    const index = this.#starting.length
    const quiet = { lan: false, dht: false, dial: false, reshare: false }
    const starting = startProcessNode({ index, folder, node: { ...options, ...quiet, name } })
    this.#starting.push(starting)
    return await starting
  }

  /**
   * Starts a node that shares the test file, and waits until it is hashed. With `linked`, it shares a hard
   * link instead of a separate copy.
   */
  async source(name: string, how: 'linked' | 'copied'): Promise<ProcessNode> {
    const path = this.copyOf(name)
    await mkdir(join(this.folder, name), { recursive: true })
    if (how === 'linked') await link(join(this.folder, NAME), path)
    else await writeNoise(path, this.size)
    // An mtime that `utimes` can restore exactly, as it has no nanosecond precision.
    await utimes(path, WRITTEN_AT_S, WRITTEN_AT_S)
    const node = await this.start(name, { shares: [path] })
    await this.cid(node)
    return node
  }

  copyOf(name: string): string {
    return join(this.folder, name, NAME)
  }

  /** Returns the cid of the file that `source` shares, as soon as it is hashed. */
  async cid(source: ProcessNode): Promise<string> {
    const hashed = async (): Promise<string | false> => (await source.shares())[0]?.cid ?? false
    return (await eventually(hashed, { within: SETTLE_MS, what: `${NAME} hashed` })) as string
  }

  async checkResult({ path, state, bytesDone }: Download): Promise<void> {
    assert.deepEqual([state, bytesDone], ['done', this.size])
    assert.equal((await stat(path)).size, this.size)
    assert.equal(await sha256Of(path), this.sha256)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true
    // If one start fails, other starts may still be in progress.
    const started = await Promise.allSettled(this.#starting)
    await Promise.allSettled(
      started.map(async each => each.status === 'fulfilled' && (await each.value.kill()))
    )
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** Waits until the catalog of `getter` has an entry from each of `providers` sources. */
async function waitForProviders(getter: ProcessNode, providers: number): Promise<void> {
  const isKnown = async (): Promise<boolean> => (await getter.status()).catalogue.entries >= providers
  await eventually(isKnown, { within: SETTLE_MS, what: `${providers} providers known` })
}

function sourceFor(sources: readonly DownloadSource[], { peerId }: ProcessNode): DownloadSource | undefined {
  return sources.find(source => source.peerId === peerId)
}

async function uploaded(source: ProcessNode): Promise<number> {
  return sum((await source.uploads()).map(({ bytes }) => bytes))
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}

/**
 * Tests a download from two sources, one of which is killed when the download is between 25% and 75%
 * complete.
 */
export async function sourceDies(test: PerTest, size: number): Promise<void> {
  const fixture = test.use(await CrashFixture.open(size))
  const [victim, other] = await Promise.all([
    fixture.source('victim', 'linked'),
    fixture.source('other', 'linked')
  ])
  const getter = await fixture.start('getter', { bootstrap: [victim.address, other.address] })
  await waitForProviders(getter, 2)
  let diedAt: number | undefined
  const done = await getter.get(
    { target: await fixture.cid(other) },
    {
      onProgress: ({ bytesDone, sources }) => {
        if (diedAt !== undefined || bytesDone < size / 4 || !sourceFor(sources, victim)?.bytes) return
        diedAt = bytesDone
        process.kill(victim.pid, 'SIGKILL')
      }
    }
  )
  assert.ok(diedAt !== undefined && diedAt < 0.75 * size, `the source died at ${diedAt} of ${size} bytes`)
  await fixture.checkResult(done)
  const bytesBySource = [
    sourceFor(done.sources, victim)?.bytes ?? 0,
    sourceFor(done.sources, other)?.bytes ?? 0
  ] as const
  assert.ok(bytesBySource[0] > 0 && bytesBySource[1] > bytesBySource[0], `${bytesBySource}`)
  assert.equal(bytesBySource[0] + bytesBySource[1], size)
  assert.match(sourceFor(done.sources, victim)?.state ?? '', /^left: /)
}

/**
 * Tests a download from two sources, one of which serves a file that was changed without its node noticing.
 */
export async function sourceSendsCorruptBlocks(test: PerTest, size: number): Promise<void> {
  const fixture = test.use(await CrashFixture.open(size))
  const [first, honest] = await Promise.all([
    fixture.source('liar', 'copied'),
    fixture.source('honest', 'linked')
  ])
  const cid = await fixture.cid(honest)
  await first.stop()
  await corrupt(fixture.copyOf('liar'), size)
  forgetCtimes(first)
  const corruptSource = await fixture.start('liar', { shares: [fixture.copyOf('liar')] })
  assert.equal(await fixture.cid(corruptSource), cid, 'the node believes that nothing has changed')
  const getter = await fixture.start('getter', { bootstrap: [corruptSource.address, honest.address] })
  await waitForProviders(getter, 2)
  const done = await getter.get({ target: cid })
  await fixture.checkResult(done)
  assert.equal(sourceFor(done.sources, corruptSource)?.state, 'banned: bad-block')
  assert.equal(sourceFor(done.sources, corruptSource)?.bytes, 0)
  assert.equal(sourceFor(done.sources, honest)?.bytes, size)
}

/** Clears the stored ctimes, to simulate a file system whose ctime does not reveal changes. */
function forgetCtimes({ data }: ProcessNode): void {
  using database = new DatabaseSync(join(data, 'files.db'))
  database.exec('update file set status = null')
}

/** Changes a byte of every block, and keeps the size and the mtime. */
async function corrupt(path: string, size: number): Promise<void> {
  const file = await open(path, 'r+')
  for (let at = 0; at < size; at += MIB) {
    const byte = Buffer.alloc(1)
    await file.read(byte, 0, 1, at)
    await file.write(Buffer.of(~(byte[0] as number) & 0xff), 0, 1, at)
  }
  await file.close()
  await utimes(path, WRITTEN_AT_S, WRITTEN_AT_S)
}

/**
 * Tests a download whose node is killed after each of the fractions `parts`. Returns the number of bytes
 * downloaded again after each kill.
 */
export async function getterDies(
  test: PerTest,
  size: number,
  bytesPerSecond: number,
  parts: readonly number[]
): Promise<number[]> {
  const fixture = test.use(await CrashFixture.open(size))
  const sources = await Promise.all([fixture.source('first', 'linked'), fixture.source('second', 'linked')])
  const open = sources.map(async ({ address }) => test.use(await SlowLink.open(address, bytesPerSecond / 2)))
  const proxies = await Promise.all(open)
  const bootstrap = proxies.map(({ address }) => address)
  const sent = async (): Promise<number> => sum(await Promise.all(sources.map(uploaded)))

  let getter = await fixture.start('getter', { bootstrap })
  await waitForProviders(getter, 2)
  const target = await fixture.cid(sources[0] as ProcessNode)
  const broken = assert.rejects(getter.get({ target }))
  const losses: number[] = []
  for (const part of parts) {
    const { bytesDone, state } = await eventually(() => reached(getter, part * size), {
      within: 2 * SETTLE_MS
    })
    await getter.kill()
    assert.equal(state, 'downloading', `killed at ${part}`)
    await Promise.all(sources.map(source => waitForDisconnect(source, getter)))
    const sentSoFar = await sent()
    for (const proxy of proxies) proxy.hold()
    getter = await fixture.start('getter', { bootstrap })
    const reported = (await download(getter)).bytesDone
    // The saved progress lags behind the part file, on a busy disk by more than the bytes that are really
    // lost.
    assert.ok(
      reported >= bytesDone - 2 * MAX_LOSS_BYTES,
      `${reported} of ${bytesDone} bytes are told of without any source`
    )
    // Lets through enough for the manifest but not for a block, so that `bytesDone` counts only bytes that
    // survived the kill.
    for (const proxy of proxies) proxy.hold(MIB / 2)
    const hasVerified = async (): Promise<boolean> => (await download(getter)).state === 'downloading'
    await eventually(hasVerified, { within: SETTLE_MS, what: 'a source that tells of the file' })
    losses.push(sentSoFar - (await download(getter)).bytesDone - sum(losses))
    for (const proxy of proxies) proxy.release()
  }
  await broken
  await eventually(async () => (await download(getter)).state === 'done', { within: 2 * SETTLE_MS })
  await fixture.checkResult(await download(getter))
  for (const loss of losses) assert.ok(loss >= 0 && loss <= MAX_LOSS_BYTES, `${losses} bytes were lost`)
  const twice = (await sent()) - size - sum(losses)
  assert.ok(twice >= 0 && twice <= MAX_END_GAME_BYTES, `${twice} bytes were sent twice without need`)
  return losses
}

/** Returns the node's only download. */
async function download(getter: ProcessNode): Promise<Download> {
  const list = await getter.downloads()
  assert.equal(list.length, 1)
  return list[0] as Download
}

async function reached(getter: ProcessNode, bytes: number): Promise<Download> {
  const now = await download(getter)
  assert.ok(now.bytesDone >= bytes, `${now.bytesDone} of ${bytes} bytes`)
  return now
}

/** Waits until `source` has no connection to the killed node, so that all bytes it sent are counted. */
async function waitForDisconnect(source: ProcessNode, { peerId }: ProcessNode): Promise<void> {
  const isDisconnected = async (): Promise<boolean> =>
    !(await source.peers()).some(peer => peer.peerId === peerId)
  await eventually(isDisconnected, { within: SETTLE_MS, what: 'the end of the connection' })
}
