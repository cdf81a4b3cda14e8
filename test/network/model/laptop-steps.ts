/**
 * The steps of the model-based test in which an author is restored, replaced or moved. The holders follow its
 * photos: a shared folder, or in a group its subfolder of an album.
 */

import assert from 'node:assert/strict'
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pino } from 'pino'
import { restoreDataFolder } from '../../../src/daemon/features/group.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { sharedPart, snapshot } from './trees.ts'
import { HOLDERS, SOON, type World } from './world.ts'

export const MISHAPS = ['old data', 'old data and files', 'old data, no files', 'moved folder'] as const
export const GROUP_MISHAPS = ['backup', 'backup and files', 'new device'] as const
type Mishap = (typeof MISHAPS | typeof GROUP_MISHAPS)[number]

const ALBUM = 'snapshots'

export class LaptopSteps {
  readonly #world: World
  #index: number | undefined
  /** The album's directory, or the shared folder. */
  #top = ''
  #own = ''
  /** The contents of the files that have not been deleted or edited. */
  #liveContents = new Set<string>()
  #count = 0

  constructor(world: World) {
    this.#world = world
  }

  /**
   * @param offlineFollower - the follower that is offline during the mishap; with `isBehind`, it also misses
   *   the last version before it
   */
  async mishap(what: Mishap, offlineFollower: number | null, isBehind: boolean): Promise<void> {
    const world = this.#world
    const online = HOLDERS.filter(index => index !== offlineFollower)
    await this.#begin()
    const backupFolder = await this.#backUp()
    if (offlineFollower !== null && isBehind) await world.end(offlineFollower, 'kill')
    this.#add(`photo ${this.#count}`)
    this.#add('diary')
    await this.#converge(isBehind ? online : HOLDERS)
    if (offlineFollower !== null && !isBehind) await world.end(offlineFollower, 'stop')

    await (what === 'new device' ? this.#replace() : this.#applyMishap(what, backupFolder))
    const newest = this.#add(`photo ${this.#count}`)
    await this.#converge(online)
    await this.#recover()
    if (offlineFollower !== null) await world.resume(offlineFollower)
    await world.link(this.#index!)
    await this.#converge(HOLDERS)

    this.#add(`photo ${this.#count}`)
    rmSync(newest.path)
    this.#liveContents.delete(newest.text)
    await this.#converge(HOLDERS, newest.text)
  }

  get #node() {
    return this.#world.node(this.#index!)
  }

  async #begin(): Promise<void> {
    const world = this.#world
    if (this.#index === undefined) {
      this.#index = await world.add()
      this.#top = this.#own = join(world.freshFolder(), ALBUM)
      mkdirSync(this.#top, { recursive: true })
      if (world.isGroup) await this.#node.groupFolders.create(ALBUM, { output: this.#top })
      else await this.#node.share(this.#top)
    }
    if (world.isGroup) await this.#join()
    this.#add(`photo ${this.#count}`)
    await world.link(this.#index)
    for (const follower of HOLDERS.map(index => world.node(index)))
      await eventually(async () => {
        if (world.isGroup) await follower.groupFolders.join(ALBUM, { yes: true })
        else if (!(await follower.follows()).some(({ author }) => author.peerId === this.#node.peerId))
          await follower.follow({ target: (await this.#node.link(this.#top)).link })
      }, SOON)
    await this.#converge(HOLDERS)
  }

  async #backUp(): Promise<string> {
    const backupFolder = this.#world.freshFolder()
    replace(this.#top, join(backupFolder, 'files'))
    if (this.#world.isGroup) await this.#node.group.backup(join(backupFolder, 'backup'))
    await this.#world.offline(this.#index!, 'stop', async () =>
      replace(join(this.#node.folder, 'data'), join(backupFolder, 'data'))
    )
    return backupFolder
  }

  async #applyMishap(what: Mishap, backupFolder: string): Promise<void> {
    const [world, index, old] = [this.#world, this.#index!, this.#top]
    const data = join(this.#node.folder, 'data')
    if (what === 'moved folder') {
      this.#top = join(dirname(old), `moved ${this.#count}`)
      renameSync(old, this.#top)
    } else
      await world.offline(index, 'kill', async () => {
        if (what !== 'old data') rmSync(old, { recursive: true })
        if (what.endsWith('and files')) replace(join(backupFolder, 'files'), old)
        if (what.startsWith('old data')) return replace(join(backupFolder, 'data'), data)
        rmSync(data, { recursive: true })
        await restoreDataFolder(data, join(backupFolder, 'backup'), {}, pino({ level: 'silent' }))
      })
    if (world.isGroup) return await this.#join()
    this.#own = this.#top
    mkdirSync(this.#top, { recursive: true })
    if (what.startsWith('old data')) await this.#confirmRestore()
    if (old !== this.#top)
      await (await world.client(index)).request('POST /shares/:id/move', {
        params: { id: old },
        body: { path: this.#top }
      })
  }

  /**
   * Releases the files that a restored node withholds because they are newer than its backup, as its user
   * would.
   */
  async #confirmRestore(): Promise<void> {
    const client = await this.#world.client(this.#index!)
    await client.request('POST /shares/confirm')
  }

  /**
   * Replaces the author with a new device without a backup. It receives the old photos from the other
   * members, as another device's files.
   */
  async #replace(): Promise<void> {
    await this.#world.end(this.#index!, 'kill')
    this.#index = await this.#world.add()
    this.#top = join(this.#world.freshFolder(), ALBUM)
    await this.#join()
  }

  async #join(): Promise<void> {
    const { own } = await eventually(() => this.#node.groupFolders.join(ALBUM, { output: this.#top }), SOON)
    this.#own = own!.path
  }

  /** Recovers the author's files, using only the recovery that the share list suggests to the user. */
  async #recover(): Promise<void> {
    const client = await this.#world.client(this.#index!)
    await eventually(
      async () => {
        const { shares } = await client.request('GET /shares')
        const { id, kept } = shares.find(({ path }) => path === this.#own)!
        if (kept?.isFetching === false) await client.request('POST /shares/:id/recover', { params: { id } })
        assert.deepEqual([kept, [...this.#liveContents.difference(contentsOf(this.#top))]], [undefined, []])
      },
      { ...SOON, what: 'the author gets its files back' }
    )
    for (const text of contentsOf(this.#own)) this.#liveContents.add(text)
  }

  #add(name: string) {
    const [path, text] = [join(this.#own, name), `${name}, state ${this.#count++}`]
    if (existsSync(path)) this.#liveContents.delete(readFileSync(path, 'utf8'))
    writeFileSync(path, text)
    this.#liveContents.add(text)
    return { path, text }
  }

  async #converge(followers: number[], deleted = ''): Promise<void> {
    for (const node of followers.map(index => this.#world.node(index)))
      await eventually(
        async () => {
          const follow = (await node.follows()).find(({ author }) => author.peerId === this.#node.peerId)!
          const contents = contentsOf(this.#world.isGroup ? dirname(follow.path) : follow.path)
          const details = JSON.stringify({
            follow,
            contents: [...contents],
            living: [...this.#liveContents],
            deleted
          })
          assert.ok(
            follow.state === 'up-to-date' &&
              this.#liveContents.isSubsetOf(contents) &&
              !contents.has(deleted),
            details
          )
        },
        { ...SOON, what: `node ${node.index} has every photo that nobody deleted` }
      )
  }
}

/** Returns the contents of the files in `folder`, excluding the trash. */
function contentsOf(folder: string): Set<string> {
  return new Set(
    [...sharedPart(snapshot(folder)).keys()].map(path => readFileSync(join(folder, path), 'utf8'))
  )
}

function replace(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true })
  cpSync(from, to, { recursive: true, preserveTimestamps: true })
}
