import assert from 'node:assert/strict'
import { cp, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { eventually } from '../../src/testnet/index.ts'
import { Classroom, HERS, HIS, type Inbox } from './classroom.ts'
import { WITHIN } from './local-nodes.ts'

const signal = new AbortController().signal

const KINDS = [
  'add',
  'correct',
  'rename',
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

  async apply(kind: (typeof KINDS)[number], choice: number): Promise<void> {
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
      const path = kind === 'add' ? fresh : (pick(live.filter(each => unedited.includes(each))) ?? fresh)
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
      this.#away.delete(path)
      return
    }

    const path = pick(live.filter(each => unedited.includes(each)))
    if (path === undefined) return

    inbox[fresh] = inbox[path] as string
    await room.move(`${HIS}/${path}`, `${HIS}/${fresh}`)
    delete inbox[path]
  }

  #textAt(path: string): string {
    return (this.inbox[path] as string).replace(/^\w+ /, '')
  }
}

describe('an inbox', function () {
  this.timeout(120_000)

  it("holds the member's files, the withdrawn ones and the creator's own after any history @long", async () => {
    const step = fc.record({
      kind: fc.constantFrom(...KINDS),
      choice: fc.nat(20),
      isOffline: fc.nat(5).map(n => n === 3)
    })
    const property = fc.property(fc.array(step, { minLength: 25, maxLength: 25 }), async steps => {
      await using room = await Classroom.start()
      const history = new History(room)
      const settle = (): Promise<void> => room.expect(history.inbox)
      await history.apply('add', 0)
      await settle()

      for (const { kind, choice, isOffline } of steps) {
        if (isOffline) await room.whileAnaIsOffline(() => history.apply(kind, choice))
        else await history.apply(kind, choice)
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

  it('numbers a withdrawn file when its name returns with other content', async () => {
    await using room = await Classroom.start()
    const expected: Inbox = {}

    for (let week = 1; week <= 5; week++) {
      await room.handIn({ 'homework.txt': `week ${week}` })
      await room.expect({ ...expected, 'homework.txt': `received week ${week}` })
      await room.remove('homework.txt')
      await room.expect({ ...expected, 'homework.txt': `withdrawn week ${week}` })
      expected[`homework (${week + 1}).txt`] = `withdrawn week ${week}`
    }
  })

  for (const text of ['week 1', 'another essay'])
    it(`numbers a withdrawn file again when the member uses its numbered name for "${text}"`, async () => {
      await using room = await Classroom.start()
      await room.handIn({ 'name.txt': 'ben', 'essay.txt': 'week 1' })
      await room.expect({ 'name.txt': 'received ben', 'essay.txt': 'received week 1' })
      await room.remove('essay.txt')
      await room.expect({ 'name.txt': 'received ben', 'essay.txt': 'withdrawn week 1' })
      await room.handIn({ 'essay.txt': 'week 2' })
      const others = { 'name.txt': 'received ben', 'essay.txt': 'received week 2' }
      await room.expect({ ...others, 'essay (2).txt': 'withdrawn week 1' })

      await room.handIn({ 'essay (2).txt': text })

      await room.expect({
        ...others,
        'essay (2).txt': `received ${text}`,
        'essay (2) (2).txt': 'withdrawn week 1'
      })
    })

  it('keeps a withdrawn folder whole, although equal files exist or arrive elsewhere', async () => {
    await using room = await Classroom.start()
    await room.handIn({ '1/lib.py': 'lib', '1/data.csv': 'data', '2/lib.py': 'lib' })
    await room.expect({
      '1/lib.py': 'received lib',
      '1/data.csv': 'received data',
      '2/lib.py': 'received lib'
    })

    await room.remove('1')
    const expected = {
      '1/lib.py': 'withdrawn lib',
      '1/data.csv': 'withdrawn data',
      '2/lib.py': 'received lib'
    }
    await room.expect(expected)

    await room.handIn({ '3/data.csv': 'data' })
    await room.expect({ ...expected, '3/data.csv': 'received data' })
  })

  it('keeps every earlier version for good, and warns when they are large', async () => {
    await using room = await Classroom.start()
    const versions = ['1', '22', '333', '4444', '55555', '666666']
    const trash = room.net.path(`${HERS}/.p2pnode-trash`)
    await room.handIn({ 'essay.txt': '1' })
    await room.expect({ 'essay.txt': 'received 1' })
    await room.net.write(`${HERS}/.p2pnode-trash/1990-01-01T000000.000Z/essay.txt`, 'old')
    await truncate(
      await room.net.write(`${HERS}/.p2pnode-trash/1990-01-01T000000.000Z/film.mp4`),
      11 * 2 ** 30
    )

    for (const text of versions) {
      await room.handIn({ 'essay.txt': text })
      await eventually(
        async () => assert.equal(await readFile(room.net.path(`${HERS}/essay.txt`), 'utf8'), text),
        WITHIN
      )
    }
    await room.ana.node.groupFolders.leave('Homework')
    await room.whileAnaIsOffline(async () => {})
    await room.ana.node.groupFolders.join('Homework')

    const { latest, ...usage } = (await room.member()).received?.trash ?? assert.fail('no trash')
    assert.deepEqual(usage, { path: trash, files: 7, bytes: 11 * 2 ** 30 + 18 })
    assert.equal(latest.length, 7)
    const isWarned = () => room.ana.node.status().warnings.some(each => each.endsWith(`empty ${trash}`))
    assert.ok(isWarned())
    assert.equal((await room.ana.node.groupFolders.list())[0]?.warning?.reason, 'inbox-trash-large')
    await rm(trash, { recursive: true })
    await eventually(() => !isWarned(), WITHIN)
  })

  it('dates a correction that arrives beside an edit of the creator', async () => {
    await using room = await Classroom.start()
    await room.handIn({ 'report.txt': 'draft' })
    const first = await eventually(
      async () => (await room.member()).received?.lastAt ?? assert.fail(),
      WITHIN
    )
    await room.net.write(`${HERS}/report.txt`, 'draft with comments')

    await room.handIn({ 'report.txt': 'the final one' })

    await eventually(async () => ((await room.member()).received?.lastAt ?? 0) > first, WITHIN)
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
    await room.expect({ ...expected, 'lab (2)': 'received no correction', 'lab (2) (2)': 'withdrawn a file' })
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

  it('marks every file in its listing, and opens earlier versions', async () => {
    await using room = await Classroom.start()
    await room.handIn({ essay: 'draft', maths: 'one', notes: 'first' })
    await room.expect({ essay: 'received draft', maths: 'received one', notes: 'received first' })
    await room.net.write(`${HERS}/essay`, 'with comments')
    await room.net.write(`${HERS}/marks`, 'good')
    await room.remove('maths')
    await room.handIn({ essay: 'final', notes: 'second' })

    const place = `group-folder:${(await room.ana.node.groupFolders.list())[0]?.id}`
    await eventually(async () => {
      const { items } = await room.ana.node.list({ place, path: 'ben' }, { signal })
      assert.deepEqual(Object.fromEntries(items.map(({ name, handIn }) => [name, handIn])), {
        essay: 'conflict',
        'essay (2)': 'current',
        marks: 'other',
        maths: 'withdrawn',
        notes: 'current'
      })
    }, WITHIN)

    const [version] = (await room.member()).received?.trash?.latest ?? []
    const open = (path = '') => room.ana.node.openContent({ target: `${place}/ben/${path}` }, { signal })
    assert.equal(version?.path, 'notes')
    assert.equal(String(await Array.fromAsync((await open(version.savedAs)).read({}), Buffer.from)), 'first')
    await assert.rejects(open('.p2pnode-trash/.p2pignore'), { code: 'not-found' })
  })

  it('keeps its marks and settled conflicts after a restore on another computer', async () => {
    await using room = await Classroom.start()
    await room.handIn({ essay: 'draft', maths: 'one', notes: 'first' })
    await room.expect({ essay: 'received draft', maths: 'received one', notes: 'received first' })
    await room.net.write(`${HERS}/essay`, 'with comments')
    await room.remove('maths')
    await room.handIn({ essay: 'final' })
    await eventually(async () => (await room.member()).follow?.conflicts.length === 1, WITHIN)
    await room.ana.node.follows.resolve({ path: room.net.path(`${HERS}/essay`), keep: 'mine' })
    const marked = { essay: 'received with comments', maths: 'withdrawn one', notes: 'received first' }
    await room.expect(marked)
    await room.ana.node.group.backup(room.net.path('backup'))

    await room.handIn({ late: 'after the backup' })
    await room.expect({ ...marked, late: 'received after the backup' })
    await room.remove('late')
    await room.expect({ ...marked, late: 'withdrawn after the backup' })
    await room.ben.stop()
    await room.ana.stop()
    await room.move(dirname(HERS), 'stick')

    room.ana = await room.net.start('new', [], { dial: true })
    await room.ana.node.group.restore(room.net.path('backup'))
    assert.equal((await room.ana.node.groupFolders.list())[0]?.isMissing, true)
    await cp(room.net.path('stick'), room.net.path('Marking'), { recursive: true })
    await room.ana.node.groupFolders.join('Homework', { output: room.net.path('Marking') })
    const restored = { ...marked, late: 'own after the backup' }
    await room.expect(restored, 'Marking/ben')

    await room.handIn({ notes: 'second' })
    await room.restartBen()
    await room.expect({ ...restored, notes: 'received second' }, 'Marking/ben')
    const { follow, received } = await room.member()
    assert.deepEqual([follow?.conflicts, follow?.kept ?? [], received?.others], [[], [], ['late']])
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

  it('keeps its trash after the list of group folders was lost', async () => {
    await using room = await Classroom.start()
    await room.handIn({ a: 'one' })
    await room.expect({ a: 'received one' })
    const old = '.p2pnode-trash/2020-01-01T000000.000Z/a'

    await room.whileAnaIsOffline(async () => {
      await writeFile(room.net.path('ana/data/group-folders.json'), 'damaged')
      await room.net.write(`${HERS}/${old}`, 'draft')
    })

    await eventually(() => room.ana.node.follows.list()[0]?.state === 'up-to-date', WITHIN)
    assert.equal((await room.net.read(HERS))[old], 'draft')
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
