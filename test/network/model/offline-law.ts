/**
 * The law of the offline owner, on one random history in virtual time: while a reachable peer holds, and may
 * serve, a whole version of Ana's course, every request works as if she were online with that version. No
 * copy goes back, nothing restricted or withdrawn is passed on, and the messages are true.
 */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { finishedDownloadNotes } from '../../../src/cli/render/finished-download-notes.ts'
import type { GetEvent, GetRequest } from '../../../src/node/api/api.ts'
import { systemClock } from '../../../src/node/timing/system-clock.ts'
import { sleep } from '../../../src/node/timing/timers.ts'
import { type LocalNode, LocalNodes } from '../local-nodes.ts'
import { textsIn, write } from './saving-law.ts'

const SETTLE_MS = 35_000
const STEPS = 24
const OWNERS_STATE = ['version-history.json', 'version-seq.json']

interface Version {
  number: number
  /** The version that Ana changed into this one. After a restore, that is not the previous number. */
  parent: Version | undefined
  files: Map<string, string>
  link: string
  isRestricted: boolean
  createdAt: number
}

interface Student {
  name: string
  node: LocalNode | undefined
  id: string
  version?: Version | undefined
  follows?: boolean
  /** The files that the student has edited. */
  edited: Set<string>
  /** Whether the only exam of the student's version on this disk is the edited one. */
  lacksExam?: boolean
  isUnshared?: boolean
  /** Whether Ana last told this student that the course is not public. */
  hasHeardWithdrawal?: boolean
  /** Whether the files last came from a restricted share. */
  isPrivate?: boolean
}

/** @returns the names of the steps that the history had */
export async function checkOfflineLaw(seed: number): Promise<string[]> {
  await using net = await LocalNodes.inVirtualTime()
  const history = new History(net, seededRandom(seed))
  await history.run().catch(cause => {
    throw new Error(`seed ${seed}: ${history.steps.join('; ')}\n${cause.message}`, { cause })
  })
  return history.steps.map(step => step.split(':')[0]!)
}

class History {
  readonly steps: string[] = []
  readonly #net: LocalNodes
  readonly #random: Random
  readonly #root: string
  readonly #students: Student[] = []
  readonly #versions: Version[] = []
  #ana: LocalNode | undefined
  #anasId = ''
  #current!: Version
  #audience: 'public' | 'restricted' | 'nobody' = 'public'
  #backup: { version: Version; state: Buffer[] } | undefined
  /** Such a history has no follows, which keep the files that a restored author has lost. */
  #hasRestores = false
  #lastOnlineAt = 0
  #serial = 0

  constructor(net: LocalNodes, random: Random) {
    this.#net = net
    this.#random = random
    this.#root = net.path('Course')
  }

