/**
 * Collects the suggestions for a search that has found nothing: from what this node knows, and from the providers that it had to ask.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import {
  canSuggest,
  type EntryStore,
  nearEntries,
  type ParsedQuery,
  suggestionsFrom
} from '../../catalog/index.ts'
import type { SearchProgress } from '../../search/index.ts'
import type { TaggedEntry } from '../../wire/tags.ts'
import type { Viewer } from '../holdings/ports.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { sleep } from '../timing/timers.ts'
import type { LibraryLinks } from './ports.ts'
import type { CheckedSearch } from './search-request.ts'

/** The largest are asked. */
const MAX_PROVIDERS = 32
const WAIT_MS = 1_500
const MAX_RETRIES = 2

export interface SuggestionPorts {
  store: Pick<EntryStore, 'search'>
  /** Near matches among this node's shares. @param isUnannounced - only among those that `store` lacks */
  near?: ((viewer: Viewer, query: ParsedQuery, isUnannounced: boolean) => TaggedEntry[]) | undefined
  library: Pick<LibraryLinks, 'find'>
  /** @param id - a PeerId or a cid */
  isBlocked?: ((id: string) => boolean) | undefined
  clock: Clock
}

export interface EmptySearch {
  checked: CheckedSearch
  progress: SearchProgress
  publicOnly?: boolean | undefined
  accepts?: ((entry: TaggedEntry) => boolean) | undefined
}

export async function suggestionsFor(
  { checked: { query, options }, progress, publicOnly, accepts }: EmptySearch,
  { store, near, library, isBlocked, clock }: SuggestionPorts,
  { self, signal }: { self: PeerKey; signal: AbortSignal }
): Promise<string[]> {
  if (options.strategy !== 'auto' || !canSuggest(query)) return []
  using limit = timeLimit(clock, Math.min(WAIT_MS, options.timeoutMs), signal)
  const request = { text: options.wholeText, limit: 1, suggest: publicOnly ? 'public' : 'visible' } as const
  const ask = async (peer: PeerKey, retries = MAX_RETRIES): Promise<TaggedEntry[]> => {
    const answer = await library.find(peer, request, {
      signal: limit.signal,
      onSent: () => {},
      dialMs: WAIT_MS
    })
    if (answer.kind === 'found') return answer.near?.entries ?? []
    if (answer.kind !== 'busy' || retries === 0 || answer.retryMs > WAIT_MS / 2) return []
    await sleep(clock, answer.retryMs, { signal })
    return await ask(peer, retries - 1)
  }
  const answered = progress.coverage
    .all()
    .filter(({ answers, isReleased }) => answers > 0 && !isReleased)
    .sort((a, b) => Number(b.isRestricted) - Number(a.isRestricted) || b.files - a.files)
  const remote = Promise.all(
    [...new Set(answered.map(({ peer }) => peer))].slice(0, MAX_PROVIDERS).map(peer => ask(peer))
  )
  const local = [
    ...nearEntries(store, query, { provider: options.from, usesTags: true }, clock.now()),
    ...((options.from ?? self) === self ? (near?.(publicOnly ? 'account' : 'owner', query, true) ?? []) : [])
  ]
  const entries = [...local, ...(await remote).flat()]
  signal.throwIfAborted()
  const isWanted = (entry: TaggedEntry): boolean => !isBlocked?.(entry.cid) && accepts?.(entry) !== false
  return suggestionsFrom(query, entries.filter(isWanted), clock.now())
}
