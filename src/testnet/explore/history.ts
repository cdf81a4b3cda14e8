/**
 * Histories: lists of steps, which are JSON data. Pure.
 */
import { inspect, isDeepStrictEqual } from 'node:util'
import { seededRandom } from '../../base/random.ts'

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/** The name of a step and its arguments, such as `['kill', 2]`. */
export type Step = readonly [name: string, ...args: Json[]]

/** The seeded choices from which a step draws its arguments. */
export interface Choices {
  /** The indexes of all nodes. */
  readonly nodes: readonly number[]
  /** The steps that have been drawn so far. */
  readonly earlier: readonly Step[]
  pick<Item>(items: readonly Item[]): Item
}

export interface DrawnKind {
  /** How often the step is drawn, relative to the others. Default: 2. */
  weight?: number
  /** Returns the step's arguments. Default: one node's index. */
  draw?(choices: Choices): readonly Json[]
}

export const DEFAULT_WEIGHT = 2

/** @throws TypeError if a step draws arguments that a printed test could not repeat */
export function drawHistory(
  kinds: ReadonlyMap<string, DrawnKind>,
  { seed, nodes, length }: { seed: number; nodes: readonly number[]; length: number }
): Step[] {
  const random = seededRandom(seed)
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random.next() * items.length)] as Item
  const tickets = [...kinds].flatMap(([name, { weight = DEFAULT_WEIGHT }]) =>
    Array<string>(weight).fill(name)
  )

  const earlier: Step[] = []
  while (earlier.length < length) {
    const name = pick(tickets)
    const kind = kinds.get(name)
    const args = kind?.draw ? kind.draw({ nodes, earlier, pick }) : [pick(nodes)]
    if (!Array.isArray(args) || !isDeepStrictEqual(JSON.parse(JSON.stringify(args)), args))
      throw new TypeError(`the step "${name}" must draw an array of JSON values; got ${inspect(args)}`)

    earlier.push([name, ...args])
  }
  return earlier
}
