/**
 * Stores this node's named numeric values across restarts.
 */

import { summarize } from '../../../aggregate/index.ts'
import {
  compareDecimals,
  type Decimal,
  DecimalError,
  formatDecimal,
  MAX_VALUE_DIGITS,
  parseDecimal
} from '../../../base/decimal.ts'
import type { StoredList } from '../../../base/ports.ts'
import type { ValueSummary } from '../../../wire/aggregate-message.ts'
import { MAX_NODE_VALUES, MAX_VALUE_NAME_BYTES } from '../../../wire/limits.ts'
import type { NamedValue } from '../../api/api.ts'
import { badInputError, notFoundError } from '../../api/errors.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'

/** The name used for values that are added without one. */
export const DEFAULT_VALUE_NAME = 'value'
/** The names of the values that every node provides automatically. */
export const BUILT_IN_VALUE_NAMES = ['nodes', 'files', 'bytes'] as const

export interface NamedValuesOptions {
  store: StoredList<NamedValue>
  /** Called after values were added or removed. */
  onChanged: () => void
}

interface StoredValue {
  name: string
  value: Decimal
}

export class NamedValues {
  readonly #options: NamedValuesOptions
  #values: readonly StoredValue[] = []
  /** The summaries requested since the values last changed, by name. */
  readonly #summaries = new Map<string, ValueSummary>()
  readonly #changes = new KeyedTaskQueue<'all'>(1)

  constructor(options: NamedValuesOptions) {
    this.#options = options
  }

  /** @throws NodeError `disk` */
  async start(_signal?: AbortSignal): Promise<void> {
    const saved = await this.#options.store.load()
    this.#values = saved.map(({ name, value }) => ({ name, value: parseDecimal(value) }))
  }

  /** Resolves when all pending changes are saved. */
  async stop(): Promise<void> {
    await this.#changes.whenIdle()
  }

  /** Lists all values, or the values under one name, in insertion order. */
  list(name?: string): NamedValue[] {
    const wanted = name === undefined ? undefined : checkValueName(name)
    return this.#values.filter(held => wanted === undefined || held.name === wanted).map(toNamedValue)
  }

  /** Adds all of `texts` or none, durably. @throws NodeError `bad-input`, `disk` */
  async add(name: string | undefined, texts: readonly string[]): Promise<NamedValue[]> {
    const checked = checkOwnName(name)
    const added = checkValues(texts).map(value => ({ name: checked, value }))
    await this.#changeValues(held => {
      if (held.length + added.length > MAX_NODE_VALUES) {
        throw badInputError(
          'values',
          `a node can store at most ${MAX_NODE_VALUES} values, and this one has ${held.length}, so ${added.length} more cannot be added`
        )
      }
      return [...held, ...added]
    })
    return added.map(toNamedValue)
  }

  /**
   * Removes one occurrence of each of `texts`, or all values under the name. Returns the removed values.
   *
   * @throws NodeError `bad-input`, `disk`, or `not-found` if a value does not exist, in which case none is
   * removed
   */
  async remove(name: string | undefined, texts: readonly string[] | 'all'): Promise<NamedValue[]> {
    const checked = checkOwnName(name)
    const wanted = texts === 'all' ? undefined : checkValues(texts)
    let removed: StoredValue[] = []
    await this.#changeValues(held => {
      removed = wanted === undefined ? held.filter(one => one.name === checked) : []
      for (const value of wanted ?? []) removed.push(find(held, checked, value, removed))
      const removedSet = new Set(removed)
      return held.filter(one => !removedSet.has(one))
    })
    return removed.map(toNamedValue)
  }

  /** Returns the summary of the values under a name. */
  summaryOf(name: string): ValueSummary {
    const known = this.#summaries.get(name)
    if (known !== undefined) return known
    const summary = summarize(this.#values.filter(held => held.name === name).map(({ value }) => value))
    // Cache only names that are in use, so that queries for unknown names cannot grow the cache.
    if (summary.values > 0) this.#summaries.set(name, summary)
    return summary
  }

  /** Applies changes one at a time. A change that cannot be saved is discarded. */
  async #changeValues(next: (held: readonly StoredValue[]) => readonly StoredValue[]): Promise<void> {
    await this.#changes.run('all', async () => {
      const held = next(this.#values)
      await this.#options.store.save(held.map(toNamedValue))
      this.#values = held
      this.#summaries.clear()
      this.#options.onChanged()
    })
  }
}

/** Validates a value name for use in a query, and returns it in NFC. @throws NodeError `bad-input` */
export function checkValueName(name: string): string {
  const composed = typeof name === 'string' ? name.normalize('NFC') : ''
  const isValid =
    composed.isWellFormed() &&
    composed.length > 0 &&
    Buffer.byteLength(composed) <= MAX_VALUE_NAME_BYTES &&
    !/\p{C}|^\s|\s$/u.test(composed)
  if (isValid) return composed
  const message = `a value name must be 1 to ${MAX_VALUE_NAME_BYTES} bytes without control characters or leading or trailing spaces, such as: temperature; got ${quoted(name)}`
  throw badInputError('name', message)
}

function checkOwnName(name: string | undefined): string {
  const checked = checkValueName(name ?? DEFAULT_VALUE_NAME)
  if (!BUILT_IN_VALUE_NAMES.some(builtIn => builtIn === checked)) return checked
  const message = `${checked} is reserved for a built-in value; choose another name, such as: my-${checked}`
  throw badInputError('name', message)
}

function checkValues(texts: readonly string[]): Decimal[] {
  if (texts.length === 0) throw badInputError('values', 'at least one value is required, such as: 12 -3.5')
  return texts.map(text => {
    try {
      return parseDecimal(text)
    } catch (cause) {
      if (!(cause instanceof DecimalError)) throw cause
      const isTooLong = cause.fault.code === 'too-long'
      const why = isTooLong ? `has more than ${MAX_VALUE_DIGITS} digits` : 'is not a number'
      throw badInputError(
        'values',
        `${quoted(text)} ${why}; for example: -3.5`,
        isTooLong ? cause : 'invalid-number'
      )
    }
  })
}

function find(
  held: readonly StoredValue[],
  name: string,
  value: Decimal,
  found: readonly StoredValue[]
): StoredValue {
  const one = held.find(
    candidate =>
      candidate.name === name && compareDecimals(candidate.value, value) === 0 && !found.includes(candidate)
  )
  if (one !== undefined) return one
  const message = `there is no value ${quoted(formatDecimal(value))} stored under the name ${name}`
  throw notFoundError(message)
}

/** Quotes `text` for an error message, truncated to 40 characters. */
function quoted(text: string): string {
  return JSON.stringify(`${text}`.length > 40 ? `${`${text}`.slice(0, 40)}…` : `${text}`)
}

function toNamedValue({ name, value }: StoredValue): NamedValue {
  return { name, value: formatDecimal(value) }
}