  async run(): Promise<void> {
    const ana = await this.#net.join('ana')
    const isGroup = this.#pick([true, false])
    this.steps.push(isGroup ? 'group' : 'public')
    if (isGroup) await ana.group.create('class')
    for (const name of ['ben', 'cleo', 'dan']) {
      const node = await this.#net.join(name, isGroup ? { join: (await ana.group.invite(name)).link } : {})
      this.#students.push({ name, node, id: node.peerId, edited: new Set() })
    }
    this.#hasRestores = this.#pick([true, false])
    this.#ana = ana
    this.#anasId = ana.peerId

    for (const path of ['worksheet.txt', 'Week 1/notes.txt']) write(join(this.#root, path), this.#newText())
    await ana.share(this.#root)
    await this.#change()
    for (const student of this.#students.slice(this.#pick([1, 2]))) await this.#obtain(student)

    for (let i = 0; i < STEPS; i++) {
      await this.#pick(this.#possibleSteps())()
      await this.#settle()
    }
  }

  #possibleSteps(): Array<() => unknown> {
    const student = this.#pick(this.#students)
    const request = () => (student.version || student.follows ? this.#update(student) : this.#obtain(student))
    const asStudent = !student.node
      ? [() => this.#start(student), () => this.#start(student)]
      : [request, request, request, request, () => this.#stop(student), () => this.#meddle(student)]
    if (this.#ana === undefined) return [...asStudent, request, () => this.#startAna()]

    const changes = this.#audience === 'nobody' ? [] : [() => this.#changeAndHandOver(), () => this.#change()]
    const rare = () =>
      this.#hasRestores && this.#pick([true, true, false]) ? this.#backUpOrRestore() : this.#setAudience()
    return [
      ...asStudent.slice(2),
      ...changes,
      ...changes,
      rare,
      rare,
      () => this.#stopAna(),
      () => this.#stopAna()
    ]
  }

  async #change(): Promise<void> {
    const number = this.#versions.length + 1
    this.steps.push(`change: ${number}`)
    for (const path of textsIn(this.#root).keys()) if (/new\d/.test(path)) rmSync(join(this.#root, path))
    write(join(this.#root, 'version.txt'), `${number} ${this.#newText()}`)
    write(join(this.#root, 'exam.txt'), this.#newText())
    write(join(this.#root, this.#pick(['', 'Week 1']), `new${number}.txt`), this.#newText())

    const createdAt = Date.now()
    await sleep(systemClock, SETTLE_MS)
    const { link } = await this.#ana!.link(this.#root)
    const isRestricted = this.#audience !== 'public'
    this.#current = {
      number,
      parent: this.#current,
      files: textsIn(this.#root),
      link,
      isRestricted,
      createdAt
    }
    this.#versions.push(this.#current)
  }

  /** The typical week: one student takes the new version, and Ana closes her laptop. */
  async #changeAndHandOver(): Promise<void> {
    await this.#change()
    await this.#settle()
    const student = this.#pick(this.#students)
    await (student.version || student.follows ? this.#update(student) : this.#obtain(student))
    await this.#settle()
    await this.#stopAna()
  }

  async #setAudience(): Promise<void> {
    if (this.#audience === 'nobody') return
    this.#audience =
      this.#audience === 'public'
        ? this.#pick(['restricted', 'restricted', 'restricted', 'nobody'])
        : 'public'
    this.steps.push({ public: 'publish', restricted: 'restrict', nobody: 'withdraw' }[this.#audience])

    if (this.#audience === 'nobody') return await this.#ana!.unshare(this.#root)
    await this.#ana!.api.setAudience(
      this.#root,
      this.#audience === 'public' ? 'all' : this.#students.map(({ id }) => id)
    )
    await this.#change()
  }

  /** A restore rolls back the files and the record of their versions, and Ana then works on. */
  async #backUpOrRestore(): Promise<void> {
    const paths = OWNERS_STATE.map(name => join(this.#ana!.data, name))
    if (this.#audience !== 'public') return
    if (this.#backup === undefined) {
      this.steps.push('back up')
      this.#backup = { version: this.#current, state: paths.map(path => readFileSync(path)) }
      await this.#changeAndHandOver()
      await this.#startAna()
      await this.#settle()
    }

    this.steps.push(`restore: ${this.#backup.version.number}`)
    await this.#stopAna()
    for (const [i, path] of paths.entries()) writeFileSync(path, this.#backup.state[i]!)
    this.#current = this.#backup.version
    write(join(this.#root, 'version.txt'), 'restored')
    await this.#startAna()
    await this.#change()
  }

  async #stopAna(): Promise<void> {
    this.steps.push('offline')
    await this.#ana!.kill()
    this.#ana = undefined
    this.#lastOnlineAt = Date.now()
  }

  async #startAna(): Promise<void> {
    this.steps.push('online')
    this.#ana = await this.#net.join('ana')
  }

  async #stop(student: Student): Promise<void> {
    this.steps.push(`stop: ${student.name}`)
    await student.node!.kill()
    student.node = undefined
  }

  async #start(student: Student): Promise<void> {
    this.steps.push(`start: ${student.name}`)
    student.node = await this.#net.join(student.name)
  }

  async #meddle(student: Student): Promise<void> {
    if (student.version === undefined || student.isPrivate || student.isUnshared) return
    const what = this.#pick(['worksheet.txt', 'exam.txt', 'exam.txt', 'unshare'])
    if (student.edited.has(what) || (student.follows && what !== 'unshare')) return

    this.steps.push(`${what === 'unshare' ? what : 'edit'}: ${student.name} ${what}`)
    if (what === 'unshare') {
      student.isUnshared = true
      return await student.node!.unshare(this.#copyOf(student))
    }
    write(join(this.#copyOf(student), what), `edited by ${student.name}`)
    student.edited.add(what)
    student.lacksExam ||= what === 'exam.txt'
    await student.node!.scan()
  }

  async #obtain(student: Student): Promise<void> {
    const { node, name } = student
    if (node === undefined || (this.#ana && this.#audience === 'nobody')) return

    const holders = this.#holdersFor(student)
    const whole = holders.filter(({ edited, lacksExam }) => !lacksExam && !edited.has('worksheet.txt'))
    const expected = this.#ana ? this.#current : newestOf(whole.map(({ version }) => version!))
    // Without a whole version, a download waits for Ana. A student who has heard of a withdrawal keeps no
    // record of it, and a member catalog may show it, so neither outcome is certain then.
    if (expected === undefined || (!this.#ana && this.#audience !== 'public')) return

    // The listing of an offline student does not show whose folder it is.
    const isOneFolder = this.#students.every(
      ({ version }) => !version || holders.some(each => each.version === version)
    )
    const way = this.#pick(
      this.#audience === 'public' && isOneFolder ? ['path', 'nickname', 'name'] : ['path']
    )
    const target = { path: `${this.#anasId}/Course`, nickname: 'ana/Course', name: 'Course' }[way]!
    const verb = this.#hasRestores ? 'get' : this.#pick(['get', 'get', 'follow'])
    this.steps.push(`${verb} by ${way}${this.#ana ? '' : ' as of'}: ${name}`)

    if (verb === 'follow') {
      student.follows = true
      await node.follow({ target })
      await this.#settle()
    } else this.#onResult(student, await this.#get(student, { target }))
    assert.ok((student.version?.number ?? 0) >= expected.number, `${name} lacks version ${expected.number}`)
  }

  async #update(student: Student): Promise<void> {
    const { node, name, version: before } = student
    if (node === undefined || before === undefined || student.follows) return

    const way = this.#pick(['saved path', 'name', 'path', 'link', 'subfolder'])
    const linked = this.#pick(
      this.#versions.filter(each => each.isRestricted === (this.#audience !== 'public')).concat(before)
    )
    const copy = this.#copyOf(student)
    if (way === 'subfolder') return await this.#getSubfolder(student)

    const target = { 'saved path': copy, name: 'Course', path: `${this.#anasId}/Course`, link: linked.link }[
      way
    ]!
    const acceptable = this.#holdersFor(student).filter(({ version }) => continues(version!, before))
    const mayAsk = !student.hasHeardWithdrawal && !student.isPrivate
    const deliverable = acceptable.filter(({ lacksExam }) => !lacksExam).map(({ version }) => version!)
    const expected = this.#ana
      ? this.#audience !== 'nobody' && this.#current
      : mayAsk && newestOf(deliverable)
    // A link for which nobody presents a version is left to the user's judgement.
    const isUnsigned =
      way === 'link' && (!this.#ana || this.#audience === 'nobody') && !(expected && expected !== before)
    if (isUnsigned && !(mayAsk && this.#holdersFor(student).some(({ version }) => version === linked))) return

    this.steps.push(
      `update by ${way}${this.#ana ? '' : ' as of'}: ${name}${way === 'link' ? ` ${linked.number}` : ''}`
    )
    const files = textsIn(copy)
    if (!this.#ana) {
      await this.#get(student, { target, update: true, ifConfirmed: true }).catch(() => {})
      assert.deepEqual(textsIn(copy), files, 'an unconfirmed update has changed files')
    }

    const done = await this.#get(student, { target, update: true }).catch((error: Error) => error)
    if (!(done instanceof Error)) this.#onResult(student, done)
    else assert.deepEqual(textsIn(copy), files, `a failed update has changed files: ${done.message}`)

    const isCertain = this.#ana !== undefined || this.#audience === 'public'
    if (expected && isCertain) assert.equal(student.version?.number, expected.number, String(done))
    if (!expected) assert.equal(student.version, before, 'nobody may present a version')
    if (!this.#ana && student.version === before && way !== 'link')
      assert.equal((done as { code?: string }).code, 'unreachable')
  }

  async #getSubfolder(student: Student): Promise<void> {
    const newest = newestOf(
      this.#holdersFor(student).flatMap(({ version, edited }) => (edited.size > 0 ? [] : version!))
    )
    const isOpen = this.#audience === 'public' && !student.isPrivate && !student.hasHeardWithdrawal
    if (this.#ana || !isOpen || newest === undefined || !continues(newest, student.version!)) return

    this.steps.push(`get a subfolder as of: ${student.name}`)
    const output = this.#net.path(`part${++this.#serial}`)
    const { path, asOf } = await this.#get(student, { target: `${this.#anasId}/Course/Week 1`, output })
    const saved = [...textsIn(path)].map(([name, text]) => [`Week 1/${name}`, text])
    const isOf = ({ files }: Version) =>
      String(saved) === String([...files].filter(([name]) => name.includes('/')))
    assert.ok(asOf !== undefined && this.#versions.some(each => each.number >= newest.number && isOf(each)))

    rmSync(path, { recursive: true })
    await student.node!.scan()
  }

  async #get({ node }: Student, request: GetRequest): Promise<GetEvent> {
    const limit = new AbortController()
    using _timer = setTimeout(() => limit.abort(new Error('the request does not end')), 120_000)
    return (await node!.get(request, { signal: limit.signal })) as GetEvent
  }

  #onResult(student: Student, done: GetEvent): void {
    const notes = finishedDownloadNotes(done).join('\n')
    const holders = this.#holdersFor(student)
    assert.equal(done.path, this.#copyOf(student))
    this.#observe(student)
    student.isPrivate = done.restricted === true

    if (this.#ana) assert.equal(done.asOf, undefined)
    else assert.doesNotMatch(notes, /up to date/)
    assert.equal(done.isUnconfirmed, this.#ana ? undefined : true)
    if (done.asOf === undefined) return

    const holder = holders.find(({ id }) => id === done.forwardedBy?.peerId)
    assert.equal(holder?.version, student.version, 'the named peer does not present this version')
    assert.ok(done.asOf >= student.version!.createdAt && done.asOf <= this.#lastOnlineAt, 'the date is wrong')
    assert.match(notes, new RegExp(`as of .*, from ${holder?.name}`))
  }

  /** Reads a student's version from the disk, and checks that it is whole and has not gone back. */
  #observe(student: Student): void {
    const [copy, before] = [this.#copyOf(student), student.version]
    if (!existsSync(copy) && before === undefined) return
    assert.deepEqual(readdirSync(join(copy, '..')), ['Course'], 'there is a second folder')

    const files = textsIn(copy)
    const version = this.#versions[Number.parseInt(files.get('version.txt') ?? '', 10) - 1]
    const wanted = new Map(version?.files)
    for (const path of student.edited) wanted.set(path, `edited by ${student.name}`)
    if (version !== before) student.lacksExam = false
    if (student.edited.has('exam.txt') && !student.lacksExam)
      wanted.set('exam (2).txt', version!.files.get('exam.txt')!)

    // A follow does not wait for a whole version.
    const mayLack =
      student.follows && this.#students.some(({ lacksExam, edited }) => lacksExam || edited.size > 0)
    for (const map of mayLack ? [files, wanted] : [])
      for (const path of ['exam.txt', 'worksheet.txt']) map.delete(path)
    assert.deepEqual(files, wanted, `${student.name}'s copy is no version of the course`)

    const isFromAna = this.#ana !== undefined && version === this.#current
    assert.ok(isFromAna || !before || continues(version!, before), `${student.name}'s copy has gone back`)
    assert.ok(
      isFromAna || version === before || !student.hasHeardWithdrawal,
      'a withdrawn folder was accepted'
    )
    assert.ok(isFromAna || version === before || !version?.isRestricted, 'a restricted version was passed on')
    student.version = version
  }

  async #settle(): Promise<void> {
    await sleep(systemClock, SETTLE_MS)
    const online = this.#students.filter(({ node }) => node)

    for (const student of online) {
      const before = student.version
      this.#observe(student)
      if (student.follows && this.#ana && this.#audience !== 'nobody')
        student.isPrivate = this.#audience === 'restricted'
      if (!student.follows) assert.equal(student.version, before, 'a download has changed by itself')
      if (this.#ana && (student.version || student.follows))
        student.hasHeardWithdrawal = this.#audience !== 'public'
    }

    for (const student of online.filter(({ follows }) => follows)) {
      const offered = this.#holdersFor(student).flatMap(({ version, edited }) =>
        edited.size > 0 ? [] : version!
      )
      const isOpen = this.#audience === 'public' && !student.hasHeardWithdrawal && !student.isPrivate
      const expected = this.#ana ? this.#audience !== 'nobody' && this.#current : isOpen && newestOf(offered)
      if (expected)
        assert.ok(student.version!.number >= expected.number, `${student.name}'s follow is behind`)
    }
  }

  /** Returns the other students that may present their versions now. */
  #holdersFor(asker: Student): Student[] {
    return this.#students.filter(
      each =>
        each !== asker &&
        each.node &&
        each.version &&
        !each.isUnshared &&
        !each.isPrivate &&
        !each.hasHeardWithdrawal
    )
  }

  #copyOf({ name }: Student): string {
    return this.#net.path(`${name}/downloads/Course`)
  }

  /** Each text has its own size, because virtual minutes pass within one tick of the disk's clock. */
  #newText(): string {
    return `text ${++this.#serial}${'.'.repeat(30 + this.#serial)}`
  }

  #pick<const T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.next() * choices.length)]!
  }
}

function continues(version: Version | undefined, earlier: Version): boolean {
  return version !== undefined && (version === earlier || continues(version.parent, earlier))
}

function newestOf(versions: readonly Version[]): Version | undefined {
  return versions.toSorted((a, b) => b.number - a.number)[0]
}
