/**
 * The law of saving, on one random history in virtual time: whatever parts of Ana's folder Ben has fetched,
 * one update or follow leaves every unedited file as Ana has it. His edits and Cleo's nearly equal folder
 * stay, and what he has restricted stays restricted.
 */
import assert from 'node:assert/strict'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync
} from 'node:fs'
import { dirname, join, posix, relative, sep } from 'node:path'
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import type { GetRequest } from '../../../src/node/api/api.ts'
import { eventually, Testnet } from '../../../src/testnet/index.ts'

const [ANA, BEN, CLEO, OBSERVER] = [0, 1, 2, 3]
const FOLDERS = ['', 'Week 1', 'Week 2', 'Week 2/lab']
const SCAN_MS = 15_000

/** @returns the names of the steps that the history had */
export async function checkSavingLaw(seed: number): Promise<string[]> {
  await using net = await Testnet.start({ nodes: 4, seed, time: 'virtual', link: { delayMs: 10 } })
  const history = new History(net, seededRandom(seed))
  await history.run().catch(cause => {
    throw new Error(`seed ${seed}: ${history.steps.join('; ')}\n${cause.message}`, { cause })
  })
  return history.steps.map(step => step.split(':')[0]!)
}

class History {
  readonly steps: string[] = []
  readonly #net: Testnet
  readonly #random: Random
  /** The course's path in its owners' lists: a whole share, or a folder in one. */
  readonly #course: string
  /** Ben's copy of Ana's course, and whether he has ever requested all of it. */
  #copy = ''
  #oldLink = ''
  #isWhole = false
  #hasMoved = false
  readonly #edits: string[] = []
  /** The folders that Ben has unshared or restricted. */
  readonly #hidden: string[] = []
  readonly #cleosFiles = new Map<string, string>()
  #serial = 0

  constructor(net: Testnet, random: Random) {
    this.#net = net
    this.#random = random
    this.#course = this.#pick(['Course', 'Lessons/Course'])
  }

