/**
 * The steps of the model-based test. Each step verifies a reported success against the disks at the moment it
 * is reported.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { Download, Replica } from '../../../src/node/api/api.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { writeTree } from '../../support/file-tree.ts'
import {
  assertSaved,
  bytesOf,
  containsAll,
  type Snapshot,
  sharedPart,
  snapshot,
  stateOf,
  without
} from './trees.ts'
import { AUTHOR, HOLDERS, RECEIVER, SOON, type World } from './world.ts'

export const FILE = 'notes?.txt'
export const FOLDERS = ['album', 'work: 2024']

export class Model {
  /** The users' files, by absolute path. Only `edit` and `editCopy` may change them. */
  readonly files: Snapshot = new Map()
  readonly shared = new Set<string>()
  /** The puts, by cid. `stored` differs from `content` if the put is encrypted. */
  readonly puts = new Map<string, { link: string; content: Snapshot; stored: Snapshot }>()
  readonly dropped = new Set<string>()
  /**
   * The names and cids of restricted followed folders and of local edits, which the observer must never
   * obtain.
   */
  readonly hidden = { names: new Set<string>(), cids: new Set<string>() }

  remember(root: string): void {
    for (const [path, state] of snapshot(root))
      if (!this.files.has(join(root, path))) this.files.set(join(root, path), state)
  }
}

export class Steps {
  readonly #model: Model
  readonly #world: World

  constructor(model: Model, world: World) {
    this.#model = model
    this.#world = world
  }

