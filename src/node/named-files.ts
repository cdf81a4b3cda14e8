/**
 * Finds files by their name, for people who type one in place of a cid.
 */
import { parseFolderTarget } from '../base/hit-folders.ts'
import { formatLink } from '../content/index.ts'
import { containsCode, isCode } from '../send/index.ts'
import type { GuestApi, Hit } from './api/api.ts'
import { MAX_SEARCH_LIMIT } from './api/limits.ts'
import type { NamedFile } from './api/search-shapes.ts'
import { confirmedFirst } from './search/hit-order.ts'
import { UNLISTED } from './search/listed-rows.ts'

const SEARCH_MS = 10_000
/** Also a damaged one, which may contain a key and must never be sent to peers as a query. */
const CID_OR_LINK = /p2pe?(:|%3a)|:\/\/|\/ipfs\/|baf[a-z2-7]{20}|Qm\w{20}|^\W*(baf[ky]|Qm)\w*\W*$/i
/** The most selective words of a name are enough, and a query has room for only a few. */
const MAX_WORDS = 6

/** False for a row, a cid, a link, a code and `PEER/PATH`. */
export function isFileName(text: string): boolean {
  if (/^[\d\s,-]*$/.test(text) || CID_OR_LINK.test(text) || containsCode(text)) return false
  if (parseFolderTarget(text) !== undefined) return false
  if (/\.[a-z\d]{1,8}$/i.test(text)) return true
  // Three words may be a code whose number is damaged.
  return !isCode(text) && (text.match(/\p{L}+/gu) ?? []).length < 3
}

/**
 * The different files that have a name, or whose path ends in it; reachable ones first. Case matters only when a name
 * matches exactly. The rows of the last search stay as they are.
 */
export async function filesNamed(
  node: Pick<GuestApi, 'search' | 'entriesOf'>,
  name: string,
  signal: AbortSignal
): Promise<NamedFile[]> {
  if (CID_OR_LINK.test(name) || containsCode(name)) return []
  const words = name.match(/[\p{L}\p{M}\p{N}]+/gu) ?? []
  const text = words
    .toSorted((a, b) => b.length - a.length)
    .slice(0, MAX_WORDS)
    .join(' ')
  if (text === '') return []
  const hits = new Map<string, Hit>()
  const request = { text, limit: MAX_SEARCH_LIMIT, timeoutMs: SEARCH_MS }
  for await (const event of node.search(request, { signal, terminal: UNLISTED }))
    if (event.type !== 'done') hits.set(event.cid, event)
  const ending = `/${name.replaceAll('\\', '/').replace(/^\.\/|\/$/g, '')}`
  const matching = (fold: (text: string) => string): Hit[] =>
    confirmedFirst(hits.values())
      .filter(({ providers }) => providers.some(({ denied }) => !denied))
      .flatMap(hit => {
        const entry = [hit, ...node.entriesOf(hit.cid)].find(({ path }) =>
          fold(`/${path}`).endsWith(fold(ending))
        )
        return entry === undefined ? [] : { ...hit, name: entry.name, path: entry.path }
      })
  const exact = matching(text => text.normalize())
  return (exact.length > 0 ? exact : matching(text => text.normalize().toLowerCase())).map(
    ({ cid, name, path, size, providers, restricted }) => {
      const link = formatLink({ cid, name, ...(restricted && { restricted }), addresses: [] })
      return { cid, name, path, size, providers, link }
    }
  )
}
