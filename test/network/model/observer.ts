/**
 * An outsider that tries to obtain private data after each step. It consists of a node that searches and
 * browses, and an independent host that records gossip and requests cids directly, whether or not they are
 * listed.
 */
import assert from 'node:assert/strict'
import { type GossipSub, gossipsub, StrictNoSign } from '@chainsafe/libp2p-gossipsub'
import { identify } from '@libp2p/identify'
import { ping } from '@libp2p/ping'
import { tls } from '@libp2p/tls'
import { ANNOUNCE_TOPIC } from '../../../src/adapters/libp2p/announce/announce-topic.ts'
import { eventually, type TestNode } from '../../../src/testnet/index.ts'
import { IndependentPeer } from '../../support/independent-peer.ts'

export class Observer implements AsyncDisposable {
  /** Every announcement so far, as raw text. */
  gossip = ''
  readonly #node: TestNode
  readonly #peer: IndependentPeer

  private constructor(node: TestNode, peer: IndependentPeer) {
    this.#node = node
    this.#peer = peer
    const pubsub = peer.host.services.pubsub as GossipSub
    pubsub.addEventListener('message', ({ detail }) => {
      this.gossip += Buffer.from(detail.data).toString()
    })
    pubsub.subscribe(ANNOUNCE_TOPIC)
  }

  static async start(node: TestNode): Promise<Observer> {
    const services = {
      identify: identify(),
      ping: ping(),
      pubsub: gossipsub({ globalSignaturePolicy: StrictNoSign })
    }
    return new Observer(node, await IndependentPeer.start(tls(), services as never))
  }

  get peerIds(): string[] {
    return [this.#node.peerId, this.#peer.host.peerId.toString()]
  }

  /** Returns everything that browsing `nodes` and searching for `words` reveals, as text. */
  async names(nodes: readonly TestNode[], words: readonly string[]): Promise<string> {
    const lists = await Promise.all(
      nodes.map(({ address, peerId }) =>
        eventually(
          async () => {
            await this.#node.connect(address)
            return await this.#node.browse(peerId)
          },
          { within: 60_000 }
        )
      )
    )
    const searches = words.flatMap(text => [{ text }, { text, strategy: 'flood' as const }])
    const hits = await Promise.all(
      searches.map(async each => (await this.#node.search({ ...each, timeoutMs: 500 })).hits)
    )
    return JSON.stringify([lists, hits])
  }

  /** Returns the cids for which any of the nodes serves a block or a list of blocks. */
  async obtainable(
    nodes: ReadonlyArray<Pick<TestNode, 'address'>>,
    cids: Iterable<string>
  ): Promise<Set<string>> {
    const wanted = [...cids]
    const obtained = new Set<string>()
    await Promise.all(
      nodes.map(async ({ address }) => {
        for (const cid of await this.#peer.probe(address, wanted)) obtained.add(cid)
      })
    )
    return obtained
  }

  async assertRefusedBy({ address }: TestNode, cids: Iterable<string>): Promise<void> {
    await assert.rejects(this.#node.connect(address), 'a refused node has connected')
    await assert.rejects(this.#peer.probe(address, [...cids]), 'a refused host was answered')
  }

  /**
   * Asserts that the observer, being outside the group, gets no connection, name, gossip or block from any
   * member.
   */
  async assertShutOut(members: readonly TestNode[], cids: Iterable<string>): Promise<void> {
    await Promise.all(members.map(member => this.assertRefusedBy(member, cids)))
    const { hits } = await this.#node.search({ text: 'readme', timeoutMs: 500 })
    assert.deepEqual(
      [await this.#node.peers(), hits, this.gossip],
      [[], [], ''],
      'peers, hits and gossip of an outsider'
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#peer[Symbol.asyncDispose]()
  }
}
