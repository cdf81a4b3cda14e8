import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import {
  appendFileSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync
} from 'node:fs'
import { dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { seededRandom } from '../../src/base/random.ts'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { Classroom, HERS } from './classroom.ts'

const STEP_MS = 200
const ROUND_TRIP_MS = 300
/** The longest time that a change may take to reach a follower while the folder keeps changing. */
const MAX_LAG_MS = 5_000

const namesIn = (cwd: string): string[] =>
  globSync('**', { cwd })
    .filter(name => !name.endsWith('.part') && statSync(join(cwd, name), { throwIfNoEntry: false })?.isFile())
    .sort()
const contentOf = (cwd: string): string[] =>
  namesIn(cwd).map(name => `${name} ${hash('sha256', readFileSync(join(cwd, name)))}`)

/** The file gets the virtual date, so that its owner waits for it to settle. */
function writeNow(
  path: string,
  content: string | Uint8Array,
  how: typeof appendFileSync = writeFileSync
): void {
  mkdirSync(dirname(path), { recursive: true })
  how(path, content)
  utimesSync(path, new Date(), new Date())
}

/** An owner who changes a shared folder every `STEP_MS`, and a peer on a slow link. */
class BusyOwner implements AsyncDisposable {
  readonly net: Testnet
  readonly path: string
  readonly link: string
  #isStopped = false
  #running: Promise<void> | undefined

  private constructor(net: Testnet, { path, link }: { path: string; link: string }) {
    this.net = net
    this.path = path
    this.link = link
  }

  static async start(files: Record<string, string> = {}): Promise<BusyOwner> {
    const net = await Testnet.start({ nodes: 2, time: 'virtual', link: { delayMs: ROUND_TRIP_MS / 2 } })
    return new BusyOwner(net, await net.shareFolder(0, 'Trip', { 'plan.txt': 'the plan', ...files }))
  }

  get target(): string {
    return `${this.net.node(0).peerId}/Trip`
  }

  write(name: string, content: string | Uint8Array, how?: typeof appendFileSync): void {
    writeNow(join(this.path, name), content, how)
  }

  keepChanging(step: (index: number) => void, everyMs = STEP_MS): void {
    this.#running = (async () => {
      for (let i = 0; !this.#isStopped; i++) {
        step(i)
        await this.net.sleep(everyMs)
      }
    })()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  async follow(): Promise<string> {
    const { path } = await this.net.node(1).follow({ target: this.target })
    await eventually(async () => (await this.net.node(1).follows())[0]?.state === 'up-to-date')
    return path
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
    await this.net[Symbol.asyncDispose]()
  }
}

