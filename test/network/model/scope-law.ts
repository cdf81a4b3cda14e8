/**
 * The law of scopes, on one random history in virtual time: an update by saved path or name brings everything
 * that Ben has ever requested of Ana's folder up to date, and fetches nothing else. Its messages are true.
 */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { basename, dirname, join, posix } from 'node:path'
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { finishedDownloadNotes } from '../../../src/cli/render/finished-download-notes.ts'
import type { GetEvent, GetRequest } from '../../../src/node/api/api.ts'
import { systemClock } from '../../../src/node/timing/system-clock.ts'
import { sleep } from '../../../src/node/timing/timers.ts'
import { type LocalNode, LocalNodes } from '../local-nodes.ts'
import { isWithin, textsIn, write } from './saving-law.ts'

const COURSE = 'Lessons/Course'
const FOLDERS = ['', 'Week 1', 'Week 2', 'Week 2/lab']
const SCAN_MS = 15_000
const NEVER = new AbortController().signal
/** What each pattern selects. Every folder has a match, except for a pattern that names a subfolder. */
const PATTERNS: Record<string, RegExp> = {
  '*.pdf': /\.pdf$/,
  '/*.txt': /^[^/]*\.txt$/,
  '!(*.pdf|*.txt|Week*|lab)': /\.mp4$/,
  'Week 2/**/*.txt': /^Week 2\/.*\.txt$/,
  lab: /(^|\/)lab\//
}

type Selects = (path: string) => boolean

interface Request {
  options: GetRequest
  selects: Selects
  isWhole: boolean
}

