/**
 * The steps of the model-based test on an album and an inbox. The second holder acts as a member that tries
 * to read the other members' inbox files.
 */
import assert from 'node:assert/strict'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { formatLink } from '../../../src/content/index.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { writeTree } from '../../support/file-tree.ts'
import { dagOf } from '../../support/independent-peer.ts'
import type { Model } from './steps.ts'
import { bytesOf, snapshot } from './trees.ts'
import { AUTHOR, HOLDERS, RECEIVER, SOON, type World } from './world.ts'

export const KINDS = ['holiday', 'homework'] as const
export const CONTRIBUTORS = [HOLDERS[0]!, RECEIVER]
type Kind = (typeof KINDS)[number]

const SNOOP = HOLDERS[1]!
const MEMBERS = [AUTHOR, ...HOLDERS, RECEIVER]

export class GroupFolderSteps {
  readonly #model: Model
  readonly #world: World
  readonly #ids = new Map<Kind, string>()
  /** The cids of the files that were submitted to the inbox. */
  readonly #secretCids = new Set<string>()
  #count = 0

  constructor(model: Model, world: World) {
    this.#model = model
    this.#world = world
  }

  /** Adds two files, optionally while the creator is offline, and optionally deletes one of them again. */
  async contribute(
    kind: Kind,
    member: number,
    size: number,
    creatorShutdown: 'kill' | 'stop' | null,
    isDeleted: boolean
  ) {
    const own = await this.#joinAll(kind, member)
    const name = `${kind}work no${this.#count++}x`
    const write = async (file: string, bytes: Buffer) => {
      if (kind === 'homework') this.#secretCids.add(dagOf(bytes).cid)
      await writeTree(own, { [file]: bytes })
    }
    const add = async () => {
      await write(`${name} draft`, Buffer.from(name))
      await write(name, bytesOf(name, { seed: this.#count, size }))
    }
    await (creatorShutdown === null ? add() : this.#world.offline(AUTHOR, creatorShutdown, add))
    const copies = await this.#converged(kind, member, own)
    if (isDeleted) {
      rmSync(join(own, `${name} draft`))
      const isWithdrawn = async () =>
        (await this.#folder(AUTHOR, kind)).members.some(({ received }) =>
          received?.files.some(({ path, state }) => path === `${name} draft` && state === 'withdrawn')
        )
      const isRemoved = async () => copies.every(copy => !existsSync(join(copy, `${name} draft`)))
      await eventually(kind === 'homework' ? isWithdrawn : isRemoved, SOON)
    }
    this.#model.remember(own)
    await this.#snoop()
  }

  /**
   * The creator's local copy of a member's files remains after the member leaves, and is updated again after
   * it rejoins.
   */
  async leaveFolder(kind: Kind, member: number): Promise<void> {
    await this.contribute(kind, member, 100, null, false)
    const [node, id] = [this.#world.node(member), this.#ids.get(kind)!]
    const { own } = await node.groupFolders.leave(id)
    const atCreator = async () =>
      (await this.#folder(AUTHOR, kind)).members.find(({ peerId }) => peerId === node.peerId)
    await eventually(async () => (await atCreator())?.state === 'left', SOON)
    assertCopy(own!.path, (await atCreator())!.path!)
    await this.contribute(kind, member, 100, null, true)
  }

  /**
   * Makes every member join the group folder, even if other steps have restored an older data folder.
   *
   * @returns the subfolder of `member`
   */
  async #joinAll(kind: Kind, member: number): Promise<string> {
    const creator = this.#world.node(AUTHOR).groupFolders
    if (!this.#ids.has(kind))
      this.#ids.set(kind, (await creator.create(kind, { inbox: kind === 'homework' })).id)
    for (const index of MEMBERS) {
      const { id } = await eventually(() => this.#folder(index, kind), SOON)
      await this.#world.node(index).groupFolders.join(id, { yes: true })
    }
    return (await this.#folder(member, kind)).own!.path
  }

  async #folder(index: number, kind: Kind) {
    const all = await this.#world.node(index).groupFolders.list()
    return (
      all.find(({ id }) => id === this.#ids.get(kind)) ?? assert.fail(`node ${index} does not know ${kind}`)
    )
  }

  async #converged(kind: Kind, member: number, own: string): Promise<string[]> {
    const { peerId } = this.#world.node(member)
    const receivers = kind === 'homework' ? [AUTHOR] : MEMBERS.filter(index => index !== member)
    const copyAt = async (index: number): Promise<string> => {
      const { path, follow } = (await this.#folder(index, kind)).members.find(each => each.peerId === peerId)!
      assert.equal(follow?.state, 'up-to-date', JSON.stringify(follow))
      assertCopy(own, path!)
      return path!
    }
    return await Promise.all(receivers.map(index => eventually(() => copyAt(index), SOON)))
  }

  async #snoop(): Promise<void> {
    if (this.#secretCids.size === 0) return
    const snoop = this.#world.node(SNOOP)
    const others = MEMBERS.filter(index => index !== SNOOP).map(index => this.#world.node(index))
    const lists = await Promise.all(others.map(({ peerId }) => eventually(() => snoop.browse(peerId), SOON)))
    const { hits } = await snoop.search({ text: 'homeworkwork', strategy: 'flood', timeoutMs: 500 })
    const { path, members } = await this.#folder(SNOOP, 'homework')
    assert.doesNotMatch(JSON.stringify([lists, hits, [...snapshot(path!).keys()]]), /homeworkwork/)
    assert.deepEqual(members, [])
    for (const cid of [...this.#secretCids].slice(-2)) {
      const target = formatLink({ cid, addresses: others.map(({ address }) => address) })
      await assert.rejects(snoop.get({ target, timeoutMs: 1_000 }), ({ code }) => code !== 'bad-input')
    }
    for (const { id, state } of await snoop.downloads()) if (state === 'failed') await snoop.cancel(id)
  }
}

function assertCopy(original: string, copy: string): void {
  for (const name of snapshot(original).keys())
    assert.deepEqual(readFileSync(join(copy, name)), readFileSync(join(original, name)), join(copy, name))
}
