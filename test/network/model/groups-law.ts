/**
 * Random histories of a computer in several groups. The law: no group obtains a private download, or a file in
 * another group's folder, by listing, by search, by cid or in a send; and each obtains the files shared with it.
 */
import assert from 'node:assert/strict'
import { cpSync, readdirSync, renameSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import { realPathsOverlap } from '../../../src/node/paths.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { WITHIN } from '../local-nodes.ts'
import { type Membership, SeveralGroups } from '../several-groups.ts'

/** A word in every file's name, and one in every file's text. */
const NAME_WORD = 'item'
const TEXT_WORD = 'marmalade'
/** How long a founder tries to fetch the files that it must not get, in ms. */
const FETCH_MS = 1_500
const MAX_FETCHES = 3

interface Item {
  /** Unique, and part of the file's name and text. */
  label: string
  /** The file, or the folder around it. */
  path: string
  cid: string
  group: Membership
  /** A `secret` is a private download. A `folder` is followed or restricted in `group`. */
  kind: 'secret' | 'folder' | 'download'
}

class History {
  readonly log: string[] = []
  readonly #world: SeveralGroups
  readonly #random: Random
  readonly #folders: string[]
  readonly #items: Item[] = []
  readonly #own: string[] = []
  readonly #shares: Array<{ group: Membership; path: string; id: string; isRestricted: boolean }> = []
  readonly #backups = new Map<Membership, string>()
  /** The labels of the files that each founder was sent on purpose. */
  readonly #sent = new Set<string>()
  #serial = 0

  constructor(world: SeveralGroups, seed: number) {
    this.#world = world
    this.#random = seededRandom(seed)
    this.#folders = ['Downloads', 'home/A', 'home/B', 'home/C', 'home/D'].map(name => world.folder(name))
  }

  readonly #steps: Record<string, (group: Membership, folder: string) => Promise<unknown>> = {
    'download privately': (group, folder) => this.#receive(group, 'secret', this.#pick([folder, undefined])),
    download: group => this.#receive(group, 'download', undefined),
    follow: (group, folder) => this.#receive(group, 'folder', folder),
    move: async (_, folder) => this.#move(folder),
    copy: async (_, folder) => this.#copy(folder),
    write: (_, folder) => this.#writeOwn(folder),
    share: (group, folder) => this.#share(group, folder, false),
    'share restricted': async (group, folder) => {
      const label = this.#label()
      const path = join(this.#pick([folder, this.#world.folder('apart')]), label)
      if (!(await this.#share(group, this.#create(path), true))) return

      await this.#write(path, label)
      const cid = await this.#cidOf(group, label)
      this.#items.push({ label, path, cid, group, kind: 'folder' })
    },
    restrict: async (group, folder) => {
      const share = this.#shares.find(each => each.group === group && each.path === folder)
      if (share === undefined) return

      const request = { params: { id: share.id }, body: { to: [group.founder.peerId] } }
      const change = group.client.request('PATCH /shares/:id', request)
      if (await this.#expectOutcome(change, group, folder, true)) share.isRestricted = true
    },
    send: (group, folder) => this.#send(group, folder),
    put: async group => {
      const path = this.#create(join(this.#world.folder('puts'), this.#label()))
      await this.#writeOwn(path)
      this.#copy(path)
      this.#move(path)
      for await (const { type } of group.client.events('POST /replicas', { body: { path, replicas: 1 } }))
        this.log.push(type)
    },
    'back up': async group => {
      const path = join(this.#world.folder('stick'), this.#label())
      await group.client.request('POST /group/backup', { body: { path } })
      this.#backups.set(group, path)
    },
    restore: async group => {
      const path = this.#backups.get(group)
      if (path !== undefined) await group.client.request('POST /group/restore', { body: { path } })
    },
    kill: (_, folder) =>
      this.#world.restart(() => {
        this.#move(folder)
        this.#copy(this.#pick(this.#folders))
      })
  }

  /** Runs every kind of step `rounds` times, in random order, between adding a group and leaving one. */
  async run(rounds: number): Promise<void> {
    const { groups } = this.#world
    await this.#add('family')
    await this.#add('class')

    const all = [...Object.keys(this.#steps), 'move', 'share', 'download privately']
    const names = Array.from({ length: rounds }, () => all).flat()
    for (let done = 0; names.length > 0; done++) {
      if (done === names.length || done === names.length + 1) await this.#add('club')

      const [name = ''] = names.splice(Math.floor(this.#random.next() * names.length), 1)
      const [group, folder] = [this.#pick(groups), this.#pick(this.#folders)]
      this.log.push(`${name} (${group.name}, ${basename(folder)})`)
      await this.#steps[name]?.(group, folder)
      for (const each of groups) this.#refuseLeak(each, await each.listed(), 'lists')
    }
    await Promise.all(groups.map(group => this.#audit(group)))

    this.log.push('leave')
    const [left] = groups.splice(1, 1)
    await left?.client.request('POST /group/leave', { body: { force: true } })
    await this.#steps.kill?.(this.#pick(groups), this.#pick(this.#folders))
    for (const group of groups) this.#refuseLeak(group, await group.listed(), 'lists')
  }

  async #add(title: string): Promise<void> {
    const group = await this.#world.add(title)
    const [downloads = '', ...others] = this.#folders
    for (const folder of [downloads, this.#pick(others)]) await this.#share(group, folder, false)
    await this.#writeOwn(downloads)
    await this.#receive(group, 'secret', this.#pick(others))
  }

  async #receive(group: Membership, kind: Item['kind'], output: string | undefined): Promise<void> {
    const label = this.#label()
    const theirs = this.#create(join(this.#world.folder('theirs'), label))
    const file = await this.#write(theirs, label)
    await group.founder.share(theirs, kind === 'secret' ? { to: [group.peerId] } : {})
    await group.founder.scan()
    const { cid } = await group.founder.link(file)

    let path = join(output ?? group.downloads, basename(file))
    if (kind === 'folder') {
      const body = { target: `${group.founder.peerId}/${label}`, output: join(output ?? '', label) }
      path = (await eventually(() => group.client.request('POST /follows', { body }), WITHIN)).path
      await eventually(() => readdirSync(path).includes(basename(file)), WITHIN)
      await group.scan()
    } else await group.get(`${label}/${basename(file)}`, output)

    this.#items.push({ label, path, cid, group, kind })
  }

  /** An ordinary download that the user moves is meant to be shared, so it is never moved here. */
  #move(folder: string): void {
    const item = this.#pick(this.#items.filter(({ kind }) => kind !== 'download'))
    const path = join(folder, `${item.label}-${this.#serial++}${item.kind === 'secret' ? '.txt' : ''}`)
    renameSync(item.path, path)
    item.path = path
  }

  #copy(folder: string): void {
    const { label, path } = this.#pick(this.#items.filter(({ kind }) => kind === 'secret'))
    cpSync(path, join(folder, `${label}-${this.#serial++}.txt`))
  }

  async #share(group: Membership, path: string, isRestricted: boolean): Promise<boolean> {
    if (this.#shares.some(each => each.group === group && realPathsOverlap(each.path, path))) return false

    const request = group.share(path, { text: true, to: isRestricted ? [group.founder.peerId] : 'all' })
    const share = await this.#expectOutcome(request, group, path, isRestricted)
    if (share !== undefined) this.#shares.push({ group, path, id: share.id, isRestricted })
    return share !== undefined
  }

  /** A request must be refused exactly if it makes a restricted share overlap another group's share. */
  async #expectOutcome<Result>(
    request: Promise<Result>,
    group: Membership,
    path: string,
    isRestricted: boolean
  ) {
    const clashes = this.#shares.some(
      each => each.group !== group && (isRestricted || each.isRestricted) && realPathsOverlap(each.path, path)
    )
    return clashes ? void (await assert.rejects(request, /restricted share cannot overlap/)) : await request
  }

  /** A send includes the private downloads that the user has put in the folder, but no other group's folder. */
  async #send(group: Membership, folder: string): Promise<void> {
    await this.#writeOwn(folder)
    const output = this.#create(join(this.#world.folder('sent'), this.#label()))
    for await (const event of group.client.events('POST /sends', { body: { paths: [folder] } }))
      if (event.type === 'code') await group.founder.get({ target: event.code, output })

    const paths = readdirSync(output, { recursive: true, encoding: 'utf8' })
    for (const { label, kind } of this.#hiddenFrom(group)) {
      if (!paths.some(path => path.includes(`${label}.txt`) || path.includes(`${label}-`))) continue
      assert.equal(kind, 'secret', `${group.name} was sent ${label}`)
      this.#sent.add(`${group.name} ${label}`)
    }
  }

  /** Checks searches and fetches, each with a file that must be found, so that no check passes by failing. */
  async #audit(group: Membership): Promise<void> {
    const { founder, peerId } = group
    const shared = this.#shares.filter(each => each.group === group)
    const expected = this.#own.filter(file => shared.some(({ path }) => realPathsOverlap(path, file)))
    const check = (found: string[], how: string): void => {
      this.#refuseLeak(group, found, how)
      for (const file of expected)
        assert.ok(
          found.some(path => path.endsWith(basename(file))),
          `${group.name} never ${how} ${file}`
        )
    }

    let leak: unknown
    await eventually(async () => {
      const listed = await group.listed()
      const byName = await founder.search({ text: NAME_WORD, from: peerId, limit: 1_000 })
      const { inside } = (await founder.search({ text: TEXT_WORD, from: peerId, rows: true })).done
      const byText = await founder.search({ inside, limit: 1_000 })
      const pathsOf = ({ hits }: typeof byName): string[] => hits.map(({ path }) => path)

      const results = Object.entries({
        lists: listed,
        'finds by name': pathsOf(byName),
        'finds by text': pathsOf(byText)
      })
      leak ??= results.map(([how, found]) => this.#leakIn(group, found, how)).find(Boolean)
      if (leak === undefined) for (const [how, found] of results) check(found, how)
    }, WITHIN)
    assert.equal(leak, undefined)

    const output = this.#create(join(this.#world.folder('fetched'), group.name))
    await founder.get({ target: await this.#cidOf(group, basename(expected[0] ?? '')), output })
    const foreign = this.#hiddenFrom(group).filter(
      item => item.group !== group && !this.#sent.has(`${group.name} ${item.label}`)
    )
    const isFetched = ({ cid }: Item): Promise<boolean> =>
      founder.get({ target: cid, output }, { signal: AbortSignal.timeout(FETCH_MS) }).then(
        ({ state }) => state === 'done',
        () => false
      )
    for (let at = 0; at < foreign.length; at += MAX_FETCHES) {
      const batch = foreign.slice(at, at + MAX_FETCHES)
      const fetched = await Promise.all(batch.map(isFetched))
      assert.deepEqual(
        batch.filter((_, i) => fetched[i]).map(({ label }) => label),
        [],
        `${group.name} fetches by cid`
      )
      for (const { id, state } of await founder.downloads()) if (state !== 'done') await founder.cancel(id)
    }
  }

  #hiddenFrom(group: Membership): Item[] {
    return this.#items.filter(item => item.kind === 'secret' || item.group !== group)
  }

  #leakIn(group: Membership, paths: string[], how: string): string | undefined {
    const leak = paths.find(path => this.#hiddenFrom(group).some(({ label }) => path.includes(label)))
    return leak && `${group.name} ${how} ${leak}`
  }

  #refuseLeak(group: Membership, paths: string[], how: string): void {
    assert.equal(this.#leakIn(group, paths, how), undefined)
  }

  #cidOf(group: Membership, name: string): Promise<string> {
    return eventually(async () => {
      await group.listed()
      const entry = (await group.founder.browse(group.peerId)).find(({ path }) =>
        basename(path).includes(name)
      )
      assert.ok(entry, `${group.name} does not list ${name}`)
      return entry.cid
    }, WITHIN)
  }

  async #writeOwn(folder: string): Promise<void> {
    this.#own.push(await this.#write(folder, this.#label()))
  }

  #write(folder: string, label: string): Promise<string> {
    return this.#world.net.write(
      this.#nameOf(join(folder, `${NAME_WORD} ${label}.txt`)),
      `${TEXT_WORD} ${label}`
    )
  }

  #create(path: string): string {
    return this.#world.folder(this.#nameOf(path))
  }

  #nameOf(path: string): string {
    return path.slice(this.#world.net.folder.length)
  }

  #label(): string {
    return `n${this.#serial++}x`
  }

  #pick<Choice>(choices: readonly Choice[]): Choice {
    return choices[Math.floor(this.#random.next() * choices.length)] as Choice
  }
}

export async function runGroupHistory(seed: number, rounds: number): Promise<void> {
  await using world = await SeveralGroups.start(true)
  const history = new History(world, seed)
  await history.run(rounds).catch(cause => {
    throw new Error(`seed ${seed}: ${cause.message}\nafter: ${history.log.join(', ')}`, { cause })
  })
}
