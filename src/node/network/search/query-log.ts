/**
 * Writes one debug line for each query that this node sends or receives, and emits an event for each flooded
 * query that it receives. Neither contains the query's text.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { FindResponse, QueryHandling } from '../../../search/index.ts'
import type { LibraryMessage } from '../../../wire/library-message.ts'
import type { NodeEvent } from '../../api/api.ts'

/** Enough of an id to follow one query through the logs of several nodes. */
const ID_CHARACTERS = 4
/** The end of a PeerId stands in for an unknown nickname. All PeerIds begin alike. */
const PEER_CHARACTERS = 6

const DROP_TEXTS: Record<NonNullable<QueryHandling<PeerKey>['dropped']>, string> = {
  duplicate: 'duplicate',
  'carried-enough': 'duplicate, already forwarded too often',
  'not-neighbour': 'not a neighbour',
  malformed: 'malformed',
  'too-many-words': 'too many words',
  'over-rate': 'over the rate limit',
  'sweep-over-rate': 'over the rate limit for sweeps'
}

export interface QueryLogPorts {
  nicknameOf(peer: PeerKey): string | undefined
  debug: (line: string) => void
  emitTraffic?(event: NodeEvent): void
}

export class QueryLog {
  readonly #ports: QueryLogPorts

  constructor(ports: QueryLogPorts) {
    this.#ports = ports
  }

  onFloodedQuery(handling: QueryHandling<PeerKey>): void {
    const { id, from, ttl, sent, response, dropped } = handling
    const sender = from === undefined ? 'this node' : this.#nameOf(from)
    this.#ports.debug(
      `query ${id.slice(0, ID_CHARACTERS)} from ${sender}, ttl ${ttl}, ${outcomeOf(handling)}`
    )
    if (from === undefined) return

    this.#ports.emitTraffic?.({
      type: 'query:received',
      peerId: from,
      nickname: this.#ports.nicknameOf(from) ?? '',
      query: id.slice(0, ID_CHARACTERS),
      ttl,
      forwarded: sent,
      ...(typeof response === 'number' && { hits: response }),
      ...(dropped !== undefined && { dropped: DROP_TEXTS[dropped] })
    })
  }

  onDirectQueryReceived(from: PeerKey, response: LibraryMessage): void {
    const outcome = response.type === 'found' ? hitsText(response.entries.length) : response.type
    this.#ports.debug(`direct query from ${this.#nameOf(from)}, ${outcome}`)
  }

  onDirectQueryEnded(to: PeerKey, response: FindResponse, signal: AbortSignal): void {
    const failure = signal.aborted ? 'cancelled' : response.kind
    const outcome = response.kind === 'found' ? hitsText(response.entries.length) : failure
    this.#ports.debug(`direct query to ${this.#nameOf(to)}, ${outcome}`)
  }

  #nameOf(peer: PeerKey): string {
    return this.#ports.nicknameOf(peer) || peer.slice(-PEER_CHARACTERS)
  }
}

function outcomeOf({ from, ttl, dropped, response, sent }: QueryHandling<PeerKey>): string {
  if (dropped !== undefined) return `dropped: ${DROP_TEXTS[dropped]}`
  if (from === undefined) return `sent to ${sent}`

  const answer = typeof response === 'number' ? hitsText(response) : response
  return ttl === 1 ? `${answer}, ttl ran out` : `${answer}, forwarded to ${sent}`
}

function hitsText(count: number): string {
  return count === 1 ? '1 hit' : `${count} hits`
}