describe('A folder that keeps changing', () => {
  for (const [kind, bytes, maxLagMs] of [
    ['small files', 20_000, MAX_LAG_MS],
    ['photos @long', 2_000_000, 2 * MAX_LAG_MS]
  ] as const)
    it(`reaches a follower while its owner adds ${kind}`, async () => {
      await using owner = await BusyOwner.start()
      const copy = await owner.follow()

      for (let i = 0; i < 75; i++) {
        owner.write(`day ${i % 3}/${i}.jpg`, owner.net.randomBytes(bytes))
        await owner.net.sleep(STEP_MS)
        const missing = i + 2 - namesIn(copy).length
        assert.ok(missing <= maxLagMs / STEP_MS, `${missing} of ${i + 1} files are missing`)
      }

      await eventually(() => assert.deepEqual(namesIn(copy), namesIn(owner.path)))
      assert.deepEqual(contentOf(copy), contentOf(owner.path))
      assert.deepEqual(owner.net.strikes(), [])
    })

  it('can be followed, downloaded and updated while it grows', async () => {
    await using owner = await BusyOwner.start()
    const ben = owner.net.node(1)
    owner.keepChanging(i => owner.write(`${i}.jpg`, `photo ${i}`))
    await owner.net.sleep(2_000)

    const { path } = await ben.get({ target: owner.target, timeoutMs: 10_000 })
    const saved = namesIn(path as string).length
    assert.ok(saved > 5)

    await ben.get({ target: path as string, update: true, timeoutMs: 10_000 })
    assert.ok(namesIn(path as string).length > saved)

    const follow = await ben.follow({ target: owner.target, output: join(ben.folder, 'followed') })
    await eventually(() => namesIn(follow.path).length > saved, { within: 2 * MAX_LAG_MS })

    await ben.stop()
    const last = namesIn(follow.path).length
    await owner.net.restart(1)
    await eventually(() => namesIn(follow.path).length > last, { within: 2 * MAX_LAG_MS })
  })

  for (const [kind, everySteps] of [
    ['never stops growing', 1],
    ['changes before each request for it', 2]
  ] as const)
    it(`is downloaded and updated although one file ${kind}`, async () => {
      await using owner = await BusyOwner.start({ 'log.txt': 'first line\n', 'old.txt': 'old' })
      const ben = owner.net.node(1)
      owner.keepChanging(i => i % everySteps === 0 && owner.write('log.txt', `${i}\n`, appendFileSync))
      await owner.net.sleep(5_000)

      const first = await ben.get({ target: owner.target, timeoutMs: 10_000 })
      assert.deepEqual([namesIn(first.path as string), first.waitingFiles], [['old.txt', 'plan.txt'], 1])

      owner.write('new.txt', 'new')
      rmSync(join(owner.path, 'old.txt'))
      await owner.net.sleep(3_000)
      await ben.get({ target: first.path as string, update: true, timeoutMs: 10_000 })
      assert.deepEqual(namesIn(first.path as string), ['new.txt', 'plan.txt'])
    })

  it('keeps a file that is renamed while it is being written, until it arrives under its new name', async () => {
    await using owner = await BusyOwner.start({ 'take 1/sound.raw': 'start', 'take 1/notes.txt': 'notes' })
    const copy = await owner.follow()
    let name = 'take 1/sound.raw'
    owner.keepChanging(() => owner.write(name, 'more', appendFileSync), STEP_MS / 2)

    for (const [from, to] of [
      ['take 1', 'take 2'],
      ['take 2/sound.raw', 'final.raw']
    ] as const) {
      await owner.net.sleep(MAX_LAG_MS)
      renameSync(join(owner.path, from), join(owner.path, to))
      name = name.replace(from, to)
    }
    await owner.net.sleep(2 * MAX_LAG_MS)
    assert.deepEqual(namesIn(copy), ['plan.txt', 'take 1/sound.raw', 'take 2/notes.txt'])

    await owner.stop()
    await eventually(() => assert.deepEqual(contentOf(copy), contentOf(owner.path)))
  })

  it('reaches the other members while one of them fills a group folder @long', async () => {
    const link = { delayMs: ROUND_TRIP_MS / 2 }
    await using net = await Testnet.start({ nodes: 2, time: 'virtual', link, topology: () => [] })
    const [ana, ben] = [net.node(0), net.node(1)]
    await ana.group.create('family')
    await ben.group.join((await ana.group.invite('ben')).link)
    const path = (await ana.groupFolders.create('Album')).path as string
    const { own } = await eventually(() => ben.groupFolders.join('Album'))

    for (let i = 0; i < 75; i++) {
      writeNow(join(own?.path as string, `${i}.jpg`), `photo ${i}`)
      await net.sleep(STEP_MS)
    }
    assert.ok(namesIn(path).length >= 75 - MAX_LAG_MS / STEP_MS, `${namesIn(path).length} files have arrived`)
  })

  it("reaches an inbox during a pupil's upload @long", async () => {
    await using room = await Classroom.start()
    const groupFolder = (await room.ben.node.groupFolders.list())[0]?.id
    const { signal } = new AbortController()

    for (let i = 0; i < 100; i++) {
      const file = {
        path: `${i}.jpg`,
        bytes: Readable.from([Buffer.from(`photo ${i}`)]),
        modified: Date.now()
      }
      await room.ben.node.addFile({ ...file, groupFolder }, { signal })
      await new Promise(resolve => setTimeout(resolve, STEP_MS / 4))
    }
    const { length } = namesIn(room.net.path(HERS))
    assert.ok(length >= 50, `${length} files have arrived`)
  })

  for (const seed of [1, 2, 3, 4, 5, 6])
    it(`delivers each change in time, and never a false deletion, in random history ${seed}${seed > 1 ? ' @long' : ''}`, async () => {
      const random = seededRandom(seed)
      const below = (count: number): number => Math.floor(random.next() * count)
      const stock = Array.from({ length: 60 }, (_, i) => [`stock/${i}.txt`, `stock ${i}`] as const)
      await using owner = await BusyOwner.start({ 'log.txt': 'first line\n', ...Object.fromEntries(stock) })
      const copy = await owner.follow()
      const at = (name: string): string => join(owner.path, name)

      /** The time of the last change at each path, and the content of the files that were only renamed. */
      const changedAt = new Map<string, number>()
      const kept = new Set<string>(stock.map(([, text]) => text))
      const logEvery = 1 + (seed % 3)

      for (let i = 0; i < 75; i++) {
        const names = namesIn(owner.path).filter(name => name !== 'log.txt')
        const [name, fresh] = [
          names[below(names.length)] as string,
          `${['', 'a/', 'a/b/'][below(3)]}${i}.txt`
        ]
        const kind = (['add', 'add', 'edit', 'rename', 'delete'] as const)[below(5)]

        if (kind === 'edit' || kind === 'delete') kept.delete(readFileSync(at(name), 'utf8'))
        if (kind === 'add' || kind === 'edit') owner.write(kind === 'add' ? fresh : name, `text ${i}`)
        if (kind === 'delete') rmSync(at(name))
        if (kind === 'rename') mkdirSync(dirname(at(fresh)), { recursive: true })
        if (kind === 'rename') renameSync(at(name), at(fresh))
        for (const path of [name, fresh]) changedAt.set(path, Date.now())
        if (i % logEvery === 0) owner.write('log.txt', `line ${i}\n`, appendFileSync)
        await owner.net.sleep(STEP_MS)

        const read = (path: string): string | false => existsSync(path) && readFileSync(path, 'utf8')
        for (const [path, time] of changedAt)
          if (Date.now() - time > 2 * MAX_LAG_MS) assert.equal(read(join(copy, path)), read(at(path)), path)

        const trashed = globSync('.p2pnode-trash/*/**/*.txt', { cwd: copy }).map(path =>
          read(join(copy, path))
        )
        assert.deepEqual(
          trashed.filter(text => kept.has(text as string)),
          []
        )
        assert.ok(existsSync(join(copy, 'log.txt')))
        assert.match((await owner.net.node(1).follows())[0]?.state ?? '', /up-to-date|updating|waiting/)
      }

      await eventually(() => assert.deepEqual(contentOf(copy), contentOf(owner.path)))
      assert.deepEqual(owner.net.strikes(), [])
    })
})
