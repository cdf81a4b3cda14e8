import assert from 'node:assert/strict'
import { mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { Readable } from 'node:stream'
import fc from 'fast-check'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'

const HERS = 'ana/downloads/Homework/ben'
const HIS = 'ben/downloads/Homework/ben'
const signal = new AbortController().signal

/**
 * Files by path. Each value is the state in Ana's list, or `own` if the file is not listed, and then the
 * text.
 */
type Inbox = Record<string, string>

/** Ana's inbox, which Ben has joined. */
class Classroom implements AsyncDisposable {
  readonly net: LocalNodes
  ana: RunningNode
  ben: RunningNode

  private constructor(net: LocalNodes, ana: RunningNode, ben: RunningNode) {
    this.net = net
    this.ana = ana
    this.ben = ben
  }

  static async start(): Promise<Classroom> {
    const net = await LocalNodes.inVirtualTime()
    const ana = await net.start('ana', [], { dial: true })
    await ana.node.group.create('class')
    const ben = await net.start('ben', [], { dial: true, join: (await ana.node.group.invite('ben')).link })

    await ana.node.groupFolders.create('Homework', { inbox: true })
    await eventually(() => ben.node.groupFolders.join('Homework'), WITHIN)
    return new Classroom(net, ana, ben)
  }

  async handIn(files: Record<string, string>): Promise<void> {
    for (const [path, text] of Object.entries(files)) await this.net.write(`${HIS}/${path}`, text)
  }

  remove(path: string): Promise<void> {
    return rm(this.net.path(`${HIS}/${path}`), { recursive: true })
  }

  async move(from: string, to: string): Promise<void> {
    await mkdir(dirname(this.net.path(to)), { recursive: true })
    await rename(this.net.path(from), this.net.path(to))
  }

  async whileAnaIsOffline(work: () => Promise<unknown>): Promise<void> {
    await this.ana.stop()
    await work()
    this.ana = await this.net.start('ana', [this.ben], { dial: true })
  }

  async member() {
    return (await this.ana.node.groupFolders.list())[0]?.members[0] ?? assert.fail('no member')
  }

  /** Waits until Ana's disk and list both match, and no update is running. */
  expect(expected: Inbox): Promise<void> {
    return eventually(async () => {
      const { received, follow } = await this.member()
      const states = new Map(received?.files.map(({ path, state }) => [path, state]))
      const found = Object.entries(await this.net.read(HERS))
        .filter(([path]) => !path.includes('.p2pnode-trash'))
        .map(([path, text]) => [path, `${states.get(path) ?? 'own'} ${text}`])

      assert.deepEqual(Object.fromEntries(found), expected)
      assert.equal(received?.total, found.filter(([, file]) => !file?.startsWith('own')).length)
      assert.equal(follow?.pending ?? null, null)
    }, WITHIN)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.net[Symbol.asyncDispose]()
  }
}

const KINDS = [
  'add',
  'correct',
  'rename',
  'copy, then delete',
  'delete',
  'move out',
  'restore',
  'restore under a new name',
  'add her own',
  'edit'
] as const

/** Applies random steps to a classroom, and to the inbox that the rule predicts. */
class History {
  readonly inbox: Inbox = {}
  readonly #room: Classroom
  /** The text of each file that was moved out, by its former path. */
  readonly #away = new Map<string, string>()
  readonly #edited = new Set<string>()
  #count = 0

  constructor(room: Classroom) {
    this.#room = room
  }

  /** @param settle - waits until Ana has the predicted files, if she is online */
  async apply(kind: (typeof KINDS)[number], choice: number, settle: () => Promise<void>): Promise<void> {
    const { inbox } = this
    const room = this.#room
    const text = `text ${this.#count++}`
    const fresh = `${['', 'week 1/'][choice % 2]}${this.#count}.txt`
    const pick = (paths: string[]): string | undefined => paths[choice % paths.length]
    const unedited = Object.keys(inbox).filter(path => !this.#edited.has(path))
    const live = Object.keys(inbox).filter(path => inbox[path]?.startsWith('received'))

    if (kind === 'add her own') {
      await room.net.write(`${HERS}/${fresh}`, text)
      inbox[fresh] = `own ${text}`
      this.#edited.add(fresh)
      return
    }

    if (kind === 'add' || kind === 'correct') {
      const path = kind === 'add' ? fresh : (pick(unedited) ?? fresh)
      await room.handIn({ [path]: text })
      inbox[path] = `received ${text}`
      this.#away.delete(path)
      return
    }

    if (kind === 'edit') {
      const path = pick(unedited.filter(each => !live.includes(each))) ?? pick(unedited)
      if (path === undefined) return

      // The size stays, so only the content reveals the edit.
      const marked = this.#textAt(path).toUpperCase()
      await room.net.write(`${HERS}/${path}`, marked)
      inbox[path] = `${live.includes(path) ? 'received' : 'own'} ${marked}`
      this.#edited.add(path)
      return
    }

    if (kind === 'delete' || kind === 'move out') {
      const path = pick(live)
      if (path === undefined) return

      if (kind === 'delete') await room.remove(path)
      else await room.move(`${HIS}/${path}`, `documents/${path}`)
      if (kind === 'move out') this.#away.set(path, this.#textAt(path).toLowerCase())
      inbox[path] = `${this.#edited.has(path) ? 'own' : 'withdrawn'} ${this.#textAt(path)}`
      return
    }

    if (kind === 'restore' || kind === 'restore under a new name') {
      const path = pick([...this.#away.keys()])
      if (path === undefined) return

      const to = kind === 'restore' ? path : fresh
      await room.move(`documents/${path}`, `${HIS}/${to}`)
      inbox[to] = `received ${to === path ? this.#textAt(path) : this.#away.get(path)}`
      if (to !== path && !this.#edited.has(path)) delete inbox[path]
      this.#away.delete(path)
      return
    }

    const path = pick(live.filter(each => unedited.includes(each)))
    if (path === undefined) return

    inbox[fresh] = inbox[path] as string
    if (kind === 'rename') await room.move(`${HIS}/${path}`, `${HIS}/${fresh}`)
    else {
      await room.handIn({ [fresh]: this.#textAt(path) })
      await settle()
      await room.remove(path)
    }
    delete inbox[path]
  }

  #textAt(path: string): string {
    return (this.inbox[path] as string).replace(/^\w+ /, '')
  }
}

describe('an inbox', function () {
  this.timeout(120_000)

  it("holds the member's files, the withdrawn ones and the creator's own after any history", async () => {
    const step = fc.record({
      kind: fc.constantFrom(...KINDS),
      choice: fc.nat(20),
      isOffline: fc.nat(5).map(n => n === 3)
    })
    const property = fc.asyncProperty(fc.array(step, { minLength: 25, maxLength: 25 }), async steps => {
      await using room = await Classroom.start()
      const history = new History(room)
      const settle = (): Promise<void> => room.expect(history.inbox)
      await history.apply('add', 0, settle)
      await settle()

      for (const { kind, choice, isOffline } of steps) {
        if (isOffline) await room.whileAnaIsOffline(() => history.apply(kind, choice, async () => {}))
        else await history.apply(kind, choice, settle)
        await settle()
      }
    })

    // Random histories rarely edit a withdrawn file.
    const kinds = ['move out', 'edit', 'restore', 'delete'] as const
    const example = kinds.map(kind => ({ kind, choice: 0, isOffline: false }))
    await fc.assert(property, { numRuns: 3, endOnFailure: true, examples: [[example]] })
  })

  it('keeps everything without asking when a member deletes all files', async () => {
    await using room = await Classroom.start()
    const names = Array.from({ length: 25 }, (_, i) => `week 1/${i}.txt`)
    const all = (state: string): Inbox => Object.fromEntries(names.map(name => [name, `${state} ${name}`]))
    await room.handIn(Object.fromEntries(names.map(name => [name, name])))
    await room.expect(all('received'))

    await room.remove('week 1')

    await room.expect(all('withdrawn'))
    await eventually(async () => assert.equal((await room.member()).follow?.state, 'up-to-date'), WITHIN)
  })

  it('leaves no empty folder when a withdrawn folder comes back under another name', async () => {
    await using room = await Classroom.start()
    await room.handIn({ 'lab/src/main.py': 'code' })
    await room.expect({ 'lab/src/main.py': 'received code' })
    await room.move(`${HIS}/lab`, 'documents/lab')
    await room.expect({ 'lab/src/main.py': 'withdrawn code' })

    await room.move('documents/lab', `${HIS}/lab 1`)

    await room.expect({ 'lab 1/src/main.py': 'received code' })
    assert.deepEqual(await readdir(room.net.path(HERS)), ['lab 1'])
  })

  it('keeps a file that is replaced by a folder, and the files of a folder that is replaced by a file', async () => {
    await using room = await Classroom.start()
    await room.handIn({ lab: 'a file', 'notes/one': 'in a folder' })
    await room.expect({ lab: 'received a file', 'notes/one': 'received in a folder' })

    await room.whileAnaIsOffline(async () => {
      await room.remove('lab')
      await room.remove('notes')
      await room.handIn({ 'lab/main.py': 'code', notes: 'all in one' })
    })
    const expected = {
      'lab (2)': 'withdrawn a file',
      'lab/main.py': 'received code',
      'notes/one': 'withdrawn in a folder',
      'notes (2)': 'received all in one'
    }
    await room.expect(expected)

    await room.handIn({ 'lab (2)': 'no correction' })
    await room.expect({ ...expected, 'lab (2) (2)': 'received no correction' })
  })

  it('lists the files of a member who has left, and marks those that the member lacks on rejoining', async () => {
    await using room = await Classroom.start()
    await room.handIn({ a: 'one', b: 'two', c: 'three' })
    await room.expect({ a: 'received one', b: 'received two', c: 'received three' })
    await room.remove('a')
    await room.expect({ a: 'withdrawn one', b: 'received two', c: 'received three' })

    await room.ben.node.groupFolders.leave('Homework')
    await eventually(async () => assert.equal((await room.member()).follow, null), WITHIN)
    await room.remove('b')
    await room.expect({ a: 'withdrawn one', b: 'received two', c: 'received three' })

    await room.ben.node.groupFolders.join('Homework', { yes: true })
    await room.expect({ a: 'withdrawn one', b: 'withdrawn two', c: 'received three' })

    await room.ana.node.group.remove('ben')
    await eventually(async () => assert.equal((await room.member()).state, 'removed'), WITHIN)
    await rm(room.net.path(`${HERS}/a`))
    await room.expect({ b: 'withdrawn two', c: 'received three' })
  })

  it('keeps its marks when its directory is moved', async () => {
    await using room = await Classroom.start()
    await room.handIn({ a: 'one', b: 'two' })
    await room.expect({ a: 'received one', b: 'received two' })
    await room.remove('a')
    await room.expect({ a: 'withdrawn one', b: 'received two' })

    await room.move(dirname(HERS), 'Marking')
    await room.ana.node.groupFolders.join('Homework', { output: room.net.path('Marking') })
    await room.remove('b')

    await eventually(async () => assert.equal((await room.member()).received?.withdrawn, 2), WITHIN)
    assert.deepEqual(await room.net.read('Marking/ben'), { a: 'one', b: 'two' })
  })

  it('keeps a deleted file after the list of group folders was lost', async () => {
    await using room = await Classroom.start()
    await room.handIn({ a: 'one' })
    await room.expect({ a: 'received one' })
    await eventually(async () => assert.equal((await room.member()).follow?.state, 'up-to-date'), WITHIN)

    await room.whileAnaIsOffline(async () => {
      await writeFile(room.net.path('ana/data/group-folders.json'), 'damaged')
      await room.remove('a')
      await room.handIn({ b: 'two' })
    })

    await eventually(async () => assert.deepEqual(await room.net.read(HERS), { a: 'one', b: 'two' }), WITHIN)
    await eventually(() => room.ana.node.follows.list()[0]?.state === 'up-to-date', WITHIN)
    assert.deepEqual(await room.net.read(HERS), { a: 'one', b: 'two' })
  })

  it('remembers when the last file arrived, even if the recent arrivals no longer list it', async () => {
    await using room = await Classroom.start()
    const lastAt = async () => (await room.member()).received?.lastAt
    await eventually(async () => assert.equal(await lastAt(), null), WITHIN)

    const before = Date.now()
    await room.handIn({ a: 'one' })
    const at = await eventually(async () => (await lastAt()) ?? assert.fail('no time'), WITHIN)
    assert.ok(at >= before && at <= Date.now())

    await room.remove('a')
    await room.expect({ a: 'withdrawn one' })
    await room.whileAnaIsOffline(() => rm(room.net.path('ana/data/arrivals.json')))
    assert.equal(await lastAt(), at)
  })

  it('takes an added file as a correction only with `replace`, which moves the old one to the trash', async () => {
    await using room = await Classroom.start()
    const { node } = room.ben
    const groupFolder = (await node.groupFolders.list())[0]?.id
    const add = (text: string, options: object) =>
      node.addFile(
        { path: 'week 1/essay.txt', bytes: Readable.from([Buffer.from(text)]), groupFolder, ...options },
        { signal }
      )

    await add('draft', { replace: true })
    await add('final', {})
    await room.expect({ 'week 1/essay.txt': 'received draft', 'week 1/essay (2).txt': 'received final' })

    const { path } = await add('final', { replace: true })
    await add('final', { replace: true })
    await room.expect({ 'week 1/essay.txt': 'received final', 'week 1/essay (2).txt': 'received final' })
    assert.equal(path, room.net.path(`${HIS}/week 1/essay.txt`))
    assert.ok(Object.values(await room.net.read(`${HIS}/.p2pnode-trash`)).includes('draft'))

    await assert.rejects(add('other', { replace: true, groupFolder: undefined }), { code: 'bad-input' })
  })
})
