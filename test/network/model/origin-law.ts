/**
 * The law of one origin, on one random history in virtual time: however a student names Ana's course or a part
 * of it, and whoever serves it, the copy has her files, her next change reaches it, and the student's limits on
 * resharing apply to it.
 */
import assert from 'node:assert/strict'
import { existsSync, rmSync } from 'node:fs'
import { basename, dirname, join, posix } from 'node:path'
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import type { Download, GetEvent, GetRequest } from '../../../src/node/api/api.ts'
import { NodeError } from '../../../src/node/api/errors.ts'
import type { ListedEntry } from '../../../src/wire/entry.ts'
import { ANA, BEN, CLEO, DAN, FAST, SharedCourse, SLOW } from '../shared-course.ts'
import { textsIn } from './saving-law.ts'

const STEPS = 16
const STUDENTS = [BEN, CLEO, DAN] as const
const NAMES = ['ana', 'ben', 'cleo', 'dan']
const TIMEOUT_MS = 15_000
/** The files that students edit or delete. Ana never changes them, so there is no true conflict. */
const WORKSHEETS = ['worksheet.txt', 'Week/notes.txt']
/** What a partial download selects. */
const EXAM = 'Week/exam.txt'
const WAYS = ['path', 'link', 'name', 'row', 'holder', 'holder'] as const

type Way = (typeof WAYS)[number]
type Part = '' | 'Week'

/** What one student has saved in one directory. Paths of files are relative to the course. */
interface Copy {
  student: number
  path: string
  part: Part
  isPartial: boolean
  edited: Map<string, string>
  isUnshared: boolean
  /** Whether the node must know by now that Ana is the owner. */
  isOwned: boolean
  /** Whether it may have come from a holder that knows no owner, or conceals her. */
  mayStayOwnerless: boolean
  /** Whether the directory may differ from every version that Ana has signed. */
  isAltered: boolean
  /** Whether its download outlived the request, so that it may have no signature to show to others. */
  hasWaited?: boolean
  /** Whether no holder could prove Ana at the time, so that only the next update must find her. */
  awaitsOwner?: boolean
}

interface Request {
  copy: Omit<Copy, 'path'>
  namesAna: boolean
  id?: string
}

/** @returns the names of the steps that the history had */
export async function checkOriginLaw(seed: number): Promise<string[]> {
  await using course = await SharedCourse.start({ nodes: NAMES.length, seed })
  const history = new History(course, seededRandom(seed))
  await history.run().catch(cause => {
    throw new Error(`seed ${seed}: ${history.steps.join('; ')}\n${cause.message}`, { cause })
  })
  return history.steps.map(step => step.split(':')[0]!)
}

class History {
  readonly steps: string[] = []
  readonly #course: SharedCourse
  readonly #random: Random
  readonly #copies: Copy[] = []
  /** The requests whose downloads have not finished. */
  readonly #waiting = new Set<Request>()
  /** For each student, the names of the separately fetched files that no rule covered. */
  readonly #publicFiles = NAMES.map(() => new Set<string>())
  /** Every text that Ana has published. */
  readonly #texts = new Set<string>()
  readonly #links = new Map<Part, string>()
  #news = 0
  /** Whether a copy may have no origin at all, because its name had several providers and no signature. */
  #hasUnprovenName = false

  constructor(course: SharedCourse, random: Random) {
    this.#course = course
    this.#random = random
  }

  async run(): Promise<void> {
    await this.#change()
    await this.#fetch(CLEO, { way: 'path', part: '' })
    await this.#course.settle()

    for (let i = 0; i < STEPS; i++) {
      await this.#pick(this.#possibleSteps())!()
      await this.#afterStep()
    }

    await this.#finish()
  }

  /** Checks what must hold after every step. */
  async #afterStep(): Promise<void> {
    await this.#course.settle()
    await this.#collectFinished()

    for (const student of STUDENTS.filter(each => this.#course.isOnline(each))) {
      const copies = this.#copiesOf(student)
      for (const copy of copies) this.#checkContent(copy)
      for (const copy of copies) await this.#checkState(copy)
      await this.#checkNothingIsExposed(student, copies)
    }
  }

