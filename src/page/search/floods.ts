/**
 * The searches that asked the network while this page was open, with their traces. Small: the places that search load it, too.
 */
import { signal } from '@preact/signals'
import type { Hit, SearchEvent, Visit } from '../../node/api/api.ts'

export interface Flood {
  /** When its trace was here, ms since the epoch. */
  at: number
  text: string
  ttl: number
  visits: readonly Visit[]
  /** That answered, also those that the trace does not name. */
  nodes: number
  /** That went over the whole network: questions, answers and reports. */
  messages: number
  /** Nicknames of those who have something. */
  names: ReadonlyMap<string, string>
}

/** As far as a question can go. */
export const MAX_TTL = 7
const MAX_FLOODS = 20

/**
 * Somebody has opened the map: from then on searches are traced. That costs as much as their floods, so it is not done for
 * those who never look.
 */
export const isWatched = signal(false)

export const floods = signal<readonly Flood[]>([])

/** Nothing where nobody had to be asked. */
export function keepFlood(
  { text, ttl }: Pick<Flood, 'text' | 'ttl'>,
  hits: Iterable<Hit>,
  { stages }: Extract<SearchEvent, { type: 'done' }>
): void {
  const { visits: told = [], nodes = 0, messages = 0 } = stages.find(({ stage }) => stage === 'flood') ?? {}
  // Peers say themselves how far they are.
  const visits = told.filter(({ hops }) => hops >= 1 && hops <= ttl)
  if (visits.length === 0) return
  const names = new Map<string, string>()
  for (const { providers } of hits) for (const { peerId, nickname } of providers) names.set(peerId, nickname)
  const flood = { at: Date.now(), text, ttl, visits, nodes, messages, names }
  floods.value = [...floods.value, flood].slice(-MAX_FLOODS)
}
