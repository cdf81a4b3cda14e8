/**
 * The steps of the model-based test that change followed folders. Each step ends when the followers have
 * converged.
 */
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { Follow } from '../../../src/node/api/api.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { dagOf } from '../../support/independent-peer.ts'
import { type Finding, unfounded, unlisted } from './follow-oracle.ts'
import type { Model } from './steps.ts'
import { bytesOf, type Snapshot, sharedPart, snapshot } from './trees.ts'
import { AUTHOR, HOLDERS, SOON, type World } from './world.ts'

export const FEEDS = ['public', 'restricted'] as const
export const FEED_NAMES = { public: 'feed', restricted: 'dossier followed' }
/** New names for renamed folders. They collide with files, differ only in case, or are not portable. */
export const FEED_FOLDERS = ['sub', 'Sub', 'x', 'moved', 'moved/deeper', 'at 10:30']
/** File paths that collide with one another, with a conflict copy, and as file and folder. */
export const FEED_PATHS = ['a.txt', 'A.txt', 'a (2).txt', 'b.txt', 'x', 'x/inside', 'sub/c', 'sub/日本 é']
/** A file that is never changed, so that the share is never empty. */
const ANCHOR = 'anchor'
/** Only the editor changes its local copy, so that the other follower can serve every file. */
export const [MIRROR, EDITOR] = HOLDERS as [number, number]

export type Kind = (typeof FEEDS)[number]
export interface Change {
  verb: 'write' | 'rename' | 'delete'
  /** Picks the file to rename or delete. */
  which: number
  path: string
  content: { seed: number; size: number }
}
export interface Feed {
  name: string
  root: string
  /** The author's current cid. */
  cid: string
  /** The author's files in each version, by the folder's cid. */
  versions: Map<string, Snapshot>
  /** The paths that the editor has written in its local copy. */
  edited: Set<string>
  /** The most recently edited path, until the follow has noticed the edit. */
  unnoticed?: string | undefined
}

export class FollowSteps {
  readonly #model: Model
  readonly #world: World
  readonly #feeds = new Map<Kind, Feed>()
  #count = 0

  constructor(model: Model, world: World) {
    this.#model = model
    this.#world = world
  }

  async publish(kind: Kind, changes: Change[]): Promise<void> {
    const feed = await this.follow(kind)
    await this.change(feed, changes)
    await this.converge(feed)
  }

