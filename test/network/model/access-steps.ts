/**
 * The steps of the model-based test that change access rights, and the check that the observer obtains only
 * what it may read.
 */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CallArguments, OperationInput, OperationsWith } from '../../../src/node/api/operations.ts'
import { writeTree } from '../../support/file-tree.ts'
import { dagOf } from '../../support/independent-peer.ts'
import { FILE, FOLDERS, type Model } from './steps.ts'
import { EMPTY_FOLDER, type Snapshot, sharedPart, snapshot } from './trees.ts'
import { AUTHOR, HOLDERS, RECEIVER, type World } from './world.ts'

export const AUDIENCES = ['friend', 'observer', 'lan', 'nobody'] as const
type Audience = (typeof AUDIENCES)[number]

/** The node that receives restricted shares. It reshares its downloads, unless they are restricted. */
const FRIEND = HOLDERS[0]!

/** A folder that was never public. */
interface Secret {
  name: string
  to: Audience
  /** The cids of the folder and of its file. */
  cids: string[]
}

export class AccessSteps {
  readonly #model: Model
  readonly #world: World
  readonly #secrets: Secret[] = []
  readonly #blocked = new Set<string>()
  /** The cids of the author's other files. A file that was once public may still be served by other nodes. */
  readonly #cids = { all: new Set<string>(), public: new Set<string>() }

  constructor(model: Model, world: World) {
    this.#model = model
    this.#world = world
  }

  /** Shares a new folder with the friend node, which fetches it, and then changes the folder's audience. */
  async restrict(to: Audience): Promise<void> {
    const [author, friend] = [this.#world.node(AUTHOR), this.#world.node(FRIEND)]
    const name = `dossier no${this.#secrets.length}x`
    const path = this.#world.path(name)
    await writeTree(path, { [`${name}.txt`]: name })
    await author.share(path, { to: [friend.peerId] })
    await this.#request('POST /shares/scan', {})
    const { cid, link } = await author.link(path)
    await friend.get({ target: link })
    this.#secrets.push({ name, to: 'friend', cids: [cid, dagOf(Buffer.from(name)).cid] })
    await this.regrant(this.#secrets.length - 1, to)
  }

  async regrant(which: number, audience: Audience): Promise<void> {
    const secret = this.#pick(which)
    if (secret.to === audience) return
    const [author, path] = [this.#world.node(AUTHOR), this.#world.path(secret.name)]
    const peers = audience === 'friend' ? [this.#world.node(FRIEND).peerId] : this.#world.observer.peerIds
    const to = audience === 'lan' ? audience : peers
    if (audience === 'nobody') await author.unshare(path)
    else if (secret.to === 'nobody') await author.share(path, { to })
    else await this.#request('PATCH /shares/:id', { params: { id: path }, body: { to } })
    secret.to = audience
  }

  /** Blocks the observer or the cids of a secret, or unblocks them if they are blocked. */
  async block(which: number | null): Promise<void> {
    for (const target of which === null ? this.#world.observer.peerIds : this.#pick(which).cids)
      if (this.#blocked.delete(target)) await this.#request('DELETE /blocks/:target', { params: { target } })
      else {
        await this.#request('POST /blocks', { body: { target } })
        this.#blocked.add(target)
      }
  }

  async assertNothingExposed(): Promise<void> {
    const { observer } = this.#world
    const { hidden } = this.#model
    await this.#request('POST /shares/scan', {})
    const isBlocked = this.#blocked.has(observer.peerIds[0]!)
    const nodes = [...(isBlocked ? [] : [AUTHOR]), ...HOLDERS, RECEIVER].map(i => this.#world.node(i))
    const granted = this.#secrets.filter(
      ({ to, cids }) => !isBlocked && (to === 'observer' || to === 'lan') && !this.#blocked.has(cids[0]!)
    )
    const cids = [...this.#secrets.flatMap(({ cids }) => cids), ...this.#privateCids(), ...hidden.cids]
    if (this.#world.isGroup) {
      const members = [AUTHOR, ...HOLDERS, RECEIVER].map(i => this.#world.node(i))
      return await observer.assertShutOut(members, [...cids, ...this.#cids.public])
    }
    if (isBlocked) await observer.assertRefusedBy(this.#world.node(AUTHOR), cids)
    assert.deepEqual(
      await observer.obtainable(nodes, cids),
      new Set(granted.flatMap(({ cids }) => cids)),
      'readable cids'
    )
    const unshared = [FILE, ...FOLDERS].filter(item => !this.#model.shared.has(item))
    const names = [...this.#secrets.map(({ name }) => name), ...unshared, ...hidden.names]
    const seen = await observer.names(nodes, ['dossier', 'notes', 'readme'])
    assert.deepEqual(
      names.filter(name => seen.includes(name)),
      granted.map(({ name }) => name),
      'visible names'
    )
    assert.deepEqual(
      names.filter(name => observer.gossip.includes(name)),
      [],
      'names in gossip'
    )
  }

  /** Returns the cids of files that were never public: those only sent, encrypted or excluded from shares. */
  #privateCids(): Set<string> {
    for (const item of [FILE, ...FOLDERS]) {
      const root = this.#world.path(item)
      const tree = snapshot(root)
      const shared: Snapshot = this.#model.shared.has(item) ? sharedPart(tree) : new Map()
      for (const [path, state] of tree) {
        if (state === EMPTY_FOLDER) continue
        const { cid } = dagOf(readFileSync(join(root, path)))
        this.#cids.all.add(cid)
        // An empty file has the same cid when it is encrypted.
        if (shared.has(path) || cid === dagOf(new Uint8Array()).cid) this.#cids.public.add(cid)
      }
    }
    return this.#cids.all.difference(this.#cids.public)
  }

  #pick(which: number): Secret {
    return this.#secrets[which % this.#secrets.length]!
  }

  async #request<Name extends OperationsWith<'output'>>(
    name: Name,
    ...call: CallArguments<OperationInput<Name>>
  ): Promise<void> {
    await (await this.#world.client(AUTHOR)).request(name, ...call)
  }
}
