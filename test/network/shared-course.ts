/**
 * Ana's course and her students, on a complete network in virtual time.
 */
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { GetEvent, GetRequest } from '../../src/node/api/api.ts'
import { type TestNode, Testnet } from '../../src/testnet/index.ts'
import type { FollowMessage } from '../../src/wire/follow-message.ts'
import { textsIn, write } from './model/saving-law.ts'

export const [ANA, BEN, CLEO, DAN] = [0, 1, 2, 3] as const
export const FAST = { delayMs: 10, rate: Infinity }
/** A link on which a holder's answer misses the time limit of a request. */
export const SLOW = { delayMs: 400 }

const SETTLE_MS = 8_000

export class SharedCourse implements AsyncDisposable {
  readonly net: Testnet
  readonly ids: string[]
  readonly root: string
  #serial = 0

  private constructor(net: Testnet) {
    this.net = net
    this.ids = net.nodes.map(({ peerId }) => peerId)
    this.root = join(net.folder, 'Course')
  }

  /** @param options.to - the students to whom the course is restricted */
  static async start({ nodes = 3, seed = 1, to }: { nodes?: number; seed?: number; to?: number[] } = {}) {
    const net = await Testnet.start({ nodes, seed, time: 'virtual', link: FAST, node: { dial: true } })
    const course = new SharedCourse(net)

    for (const path of ['syllabus.txt', 'worksheet.txt', 'Week/notes.txt', 'Week/exam.txt'])
      course.write(path)
    await net.node(ANA).share(course.root, to && { to: to.map(i => course.ids[i]!) })
    await course.settle()
    return course
  }

  node(i: number): TestNode {
    return this.net.node(i)
  }

  isOnline(i: number): boolean {
    return this.net.stateOf(i) === 'running'
  }

  settle(): Promise<void> {
    return this.net.sleep(SETTLE_MS)
  }

  /** Returns the path by which a peer's course, or a part of it, is requested. */
  at(peer: number, inside = ''): string {
    return [this.ids[peer], 'Course', inside].filter(Boolean).join('/')
  }

  /** Creates an empty directory. */
  newOutput(): string {
    const path = join(this.net.folder, `output${++this.#serial}`)
    mkdirSync(path)
    return path
  }

  /** Writes a new text. Each has its own size, because virtual minutes pass within one tick of the disk's clock. */
  write(path: string, folder = this.root): string {
    const text = `text ${++this.#serial}${'.'.repeat(this.#serial)}`
    write(join(folder, path), text)
    return text
  }

  /** Makes Ana rewrite or add files. */
  async publish(...paths: string[]): Promise<void> {
    for (const path of paths) this.write(path)
    await this.rescan(ANA)
  }

  async rescan(i: number): Promise<void> {
    await this.node(i).scan()
    await this.settle()
  }

  async stop(i: number): Promise<void> {
    await this.node(i).stop()
    await this.settle()
  }

  async restart(i: number): Promise<void> {
    await this.net.restart(i)
    for (const other of this.ids.keys())
      if (other !== i && this.isOnline(other)) await this.node(i).connect(this.node(other).address)
    await this.settle()
  }

  async get(i: number, target: string, request: Partial<GetRequest> = {}): Promise<GetEvent> {
    return (await this.node(i).get({ target, ...request })) as GetEvent
  }

  /** Downloads, and waits until the other peers know the copy. @returns its path */
  async save(i: number, target: string, request: Partial<GetRequest> = {}): Promise<string> {
    const { path } = await this.get(i, target, request)
    await this.settle()
    return path
  }

  update(i: number, target: string, request: Partial<GetRequest> = {}): Promise<GetEvent> {
    return this.get(i, target, { update: true, ...request })
  }

  /** Searches, and returns the number of the first row with this name that another peer offers. */
  async rowOf(i: number, name: string): Promise<string | undefined> {
    const { hits } = await this.node(i).search(name)
    const hit = hits.find(
      each => each.name === name && each.providers.some(({ peerId }) => peerId !== this.ids[i])
    )
    return hit && String(hit.row)
  }

  /** Returns the paths of the files that a peer lists for another. */
  async offeredBy(i: number, asker: number): Promise<string[]> {
    const entries = await this.node(asker).browse(this.ids[i]!)
    return entries.flatMap(({ path, mime }) => (mime === 'inode/directory' ? [] : path)).sort()
  }

  /** Returns the messages of the follow protocol from one peer to another. */
  sent(from: number, to: number, since = 0): FollowMessage[] {
    return this.net
      .trace({ since })
      .filter(each => each.from === from && each.to === to && each.protocol.includes('/follow/'))
      .map(({ message }) => message as FollowMessage)
  }

  /** Asserts that Ana's next correction reaches a copy of her course, or of a subfolder, without a conflict. */
  async assertIsHers(i: number, copy: string, inside = ''): Promise<void> {
    await this.publish('Week/exam.txt')
    const { savedFrom, updated } = await this.update(i, copy)

    assert.deepEqual(textsIn(copy), textsIn(join(this.root, inside)))
    assert.deepEqual([savedFrom?.peerId, updated?.conflicts], [this.ids[ANA], []])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.net[Symbol.asyncDispose]()
  }
}
