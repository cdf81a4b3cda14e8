import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { parsePastedLink } from '../../src/content/index.ts'
import type { Content } from '../../src/node/api/api.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import { openContent } from '../../src/node/files/download/content-reader.ts'
import type { ServedFile } from '../../src/swarm/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BlockGate, content, type Getter, served, startGetter, startSeed } from '../network/transfer-hosts.ts'
import { ManualClock } from '../support/manual-clock.ts'

const MIB = 1024 * 1024
const IDLE_READER_MS = 10_000

/** Opens the content of `target` on `getter`. `own` is a file that the getter shares itself. */
async function open(
  getter: Getter,
  target: string,
  { timeoutMs = 30_000, own }: { timeoutMs?: number; own?: ServedFile } = {}
): Promise<Content & { leave(): void }> {
  const leaving = new AbortController()
  const ports = {
    own: { find: async () => own },
    self: 'self',
    mimeOf: () => 'video/mp4',
    download: (of: { cid: string }, options: { timeoutMs: number | undefined; signal: AbortSignal }) =>
      getter.downloads.read(of, options)
  }
  const opened = await openContent({ target: parsePastedLink(target), timeoutMs }, ports, leaving.signal)
  const leave = (): void => {
    leaving.abort()
    opened.close()
  }
  return { ...opened, leave }
}

async function bytesOf(reading: Content, start: number, end: number): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync(reading.read({ start, end })))
}

async function faultCodeOf(promise: Promise<unknown>): Promise<string> {
  try {
    await promise
  } catch (error) {
    assert.ok(error instanceof NodeError, String(error))
    return error.fault.code
  }
  return 'none'
}

function onlyDownload({ downloads }: Getter) {
  const list = downloads.list()
  assert.equal(list.length, 1)
  return list[0]!
}

