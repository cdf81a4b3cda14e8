/**
 * The life of a share's text index: what it holds after any history, what it never reads, and when it is
 * rebuilt or deleted.
 */
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { rename, rm, truncate, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { deflateSync } from 'node:zlib'
import * as fc from 'fast-check'
import { TextThread } from '../../src/adapters/files/index.ts'
import { SqliteTextStore } from '../../src/adapters/sqlite/index.ts'
import type { Share } from '../../src/node/api/api.ts'
import { COPIES_INDEX, type DocumentText, type TextReader } from '../../src/node/files/share/text/ports.ts'
import { TextBatches } from '../../src/node/files/share/text/text-batches.ts'
import { completeClock, systemClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/index.ts'
import { heavyPdf, pdf } from '../support/documents.ts'
import { ManualClock } from '../support/manual-clock.ts'
import { perTest } from '../support/per-test.ts'
import { currentMetadata, temporaryFolder } from './files/temporary.ts'
import { cidOf, onlyShare, ShareFixture } from './share-fixture.ts'
import { found, shareDocuments, textOf, textSteps } from './text-fixture.ts'

const HOUR_MS = 3_600_000
const NOTES = { 'a.txt': 'finger table', 'b.txt': 'routing table' }

type Options = NonNullable<Parameters<typeof ShareFixture.start>[0]>

function markAsFirstVersion(path: string): void {
  using database = new DatabaseSync(path)
  database.exec('pragma user_version = 1')
}

/** A fixture that can be restarted, and that records which documents it reads. */
class Indexing implements AsyncDisposable {
  readonly read: string[] = []
  readonly #thread = new TextThread({ onProblem: () => {}, threads: 2 })
  #options: Options = {}
  fixture!: ShareFixture
  beforeRead: (signal: AbortSignal) => unknown = () => {}

  static async start(options: Options = {}): Promise<Indexing> {
    const indexing = new Indexing()
    const reader: TextReader = {
      isCredentialPath: path => indexing.#thread.isCredentialPath(path),
      async read(file, format, signal) {
        indexing.read.push(basename(file.absolute))
        await indexing.beforeRead(signal)
        return await indexing.#thread.read(file, format, signal)
      }
    }

    indexing.#options = { ...options, text: { reader, ...options.text } }
    indexing.fixture = await ShareFixture.start(indexing.#options)
    return indexing
  }

  async restart(meanwhile?: () => Promise<unknown>, options: Options = {}): Promise<void> {
    await this.fixture.stop()
    await meanwhile?.()
    this.fixture = await ShareFixture.start({ ...this.#options, ...options, folder: this.fixture.folder })
    await this.fixture.scan()
  }

  path(name: string): string {
    return this.fixture.folder.join(`docs/${name}`)
  }

  found(query: string): string[] {
    return found(textOf(this.fixture, onlyShare(this.fixture)), query)
  }

  indexFiles(): string[] {
    const folder = this.fixture.folder.join('data/text')
    return readdirSync(folder).map(name => join(folder, name))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.fixture[Symbol.asyncDispose]()
    await this.#thread.stop()
  }
}

describe('the text index of a share', () => {
  const test = perTest()

  async function sharing(files: Record<string, string>, options?: Options): Promise<Indexing> {
    const node = test.use(await Indexing.start(options))
    await shareDocuments(node.fixture, files)
    return node
  }

  it('answers after any history as a share that only ever held the visible files', async () => {
    // More documents match than one step returns. The last two have no text.
    const TEXTS = Array.from({ length: 30 }, (_, i) =>
      i >= 28 ? '.'.repeat(i) : `${['finger table', 'table of fingers', 'table finger'][i % 3]} number${i}`
    )
    const INITIAL = TEXTS.slice(10).map((text, i) => [`${i}.txt`, text] as const)
    const name = fc.nat(23).map(i => `${i}.txt`)
    const kind = fc.constantFrom('write', 'rename', 'delete', 'block', 'withhold', 'restart')
    const history = fc.array(fc.record({ kind, name, other: name, text: fc.constantFrom(...TEXTS) }), {
      minLength: 12,
      maxLength: 16
    })

    function answersOf(fixture: ShareFixture, share: Pick<Share, 'id'>) {
      const text = textOf(fixture, share)
      const queries = ['table', 'finger table', 'finge*', 'table -fingers']
      return {
        steps: queries.map(query => [...textSteps(text, query)]),
        summary: text.summary(),
        documents: fixture.shares.list().find(({ id }) => id === share.id)?.documents
      }
    }

    await using reference = await ShareFixture.start()
    let references = 0

    const property = fc.property(history, async changes => {
      const blocked = new Set<string>()
      await using node = await Indexing.start({ text: { blockedCids: () => [...blocked] } })
      const files = new Map<string, string>(INITIAL)
      const withheld = new Set<string>()
      const share = await shareDocuments(node.fixture, Object.fromEntries(files))

      for (const [i, { kind, name, other, text }] of changes.entries()) {
        const old = files.get(name)
        if (withheld.has(name) || withheld.has(other)) continue

        if (kind === 'write') {
          await writeFile(node.path(name), text)
          files.set(name, text)
        } else if (kind === 'restart') await node.restart()
        else if (old === undefined) continue
        else if (kind === 'block') {
          if (!blocked.delete(cidOf(old))) blocked.add(cidOf(old))
          node.fixture.shares.onBlocklistChanged()
        } else if (kind === 'withhold') {
          const received = `finger table received${i}`
          const arrived = await node.fixture.folder.write('upload.part', received)
          await node.fixture.ledger.markPrivate(arrived, cidOf(received))
          await rename(arrived, node.path(name))
          files.delete(name)
          withheld.add(name)
        } else {
          await (kind === 'rename' ? rename(node.path(name), node.path(other)) : rm(node.path(name)))
          files.delete(name)
          if (kind === 'rename') files.set(other, old)
        }
        await node.fixture.scan()
      }

      const visible = Object.fromEntries([...files].filter(([, text]) => !blocked.has(cidOf(text))))
      const fresh = await shareDocuments(reference, visible, `fresh${references++}`)
      assert.deepEqual(answersOf(node.fixture, share), answersOf(reference, fresh))
    })
    await fc.assert(property, { seed: 1, numRuns: 4, endOnFailure: true })
  })

  it('reads no document again after a restart or a rename', async () => {
    const node = await sharing({ ...NOTES, 'broken.docx': 'no archive' })

    await node.restart(() => rename(node.path('a.txt'), node.path('c.txt')))

    assert.deepEqual(node.found('table'), ['b.txt', 'c.txt'])
    assert.deepEqual(node.read.sort(), ['a.txt', 'b.txt', 'broken.docx'])
  })

  for (const [state, harm] of Object.entries({
    overwritten: (path: string) => writeFile(path, 'not a database'.repeat(1_000)),
    truncated: (path: string) => truncate(path, 10_000),
    deleted: (path: string) => rm(path)
  }))
    it(`is rebuilt if its file was ${state}`, async () => {
      const node = await sharing(NOTES)

      await node.restart(() => harm(node.indexFiles()[0]!))

      assert.deepEqual([node.found('table'), node.read.length], [['a.txt', 'b.txt'], 4])
    })

  it('is rebuilt once, without an error, if an earlier release wrote it', async () => {
    const errors: unknown[] = []
    const node = await sharing(NOTES, { text: { onError: error => errors.push(error) } })

    await node.restart(async () => markAsFirstVersion(node.indexFiles()[0]!))
    await node.restart()

    assert.deepEqual([node.found('table'), node.read.length], [['a.txt', 'b.txt'], 4])
    assert.deepEqual([errors, onlyShare(node.fixture).warning], [[], null])
  })

  it('is rebuilt if its file is deleted while the node runs', async () => {
    const node = await sharing(NOTES)

    await rm(node.fixture.folder.join('data/text'), { recursive: true })
    await writeFile(node.path('c.txt'), 'new table')
    await node.fixture.scan()

    assert.deepEqual(node.found('table'), ['a.txt', 'b.txt', 'c.txt'])
  })

  for (const [when, end] of Object.entries<(node: Indexing) => Promise<unknown>>({
    'the option is turned off': node => node.fixture.shares.share(node.path(''), { text: false }),
    'the folder is unshared': node => node.fixture.shares.unshare(node.path('')),
    'the node starts without the share': node =>
      node.restart(() => rm(node.fixture.folder.join('data/shares.json'))),
    'the node starts in another network': node => node.restart(undefined, { group: 'family' })
  }))
    it(`is deleted when ${when}`, async () => {
      const node = await sharing(NOTES)
      assert.notDeepEqual(node.indexFiles(), [])

      await end(node)

      assert.deepEqual(node.indexFiles(), [])
    })

  it('erases the words of a removed document from its file within a day', async () => {
    // Only long delays are virtual, because scans need their short timers.
    const manual = new ManualClock()
    const after: typeof manual.timers.after = (ms, ...rest) =>
      (ms >= 60_000 ? manual : systemClock).timers.after(ms, ...rest)
    const clock = completeClock({ now: Date.now, timers: { ...systemClock.timers, after } })
    const node = await sharing({ ...NOTES, 'gone.txt': 'xylophonist' }, { ports: { clock } })
    const isStored = () => node.indexFiles().some(path => readFileSync(path).includes('ylophonist'))

    await rm(node.path('gone.txt'))
    await node.fixture.scan()
    assert.deepEqual([node.found('xylophonist'), isStored()], [[], true])

    for (let hour = 0; hour < 24; hour++) {
      await manual.advance(HOUR_MS)
      await node.fixture.scan()
    }
    assert.deepEqual([node.found('table'), isStored()], [['a.txt', 'b.txt'], false])
  })

  it('never reads withheld files, blocked files or credentials', async () => {
    const node = test.use(await Indexing.start())
    const { folder, ledger, blocked, shares } = node.fixture
    await ledger.markPrivate(await folder.write('docs/received.txt', 'private table'), cidOf('private table'))
    blocked.add(cidOf('blocked table'))

    await shareDocuments(node.fixture, { 'a.txt': 'public table', 'blocked.txt': 'blocked table' })
    await shareDocuments(node.fixture, { 'notes.txt': 'secret table' }, '.ssh')

    assert.ok(node.fixture.paths.includes('.ssh/notes.txt'))
    assert.deepEqual(node.read, ['a.txt'])
    assert.deepEqual(
      shares.list().flatMap(share => found(textOf(node.fixture, share), 'table')),
      ['a.txt']
    )
  })

  it('stops reading while hashing is paused', async () => {
    const node = test.use(await Indexing.start())
    const { shares } = node.fixture
    node.beforeRead = () => node.read.length === 1 && shares.pauseHashing()

    const { state, documents } = await shareDocuments(node.fixture, NOTES)
    assert.deepEqual([state, documents?.waiting, node.read.length], ['paused', 2, 1])

    shares.resumeHashing()
    await eventually(() => assert.deepEqual(node.found('table'), ['a.txt', 'b.txt']))
  })

  it('makes other documents searchable while one is slow to read', async () => {
    const node = test.use(await Indexing.start())
    const slow = Promise.withResolvers<void>()
    node.beforeRead = () => node.read.length === 1 && slow.promise

    const shared = shareDocuments(node.fixture, NOTES)
    try {
      await eventually(() => assert.deepEqual(node.found('table'), [node.read[1]]))
    } finally {
      slow.resolve()
    }

    await shared
    assert.deepEqual(node.found('table'), ['a.txt', 'b.txt'])
  })

  it('stops reading while the disk is nearly full', async () => {
    let freeBytes = 2 ** 20
    const node = await sharing(NOTES, { text: { freeBytes: async () => freeBytes } })
    assert.deepEqual(node.read, [])
    assert.match(onlyShare(node.fixture).warning!, /256 MiB/)

    freeBytes = Infinity
    await node.fixture.scan()

    assert.deepEqual([node.found('table'), onlyShare(node.fixture).warning], [['a.txt', 'b.txt'], null])
  })

  it('does not store the text of a changed file under its old cid', async () => {
    const node = test.use(await Indexing.start())
    node.beforeRead = () => node.read.length === 1 && writeFile(node.path('a.txt'), 'edited')
    await shareDocuments(node.fixture, { 'a.txt': 'before' })

    await writeFile(node.path('copy.txt'), 'before')
    await node.fixture.scan()

    assert.deepEqual([node.found('before'), node.found('edited')], [['copy.txt'], ['a.txt']])
  })
})

describe('the file of a text index', () => {
  const test = perTest()
  const never = new AbortController().signal
  let folder: string
  let store: SqliteTextStore

  beforeEach(async () => {
    folder = test.use(await temporaryFolder()).join('text')
    store = new SqliteTextStore(folder)
  })
  afterEach(() => store.stop())

  /** Every word and every compressed page is unique. Their lengths vary, so that rows move between pages. */
  function documentOf(n: number): DocumentText {
    const parts = Array.from({ length: 1 + (n % 5) }, (_, page) => {
      const words = Array.from({ length: 5 + ((n * 7 + page) % 60) }, (_, i) =>
        hash('md5', `${n} ${page} ${i}`)
      )
      const terms = words.join(' ')
      return { page, terms, packed: deflateSync(terms), isContentsOrIndex: false }
    })
    return { format: 'pdf', problem: undefined, parts }
  }

  /** Counts the words and compressed pages that are in the file or its write-ahead log. */
  function storedOf(numbers: readonly number[]): { words: number; pages: number } {
    const bytes = Buffer.concat(readdirSync(folder).map(name => readFileSync(join(folder, name))))
    const parts = numbers.flatMap(n => documentOf(n).parts)

    // The word index omits the prefix that a word shares with the previous one.
    const middles = new Set(
      bytes
        .toString('latin1')
        .matchAll(/(?=([\da-f]{16}))/g)
        .map(match => match[1])
    )
    const words = parts
      .flatMap(({ terms }) => terms.split(' '))
      .filter(word => middles.has(word.slice(8, 24)))
    const pages = parts.filter(({ packed }) => bytes.includes(Buffer.from(packed.subarray(40, 70))))

    return { words: words.length, pages: pages.length }
  }

  it('keeps no word or page of a removed document, after many additions and removals @long', async () => {
    const index = store.open('share')
    const removed: number[] = []

    for (let round = 0; round < 4; round++) {
      const added = Array.from({ length: 60 }, (_, i) => round * 60 + i)
      for (const batch of Map.groupBy(added, n => n % 9).values())
        await index.add(new Map(batch.map(n => [`cid${n}`, documentOf(n)])))

      const due = Array.from({ length: (round + 1) * 60 }, (_, n) => n).filter(n => n % 8 === round)
      assert.ok(storedOf(due).words > 0 && storedOf(due).pages > 0)
      await index.purge(
        due.map(n => `cid${n}`),
        never
      )

      removed.push(...due)
      assert.deepEqual(storedOf(removed), { words: 0, pages: 0 })
    }

    assert.equal(index.records().size, 240 - removed.length)
    index.close()
  })

  it('erases a removed document at the next purge, if a reader has held its pages @long', async () => {
    const index = store.open('share')
    await index.add(new Map([['cid1', documentOf(9)]]))
    using reader = new DatabaseSync(join(folder, 'share.db'))
    reader.exec('begin; select count(*) from part')

    await index.purge(['cid1'], never)
    reader.exec('commit')
    await index.purge([], never)

    assert.deepEqual(storedOf([9]), { words: 0, pages: 0 })
    index.close()
  }).timeout(30_000)

  it('is locked during a write on a network disk, so that no search waits for it', async () => {
    store = new SqliteTextStore(folder, () => true)
    const index = store.open('share')

    const adding = index.add(new Map([['cid1', documentOf(1)]]))
    assert.equal(index.isLocked(), true)
    await adding

    assert.equal(index.isLocked(), false)
    index.close()
  })

  it("is replaced with an empty one if an earlier release wrote it, also for the user's copies", async () => {
    const old = store.open(COPIES_INDEX)
    await old.add(new Map([['cid', documentOf(4)]]))
    old.close()
    markAsFirstVersion(join(folder, 'copies.db'))

    const index = store.open(COPIES_INDEX)

    assert.deepEqual([index.records().size, storedOf([4])], [0, { words: 0, pages: 0 }])
    index.close()
  })
})

describe('the threads that read documents', () => {
  it('read a document while another thread is busy, and start the rest in order', async () => {
    await using folder = await temporaryFolder()
    const reader = new TextThread({ onProblem: () => {}, threads: 2 })
    const ended = new AbortController()
    const finished: string[] = []
    const contents = { slow: heavyPdf(1_000_000), first: pdf(['first']), second: pdf(['second']) }
    const files = await Array.fromAsync(Object.entries(contents), async ([name, bytes]) =>
      currentMetadata(await folder.write(name, bytes))
    )

    const reads = files.map(async file => {
      await reader.read(file, 'pdf', ended.signal)
      finished.push(basename(file.absolute))
    })
    await reads.at(-1)
    ended.abort()
    await Promise.all([...reads, reader.stop()])

    assert.deepEqual(finished, ['first', 'second', 'slow'])
  })
})

describe('batches of text', () => {
  const document = (length: number): DocumentText => ({
    format: 'plain',
    problem: undefined,
    parts: [
      { page: undefined, terms: 'a'.repeat(length), packed: new Uint8Array(), isContentsOrIndex: false }
    ]
  })

  it('are saved after a second, when they are full, and on closing', async () => {
    const clock = new ManualClock()
    const saved: string[][] = []
    const batches = new TextBatches(
      clock,
      async texts => void saved.push([...texts.keys()]),
      assert.fail as () => void
    )

    await batches.add('a', document(10))
    await batches.add('b', document(10))
    await clock.advance(1_000)
    await batches.add('c', document(10))
    await batches.add('book', document(8_000_000))
    await batches.add('d', document(10))
    await batches.close()

    assert.deepEqual(saved, [['a', 'b'], ['c', 'book'], ['d']])
  })

  it('report a failure of a delayed save', async () => {
    const clock = new ManualClock()
    let failures = 0
    const batches = new TextBatches(
      clock,
      () => Promise.reject(new Error('disk full')),
      () => failures++
    )

    await batches.add('a', document(10))
    await clock.advance(1_000)

    assert.equal(failures, 1)
    await assert.rejects(batches.close(), /disk full/)
  })
})
