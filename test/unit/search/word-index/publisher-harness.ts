import { seededRandom } from '../../../../src/base/random.ts'
import { IndexPublisher, type PublishCommand } from '../../../../src/search/word-index/index.ts'
import type { StoreVerdict } from '../../../../src/wire/index-message.ts'

export const MINUTE = 60_000
export const REFRESH = 30 * MINUTE
export const PUBLISH_CONDITIONS = { isIndexed: true, refreshMs: REFRESH }

export interface Item {
  id: string
  words: string[]
  bytes?: number
  modified?: number
}
export type Command = PublishCommand<number, string, Item>

export const item = (...words: string[]): Item => ({ id: words.join(' '), words })

/** Drives an `IndexPublisher` against simulated servers, by default peers 1 to 5. */
export class PublisherHarness {
  now = 0
  servers = [1, 2, 3, 4, 5]
  verdict: (words: readonly string[], to: number) => StoreVerdict | 'failed' | 'declined' = () => 'stored'
  closer: number[] = []
  readonly located: string[] = []
  readonly stores: Array<{ at: number; words: string; to: number; items: string[]; lifeMs: number }> = []
  readonly withdrawn: Array<{ words: string; to: number; items: string[] }> = []
  readonly publisher = new IndexPublisher<number, string, Item>(
    {
      keyOf: words => words.join('+'),
      wordsOf: ({ words }) => words,
      idOf: ({ id }) => id,
      modifiedTimeOf: ({ modified = 0 }) => modified,
      sizeOf: ({ bytes = 100 }) => bytes,
      space: { compare: (_key, a, b) => a - b },
      random: seededRandom(1)
    },
    0
  )

  add(...items: Item[]): void {
    this.publisher.applyChanges(items, [], this.now)
  }

  remove(...items: Item[]): void {
    this.publisher.applyChanges([], items, this.now)
  }

  /** Advances time by `ms`, ticking once a second. */
  run(ms: number, conditions = PUBLISH_CONDITIONS): void {
    for (const end = this.now + ms; this.now < end; this.now += 1_000) {
      this.#perform(this.publisher.tick(this.now, conditions))
    }
  }

  words(): string[] {
    return this.stores.filter(({ to }) => to === 1).map(({ words }) => words)
  }

  #perform(commands: Command[]): void {
    for (const command of commands) {
      const words = command.words.join('+')
      if (command.kind === 'locate') {
        this.located.push(words)
        this.#perform(this.publisher.onServersLocated(command.key, this.servers, this.now))
      } else if (command.kind === 'withdraw') {
        this.withdrawn.push({ words, to: command.to, items: command.items.map(({ id }) => id) })
      } else {
        this.#store(command)
      }
    }
  }

  #store({ to, key, words, items, lifeMs }: Extract<Command, { kind: 'store' }>): void {
    const ids = items.map(({ id }) => id)
    this.stores.push({ at: this.now, words: words.join('+'), to, items: ids, lifeMs })
    const verdict = this.verdict(words, to)
    if (verdict === 'failed') this.publisher.onFailed(key, to, this.now)
    else if (verdict === 'declined') this.publisher.onDeclined(key, to, this.now)
    else {
      const verdicts = items.map(() => verdict)
      this.publisher.onStored(key, to, { verdicts, closer: this.closer }, this.now)
    }
  }
}
