/**
 * Simulates a word index under churn: nodes join and leave, publishers republish their words, and holders
 * keep records until they expire. It runs the production classes in virtual time; only walks are idealised.
 *
 * A node that leaves is immediately replaced by a new one at a random position, so the node count is
 * constant. Each publisher has one file with one word, and is replaced by a publisher with another word.
 */
import type { Random } from '../../../src/base/ports.ts'
import { seededRandom } from '../../../src/base/random.ts'
import {
  type DistanceMetric,
  IndexPublisher,
  IndexRecordServer,
  MAX_CLOSER_SERVERS,
  MemoryRecordStore,
  SERVERS_PER_KEY
} from '../../../src/search/word-index/index.ts'

/** The intervals at which publishers tick and holders expire records, in ms. */
const STEP_MS = 10_000
const EXPIRE_MS = 60_000
const ITEM = 'file'

interface Server {
  id: number
  place: number
  leavesAt: number
  /** Undefined until the server receives its first record. */
  holder: IndexRecordServer<number, number, string> | undefined
  store: MemoryRecordStore<number, number, string>
}

interface Provider {
  id: number
  key: number
  leavesAt: number
  publisher: IndexPublisher<number, number, string>
}

export interface EvolvedOptions {
  nodes: number
  words: number
  sessionMs: number
  refreshMs: number
}

export class EvolvedRecords implements DistanceMetric<number, number> {
  readonly #options: EvolvedOptions
  readonly #random: Random = seededRandom(17)
  readonly #servers = new Map<number, Server>()
  readonly #positions = new Map<number, number>()
  #providers: Provider[]
  #next = 0
  #now = 0

  constructor(options: EvolvedOptions) {
    this.#options = options
    for (let i = 0; i < options.nodes; i++) this.#join()
    this.#providers = Array.from({ length: options.words }, () => this.#newProvider())
  }

  compare(key: number, a: number, b: number): number {
    return this.#distance(key, a) - this.#distance(key, b)
  }

  /** Advances virtual time by `ms`. */
  advance(ms: number): void {
    for (const end = this.#now + ms; this.#now < end; this.#now += STEP_MS) {
      for (const { id, leavesAt } of [...this.#servers.values()]) {
        if (leavesAt > this.#now) continue
        this.#servers.delete(id)
        this.#join()
      }
      this.#providers = this.#providers.map(provider =>
        provider.leavesAt > this.#now ? provider : this.#newProvider()
      )
      if (this.#now % EXPIRE_MS === 0)
        for (const { holder } of this.#servers.values()) holder?.expire(this.#now)
      for (const provider of this.#providers) this.#publish(provider)
    }
  }

  /** Returns, for each word, which of the `count` closest servers currently have its record. */
  held(count: number): boolean[][] {
    return this.#providers.map(({ id, key }) =>
      this.#nearest(key, count).map(server => {
        const store = this.#servers.get(server)?.store
        store?.expire(this.#now)
        return store?.has(key, id, ITEM) === true
      })
    )
  }

  #publish({ id, publisher }: Provider): void {
    const commands = publisher.tick(this.#now, { isIndexed: true, refreshMs: this.#options.refreshMs })
    for (const command of commands) {
      const { key } = command
      const stores =
        command.kind === 'locate'
          ? publisher.onServersLocated(key, this.#nearest(key, SERVERS_PER_KEY), this.#now)
          : [command]
      for (const store of stores) {
        if (store.kind !== 'store') continue
        const { to, items, lifeMs } = store
        const verdicts = this.#holderAt(to)?.put({ from: id, key, items, lifeMs }, this.#now)
        if (verdicts === undefined || verdicts === 'over-rate') publisher.onFailed(key, to, this.#now)
        else publisher.onStored(key, to, { verdicts, closer: this.#closer(key, to) }, this.#now)
      }
    }
  }

  #closer(key: number, server: number): number[] {
    return this.#nearest(key, MAX_CLOSER_SERVERS).filter(other => this.compare(key, other, server) < 0)
  }

  /** Returns the server's holder, or undefined if the server has left. */
  #holderAt(id: number): Server['holder'] {
    const server = this.#servers.get(id)
    if (server === undefined) return undefined
    server.holder ??= new IndexRecordServer({
      store: server.store,
      countCloserServers: (key, most) => {
        const rank = this.#nearest(key, most).indexOf(id)
        return rank === -1 ? most : rank
      }
    })
    return server.holder
  }

  #nearest(key: number, count: number): number[] {
    const ids: number[] = []
    for (const id of this.#servers.keys()) {
      if (ids.length === count && this.compare(key, id, ids[count - 1] as number) > 0) continue
      let at = ids.length
      while (at > 0 && this.compare(key, id, ids[at - 1] as number) < 0) at--
      ids.splice(at, 0, id)
      if (ids.length > count) ids.pop()
    }
    return ids
  }

  #join(): void {
    const id = this.#next++
    const place = this.#randomPosition()
    this.#positions.set(id, place)
    const store = new MemoryRecordStore<number, number, string>({
      idOf: item => item,
      cidOf: item => item,
      sizeOf: () => 100,
      matches: () => true
    })
    this.#servers.set(id, { id, place, leavesAt: this.#leavesAt(), holder: undefined, store })
  }

  #newProvider(): Provider {
    const key = this.#randomPosition()
    const publisher = new IndexPublisher<number, number, string>(
      {
        keyOf: () => key,
        wordsOf: () => ['word'],
        idOf: item => item,
        modifiedTimeOf: () => 0,
        sizeOf: () => 100,
        space: this,
        random: this.#random
      },
      this.#now
    )
    publisher.applyChanges([ITEM], [], this.#now)
    return { id: this.#next++, key, leavesAt: this.#leavesAt(), publisher }
  }

  #distance(key: number, server: number): number {
    return ((this.#positions.get(server) as number) ^ key) >>> 0
  }

  #randomPosition(): number {
    return Math.floor(this.#random.next() * 2 ** 32)
  }

  #leavesAt(): number {
    return this.#now - this.#options.sessionMs * Math.log(1 - this.#random.next())
  }
}
