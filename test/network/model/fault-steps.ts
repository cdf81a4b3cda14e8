/**
 * The steps of the model-based test that inject a fault at the author or a follower. Each step ends its
 * fault, and waits until the followers have converged.
 */
import assert from 'node:assert/strict'
import {
  appendFileSync,
  chmodSync,
  cpSync,
  existsSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync
} from 'node:fs'
import { dirname, join } from 'node:path'
import type { Follow } from '../../../src/node/api/api.ts'
import { withSidecarFiles } from '../../../src/node/stored-state.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { writeTree } from '../../support/file-tree.ts'
import { type Change, FEED_NAMES, type Feed, type FollowSteps, type Kind, MIRROR } from './follow-steps.ts'
import type { Model } from './steps.ts'
import { assertSaved, sharedPart, snapshot, stateOf } from './trees.ts'
import { AUTHOR, HOLDERS, SOON, type World } from './world.ts'

export const RECORDS = ['files.db', 'placed.db', 'published.db', 'version-seq.json'] as const
export const REBUILDABLE = ['files.db', 'others.db'] as const
type Records = (typeof RECORDS)[number] | 'everything'

export class FaultSteps {
  readonly #model: Model
  readonly #world: World
  readonly #follows: FollowSteps
  #count = 0

  constructor(model: Model, world: World, follows: FollowSteps) {
    this.#model = model
    this.#world = world
    this.#follows = follows
  }

