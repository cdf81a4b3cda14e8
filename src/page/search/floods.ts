/**
 * The flood searches made while the web interface was open, with their traces. Keep this module small: the
 * search views load it too.
 */
import { signal } from '@preact/signals'
import type { Hit, SearchEvent, Visit } from '../../node/api/api.ts'

export interface Flood {
  /** The time at which the trace arrived, in ms since the epoch. */
  at: number
  text: string
  ttl: number
  visits: readonly Visit[]
  /** The number of nodes that responded, including nodes missing from the trace. */
  nodes: number
  /** The number of messages sent across the network: queries, responses and reports. */
  messages: number
  /** The nicknames of the providers with hits, by peer id. */
  names: ReadonlyMap<string, string>
}

/** The maximum number of hops that a query can travel. */
export const MAX_TTL = 7
const MAX_FLOODS = 20

/**
 * Whether the user has opened the map. Searches are traced only from then on, because a trace costs as much
 * as its flood.
 */
export const wasMapOpened = signal(false)

export const floods = signal<readonly Flood[]>([])

/** Records a finished search. Does nothing if its trace shows no other node. */
export function recordFlood(
  { text, ttl }: Pick<Flood, 'text' | 'ttl'>,
  hits: Iterable<Hit>,
  { stages }: Extract<SearchEvent, { type: 'done' }>
): void {
  const {
    visits: reported = [],
    nodes = 0,
    messages = 0
  } = stages.find(({ stage }) => stage === 'flood') ?? {}
  // Hop counts are self-reported by the peers, so implausible ones are dropped.
  const visits = reported.filter(({ hops }) => hops >= 1 && hops <= ttl)
  if (visits.length === 0) return
  const names = new Map<string, string>()
  for (const { providers } of hits) for (const { peerId, nickname } of providers) names.set(peerId, nickname)
  const flood = { at: Date.now(), text, ttl, visits, nodes, messages, names }
  floods.value = [...floods.value, flood].slice(-MAX_FLOODS)
}