  /** The editor changes or adds a file, and the author may then change or delete the same file. */
  async editCopy(kind: Kind, which: number, then: 'nothing' | 'write' | 'delete'): Promise<void> {
    const feed = await this.follow(kind)
    const copy = (await this.stateOf(feed, EDITOR)).path
    const files = [...sharedPart(snapshot(copy)).keys()].filter(path => path !== ANCHOR).sort()
    const path = files[which % (files.length + 1)] ?? `own ${this.#count}`
    writeFileSync(join(copy, path), this.#secretBytes(`local edit ${this.#count++}`))
    feed.edited.add(path)
    feed.unnoticed = path
    this.#model.files.delete(join(copy, path))
    this.#model.remember(join(copy, path))
    if (then === 'delete' && feed.versions.get(feed.cid)!.has(path)) rmSync(join(feed.root, path))
    await this.change(feed, then === 'write' ? [this.uniqueWrite(path)] : [])
    await this.converge(feed)
    feed.unnoticed = undefined
  }

  /** The author renames a top-level folder, replacing any file or folder that has the new name. */
  async renameFolder(kind: Kind, which: number, name: string): Promise<void> {
    const feed = await this.follow(kind)
    await this.publish(kind, [this.uniqueWrite('sub/c')])
    const files = [...sharedPart(snapshot(feed.root)).keys()].filter(path => path.includes('/')).sort()
    const [to, aside] = [join(feed.root, name), `${feed.root}.moving folder`]
    renameSync(join(feed.root, files[which % files.length]!.split('/')[0]!), aside)
    rmSync(to, { recursive: true, force: true })
    mkdirSync(dirname(to), { recursive: true })
    renameSync(aside, to)
    await this.publish(kind, [])
  }

  /** Stops or kills the author or a follower while an update may be running. */
  async interruptUpdate(
    kind: Kind,
    changes: Change[],
    node: number,
    how: 'kill' | 'stop',
    afterMs: number
  ): Promise<void> {
    const feed = await this.follow(kind)
    await this.change(feed, [...changes, this.uniqueWrite('large', 8e6)])
    await wait(afterMs)
    await this.#world.offline(node, how)
    await this.converge(feed)
  }

  /** The editor misses a version, and gets it from the other follower while the author is offline. */
  async catchUp(changes: Change[]): Promise<void> {
    const feed = await this.follow('public')
    await this.#world.end(EDITOR, 'kill')
    await this.change(feed, [...changes, this.uniqueWrite('b.txt')])
    await this.converge(feed, [MIRROR])
    await this.#world.offline(AUTHOR, 'kill', async () => {
      await this.#world.resume(EDITOR)
      await this.converge(feed)
    })
  }

  /** The editor is removed from the group, gets nothing new, and catches up with a new invitation. */
  async expel(kind: Kind): Promise<void> {
    const feed = await this.follow(kind)
    await this.#world.expelled(EDITOR, async () => {
      const path = `news ${this.#count}`
      await this.change(feed, [this.uniqueWrite(path)])
      await this.converge(feed, [MIRROR])
      const copy = snapshot((await this.stateOf(feed, EDITOR)).path)
      assert.ok(!copy.has(path), 'a removed member has received a new file')
    })
    await this.converge(feed)
  }

  async follow(kind: Kind): Promise<Feed> {
    const known = this.#feeds.get(kind)
    if (known !== undefined) return known
    const name = FEED_NAMES[kind]
    const feed: Feed = { name, root: this.#world.path(name), cid: '', versions: new Map(), edited: new Set() }
    this.#feeds.set(kind, feed)
    const author = this.#world.node(AUTHOR)
    for (const path of [ANCHOR, 'a.txt', 'x', 'sub/c']) this.apply(feed, this.uniqueWrite(path))
    await author.share(
      feed.root,
      kind === 'public' ? {} : { to: HOLDERS.map(i => this.#world.node(i).peerId) }
    )
    if (kind === 'restricted') this.#model.hidden.names.add(name)
    await this.change(feed, [])
    const { link } = await author.link(feed.root)
    for (const index of HOLDERS) await this.#world.node(index).follow({ target: link })
    await this.converge(feed)
    return feed
  }

  /** Returns a change that writes content which no node has yet. */
  uniqueWrite(path: string, size = 40): Change {
    return { verb: 'write', which: 0, path, content: { seed: 100 + this.#count++, size } }
  }

  #secretBytes(content: string | Buffer): Buffer {
    const bytes = Buffer.from(content)
    if (bytes.length > 0) this.#model.hidden.cids.add(dagOf(bytes).cid)
    return bytes
  }

  #isRestricted(feed: Feed): boolean {
    return feed === this.#feeds.get('restricted')
  }

  apply(feed: Feed, { verb, which, path, content }: Change): void {
    // Writing must work while another file is unreadable.
    const tree: Snapshot = verb === 'write' ? new Map() : sharedPart(snapshot(feed.root))
    const files = [...tree.keys()].filter(each => each !== ANCHOR).sort()
    const from = files[which % files.length]
    const [to, aside] = [join(feed.root, path), `${feed.root}.moving`]
    if (verb === 'write') {
      const bytes = bytesOf(feed.name, content)
      writeFileSync(aside, this.#isRestricted(feed) ? this.#secretBytes(bytes) : bytes)
    } else if (from === undefined) return
    else renameSync(join(feed.root, from), aside)
    if (verb === 'delete') return
    for (let folder = dirname(to); folder !== feed.root; folder = dirname(folder))
      if (existsSync(folder) && statSync(folder).isFile()) rmSync(folder)
    if (statSync(to, { throwIfNoEntry: false })?.isDirectory()) rmSync(to, { recursive: true })
    mkdirSync(dirname(to), { recursive: true })
    renameSync(aside, to)
  }

  async change(feed: Feed, changes: Change[]): Promise<void> {
    for (const change of changes) this.apply(feed, change)
    await (await this.#world.client(AUTHOR)).request('POST /shares/scan', { body: {} })
    feed.cid = (await this.#world.node(AUTHOR).link(feed.root)).cid
    feed.versions.set(feed.cid, sharedPart(snapshot(feed.root)))
    if (this.#isRestricted(feed)) this.#model.hidden.cids.add(feed.cid)
  }

  async stateOf({ name }: Feed, index: number): Promise<Follow> {
    const follow = (await this.#world.node(index).follows()).find(each => each.name === name)
    assert.ok(follow, `node ${index} has lost its follow of ${name}`)
    return follow
  }

  /**
   * Waits for every feed to converge after a node has lost records. A follower may then list earlier files of
   * the author as local differences; this step discards them, as its user would.
   */
  async recover(confused: number | undefined): Promise<void> {
    for (const feed of this.#feeds.values()) {
      await this.converge(feed, HOLDERS, confused)
      if (confused === undefined) continue
      for (const index of confused === AUTHOR ? HOLDERS : [confused]) await this.#discard(feed, index)
      await this.converge(feed)
    }
  }

  async #discard(feed: Feed, confused: number): Promise<void> {
    const client = await this.#world.client(confused)
    const discard = async (): Promise<void> => {
      const follow = await this.stateOf(feed, confused)
      const findings = unfounded(follow, editsOf(feed, confused))
      if (follow.kept)
        await client.request('POST /follows/resolve', { body: { path: follow.path, keep: 'theirs' } })
      assert.equal(follow.kept, undefined)
      for (const path of findings.map(({ path }) => join(follow.path, path)))
        if (follow.extra?.includes(path) || (existsSync(path) && statSync(path).isDirectory()))
          rmSync(path, { recursive: true, force: true })
        else if (existsSync(path))
          await client.request('POST /follows/resolve', { body: { path, keep: 'theirs' } })
      assert.deepEqual(findings, [])
      const disk = sharedPart(snapshot(follow.path))
      assert.deepEqual(
        [follow.state, unlisted(feed.versions.get(feed.cid)!, disk, follow)],
        ['up-to-date', []]
      )
    }
    await eventually(discard, { ...SOON, what: `node ${confused} ends its conflicts in ${feed.name}` })
  }

  /**
   * Waits until the followers have the current version. Meanwhile, whenever a follower reports "up-to-date",
   * its local copy must match the version that it last finished.
   *
   * @param confused - a follower that may list differences that its user has not caused; if it is the
   *   restored author, both followers may
   */
  async converge(feed: Feed, followers = HOLDERS, confused?: number): Promise<void> {
    const claimOf = async (index: number) => {
      const follow = await this.stateOf(feed, index)
      const { downloads } = await (await this.#world.client(index)).request('GET /downloads')
      return {
        follow,
        unfinished: downloads.filter(({ state }) => state !== 'done'),
        last: downloads.findLast(({ path, state }) => path === follow.path && state === 'done')
      }
    }
    let falseClaim: string | undefined
    const converge = async (index: number): Promise<void> => {
      const poll = async (): Promise<void> => {
        if (falseClaim !== undefined) return
        const { follow, unfinished, last } = await claimOf(index)
        assert.equal(follow.state, 'up-to-date', JSON.stringify({ cid: feed.cid, follow, unfinished }))
        const disk = sharedPart(snapshot(follow.path))
        const after = await claimOf(index)
        assert.deepEqual([after.follow, after.last?.id], [follow, last?.id], 'an update began meanwhile')
        const version = feed.versions.get(last?.cid ?? '')
        const findings = [
          ...(follow.pending === null ? [] : [{ path: '.', what: 'has a pending update' }]),
          ...(version === undefined ? [] : unlisted(version, disk, follow)),
          ...(index === confused || confused === AUTHOR ? [] : unfounded(follow, editsOf(feed, index)))
        ]
        const details = JSON.stringify({
          findings,
          version: [...(version?.keys() ?? [])],
          disk: [...disk.keys()],
          edits: [...editsOf(feed, index)],
          follow
        })
        const mayBeLate = ({ path }: Finding): boolean => index === EDITOR && path === feed.unnoticed
        if (findings.every(mayBeLate)) assert.ok(findings.length === 0 && last?.cid === feed.cid, details)
        else falseClaim = `"up-to-date" is not true at node ${index}: ${details}`
      }
      await eventually(poll, { ...SOON, what: `node ${index} converges on ${feed.name}` })
    }
    await Promise.all(followers.map(converge))
    if (falseClaim !== undefined) assert.fail(falseClaim)
  }
}

function editsOf({ edited }: Feed, index: number): ReadonlySet<string> {
  return index === EDITOR ? edited : new Set()
}