  /**
   * A file that the author keeps writing neither blocks the other files nor disappears from the followers.
   */
  async busyFile(kind: Kind): Promise<void> {
    const { feed, path } = await this.#withNewFile(kind)
    {
      const append = (): void => appendFileSync(join(feed.root, path), 'another line\n')
      append()
      using _writer = setInterval(append, 10)
      await this.#assertOtherFilesArrive(feed)
      for (const index of HOLDERS)
        assert.ok(
          existsSync(join((await this.#follows.stateOf(feed, index)).path, path)),
          `${path} was removed`
        )
    }
    // A scan does not wait for a busy file, so the author's cid is final only once the followers have all of
    // that file.
    for (const index of HOLDERS)
      await this.#waitForFollow(feed, index, `gets all of ${path}`, follow =>
        assert.equal(stateOf(join(follow.path, path)), stateOf(join(feed.root, path)))
      )
    await this.#publish(feed, [])
  }

  /** The followers keep a file that the author cannot read, and list it as unavailable. */
  async lockOriginal(kind: Kind, what: 'file' | 'folder'): Promise<void> {
    const { feed, path } = await this.#withNewFile(kind)
    const [file, aside] = [join(feed.root, path), `${feed.root}.moving`]
    const before = stateOf(file)
    if (what === 'file') {
      writeFileSync(aside, `unreadable ${path}`, { mode: 0 })
      renameSync(aside, file)
    }
    {
      using _lock = withMode(what === 'file' ? file : dirname(file), 0)
      await (await this.#world.client(AUTHOR)).request('POST /shares/scan', { body: {} })
      await this.#assertOtherFilesArrive(feed)
      for (const index of HOLDERS)
        await this.#waitForFollow(feed, index, `keeps and lists ${path}`, follow => {
          const copy = join(follow.path, path)
          assert.deepEqual([follow.state, follow.unavailable, stateOf(copy)], ['waiting', [copy], before])
        })
    }
    await this.#publish(feed, [])
  }

  /** A follower reports a file that it cannot read or replace, and updates the other files. */
  async lockCopy(kind: Kind, index: number, what: 'file' | 'folder'): Promise<void> {
    const { feed, path } = await this.#withNewFile(kind)
    const copy = join((await this.#follows.stateOf(feed, index)).path, path)
    {
      using _lock = what === 'file' ? withMode(copy, 0) : withMode(dirname(copy), 0o555)
      await this.#follows.change(feed, [this.#follows.uniqueWrite(path)])
      await this.#assertOtherFilesArrive(feed)
      await this.#waitForFollow(feed, index, `lists ${path}`, ({ state, waiting }) =>
        assert.deepEqual([state, waiting?.map(each => each.path)], ['failed', [copy]])
      )
    }
    await this.#publish(feed, [])
  }

  /**
   * A follower receives an unrelated folder with the same name as the followed folder, possibly before the
   * follow starts.
   */
  async namesake(kind: Kind, index: number, changes: Change[]): Promise<void> {
    const root = join(this.#world.freshFolder(), FEED_NAMES[kind])
    await writeTree(root, { 'a.txt': `unrelated ${this.#count++}`, 'sub/unrelated': 'unrelated' })
    const client = await this.#world.client(AUTHOR)
    for await (const event of client.events('POST /sends', { body: { paths: [root] } })) {
      if (event.type !== 'code') continue
      const done = await this.#world.node(index).get({ target: event.code })
      assertSaved(snapshot(root), done)
      this.#model.remember(done.path)
    }
    await this.#publish(await this.#follows.follow(kind), changes)
  }

  /** The author changes the folder while a node is stopped and loses one of its records. */
  async loseRecords(kind: Kind, index: number, records: Records, changes: Change[]): Promise<void> {
    const feed = await this.#follows.follow(kind)
    // The loss affects all of the node's follows, not only this feed.
    const renamed = (await this.#world.node(MIRROR).follows()).flatMap(follow => follow.renamed)
    await this.#world.offline(index, 'stop', async () => {
      for (const path of this.#pathsOf(index, records)) rmSync(path, { force: true })
      await this.#changeWithout(index, feed, changes)
    })
    // An unedited local copy that has the author's file names is recognised by its hash.
    const isExplained = records !== 'placed.db' || (index === MIRROR && renamed.length === 0)
    await this.#recover(feed, isExplained ? undefined : index)
  }

  /** A rebuildable database is deleted while its node runs. */
  async deleteDatabase(
    kind: Kind,
    index: number,
    name: (typeof REBUILDABLE)[number],
    changes: Change[]
  ): Promise<void> {
    const feed = await this.#follows.follow(kind)
    for (const path of withSidecarFiles(join(this.#world.node(index).folder, 'data', name)))
      rmSync(path, { force: true })
    // Enough files for a batch that a worker thread writes.
    const many = Array.from({ length: 600 }, (_, i) => [`many ${this.#count}/${i}`, `${this.#count} ${i}`])
    const extra = this.#world.freshFolder()
    this.#count++
    await writeTree(extra, Object.fromEntries(many))
    const node = this.#world.node(index)
    const { id } = await node.share(extra)
    const client = await this.#world.client(index)
    await eventually(async () => {
      const { shares } = await client.request('POST /shares/scan', { body: { id } })
      assert.partialDeepStrictEqual(shares, [{ state: 'ready', files: many.length }])
    }, SOON)
    await node.unshare(id)
    await this.#publish(feed, changes)
  }

  /**
   * A node is restored from a backup that predates the latest version. The author's clock may have been wrong
   * for that version.
   */
  async restoreRecords(
    kind: Kind,
    index: number,
    records: Records,
    [forgotten, later]: [Change[], Change[]],
    shiftMs: number
  ): Promise<void> {
    const feed = await this.#follows.follow(kind)
    const backup = this.#world.freshFolder()
    const paths = this.#pathsOf(index, records)
    const copy = (from: string, to: string): void => {
      rmSync(to, { recursive: true, force: true })
      if (existsSync(from)) cpSync(from, to, { recursive: true, preserveTimestamps: true })
    }
    await this.#world.offline(index, 'stop', async () => {
      for (const [i, path] of paths.entries()) copy(path, join(backup, String(i)))
    })
    {
      using _clock = this.#world.shiftClock(AUTHOR, shiftMs)
      await this.#publish(feed, [...forgotten, this.#follows.uniqueWrite('b.txt')])
    }
    const mirror = (await this.#follows.stateOf(feed, MIRROR)).path
    const contents = () => new Set(sharedPart(snapshot(mirror)).values())
    const before = contents()
    await this.#world.offline(index, 'stop', async () => {
      for (const [i, path] of paths.entries()) copy(join(backup, String(i)), path)
      await this.#changeWithout(index, feed, later)
    })
    if (index === AUTHOR && records === 'everything') {
      // An author that has private downloads withholds files that were added after the backup.
      await (await this.#world.client(AUTHOR)).request('POST /shares/confirm')
      await this.#follows.change(feed, [])
      await this.#follows.converge(feed, HOLDERS, AUTHOR)
      assert.deepEqual([...before.difference(contents())], [], 'the restore removed files from a follower')
    }
    await this.#recover(feed, records === 'placed.db' || records === 'everything' ? index : undefined)
  }

  /** A follower with a full disk does not claim to be up to date, and resumes once there is free space. */
  async fullDisk(kind: Kind, index: number, changes: Change[]): Promise<void> {
    const feed = await this.#follows.follow(kind)
    const disk = this.#world.disk(index)
    const newFile = this.#follows.uniqueWrite(`news on a full disk ${this.#count++}`, 100_000)
    if (index === AUTHOR) {
      const client = await this.#world.client(AUTHOR)
      // The hashes must be computed while they cannot be stored.
      await client.request('POST /shares/pause')
      for (const change of [...changes, newFile]) this.#follows.apply(feed, change)
      await disk.fill()
      await client.request('POST /shares/resume')
      await client.request('POST /shares/scan', { body: {} })
    } else {
      await disk.fill()
      await this.#follows.change(feed, [newFile, ...changes.filter(({ verb }) => verb === 'write')])
      await this.#waitForFollow(feed, index, 'reports the full disk', ({ state, error }) =>
        assert.ok((state === 'paused' || state === 'failed') && error !== null)
      )
    }
    await disk.heal()
    // Resumes paused downloads, because the node would take up to a minute to notice the free space.
    const node = this.#world.node(index)
    for (const { id, state } of await node.downloads()) if (state === 'paused') await node.resume(id)
    await this.#publish(feed, [])
  }

  /** The clock of a running node jumps, and later jumps back. */
  async clockJump(
    kind: Kind,
    index: number,
    shiftMs: number,
    [during, after]: [Change[], Change[]]
  ): Promise<void> {
    const feed = await this.#follows.follow(kind)
    {
      using _clock = this.#world.shiftClock(index, shiftMs)
      await this.#publish(feed, [...during, this.#follows.uniqueWrite('b.txt')])
    }
    await this.#publish(feed, [...after, this.#follows.uniqueWrite('b.txt')])
  }

  async #publish(feed: Feed, changes: Change[]): Promise<void> {
    await this.#follows.change(feed, changes)
    await this.#follows.converge(feed)
  }

  /** Publishes a new file in a new folder, so that no follower has edited it. */
  async #withNewFile(kind: Kind): Promise<{ feed: Feed; path: string }> {
    const feed = await this.#follows.follow(kind)
    const path = `folder ${this.#count++}/file`
    await this.#publish(feed, [this.#follows.uniqueWrite(path)])
    return { feed, path }
  }

  /** Adds a file without a scan, and waits until every follower has it. */
  async #assertOtherFilesArrive(feed: Feed): Promise<void> {
    const path = `other ${this.#count++}`
    this.#follows.apply(feed, this.#follows.uniqueWrite(path))
    for (const index of HOLDERS)
      await this.#waitForFollow(feed, index, 'gets the other files', follow =>
        assert.equal(stateOf(join(follow.path, path)), stateOf(join(feed.root, path)))
      )
  }

  async #waitForFollow(
    feed: Feed,
    index: number,
    what: string,
    check: (follow: Follow) => void
  ): Promise<void> {
    const poll = async (): Promise<void> => {
      const follow = await this.#follows.stateOf(feed, index)
      try {
        check(follow)
      } catch (cause) {
        throw new Error(JSON.stringify(follow), { cause })
      }
    }
    await eventually(poll, { ...SOON, what: `node ${index} ${what}` })
  }

  async #changeWithout(offline: number, feed: Feed, changes: Change[]): Promise<void> {
    if (offline !== AUTHOR) await this.#follows.change(feed, changes)
    else for (const change of changes) this.#follows.apply(feed, change)
  }

  /** @param confused - a node that may have lost the record of which files it wrote, in any of its follows */
  async #recover(feed: Feed, confused: number | undefined): Promise<void> {
    await this.#follows.change(feed, [])
    await this.#follows.recover(confused)
  }

  #pathsOf(index: number, records: Records): string[] {
    const data = join(this.#world.node(index).folder, 'data')
    return records === 'everything' ? [data] : withSidecarFiles(join(data, records))
  }
}

/** Returns the reason why file modes do not restrict this process and its nodes, or undefined if they do. */
export function fileModeSkipReason(): string | undefined {
  return process.getuid?.() === 0 && process.env.UNPRIVILEGED_TEST !== '1'
    ? 'root overrides file modes'
    : undefined
}

function withMode(path: string, mode: number): Disposable {
  const usual = statSync(path).isFile() ? 0o644 : 0o755
  chmodSync(path, mode)
  return { [Symbol.dispose]: () => chmodSync(path, usual) }
}