  #possibleSteps(): Array<() => unknown> {
    const course = this.#course
    const student = this.#pick(STUDENTS)
    if (!course.isOnline(student)) return [() => this.#restart(student)]

    const fetch = () => this.#fetch(student)
    const always = [
      fetch,
      fetch,
      fetch,
      () => this.#fetchSlowly(student),
      () => this.#pick([() => this.#restart(student), () => this.#kill(student), () => this.#wait(student)])()
    ]
    const copy = this.#pick(this.#copiesOf(student))
    const withCopy = copy
      ? [
          () => this.#update(copy),
          () => this.#pick([() => this.#follow(copy), () => this.#update(copy)])(),
          () => this.#meddle(copy),
          () => this.#pick([() => this.#unshare(copy), () => this.#meddle(copy)])(),
          () => this.#pick([() => this.#overlap(copy), () => this.#fetchFromUpdating(copy)])()
        ]
      : []
    const ofAna = course.isOnline(ANA)
      ? [() => this.#change(), () => this.#change(), () => this.#kill(ANA), () => this.#fetchFile(student)]
      : [() => this.#restart(ANA)]
    return [...always, ...withCopy, ...ofAna]
  }

  async #change(): Promise<void> {
    const course = this.#course
    this.steps.push('change')
    rmSync(join(course.root, `news${this.#news}.txt`), { force: true })
    await course.publish(`news${++this.#news}.txt`, this.#pick(['syllabus.txt', EXAM, EXAM]))

    for (const text of textsIn(course.root).values()) this.#texts.add(text)
    for (const part of ['', 'Week'] as const)
      this.#links.set(part, (await course.node(ANA).link(join(course.root, part))).link)
  }

  async #kill(peer: number): Promise<void> {
    this.steps.push(`${peer === ANA ? 'offline' : 'kill'}: ${NAMES[peer]}`)
    await this.#course.node(peer).kill()
  }

  async #restart(peer: number): Promise<void> {
    this.steps.push(`restart: ${NAMES[peer]}`)
    await this.#course.restart(peer)
  }

  async #fetch(student: number, given: { way?: Way; part?: Part; holder?: number } = {}): Promise<void> {
    const { way = this.#pick(WAYS), part = this.#pick(['', '', 'Week']) } = given
    const target = await this.#targetOf(student, way, part, given.holder)
    if (target === undefined) return

    const earlier = this.#pick(this.#copiesOf(student).filter(each => each.part === part))
    const output = this.#pick([undefined, this.#course.newOutput(), earlier && dirname(earlier.path)])
    const isPartial = part === '' && given.way === undefined && this.#pick([true, false, false, false, false])
    const kind = `${part ? 'subfolder' : isPartial ? 'partial' : 'course'} by ${way}`
    this.steps.push(`${kind}: ${NAMES[student]} ${this.#shown(target)} into ${this.#shown(output)}`)

    const namesAna = way === 'path' || way === 'link'
    const known = this.#copies.filter(each => each.student !== student || way === 'name')
    // The name of a subfolder selects only a copy of it, whose holder may have no signature for it alone.
    const isPartByName = way === 'name' && part !== ''
    const isProvable = this.#waiting.size === 0 && known.every(isWholeVersion) && !isPartByName
    const mayStayOwnerless = !namesAna && (this.#mayStateNothing(student) || (way === 'name' && !isProvable))
    this.#hasUnprovenName ||= way === 'name' && !isProvable

    const facts = { isOwned: namesAna || isProvable, mayStayOwnerless, isAltered: isPartial }
    const awaitsOwner = !namesAna && known.some(({ hasWaited }) => hasWaited)
    const copy = { student, part, isPartial, edited: new Map(), isUnshared: false, awaitsOwner, ...facts }
    const done = await this.#request(
      { copy, namesAna },
      { target, output, only: isPartial ? [basename(EXAM)] : undefined }
    )

    // A holder's older version is refused in the directory of a newer one.
    const mayGoBack = !namesAna && earlier !== undefined && output === dirname(earlier.path)
    const mayFail = !facts.isOwned || !this.#course.isOnline(ANA) || mayGoBack
    assert.ok(done || mayFail, 'the request has failed')
  }