/** @returns the names of the steps that the history had */
export async function checkScopeLaw(seed: number): Promise<string[]> {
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
  readonly #scope: Request[] = []
  /** A cancelled request has widened the scope only if it had listed the folder. */
  readonly #cancelled: Request[] = []
  /** The paths and texts that Ben has had. */
  readonly #saved = new Set<string>()
  #copy: string
  #ana!: LocalNode
  #ben!: LocalNode
  #serial = 0

  constructor(net: LocalNodes, random: Random) {
    this.#net = net
    this.#random = random
    this.#root = net.path(`ana/${COURSE}`)
    this.#copy = net.path('ben/downloads/Course')
  }

  async run(): Promise<void> {
    this.#ana = await this.#net.join('ana')
    this.#ben = await this.#net.join('ben')
    for (const folder of FOLDERS)
      for (const name of ['index.txt', 'index.pdf', 'index.mp4', 'notes.txt', 'slides.pdf'])
        write(join(this.#root, folder, name), this.#newText())
    await this.#ana.share(dirname(this.#root))
    await sleep(systemClock, SCAN_MS)

    const first = [this.#pick(FOLDERS), this.#pick(FOLDERS)]
    first.splice(this.#pick([0, 1, 2]), 0, '')
    for (const folder of first) await this.#get(this.#newRequest(folder))

    for (let round = 0; round < 4; round++) {
      await this.#changeOriginal()
      await this.#pick([
        () => this.#get(this.#newRequest(this.#pick(FOLDERS))),
        () => this.#updateMatching(),
        () => this.#interrupt(this.#pick(['kill', 'cancel'])),
        () => this.#move(),
        () => this.#update(this.#pick(FOLDERS))
      ])()
      await this.#changeOriginal()
      await this.#update(this.#pick(['', '', ...FOLDERS]))
    }
    await this.#update('')

    this.steps.push('widen')
    await this.#ben.get({ target: this.#targetOf(''), update: true, output: this.#copy })
    this.#scope.push({ options: { target: '' }, selects: () => true, isWhole: true })
    await this.#updateMatching()
    await this.#changeOriginal()
    await this.#update('')
  }

  #newRequest(folder: string, kind = this.#pick(['only', 'only', 'only', 'names', 'names', 'all'])): Request {
    const inside = (path: string): string => posix.relative(folder, path)
    const options: GetRequest = { target: this.#targetOf(folder), inPlace: this.#hasMoved, parents: true }
    let selects: Selects = () => true

    if (kind === 'only') {
      const patterns = Object.keys(PATTERNS).slice(0, folder === '' ? undefined : 3)
      const pattern = this.#pick(patterns)
      options.only = [pattern]
      selects = path => PATTERNS[pattern]!.test(inside(path))
    }
    if (kind === 'names') {
      const name = basename(
        this.#pick(this.#anasFiles().filter(path => posix.dirname(path) === (folder || '.')))
      )
      options.names = [name]
      selects = path => inside(path) === name
    }

    this.steps.push(`${kind}: ${folder}/${options.only ?? options.names ?? ''}`)
    const isWhole = kind === 'all' && folder === ''
    return { options, selects: path => isWithin(path, folder) && selects(path), isWhole }
  }

  async #get(request: Request): Promise<void> {
    await this.#ben.get(this.#intoCopy(request))
    this.#scope.push(request)
  }

  /** Only `-o` leads a download of the course itself to a copy that has moved. */
  #intoCopy({ options }: Request): GetRequest {
    const isCourse = options.target === this.#targetOf('') && options.names === undefined
    return isCourse && this.#hasMoved ? { ...options, update: true } : options
  }

  async #interrupt(how: string): Promise<void> {
    const request = this.#newRequest(this.#pick(FOLDERS))
    this.steps.push(how)
    const events = this.#ben.api.get(this.#intoCopy(request), { signal: NEVER })[Symbol.asyncIterator]()
    const { id } = (await events.next()).value as GetEvent
    await sleep(systemClock, this.#pick([0, 5, 20, 50]))
    await events.return?.()

    if (how === 'cancel') await this.#ben.cancel(id)
    else {
      await this.#ben.kill()
      this.#ben = await this.#net.join('ben')
    }
    await sleep(systemClock, SCAN_MS)
    ;(how === 'cancel' ? this.#cancelled : this.#scope).push(request)
  }

  async #move(): Promise<void> {
    // A copy is recognised by its files, so a part that has none is lost unless an update has merged it.
    await this.#update('')
    if (textsIn(this.#copy).size === 0) return

    const to = this.#net.path(`Documents ${++this.#serial}/Course`)
    this.steps.push('move')
    mkdirSync(dirname(to))
    renameSync(this.#copy, to)
    this.#copy = to
    await this.#pick([() => this.#update('', 'path'), () => this.#updateMatching()])()
  }

  async #updateMatching(): Promise<void> {
    const request = this.#newRequest('', 'only')
    this.steps.push('update matching')
    const before = textsIn(this.#copy)
    const done = await this.#ben.get({ target: this.#copy, update: true, only: request.options.only })
    this.#scope.push(request)

    const matching = (texts: Map<string, string>, isWanted: boolean) =>
      [...texts].filter(([path]) => request.selects(plainPathOf(path)) === isWanted)
    assert.deepEqual(matching(textsIn(this.#copy), true), matching(textsIn(this.#root), true))
    assert.deepEqual(matching(textsIn(this.#copy), false), matching(before, false))
    assert.ok(!finishedDownloadNotes(done).includes('already up to date'), 'other files may be outdated')
  }

  async #update(wanted: string, way = this.#pick(['name', 'path'])): Promise<void> {
    const hasFiles = existsSync(join(this.#copy, wanted)) && textsIn(join(this.#copy, wanted)).size > 0
    const folder = hasFiles ? wanted : ''
    const target = folder === '' && way === 'name' ? 'Course' : join(this.#copy, folder)
    this.steps.push(`update by ${target === 'Course' ? 'name' : 'path'}: ${folder}`)

    const [before, original] = [textsIn(this.#copy), textsIn(this.#root)]
    const done = (await this.#ben.get({ target, update: true })) as GetEvent
    const after = textsIn(this.#copy)

    // A saved file stays in the scope, and may follow Ana's rename to a path that was never requested.
    for (const [path, text] of before) this.#saved.add(path).add(text)
    const isSaved = (path: string): boolean =>
      before.has(path) || (after.has(path) && (this.#saved.has(path) || this.#saved.has(original.get(path)!)))
    const isRequested = (path: string): boolean =>
      this.#scope.some(({ selects }) => selects(path)) ||
      (after.has(path) && this.#cancelled.some(({ selects }) => selects(path)))
    const expected = [
      ...[...before].filter(([path]) => !isWithin(path, folder)),
      ...[...original].filter(([path]) => isWithin(path, folder) && (isRequested(path) || isSaved(path)))
    ]
    assert.deepEqual(after, new Map(expected))

    const notes = finishedDownloadNotes(done)
    const isUnchanged = String([...before]) === String([...after])
    const isComplete = [...original.keys()].every(path => !isWithin(path, folder) || after.has(path))
    assert.equal(/already up to date/.test(notes.join()), isUnchanged)
    assert.ok(isComplete || (done.savedFrom?.isPartial && !notes.includes('already up to date')))
    if (this.#scope.some(({ isWhole }) => isWhole)) assert.equal(done.savedFrom?.isPartial, false)
  }

  async #changeOriginal(): Promise<void> {
    for (let i = 0; i < 4; i++) {
      const verb = this.#pick(['add', 'add', 'change', 'delete', 'rename'])
      const files = this.#anasFiles().filter(path => verb === 'change' || !path.includes('index'))
      // Few names are used, so that a deleted file often returns.
      const name = this.#pick(['notes.txt', 'slides.pdf', 'exam.txt', 'exam.pdf', 'talk.mp4'])
      const fresh = posix.join(this.#pick(FOLDERS), name)
      const path = verb === 'add' || files.length === 0 ? fresh : this.#pick(files)
      this.steps.push(`${verb}: ${path}${verb === 'rename' ? ` to ${fresh}` : ''}`)

      if (path === fresh || verb === 'change') write(join(this.#root, path), this.#newText())
      else if (verb === 'delete') rmSync(join(this.#root, path))
      else renameSync(join(this.#root, path), join(this.#root, fresh))
    }
    await sleep(systemClock, SCAN_MS)
  }

  get #hasMoved(): boolean {
    return this.#copy !== this.#net.path('ben/downloads/Course')
  }

  #targetOf(folder: string): string {
    return posix.join(this.#ana.peerId, COURSE, folder)
  }

  #anasFiles(): string[] {
    return [...textsIn(this.#root).keys()]
  }

  /** Each text has its own size, because virtual minutes pass within one tick of the disk's clock. */
  #newText(): string {
    return `text ${++this.#serial}${'.'.repeat(30 + this.#serial)}`
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.next() * choices.length)]!
  }
}

function plainPathOf(path: string): string {
  return path.replace(/ \(\d+\)(?=\.\w+$)/, '')
}