  async run(): Promise<void> {
    for (const owner of [ANA, CLEO]) {
      for (const folder of FOLDERS) {
        write(join(this.#rootOf(owner), folder, 'index.txt'), `index of ${folder} by ${owner}`)
        write(join(this.#rootOf(owner), folder, 'notes.txt'), `notes on ${folder}`)
      }
      await this.#net.node(owner).share(join(this.#net.node(owner).folder, this.#course.split('/')[0]!))
    }
    await this.#net.sleep(SCAN_MS)

    this.#oldLink = (await this.#net.node(ANA).link(this.#rootOf(ANA))).link
    if (this.#pick([true, false, false])) await this.#getCleos()
    // Parts that are fetched before their whole share stay beside it.
    await this.#get(this.#course === 'Course' ? '' : this.#pick(FOLDERS))
    for (let round = this.#pick([2, 3, 4]); round > 0; round--) {
      await this.#pick(this.#mishaps())()
      for (let i = 0; i < 2; i++) this.#changeOriginal()
      await this.#net.sleep(SCAN_MS)
      await this.#pick(this.#requests())()
    }
    this.#changeOriginal()
    await this.#net.sleep(SCAN_MS)

    await (this.#pick([true, true, false]) ? this.#update() : this.#follow())
    this.#assertEqualsOriginal()
    await this.#assertAudiences()
  }

  #requests(): Array<() => Promise<unknown>> {
    const part = () => this.#pick([...FOLDERS.slice(1), this.#pick(this.#anasFiles())])
    return [
      () => this.#get(part()),
      () => this.#get(part()),
      () => (this.#hasMoved ? this.#update() : this.#get('')),
      () => this.#get(part(), { update: true }),
      () => this.#killDuring(part()),
      () => this.#updateWhileWaiting(),
      () => this.#getCleos()
    ]
  }

  #mishaps(): Array<() => unknown> {
    return [
      () => this.#restart(),
      () => this.#cancelAll(),
      () => this.#edit(),
      () => this.#move(),
      () => this.#hide('unshare'),
      () => this.#hide('restrict'),
      () => undefined
    ]
  }

  #changeOriginal(): void {
    const root = this.#rootOf(ANA)
    const verb = this.#pick(['add', 'change', 'change', 'delete', 'rename'])
    const files = this.#anasFiles().filter(path => verb === 'change' || !path.endsWith('index.txt'))
    const fresh = posix.join(this.#pick(FOLDERS), `new${++this.#serial}.txt`)
    const path = verb === 'add' || files.length === 0 ? fresh : this.#pick(files)
    this.steps.push(`${verb}: ${path}`)

    if (path === fresh || verb === 'change') write(join(root, path), this.#newText())
    else if (verb === 'delete') rmSync(join(root, path))
    else renameSync(join(root, path), join(root, fresh))
  }

  async #get(part: string, options: Partial<GetRequest> = {}): Promise<void> {
    this.steps.push(`${options.update ? 'update' : 'get'}: ${part}`)
    const { path } = await this.#ben.get({ target: this.#targetOf(ANA, part), inPlace: true, ...options })
    this.#copy ||= join(
      path,
      ...part
        .split('/')
        .filter(Boolean)
        .map(() => '..')
    )
    this.#isWhole ||= part === ''
  }

  async #update(): Promise<void> {
    const request = { update: true, inPlace: undefined, ...this.#destination() }
    if (!this.#isWhole) return await this.#get('', request)

    const [way, naming] = this.#pick(
      Object.entries({
        path: {},
        'old link': { target: this.#oldLink },
        'saved path': { target: this.#copy, output: undefined }
      })
    )
    this.steps.push(`by ${way}`)
    await this.#get('', { ...request, ...naming })
  }

  async #follow(): Promise<void> {
    this.steps.push('follow')
    await this.#ben.follow({
      target: this.#targetOf(ANA, ''),
      output: this.#copy,
      sameFolder: !this.#isWhole
    })
    await eventually(async () => (await this.#ben.follows())[0]?.state === 'up-to-date', { within: 120_000 })
  }

  #destination(): Partial<GetRequest> {
    return this.#isWhole ? { output: this.#copy } : { parents: true }
  }

  async #getCleos(): Promise<void> {
    this.steps.push('get from Cleo')
    const { path } = await this.#ben.get({ target: this.#targetOf(CLEO, this.#pick(FOLDERS)), inPlace: true })
    for (const [inside, text] of textsIn(path)) this.#cleosFiles.set(join(path, inside), text)
  }

  async #killDuring(part: string): Promise<void> {
    const getting = this.#get(part, { update: this.#pick([true, undefined]) }).catch(() => undefined)
    await this.#net.sleep(this.#pick([30, 50, 70, 90, 130, 170]))
    this.steps.push('kill')
    await this.#ben.kill()
    await getting
    await this.#restart()
    await this.#net.sleep(SCAN_MS)
  }

  /**
   * Virtual time cannot show that a file is being written, so this file waits because it is a link to a
   * missing disk.
   */
  async #updateWhileWaiting(): Promise<void> {
    const path = this.#pick(this.#anasFiles())
    const [original, aside] = [join(this.#rootOf(ANA), path), join(this.#net.folder, 'aside')]
    const wasSaved = existsSync(join(this.#copy, path))
    this.steps.push(`wait: ${path}`)
    renameSync(original, aside)
    symlinkSync(join(this.#net.folder, 'missing disk'), original)
    await this.#net.sleep(SCAN_MS)

    await this.#update()
    assert.ok(!wasSaved || existsSync(join(this.#copy, path)), `${path} was removed while it waited`)
    renameSync(aside, original)
    await this.#net.sleep(SCAN_MS)
  }

  async #restart(): Promise<void> {
    this.steps.push('restart')
    await this.#net.restart(BEN)
    await this.#net.linked()
  }

  async #cancelAll(): Promise<void> {
    this.steps.push('cancel')
    for (const { id } of await this.#ben.downloads()) await this.#ben.cancel(id)
  }

  #edit(): void {
    const [path] =
      this.#pick([...textsIn(this.#copy)].filter(([, text]) => !this.#edits.includes(text))) ?? []
    if (path === undefined) return

    this.steps.push(`edit: ${path}`)
    this.#edits.push(`own ${this.#newText()}`)
    write(join(this.#copy, path), this.#edits.at(-1)!)
  }

  async #move(): Promise<void> {
    // A share of Ben's own would have to be told of the move.
    if (!this.#isWhole || (await this.#ben.shares()).some(({ reshared }) => !reshared)) return

    const to = join(this.#ben.folder, `Documents ${++this.#serial}`, this.#pick(['Course', 'My course']))
    this.steps.push(`move: ${relative(this.#ben.folder, to)}`)
    mkdirSync(dirname(to))
    renameSync(this.#copy, to)
    this.#copy = to
    this.#hasMoved = true

    this.#changeOriginal()
    await this.#net.sleep(SCAN_MS)
    await this.#update()
    this.#assertEqualsOriginal()
  }

  async #hide(how: 'unshare' | 'restrict'): Promise<void> {
    const isVisible = (folder: string) =>
      !this.#hidden.some(each => isWithin(folder, each) || isWithin(each, folder))
    const folder = this.#pick(FOLDERS.filter(each => isVisible(each) && existsSync(join(this.#copy, each))))
    if (folder === undefined) return

    // A download that contains one of Ben's own shares is not reshared.
    if (how === 'unshare' && (await this.#ben.shares()).some(({ reshared }) => !reshared)) return

    this.steps.push(`${how}: ${folder}`)
    const path = join(this.#copy, folder)
    await (how === 'unshare'
      ? this.#ben.unshare(path)
      : this.#ben.share(path, { to: [this.#net.node(ANA).peerId] }))
    this.#hidden.push(folder)
  }

  #assertEqualsOriginal(): void {
    const [wanted, saved] = [textsIn(this.#rootOf(ANA)), textsIn(this.#copy)]
    const isEdited = (path: string): boolean => this.#edits.includes(saved.get(path)!)
    const isBesideEdit = (path: string): boolean => {
      const plain = path.replace(/ \(\d+\)(?=\.txt$)/, '')
      return isEdited(plain) && wanted.get(plain) === saved.get(path)
    }

    assert.deepEqual(
      new Map([...saved].filter(([path]) => !isEdited(path) && !isBesideEdit(path))),
      new Map([...wanted].filter(([path]) => !isEdited(path)))
    )
    assert.deepEqual(new Set(this.#edits).difference(new Set(saved.values())), new Set(), 'an edit is lost')
    for (const [path, text] of this.#cleosFiles) assert.equal(readFileSync(path, 'utf8'), text)
  }

  async #assertAudiences(): Promise<void> {
    await this.#net.sleep(SCAN_MS)
    const entriesOf = (index: number) => this.#net.node(OBSERVER).browse(this.#net.node(index).peerId)
    const cleos = new Set((await entriesOf(CLEO)).map(({ cid }) => cid))
    const offered = (await entriesOf(BEN)).filter(({ cid }) => !cleos.has(cid))

    for (const { path, cid } of await entriesOf(ANA)) {
      const isHidden = this.#hidden.some(folder => isWithin(path, posix.join(this.#course, folder)))
      const leak = offered.find(entry => entry.cid === cid && entry.name === posix.basename(path))
      assert.ok(!isHidden || leak === undefined, `${leak?.path} is offered to everyone`)
    }
    if (this.#hidden.length === 0 && !this.#hasMoved) assert.ok(offered.length > 0, 'nothing is reshared')
  }

  get #ben() {
    return this.#net.node(BEN)
  }

  #rootOf(owner: number): string {
    return join(this.#net.node(owner).folder, this.#course)
  }

  #targetOf(owner: number, part: string): string {
    return posix.join(this.#net.node(owner).peerId, this.#course, part)
  }

  #anasFiles(): string[] {
    return [...textsIn(this.#rootOf(ANA)).keys()]
  }

  /** Each text has its own size, because virtual minutes pass within one tick of the disk's clock. */
  #newText(): string {
    return `text ${++this.#serial}${'.'.repeat(30 + this.#serial)}`
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.next() * choices.length)]!
  }
}

export function isWithin(path: string, folder: string): boolean {
  return folder === '' || `${path}/`.startsWith(`${folder}/`)
}

export function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}

export function textsIn(root: string): Map<string, string> {
  const paths = readdirSync(root, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)).replaceAll(sep, '/'))
    .filter(path => !/(^|\/)\./.test(path))
  return new Map(paths.sort().map(path => [path, readFileSync(join(root, path), 'utf8')]))
}
