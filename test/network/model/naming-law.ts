/**
 * The law of naming, on one random history in virtual time: however Ben names Ana's or Cleo's `Course`, at
 * its first download or at an update, and whoever else may see it, he has one copy of each. The messages are
 * true, and his own names for them stay private.
 */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { finishedDownloadNotes } from '../../../src/cli/render/finished-download-notes.ts'
import { formatLink, parsePastedLink } from '../../../src/content/index.ts'
import type { GetEvent, GetRequest } from '../../../src/node/api/api.ts'
import { systemClock } from '../../../src/node/timing/system-clock.ts'
import { sleep } from '../../../src/node/timing/timers.ts'
import { type LocalNode, LocalNodes } from '../local-nodes.ts'
import { textsIn, write } from './saving-law.ts'

const SCAN_MS = 15_000
const NEVER = new AbortController().signal

interface Owner {
  name: string
  node: LocalNode
  root: string
  /** Links to the versions so far, oldest first. */
  links: string[]
  /** Ben's copy, and the `-o` with which a remote name leads to it. */
  copy?: string
  output?: string | undefined
}

/** @returns the names of the steps that the history had */
export async function checkNamingLaw(seed: number): Promise<string[]> {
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
  readonly #audience: string
  readonly #owners: Owner[] = []
  readonly #edits = new Set<string>()
  #ben!: LocalNode
  /** Dan fetches Ana's versions too, so that they remain available without her. */
  #dan!: LocalNode
  #serial = 0

  constructor(net: LocalNodes, random: Random) {
    this.#net = net
    this.#random = random
    this.#audience = this.#pick(['public', 'restricted', 'group'])
    this.steps.push(this.#audience)
  }

  async run(): Promise<void> {
    await this.#startNodes()
    const output = this.#pick([undefined, this.#net.path('Marking')])
    if (output !== undefined) mkdirSync(output)

    const [ana, cleo] = this.#owners as [Owner, Owner]
    await this.#publish(ana)
    await this.#get(
      ana,
      output,
      this.#pick(['path', 'link', 'name', 'row', 'piped row', 'browsed row', 'JSON'])
    )
    await this.#dan.get({ target: `${ana.node.peerId}/Course` })
    if (this.#pick([true, false])) {
      await this.#publish(cleo)
      await this.#get(cleo, output, this.#pick(['path', 'row', 'piped row', 'browsed row']))
    }

    for (let round = 0; round < 4; round++) {
      const owner = this.#pick(this.#saved)
      await this.#pick([
        () => this.#edit(owner),
        () => this.#rename(owner),
        () => this.#restart(),
        () => {}
      ])()
      for (const each of this.#saved) if (this.#pick([true, true, false])) await this.#change(each)
      await this.#update(owner)
    }
    await this.#assertPublishedNames()
    if (this.#audience !== 'restricted') await this.#updateWithoutOwner(ana)
  }

  async #startNodes(): Promise<void> {
    const first = await this.#net.join('ana')
    const isGroup = this.#audience === 'group'
    if (isGroup) await first.group.create('class')
    const join = async (name: string) =>
      await this.#net.join(name, isGroup ? { join: (await first.group.invite(name)).link } : {})

    for (const [name, node] of Object.entries({ ana: first, cleo: await join('cleo') }))
      this.#owners.push({ name, node, root: this.#net.path(`${name}/Course`), links: [] })
    this.#ben = await join('ben')
    this.#dan = await join('dan')
  }

  async #publish(owner: Owner): Promise<void> {
    write(join(owner.root, 'task.txt'), 'the same task')
    for (const path of ['exam.txt', 'draft.txt', 'Week 1/notes.txt'])
      write(join(owner.root, path), this.#newText())

    const to = [this.#ben.peerId, this.#dan.peerId]
    await owner.node.share(owner.root, this.#audience === 'restricted' ? { to } : {})
    await this.#onPublished(owner)
  }

  async #change(owner: Owner): Promise<void> {
    this.steps.push(`change: ${owner.name}`)
    const removable = [...textsIn(owner.root).keys()].filter(path => !/exam|notes/.test(path))
    rmSync(join(owner.root, this.#pick(removable)))
    write(join(owner.root, 'exam.txt'), this.#newText())
    write(join(owner.root, this.#pick(['', 'Week 1', 'Week 2']), `new${this.#serial}.txt`), this.#newText())
    await this.#onPublished(owner)
  }

  async #onPublished(owner: Owner): Promise<void> {
    await sleep(systemClock, SCAN_MS)
    owner.links.push((await owner.node.link(owner.root)).link)
  }

  async #get(owner: Owner, output: string | undefined, way: string): Promise<void> {
    this.steps.push(`get by ${way}: ${owner.name}${output ? ' with -o' : ''}`)
    const { path } = await this.#ben.get({ target: await this.#targetOf(owner, way), output, separate: true })

    Object.assign(owner, { copy: path, output })
    this.#assertCurrent(owner)
  }

  async #update(owner: Owner): Promise<void> {
    const ways = [
      'path',
      'link',
      'old link',
      'forged link',
      'row',
      'piped row',
      'browsed row',
      'JSON',
      'saved path'
    ]
    const way = this.#pick(
      this.#saved.length === 1 || basename(owner.copy!) !== 'Course' ? [...ways, 'name'] : ways
    )
    this.steps.push(`update by ${way}: ${owner.name}`)
    const target = await this.#targetOf(owner, way)
    const [before, others] = [textsIn(owner.copy!), this.#othersOf(owner)]

    const done = await this.#request({ target, output: way === 'saved path' ? undefined : owner.output })
    assert.equal(done.path, owner.copy)
    this.#assertCurrent(owner)
    assert.deepEqual(this.#othersOf(owner), others, "someone else's copy has changed")
    assert.deepEqual(
      this.#directories(),
      this.#saved.map(({ copy }) => copy).sort(),
      'there is a second copy'
    )

    const after = textsIn(owner.copy!)
    const removed = [...before.keys()].filter(path => !after.has(path)).map(path => join(owner.copy!, path))
    assert.deepEqual(done.updated?.removed.toSorted(), removed.sort())
    const isUnchanged = String([...before]) === String([...after])
    if (saysUpToDate(done) || this.#edits.size === 0) assert.equal(saysUpToDate(done), isUnchanged)
    if (way.endsWith('link')) assert.equal(done.isLinkOutdated === true, target !== owner.links.at(-1))
    if (way === 'saved path' || way === 'name') assert.equal(done.savedFrom?.peerId, owner.node.peerId)
  }

  /** Dan presents Ana's last version, but only she could confirm that it is the current one. */
  async #updateWithoutOwner(ana: Owner): Promise<void> {
    this.steps.push('offline')
    await this.#change(ana)
    await this.#dan.get({ target: `${ana.node.peerId}/Course`, update: true })
    await sleep(systemClock, SCAN_MS)
    await ana.node.kill()

    const before = textsIn(ana.copy!)
    const request = { target: ana.links.at(-1)!, output: ana.output }
    await assert.rejects(this.#request({ ...request, ifConfirmed: true }), { reason: 'unconfirmed-version' })
    assert.deepEqual(textsIn(ana.copy!), before)

    for (let i = 0; i < 2; i++) {
      const done = await this.#request(request)
      assert.deepEqual([done.path, done.isUnconfirmed, saysUpToDate(done)], [ana.copy, true, false])
    }
    this.#assertCurrent(ana)
    await assert.rejects(this.#request({ target: ana.copy! }), { code: 'unreachable' })
  }

  async #request(request: GetRequest): Promise<GetEvent> {
    return (await this.#ben.get({ ...request, update: true })) as GetEvent
  }

  async #targetOf({ node: { peerId }, links, copy }: Owner, way: string): Promise<string> {
    const current = parsePastedLink(links.at(-1)!)
    const row = async () => {
      const { rows = [] } = (await this.#ben.search({ text: 'Course', rows: true })).done
      return rows.find(
        ({ name, holders }) => name === 'Course' && holders.some(each => each.peerId === peerId)
      )!
    }

    switch (way) {
      case 'path':
        return `${peerId}/Course`
      case 'link':
        return links.at(-1)!
      case 'old link':
        return this.#pick(links)
      case 'forged link':
        return formatLink({ ...current, cid: (await this.#forgery()).cid })
      case 'name':
        return basename(copy ?? 'Course')
      case 'row':
        return String((await row()).row)
      case 'piped row':
        return String((await this.#ben.search('Course')).hits.find(({ cid }) => cid === current.cid)!.row)
      case 'browsed row': {
        const entries = await Array.fromAsync(this.#ben.api.browse(peerId, { signal: NEVER, terminal: '' }))
        return String(entries.findIndex(({ path }) => path === 'Course') + 1)
      }
      case 'JSON':
        return (await row()).target
      default:
        return copy!
    }
  }

  async #forgery() {
    const root = dirname(await this.#net.write('dan/Forgery/exam.txt', 'the exam is cancelled'))
    if (!(await this.#dan.shares()).some(({ path }) => path === root)) await this.#dan.share(root)
    await sleep(systemClock, SCAN_MS)
    return await this.#dan.link(root)
  }

  #edit({ name, copy }: Owner): void {
    this.steps.push(`edit: ${name}`)
    const path = join(copy!, 'Week 1/notes.txt')
    this.#edits.add(name)
    write(path, 'my own notes')
  }

  /** Ben renames his copy, and lets the node find it with one of the two commands that take its path. */
  async #rename(owner: Owner): Promise<void> {
    const way = this.#pick(['saved path', 'path', 'old link'])
    this.steps.push(`rename: ${owner.name}, update by ${way}`)
    const to = this.#net.path(`Documents/Private ${++this.#serial}`)
    mkdirSync(dirname(to), { recursive: true })
    renameSync(owner.copy!, to)
    Object.assign(owner, { copy: to, output: this.#pick([to, dirname(to)]) })

    await this.#request({
      target: await this.#targetOf(owner, way),
      output: way === 'saved path' ? undefined : to
    })
    this.#assertCurrent(owner)
  }

  async #restart(): Promise<void> {
    this.steps.push('restart')
    await this.#ben.kill()
    this.#ben = await this.#net.join('ben')
    await sleep(systemClock, SCAN_MS)
  }

  #assertCurrent({ name, root, copy }: Owner): void {
    const wanted = textsIn(root)
    if (this.#edits.has(name)) wanted.set('Week 1/notes.txt', 'my own notes')
    assert.deepEqual(textsIn(copy!), wanted)
  }

  async #assertPublishedNames(): Promise<void> {
    await sleep(systemClock, SCAN_MS)
    const published = await this.#dan.browse(this.#ben.peerId)

    // The label that Ben's node adds to the second copy is not a name that he gave it.
    const names = published.map(({ path }) => path.split(/[/~]| \(cleo\)/)[0])
    assert.deepEqual([...new Set(names)], this.#audience === 'restricted' ? [] : ['Course'])
  }

  #othersOf(owner: Owner) {
    return this.#saved.filter(each => each !== owner).map(({ copy }) => textsIn(copy!))
  }

  #directories(): string[] {
    return ['ben/downloads', 'Marking', 'Documents']
      .map(name => this.#net.path(name))
      .flatMap(parent => (existsSync(parent) ? readdirSync(parent).map(name => join(parent, name)) : []))
      .sort()
  }

  get #saved(): Owner[] {
    return this.#owners.filter(({ copy }) => copy !== undefined)
  }

  /** Each text has its own size, because virtual minutes pass within one tick of the disk's clock. */
  #newText(): string {
    return `text ${++this.#serial}${'.'.repeat(30 + this.#serial)}`
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.next() * choices.length)]!
  }
}

function saysUpToDate(done: GetEvent): boolean {
  return finishedDownloadNotes(done).includes('already up to date')
}