  async edit(item: string, inside: string, content: { seed: number; size: number }): Promise<void> {
    const name = item === FILE ? item : `${item}/${inside}`
    await writeTree(this.#world.path(''), { [name]: bytesOf(item, content) })
    this.#model.files.delete(this.#world.path(name))
    this.#model.remember(this.#world.path(item))
  }

  async share(item: string): Promise<void> {
    const [author, path] = [this.#world.node(AUTHOR), this.#world.path(item)]
    const isShared = (await author.shares()).some(share => share.path === path)
    assert.ok(isShared || !this.#model.shared.has(item), `the share of ${item} was lost`)
    if (!isShared) await author.share(path)
    this.#model.shared.add(item)
  }

  async get(item: string): Promise<void> {
    await this.share(item)
    const { link, content } = await this.#published(item)
    await this.#fetch(link, content)
  }

  async send(item: string, signal?: AbortSignal): Promise<void> {
    const root = this.#world.path(item)
    const client = await this.#world.client(AUTHOR, signal)
    let expected = snapshot(root)
    let getting: Promise<void> | undefined
    for await (const event of client.events('POST /sends', { body: { paths: [root] } })) {
      if (event.type === 'code') {
        for (const { path } of event.errors ?? []) assert.match(path, /\.env$/)
        expected = without(expected, root, event.errors)
        getting = this.#fetch(event.code, expected, { signal })
        // Awaited below, unless the send is interrupted.
        getting.catch(() => {})
      } else if (event.type === 'done') {
        const files = new Map([...expected].filter(([path]) => !path.endsWith('empty')))
        assert.ok(
          containsAll(join(this.#world.node(RECEIVER).folder, 'downloads'), files),
          '"arrived" is not true'
        )
      }
    }
    await getting
  }

  async put(item: string, wantsEncryption: boolean): Promise<void> {
    const path = this.#world.path(item)
    const encrypt = wantsEncryption && item === FILE
    const tree = snapshot(path)
    this.#model.dropped.clear()
    const done = await this.#world.node(AUTHOR).put({ path, replicas: HOLDERS.length, encrypt })
    assert.ok(done.type === 'done')
    const content = without(tree, path, done.leftOut)
    assert.deepEqual(content, sharedPart(tree), 'put names exactly what it leaves out')
    if (!encrypt) this.#model.shared.add(item)
    // A holder that has just restarted may not have stored its replica yet.
    if (done.state !== 'safe') return
    const stored = encrypt ? snapshot(this.#world.replicaPath(HOLDERS[0]!, done.cid)) : content
    this.#model.puts.set(done.cid, { link: done.link, content, stored })
    assert.deepEqual(this.#intactHolders(done.cid), HOLDERS, '"safe" is not true')
  }

  async drop(which: number, offlineHolder: number | null): Promise<void> {
    const cid = this.#pick(which)
    const drop = async () =>
      (await this.#world.client(AUTHOR)).request('DELETE /replicas/:target', { params: { target: cid } })
    this.#model.puts.delete(cid)
    await (offlineHolder === null ? drop() : this.#world.offline(offlineHolder, 'kill', drop))
    await eventually(() => !this.#isStored(cid), { ...SOON, what: 'the dropped copies are gone' })
    this.#model.dropped.add(cid)
  }

  /** Damages one of two intact replicas, and waits for the repair. */
  async corrupt(which: number, holder: number, how: 'rot' | 'delete' | 'bookkeeping'): Promise<void> {
    const cid = this.#pick(which)
    assert.deepEqual(this.#intactHolders(cid), HOLDERS)
    const folder = this.#world.replicaPath(holder, cid)
    const files = [...snapshot(folder).keys()]
    const path = join(folder, files[which % files.length]!)
    const list = join(this.#world.node(holder).folder, 'data/replicas.json')
    if (how === 'bookkeeping')
      await this.#world.offline(holder, 'kill', async () => writeFileSync(list, '[{"ci'))
    else if (how === 'delete') rmSync(path)
    else rot(path, join(this.#world.node(holder).folder, 'date'))
    const damagedAt = Date.now()
    const isAudited = ({ state, holders }: Replica) =>
      state === 'safe' && holders.every(({ checkedAt }) => (checkedAt ?? 0) > damagedAt)
    await eventually(
      async () => {
        const replica = (await this.#world.node(AUTHOR).replicas()).replicas.find(each => each.cid === cid)
        assert.ok(isAudited(replica!), JSON.stringify(replica))
      },
      { ...SOON, what: 'repair and audit' }
    )
    assert.deepEqual(this.#intactHolders(cid), HOLDERS, '"safe" is not true after an audit')
  }

  /**
   * Kills a node during a step, which may then fail but must not report a false success. Repeating the step
   * must succeed.
   */
  async interrupt(step: 'get' | 'send' | 'put', item: string, node: number, afterMs: number): Promise<void> {
    const stop = new AbortController()
    if (step === 'get') await this.share(item)
    const published = step === 'get' ? await this.#published(item) : undefined
    const run = (signal?: AbortSignal) =>
      published
        ? this.#fetch(published.link, published.content, { signal })
        : step === 'send'
          ? this.send(item, signal)
          : this.put(item, true)
    const outcome = run(stop.signal).catch(error => error)
    await wait(afterMs)
    await this.#world.offline(node, 'kill')
    stop.abort()
    if ((await outcome) instanceof assert.AssertionError) throw await outcome
    await run()
  }

  async restart(node: number, how: 'kill' | 'stop'): Promise<void> {
    await this.#world.offline(node, how)
  }

  /** After a successful hand-over, every link works without the author. */
  async leave(): Promise<void> {
    const links = await Promise.all([...this.#model.shared].map(item => this.#published(item)))
    this.#model.dropped.clear()
    const { missing } = await this.#world.node(AUTHOR).handOver({ allShares: true })
    await this.restore(missing.length === 0 ? links : [])
  }

  /** Fetches everything that was put, and `more`, from the holders alone. */
  async restore(more: Array<{ link: string; content: Snapshot }> = []): Promise<void> {
    await this.#world.offline(AUTHOR, 'kill', async () => {
      for (const { link, content } of [...more, ...this.#model.puts.values()])
        await this.#fetch(link, content, { output: this.#world.freshFolder() })
    })
  }

  assertNothingLost(): void {
    const { files, puts, dropped } = this.#model
    for (const [path, state] of files) assert.equal(stateOf(path), state, `${path} was changed`)
    for (const cid of puts.keys())
      assert.deepEqual(this.#intactHolders(cid), HOLDERS, `a copy of ${cid} was lost`)
    for (const cid of dropped) assert.ok(!this.#isStored(cid), `${cid} came back`)
  }

  async #published(item: string) {
    const path = this.#world.path(item)
    await (await this.#world.client(AUTHOR)).request('POST /shares/scan', { body: {} })
    return { link: (await this.#world.node(AUTHOR).link(path)).link, content: sharedPart(snapshot(path)) }
  }

  async #fetch(
    target: string,
    expected: Snapshot,
    { output, signal }: { output?: string; signal?: AbortSignal } = {}
  ) {
    const done: Download = await this.#world.node(RECEIVER).get({ target, output }, { signal })
    assertSaved(expected, done)
    if (output === undefined) this.#model.remember(done.path)
  }

  #pick(which: number): string {
    return [...this.#model.puts.keys()][which % this.#model.puts.size]!
  }

  #isStored(cid: string): boolean {
    return HOLDERS.some(holder => existsSync(this.#world.replicaPath(holder, cid)))
  }

  #intactHolders(cid: string): number[] {
    return HOLDERS.filter(holder =>
      containsAll(this.#world.replicaPath(holder, cid), this.#model.puts.get(cid)!.stored)
    )
  }
}

/** Flips the last byte, and restores the file's date to the nanosecond. */
function rot(path: string, scratch: string): void {
  const bytes = readFileSync(path)
  if (bytes.length > 0) bytes[bytes.length - 1]! ^= 1
  execFileSync('touch', ['-r', path, scratch])
  writeFileSync(path, bytes, { flag: 'r+' })
  execFileSync('touch', ['-r', scratch, path])
}
