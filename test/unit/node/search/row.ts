/**
 * Nodes in a row that search one another, without a network.
 */
import assert from 'node:assert/strict'
import { seededRandom } from '../../../../src/base/random.ts'
import type { SearchEvent, SearchRequest } from '../../../../src/node/api/api.ts'
import type { AnswerCpuBudget } from '../../../../src/node/peers/answer-cpu-budget.ts'
import type { SearchLinks } from '../../../../src/node/search/ports.ts'
import { Searches, type SearchesOptions } from '../../../../src/node/search/searches.ts'
import {
  decodeSearchMessage,
  encodeSearchMessage,
  type SearchMessage
} from '../../../../src/wire/search-message.ts'
import { MemoryEntryStore } from '../../../support/memory-entry-store.ts'
import { hitOf, peerId } from '../../search/flood/virtual-network.ts'

/** Nodes in a row whose messages go through the codec at once; time is turned by hand. */
export class Row {
  now = 1_000
  /** Of the first node. */
  index: NonNullable<SearchesOptions['index']> | undefined
  /** Of the second node. */
  answerBudget: AnswerCpuBudget | undefined
  readonly onError: (error: unknown) => void
  readonly providers: SearchesOptions['providers']
  readonly nodes: Searches[] = []
  readonly stores: MemoryEntryStore[] = []
  readonly sent: SearchMessage[] = []
  readonly #links: TestLinks[] = []
  readonly #tasks = new Set<() => void>()

  constructor(
    count: number,
    index?: SearchesOptions['index'],
    answerBudget?: AnswerCpuBudget,
    onError: (error: unknown) => void = error => assert.fail(String(error)),
    /** Of the first node. */
    providers?: SearchesOptions['providers']
  ) {
    this.providers = providers
    this.onError = onError
    this.index = index
    this.answerBudget = answerBudget
    for (let i = 0; i < count; i++) this.#add(i)
    for (let i = 0; i + 1 < count; i++) {
      this.#links[i]?.join(this.#links[i + 1] as TestLinks)
      this.#links[i + 1]?.join(this.#links[i] as TestLinks)
    }
  }

  #add(i: number): void {
    const links = new TestLinks(peerId(i), message => this.sent.push(message))
    const store = new MemoryEntryStore()
    const node = new Searches({
      self: peerId(i),
      nickname: `n${i}`,
      nicknameOf: () => undefined,
      store,
      links,
      index: i === 0 ? this.index : undefined,
      providers: i === 0 ? this.providers : undefined,
      answerBudget: i === 1 ? this.answerBudget : undefined,
      clock: { now: () => this.now },
      random: seededRandom(i + 1),
      onError: this.onError,
      every: (_ms, task) => {
        this.#tasks.add(task)
        return () => this.#tasks.delete(task)
      }
    })
    void node.start()
    this.#links.push(links)
    this.stores.push(store)
    this.nodes.push(node)
  }

  share(node: number, ...files: number[]): void {
    const entries = files.map(file => hitOf(file).entry)
    this.stores[node]?.putPage(peerId(node), `page ${files.join()}`, entries)
  }

  /** Collects a whole search, turning the clock whenever it waits. */
  async search(node: number, request: SearchRequest): Promise<SearchEvent[]> {
    const { signal } = new AbortController()
    const events: SearchEvent[] = []
    const turn = setInterval(() => this.turn(50), 0)
    try {
      for await (const event of (this.nodes[node] as Searches).search(request, { signal })) events.push(event)
    } finally {
      clearInterval(turn)
    }
    return events
  }

  turn(ms: number): void {
    this.now += ms
    for (const task of [...this.#tasks]) task()
  }

  get isTicking(): boolean {
    return this.#tasks.size > 0
  }
}

class TestLinks implements SearchLinks {
  readonly #self: string
  readonly #onSent: (message: SearchMessage) => void
  readonly #others = new Map<string, TestLinks>()
  #onMessage: (peer: string, message: SearchMessage) => void = () => {}
  #onJoin: (peer: string) => void = () => {}

  constructor(self: string, onSent: (message: SearchMessage) => void) {
    this.#self = self
    this.#onSent = onSent
  }

  join(other: TestLinks): void {
    this.#others.set(other.#self, other)
    this.#onJoin(other.#self)
  }

  neighbours() {
    return [...this.#others.keys()].map(peer => ({ peer, rttMs: 1 }))
  }

  send(peer: string, message: SearchMessage): boolean {
    this.#onSent(message)
    const bytes = encodeSearchMessage(message)
    const other = this.#others.get(peer)
    setImmediate(() => other?.receive(this.#self, decodeSearchMessage(bytes)))
    return true
  }

  receive(from: string, message: SearchMessage): void {
    this.#onMessage(from, message)
  }

  strike(peer: string, reason: string): void {
    assert.fail(`${peer} got a strike: ${reason}`)
  }

  onMessage(handler: (peer: string, message: SearchMessage) => void): void {
    this.#onMessage = handler
  }

  onJoin(handler: (peer: string) => void): void {
    this.#onJoin = handler
  }

  onLeave(): void {}
}
