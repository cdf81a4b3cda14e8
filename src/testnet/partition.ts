/**
 * Splits a test network into groups. Each node blocks the peers of the other groups, which closes their
 * connections and refuses new ones in both directions, on every transport.
 */
import type { TestNode } from './test-node.ts'

export class Partition {
  /** The partition group of each node. All nodes without an entry form one more group. */
  #groups = new Map<number, number>()
  /** The peers that each node has blocked. Blocking survives a restart of the node. */
  readonly #blocks = new Map<number, Set<string>>()

  get isActive(): boolean {
    return this.#groups.size > 0
  }

  /** The groups that were listed. */
  get groups(): number[][] {
    return [...Map.groupBy(this.#groups.keys(), index => this.#groups.get(index)).values()]
  }

  /** @throws RangeError for a node that is listed twice */
  set(groups: readonly (readonly number[])[]): void {
    const next = new Map<number, number>()
    for (const [group, members] of groups.entries()) {
      for (const index of members) {
        if (next.has(index)) throw new RangeError(`node ${index} is listed twice in the partition`)
        next.set(index, group)
      }
    }
    this.#groups = next
  }

  separates(a: number, b: number): boolean {
    return this.#groups.get(a) !== this.#groups.get(b)
  }

  /** Blocks and unblocks peers on a running node to match the partition groups. */
  async apply(node: TestNode, all: readonly TestNode[]): Promise<void> {
    const blocks = this.#blocks.get(node.index) ?? new Set()
    this.#blocks.set(node.index, blocks)
    for (const { index, peerId } of all) {
      const isSeparated = this.separates(node.index, index)
      if (isSeparated && !blocks.has(peerId)) {
        await node.block(peerId)
        blocks.add(peerId)
      } else if (!isSeparated && blocks.has(peerId)) {
        await node.unblock(peerId)
        blocks.delete(peerId)
      }
    }
  }
}
