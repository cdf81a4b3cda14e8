/**
 * The `forward` option: a user's function that chooses which neighbours get a flooded query. Real and
 * simulated nodes both run it through `guardForward`.
 */
import type { PeerKey, Random } from '../../base/ports.ts'

/** Chooses the neighbours that get a flooded query. It must be synchronous. */
export type Forward<Peer = PeerKey> = (choice: {
  /**
   * The query as it will be sent. `hops` is 0 at its origin, and a query with a `ttl` of 1 is not forwarded
   * again.
   */
  readonly query: Readonly<{ id: string; text: string; ttl: number; hops: number }>
  /** The neighbour that sent the query, or undefined for the node's own. */
  readonly from: Peer | undefined
  /** The neighbours that would otherwise get the query. Never empty, and never includes `from`. */
  readonly neighbours: readonly Peer[]
  /** The node's random generator, which test networks and the simulator seed. */
  readonly random: Random
}) => readonly Peer[]

const FALLBACK = 'so the query goes to every eligible neighbour'
const PROBLEMS = {
  threw: `threw an error, ${FALLBACK}`,
  async: `must be synchronous but returned a promise, ${FALLBACK}`,
  'not-array': `did not return an array, ${FALLBACK}`,
  stranger: 'returned an item that is not in "neighbours", which is ignored',
  repeated: 'returned a neighbour twice, which gets the query once',
  mutated: 'changed its arguments, but only its result is used'
}

/**
 * Wraps a user's function so that it never throws, cannot change the caller's state, and returns a subset of
 * `neighbours`.
 *
 * @param warn - called once for each kind of problem, because peers determine how often the function runs
 */
export function guardForward(forward: Forward, warn: (message: string) => void): Forward {
  const reported = new Set<keyof typeof PROBLEMS>()
  const report = (problem: keyof typeof PROBLEMS, detail = ''): void => {
    if (reported.has(problem)) return
    reported.add(problem)
    warn(`the forward function ${PROBLEMS[problem]}${detail && `: ${detail}`}`)
  }
  const reportError = (error: unknown): void => report('threw', messageOf(error))

  const choose: Forward = ({ query, from, neighbours, random }) => {
    const copies = { query: { ...query }, neighbours: [...neighbours] }
    const result: unknown = forward({
      ...copies,
      from,
      random: { next: () => random.next(), bytes: length => random.bytes(length) }
    })
    if (!hasSameValues(copies.query, query) || !hasSameValues(copies.neighbours, neighbours))
      report('mutated')

    if (!Array.isArray(result)) {
      report(result instanceof Promise ? 'async' : 'not-array')
      // An unhandled rejection would end the process.
      Promise.resolve(result).catch(reportError)
      return neighbours
    }

    const named = new Set<unknown>(result)
    const chosen = neighbours.filter(peer => named.has(peer))
    if (chosen.length < named.size) report('stranger')
    else if (chosen.length < result.length) report('repeated')
    return chosen
  }

  return choice => {
    try {
      return choose(choice)
    } catch (error) {
      reportError(error)
      return choice.neighbours
    }
  }
}

function hasSameValues(copy: object, original: object): boolean {
  const values = Object.values(copy)
  const expected = Object.values(original)
  return values.length === expected.length && values.every((value, i) => value === expected[i])
}

/** Avoids `String(error)`, which throws for an object without a prototype. */
function messageOf(error: unknown): string {
  if (Error.isError(error)) return error.message
  return typeof error === 'string' ? error : ''
}
