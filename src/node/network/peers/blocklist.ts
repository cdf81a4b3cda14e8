/**
 * The peers, subnets and cids that the owner has blocked.
 */
import type { PeerKey, StoredList } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { Block } from '../../api/access-shapes.ts'
import { badInputError } from '../../api/errors.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { inSubnets } from './subnet.ts'

/** The maximum size of the blocklist, which is rewritten on every change. */
const MAX_BLOCKS = 2_000

export class Blocklist {
  readonly #store: StoredList<Block>
  readonly #changes = new KeyedTaskQueue<'list'>(1)
  readonly #listeners: Array<(block: Block) => void> = []
  /** LAN peers that are known to have a blocked address, each with the blocklist entry that covers it. */
  readonly #blockedByAddress = new Map<PeerKey, Block>()
  #list: Block[] = []
  #ids = new Set<string>()
  #hasIp = inSubnets([])

  constructor(store: StoredList<Block>) {
    this.#store = store
  }

  async start(): Promise<void> {
    this.#setList(await this.#store.load())
  }

  list(): Block[] {
    return [...this.#list]
  }

  /** @param id - a PeerId or a cid */
  has(id: string): boolean {
    return this.#ids.has(id) || this.#blockedByAddress.has(id)
  }

  hasIp(ip: string): boolean {
    return this.#hasIp(ip)
  }

  /**
   * Records another IP address of a peer. If the address is blocked, the peer is blocked too until the node
   * stops.
   */
  recordAddress(peer: PeerKey, ip: string): void {
    if (this.has(peer) || !this.hasIp(ip)) return
    const block = this.#list.find(({ kind, target }) => kind === 'subnet' && inSubnets([target])(ip)) as Block
    setMostRecent(this.#blockedByAddress, peer, block, MAX_BLOCKS)
    for (const listener of this.#listeners) listener(block)
  }

  /**
   * Registers a listener that is called after a blocklist entry was added or removed, or a peer was found to
   * be in a blocked subnet.
   */
  onChange(listener: (block: Block) => void): void {
    this.#listeners.push(listener)
  }

  /** @returns the existing blocklist entry for the same target if there is one, and otherwise `block` */
  add(block: Block): Promise<Block> {
    return this.#changes.run('list', async () => {
      const earlier = this.#list.find(({ target }) => target === block.target)
      if (earlier !== undefined) return earlier
      if (this.#list.length >= MAX_BLOCKS)
        throw badInputError('target', `the blocklist is full (${MAX_BLOCKS} entries); remove an entry first`)
      return await this.#commit([...this.#list, block], block)
    })
  }

  remove(block: Block): Promise<Block> {
    return this.#changes.run('list', () =>
      this.#commit(
        this.#list.filter(each => each !== block),
        block
      )
    )
  }

  async #commit(list: Block[], changed: Block): Promise<Block> {
    await this.#store.save(list)
    this.#setList(list)
    for (const [peer, block] of this.#blockedByAddress)
      if (block === changed) this.#blockedByAddress.delete(peer)
    for (const listener of this.#listeners) listener(changed)
    return changed
  }

  #setList(list: Block[]): void {
    this.#list = list
    this.#ids = new Set(list.flatMap(({ target, peers = [] }) => [target, ...peers]))
    this.#hasIp = inSubnets(list.flatMap(({ kind, target }) => (kind === 'subnet' ? target : [])))
  }
}
