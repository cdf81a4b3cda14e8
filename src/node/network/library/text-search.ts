/**
 * Searches the text of several shares, one bounded step at a time. Every share's phrase matches come before
 * any other match.
 *
 * A cursor has the form `ROUND:SHARE:POSITION`, and names only a share and a document that its requester may
 * see.
 */
import { matches, type ParsedQuery } from '../../../catalog/index.ts'
import type { TaggedEntry } from '../../../wire/tags.ts'
import type { CollectionText, TextRange, TextSummary } from './text-ports.ts'

/** A cursor is remote input. */
const POSITION = /^\d{1,13}$/

export interface TextShare {
  id: string
  text: CollectionText
}

export interface TextStep<Share> {
  /** The share that has the entries. */
  share?: Share
  entries: TaggedEntry[]
  cursor?: string
}

/**
 * @param shares - the shares that the requester may search, in a stable order
 * @throws if an index cannot be read
 */
export function searchText<Share extends TextShare>(
  shares: readonly Share[],
  { inside, ...byName }: ParsedQuery,
  { limit, cursor = '' }: { limit: number; cursor?: string | undefined }
): TextStep<Share> {
  const rounds: Array<TextRange['round']> = ['phrase', 'rest']
  const stages = rounds.flatMap(round =>
    shares.map(share => ({ round, share, key: `${round}:${share.id}:` }))
  )
  const found = stages.findIndex(({ key }) => cursor.startsWith(key))
  const [stage, next] = stages.slice(Math.max(0, found))
  if (stage === undefined || inside === undefined) return { entries: [] }

  const { round, share, key } = stage
  let after = found < 0 ? '' : cursor.slice(key.length)
  const step = share.text.search(inside, { round, after: POSITION.test(after) ? Number(after) : undefined })

  const entries: TaggedEntry[] = []
  for (const match of step.matches) {
    if (entries.length >= limit) return { share, entries, cursor: key + after }

    const entry = match.entries.find(each => matches(byName, each))
    const passage = entry && match.passage()
    if (entry && passage) entries.push({ ...entry, passage })
    after = String(match.position)
  }

  if (!step.isLast) return { share, entries, cursor: key + after }
  return { share, entries, ...(next && { cursor: next.key }) }
}

export function totalOf(summaries: readonly TextSummary[]): TextSummary {
  const total = { documents: 0, unread: 0, isScanning: false }
  for (const { documents, unread, isScanning } of summaries) {
    total.documents += documents
    total.unread += unread
    total.isScanning ||= isScanning
  }
  return total
}