  async #targetOf(student: number, way: Way, part: Part, holder?: number): Promise<string | undefined> {
    const course = this.#course
    const name = part || 'Course'
    if (way === 'path') return course.at(ANA, part)
    if (way === 'link') return this.#links.get(part)
    if (way === 'name') return name
    if (way === 'row') return await course.rowOf(student, name)

    const peer =
      holder ?? this.#pick(this.#othersOnline(student).filter(each => this.#copiesOf(each).length > 0))
    const entries: ListedEntry[] =
      peer === undefined ? [] : await course.node(student).browse(course.ids[peer]!)
    const folders = entries.flatMap(({ path, uniquePath = path }) =>
      path.includes('/') ? posix.dirname(uniquePath) : []
    )
    const folder = this.#pick(folders.filter(path => posix.basename(path).startsWith(name)))
    return folder && `${course.ids[peer!]}/${folder}`
  }

  /** @returns undefined if the request has failed, in which case its download may still be waiting */
  async #request(request: Request, options: GetRequest): Promise<GetEvent | undefined> {
    const onProgress = ({ id }: Download): void => void this.#waiting.add(Object.assign(request, { id }))
    const node = this.#course.node(request.copy.student)
    const done = await outcomeOf(node.get({ ...options, timeoutMs: TIMEOUT_MS }, { onProgress }))
    if (done instanceof NodeError) return void this.steps.push(`refused: ${done.reason ?? done.code}`)

    this.#onFinished(request, done)
    return done
  }

  async #collectFinished(): Promise<void> {
    for (const request of this.#waiting) {
      const { student } = request.copy
      const downloads = this.#course.isOnline(student) ? await this.#course.node(student).downloads() : []
      const done = downloads.find(({ id, state }) => id === request.id && state === 'done')

      request.copy.mayStayOwnerless ||= !request.copy.isOwned && this.#mayStateNothing(student)
      Object.assign(request.copy, { hasWaited: true, awaitsOwner: !request.namesAna })
      if (done !== undefined) this.#onFinished(request, done)
    }
  }

  #onFinished(request: Request, { path, asOf }: Download): void {
    // Other sources may have completed the download, while the holder that it names is offline.
    const wasAsked = request.namesAna || this.#copies.every(({ student }) => this.#course.isOnline(student))
    const saved = { ...request.copy, path, isOwned: (request.copy.isOwned && wasAsked) || asOf !== undefined }
    const earlier = this.#copies.find(each => each.path === path)
    this.#waiting.delete(request)
    this.steps.push(`saved: ${this.#shown(path)}`)
    if (earlier === undefined) return void this.#copies.push(saved)

    earlier.isPartial &&= saved.isPartial
    earlier.isOwned &&= request.namesAna
    earlier.isAltered = true
    earlier.mayStayOwnerless ||= saved.mayStayOwnerless
  }

  async #fetchSlowly(student: number): Promise<void> {
    const { net } = this.#course
    const others = this.#othersOnline(student)
    this.steps.push('slow')

    for (const other of others) net.setLink(student, other, SLOW)
    await net.sleep(40_000)
    await this.#fetch(student, { way: this.#pick(['name', 'row', 'holder']) })
    await this.#course.settle()
    for (const other of others) net.setLink(student, other, FAST)
  }

  /** Requests the course while every other laptop is closed. */
  async #wait(student: number): Promise<void> {
    const others = [ANA, ...STUDENTS].filter(each => each !== student && this.#course.isOnline(each))
    this.steps.push('wait')

    for (const other of others) await this.#course.node(other).kill()
    await this.#fetch(student, { way: this.#pick(['name', 'name', 'row', 'path', 'link']) })

    const returning = others.filter(each => each !== ANA || this.#pick([true, false]))
    for (const other of returning.reverse()) await this.#course.restart(other)
  }

  /** Lets a classmate fetch a copy while its update is waiting for Ana's blocks. */
  async #fetchFromUpdating(copy: Copy): Promise<void> {
    const course = this.#course
    const student = this.#pick(this.#othersOnline(copy.student))
    if (student === undefined || !course.isOnline(ANA)) return

    await this.#change()
    this.steps.push('updating holder')
    copy.isAltered = true
    course.net.setLink(ANA, copy.student, { rate: 1_000 })
    const delay = course.net.sleep(this.#pick([1_000, 2_000, 3_000, 4_000]))
    await Promise.all([
      this.#update(copy),
      delay.then(() => this.#fetch(student, { way: 'holder', holder: copy.student }))
    ])
    course.net.setLink(ANA, copy.student, FAST)
  }

  /** Sends a plain request and an update for one directory, a moment apart. */
  async #overlap(copy: Copy): Promise<void> {
    const course = this.#course
    if (!this.#mustReachAna(copy) || basename(copy.path) !== (copy.part || 'Course')) return

    await this.#change()
    const [target, output] = [course.at(ANA, copy.part), dirname(copy.path)]
    const delayMs = this.#pick([0, 50, 100, 150, 200])
    this.steps.push(`overlap: ${this.#shown(copy.path)} after ${delayMs} ms`)

    const update = course.net.sleep(delayMs).then(() => course.update(copy.student, target, { output }))
    const [, { path }] = await Promise.all([outcomeOf(course.get(copy.student, target, { output })), update])
    assert.equal(path, copy.path, 'there is a second folder')
    Object.assign(copy, { isPartial: false, isOwned: true })

    // A plain request that comes last saves the owner's version of an edited file beside it.
    if (copy.edited.size === 0) this.#checkIsCurrent(copy)
  }

  /** Follows Ana's folder in the directory of a copy, until the copy is current. */
  async #follow(copy: Copy): Promise<void> {
    const course = this.#course
    if (!this.#mustReachAna(copy) || basename(copy.path) !== (copy.part || 'Course')) return

    this.steps.push(`follow: ${this.#shown(copy.path)}`)
    const node = course.node(copy.student)
    const { id, path } = await node.follow({ target: course.at(ANA, copy.part), output: dirname(copy.path) })
    await course.settle()
    await node.unfollow(id)

    assert.equal(path, copy.path, 'there is a second folder')
    Object.assign(copy, { isPartial: false, isOwned: true })
    this.#checkIsCurrent(copy)
  }

  async #fetchFile(student: number): Promise<void> {
    const course = this.#course
    const name = `news${this.#news}.txt`
    const way = this.#pick(['path', 'name', 'row'])
    const target = { path: course.at(ANA, name), name, row: await course.rowOf(student, name) }[way]
    this.steps.push(`file by ${way}: ${NAMES[student]}`)

    const { path } = await course.get(student, target!, { output: course.newOutput() })
    assert.equal(textsIn(dirname(path)).get(name), textsIn(course.root).get(name))
    if (!this.#isRuledOut(student, name)) this.#publicFiles[student]!.add(name)
  }

  async #meddle(copy: Copy): Promise<void> {
    const file = this.#pick(
      WORKSHEETS.filter(each => this.#filesOf(copy).has(each) && !copy.edited.has(each))
    )
    if (file === undefined) return

    const action = this.#pick(['edit', 'delete'])
    const inside = posix.relative(copy.part, file)
    this.steps.push(`${action}: ${this.#shown(copy.path)} ${inside}`)
    copy.isAltered = true
    if (action === 'delete') rmSync(join(copy.path, inside))
    else copy.edited.set(file, this.#course.write(inside, copy.path))
    await this.#course.node(copy.student).scan()
  }

  async #unshare(copy: Copy): Promise<void> {
    const shares = await this.#course.node(copy.student).shares()
    if (copy.isUnshared || !shares.some(({ path }) => path === copy.path)) return

    this.steps.push(`unshare: ${this.#shown(copy.path)}`)
    await this.#course.node(copy.student).unshare(copy.path)
    copy.isUnshared = true
  }

  async #update(copy: Copy): Promise<void> {
    const course = this.#course
    const before = this.#filesOf(copy)
    const mustReachAna = this.#mustReachAna(copy)
    this.steps.push(`update${course.isOnline(ANA) ? '' : ' as of'}: ${this.#shown(copy.path)}`)

    const done = await outcomeOf(course.update(copy.student, copy.path))
    const isFromAna = !(done instanceof NodeError) && done.savedFrom?.peerId === course.ids[ANA]
    if (mustReachAna)
      assert.ok(isFromAna, done instanceof NodeError ? done.message : 'the update has gone to a classmate')
    if (done instanceof NodeError) return

    const after = this.#filesOf(copy)
    copy.isOwned ||= isFromAna
    if (isFromAna) Object.assign(copy, { hasWaited: false, awaitsOwner: false })
    if (isFromAna && course.isOnline(ANA)) this.#checkIsCurrent(copy)
    else if (!copy.mayStayOwnerless) assert.notDeepEqual(after, before, 'only Ana can confirm a copy')
    if (isFromAna)
      assert.ok((after.get(EXAM)?.length ?? 0) >= (before.get(EXAM)?.length ?? 0), 'the copy has gone back')
  }

  /** Brings everyone online, and checks that one more change reaches every copy, and only its audience. */
  async #finish(): Promise<void> {
    const course = this.#course
    for (const peer of NAMES.keys()) if (!course.isOnline(peer)) await this.#restart(peer)
    await this.#afterStep()

    // A request for a version that nobody has any more waits for ever.
    for (const { copy, id } of this.#waiting) await outcomeOf(course.node(copy.student).cancel(id!))
    await this.#change()
    for (const copy of this.#copies) await this.#update(copy)
    await this.#afterStep()

    // Every holder knows the owner now, and states her unless it has unshared something.
    const isStated = !this.#hasUnprovenName && !this.#copies.some(({ isUnshared }) => isUnshared)
    for (const copy of this.#copies.filter(({ isOwned }) => isStated && !isOwned))
      await this.#update(Object.assign(copy, { mayStayOwnerless: false }))

    for (const student of STUDENTS) await this.#checkAllElseIsOffered(student)
  }

  /** A copy has only Ana's texts, and the student's edits. */
  #checkContent(copy: Copy): void {
    const files = this.#filesOf(copy)
    for (const [file, text] of copy.edited) assert.equal(files.get(file), text, 'an edit was lost')
    for (const [file, text] of files)
      assert.ok(copy.edited.has(file) || this.#texts.has(text), `${file} is not Ana's`)
  }

  /** The reported state names the owner, and is `complete` only if the disk has a version of hers. */
  async #checkState(copy: Copy): Promise<void> {
    const course = this.#course
    const folders = await course.node(copy.student).saved({ path: copy.path })
    const saved = folders.findLast(({ path }) => path === copy.path)
    assert.ok(saved, `${this.#shown(copy.path)} has no state`)
    if (copy.isOwned && !copy.awaitsOwner)
      assert.equal(saved.owner?.peerId, course.ids[ANA], 'the state names another owner')
    if (saved.state !== 'complete' || saved.copyOf !== undefined || saved.owner === undefined) return

    const files = this.#filesOf(copy)
    for (const file of [EXAM, ...WORKSHEETS].filter(each => each.startsWith(copy.part)))
      assert.ok(files.has(file), `${this.#shown(copy.path)} is complete without ${file}`)
  }

  #checkIsCurrent(copy: Copy): void {
    const hers = [...textsIn(this.#course.root)].filter(([file]) => isInScope(copy, file))
    const files = this.#filesOf(copy)

    // The owner's version of an edited file stays, if a plain request has saved it.
    for (const file of copy.edited.keys()) files.delete(file.replace('.txt', ' (2).txt'))
    assert.deepEqual(files, new Map([...hers, ...copy.edited]))
  }

  async #checkNothingIsExposed(student: number, copies: readonly Copy[]): Promise<void> {
    if (!copies.some(({ isUnshared }) => isUnshared)) return

    // An unfinished download may have any of the files.
    if (this.#waiting.values().some(({ copy }) => copy.student === student && !copy.isOwned)) return

    for (const name of await this.#namesOfferedBy(student)) {
      const file = [EXAM, ...WORKSHEETS].find(each => basename(each) === name) ?? name
      const isOpen = (copy: Copy): boolean => !copy.isUnshared && !copy.isOwned && file.startsWith(copy.part)
      const isLimited = this.#isRuledOut(student, file)
        ? !copies.some(isOpen)
        : copies.every(each => each.isUnshared || !file.startsWith(each.part)) &&
          !this.#waiting.values().some(({ copy }) => copy.student === student)
      assert.ok(!isLimited || this.#publicFiles[student]!.has(name), `${NAMES[student]} offers ${file}`)
    }
  }

  async #checkAllElseIsOffered(student: number): Promise<void> {
    const copies = this.#copiesOf(student)
    const offered = await this.#namesOfferedBy(student)
    const mayBeLimited = (file: string): boolean =>
      copies.some(each => each.isUnshared && file.startsWith(each.part))

    for (const copy of copies.filter(({ isOwned }) => isOwned))
      for (const file of textsIn(this.#course.root).keys())
        if (isInScope(copy, file) && !copy.edited.has(file) && !mayBeLimited(file))
          assert.ok(offered.has(basename(file)), `${NAMES[student]} withholds ${file}`)
  }

  /** Whether an update of a copy must come from Ana now. */
  #mustReachAna({ student, isOwned, mayStayOwnerless }: Copy): boolean {
    const mayAsk = !mayStayOwnerless && this.#othersOnline(student).length === STUDENTS.length - 1
    return this.#course.isOnline(ANA) && (isOwned || mayAsk)
  }

  /** Whether a student has unshared a folder of Ana that contains this file. */
  #isRuledOut(student: number, file: string): boolean {
    return this.#copiesOf(student).some(each => each.isUnshared && each.isOwned && file.startsWith(each.part))
  }

  /** Whether a classmate has a copy with an unshared part, or without a known owner. */
  #mayStateNothing(student: number): boolean {
    const unfinished = [...this.#waiting].map(({ copy }) => copy)
    return [...this.#copies, ...unfinished].some(
      each => each.student !== student && (each.isUnshared || !each.isOwned)
    )
  }

  async #namesOfferedBy(student: number): Promise<Set<string>> {
    const asker = NAMES.findIndex((_, each) => each !== student && this.#course.isOnline(each))
    const paths = asker < 0 ? [] : await this.#course.offeredBy(student, asker)
    return new Set(paths.map(path => posix.basename(path).replace(/( \(\d+\)|~[\da-f]{8})(?=\.txt)/, '')))
  }

  #filesOf({ path, part }: Copy): Map<string, string> {
    const files = existsSync(path) ? [...textsIn(path)].filter(([file]) => !file.endsWith('.part')) : []
    return new Map(files.map(([file, text]) => [posix.join(part, file), text]))
  }

  #copiesOf(student: number): Copy[] {
    return this.#copies.filter(each => each.student === student)
  }

  #othersOnline(student: number): number[] {
    return STUDENTS.filter(each => each !== student && this.#course.isOnline(each))
  }

  /** Shortens a target or a path for the list of steps. */
  #shown(text = 'downloads'): string {
    const { net, ids } = this.#course
    const short = text.startsWith('p2p') ? 'link' : text.replace(net.folder, '')
    return ids.reduce((shown, id, i) => shown.replace(id, NAMES[i]!), short)
  }

  #pick<const T>(choices: readonly [T, ...T[]]): T
  #pick<T>(choices: readonly T[]): T | undefined
  #pick<T>(choices: readonly T[]): T | undefined {
    return choices[Math.floor(this.#random.next() * choices.length)]
  }
}

function isWholeVersion({ isOwned, isUnshared, isAltered }: Copy): boolean {
  return isOwned && !isUnshared && !isAltered
}

function isInScope({ part, isPartial }: Copy, file: string): boolean {
  return isPartial ? file === EXAM : file.startsWith(part)
}

/** Returns a request's result, or the node's reason for refusing it. */
async function outcomeOf(request: Promise<Download>): Promise<GetEvent | NodeError> {
  try {
    return (await request) as GetEvent
  } catch (error) {
    if (error instanceof NodeError) return error
    throw error
  }
}