describe('streaming a file to a reader (such as a media player)', () => {
  it('returns any byte range while the file is still downloading', async () => {
    const file = content(20 * MIB + 5)
    await using seed = await startSeed([served(file, { has: block => block !== 10 })])
    await using getter = await startGetter([seed])
    const reading = await open(getter, file.manifest.root)
    assert.deepEqual([reading.size, reading.mime], [20 * MIB + 5, 'video/mp4'])
    for (const [start, end] of [
      [0, 10],
      [MIB - 1, 3 * MIB + 1],
      [20 * MIB, 20 * MIB + 5],
      [7 * MIB, 7 * MIB]
    ] as const)
      assert.ok((await bytesOf(reading, start, end)).equals(file.bytes.subarray(start, end)), `${start}`)
    assert.ok(onlyDownload(getter).bytesDone < file.bytes.length, 'it has not come whole yet')
    await using complete = await startSeed([served(file)])
    getter.sources.push(complete)
    assert.ok((await bytesOf(reading, 0, reading.size)).equals(file.bytes))
    reading.close()
  })

  it('reads an empty file and single-block files', async () => {
    for (const size of [0, 1, MIB]) {
      const file = content(size)
      await using seed = await startSeed([served(file)])
      await using getter = await startGetter([seed])
      const reading = await open(getter, file.manifest.root)
      assert.equal(reading.size, size)
      assert.ok((await bytesOf(reading, 0, size)).equals(file.bytes))
      reading.close()
    }
  })

  it("fetches the blocks at the reader's new position first after a seek", async () => {
    const file = content(64 * MIB)
    const gate = new BlockGate(2)
    await using seed = await startSeed([gate.guard(served(file))])
    await using getter = await startGetter([seed])
    const reading = await open(getter, file.manifest.root)
    await bytesOf(reading, 0, MIB)
    const at = 50 * MIB
    const jumped = bytesOf(reading, at, at + 2 * MIB)
    gate.open()
    assert.ok((await jumped).equals(file.bytes.subarray(at, at + 2 * MIB)))
    assert.ok(
      [50, 51].every(block => gate.passed.slice(0, 12).includes(block)),
      `${gate.passed}`
    )
    reading.close()
  })

  it('pauses the download after the reader closes, and resumes it for the next reader', async () => {
    const file = content(24 * MIB)
    const gate = new BlockGate(4)
    await using seed = await startSeed([gate.guard(served(file))])
    await using getter = await startGetter([seed])
    const reading = await open(getter, file.manifest.root)
    await bytesOf(reading, 0, 2 * MIB)
    reading.leave()
    await getter.clock.expire(IDLE_READER_MS)
    await eventually(() => assert.equal(onlyDownload(getter).state, 'paused'))
    const { bytesDone } = onlyDownload(getter)
    assert.ok(bytesDone < 24 * MIB, `${bytesDone}`)
    gate.open()
    const again = await open(getter, file.manifest.root)
    assert.ok((await bytesOf(again, 0, 24 * MIB)).equals(file.bytes))
    again.close()
    await eventually(() => assert.equal(onlyDownload(getter).state, 'done'))
    const sent = seed.uploads.list()[0]?.bytes ?? 0
    assert.ok(sent <= 28 * MIB, `${sent} bytes were sent: what had come was kept`)
  })

  it('removes the download and its files if the reader closes before any block arrives', async () => {
    const file = content(4 * MIB)
    await using seed = await startSeed([served(file, { read: () => new Promise(() => undefined) })])
    await using getter = await startGetter([seed])
    const reading = await open(getter, file.manifest.root)
    reading.leave()
    await getter.clock.expire(IDLE_READER_MS)
    const assertCleanedUp = async (): Promise<void> => {
      assert.deepEqual(getter.downloads.list(), [])
      assert.deepEqual(await readdir(join(getter.folder, 'files')), [])
      assert.deepEqual(await readdir(join(getter.folder, 'downloads')), [])
    }
    await eventually(assertCleanedUp)
  })

  it('does not pause a download that the user started with `get` when the reader closes', async () => {
    const file = content(12 * MIB)
    await using seed = await startSeed([served(file, { has: block => block !== 11 })])
    await using getter = await startGetter([seed])
    const target = file.manifest.root
    const got = Array.fromAsync(
      getter.downloads.get({ target: parsePastedLink(target) }, { signal: AbortSignal.timeout(30_000) })
    )
    await eventually(() => onlyDownload(getter).bytesDone > 0)
    const reading = await open(getter, target)
    assert.ok((await bytesOf(reading, 5 * MIB, 6 * MIB)).equals(file.bytes.subarray(5 * MIB, 6 * MIB)))
    reading.leave()
    await getter.clock.expire(IDLE_READER_MS)
    await using complete = await startSeed([served(file)])
    getter.sources.push(complete)
    assert.equal((await got).at(-1)?.type, 'done')
  })

  it('resumes a paused download while a reader is open, and pauses the download again after the reader closes', async () => {
    const file = content(2 * MIB)
    await using seed = await startSeed([served(file, { read: () => new Promise(() => undefined) })])
    await using getter = await startGetter([seed])
    const target = file.manifest.root
    const got = Array.fromAsync(
      getter.downloads.get({ target: parsePastedLink(target) }, { signal: AbortSignal.timeout(30_000) })
    )
    got.catch(() => undefined)
    await eventually(() => onlyDownload(getter).state === 'downloading')
    await getter.downloads.pause(onlyDownload(getter).id)
    const reading = await open(getter, target)
    assert.notEqual(onlyDownload(getter).state, 'paused')
    reading.leave()
    await getter.clock.expire(IDLE_READER_MS)
    await eventually(() => onlyDownload(getter).state === 'paused')
  })

  it('returns the available blocks, and fails with no-source at a block that no peer has', async () => {
    const file = content(6 * MIB)
    await using seed = await startSeed([served(file, { has: block => block !== 3 })])
    const clock = new ManualClock()
    await using getter = await startGetter([seed], { clock })
    const reading = await open(getter, file.manifest.root, { timeoutMs: 3_000 })
    assert.ok((await bytesOf(reading, 0, 3 * MIB)).equals(file.bytes.subarray(0, 3 * MIB)))
    assert.ok((await bytesOf(reading, 4 * MIB, 6 * MIB)).equals(file.bytes.subarray(4 * MIB)))
    let code: string | undefined
    void faultCodeOf(bytesOf(reading, 3 * MIB, 4 * MIB)).then(found => {
      code = found
    })
    await eventually(async () => {
      await clock.advance(3_001)
      return code !== undefined
    })
    assert.equal(code, 'no-source')
    reading.close()
  })

  it('fails with no-source if no peer has the file', async () => {
    await using getter = await startGetter([])
    assert.equal(await faultCodeOf(open(getter, content(MIB).manifest.root, { timeoutMs: 300 })), 'no-source')
  })

  it('fails with `busy` while other readers occupy all download slots, and succeeds once those readers have finished', async () => {
    // Eight readers need no slot (`MAX_URGENT_DOWNLOADS`), and four more take the slots of ordinary files.
    const [last, others] = [content(100, 99), Array.from({ length: 12 }, (_, i) => content(100, i + 1))]
    const gate = new BlockGate(0)
    await using seed = await startSeed([served(last), ...others.map(file => gate.guard(served(file)))])
    await using getter = await startGetter([seed], { connectedAt: () => 1 })
    const readings = others.map(({ manifest }) => open(getter, manifest.root))
    await eventually(
      () => getter.downloads.list().filter(({ state }) => state === 'downloading').length === 12
    )
    const { root } = last.manifest
    assert.equal(await faultCodeOf(open(getter, root, { timeoutMs: 300 })), 'busy')
    const waiting = open(getter, root)
    gate.open()
    await Promise.all(readings)
    assert.ok((await bytesOf(await waiting, 0, 100)).equals(last.bytes))
  })

  it('aborts a pending read immediately when the reader closes', async () => {
    const file = content(4 * MIB)
    await using seed = await startSeed([served(file, { has: () => false })])
    await using getter = await startGetter([seed])
    const reading = await open(getter, file.manifest.root)
    const waiting = assert.rejects(bytesOf(reading, 0, MIB), { name: 'AbortError' })
    reading.leave()
    await waiting
  })

  it('reads a finished download from disk without fetching it again', async () => {
    const file = content(3 * MIB)
    await using seed = await startSeed([served(file)])
    await using getter = await startGetter([seed])
    const first = await open(getter, file.manifest.root)
    await bytesOf(first, 0, 3 * MIB)
    first.close()
    await eventually(() => assert.equal(onlyDownload(getter).state, 'done'))
    const sent = seed.uploads.list()[0]?.bytes
    const again = await open(getter, file.manifest.root)
    assert.ok((await bytesOf(again, MIB, 2 * MIB)).equals(file.bytes.subarray(MIB, 2 * MIB)))
    again.close()
    assert.equal(seed.uploads.list()[0]?.bytes, sent)
  })

  it('serves a locally shared file, and fails with conflict if it has been modified', async () => {
    const file = content(3 * MIB)
    await using getter = await startGetter([])
    const corrupt = served(file, { read: async () => new Uint8Array(MIB) })
    const reading = await open(getter, file.manifest.root, { own: corrupt })
    assert.equal(await faultCodeOf(bytesOf(reading, 0, MIB)), 'conflict')
    const right = await open(getter, file.manifest.root, { own: served(file) })
    assert.ok((await bytesOf(right, 1, 3 * MIB)).equals(file.bytes.subarray(1)))
    assert.deepEqual(getter.downloads.list(), [])
  })
})
