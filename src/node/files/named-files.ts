/**
 * Finds files by name, for users who type a name instead of a cid.
 */

import { formatBytes } from '../../base/format-bytes.ts'
import { withoutTextFilter } from '../../catalog/index.ts'
import { formatLink } from '../../content/index.ts'
import { parseQueryOrTarget, parseTarget } from '../../typed/parse-target.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { Entry } from '../../wire/entry.ts'
import type { AskOptions, Gap, GuestApi, Hit, ResultRow, SearchQuery } from '../api/api.ts'
import { badInputError, matchingFolderLines, type NameSearch, NodeError } from '../api/errors.ts'
import { MAX_SEARCH_LIMIT } from '../api/limits.ts'
import type { NamedFile } from '../api/search-shapes.ts'
import { sortConfirmedFirst } from '../network/search/hit-order.ts'
import { HIDDEN_LIST_TERMINAL_ID } from '../network/search/listed-rows.ts'
import { pathKey } from './downloaded-files/downloaded-file-index.ts'

const SEARCH_MS = 10_000
const FOLDER_SEARCH_MS = 3_000
/**
 * The maximum number of words in the query. The most selective words of a name suffice, and queries are
 * limited in size.
 */
const MAX_WORDS = 6
const MAX_LISTED = 10
/**
 * The maximum number of result pages, of SEARCH_MS each, after which a name counts as too common to look up.
 */
const MAX_PAGES = 3

export interface FileNameMatches {
  files: NamedFile[]
  /** The reasons why the search may have missed files. */
  gaps: Gap[]
  /** Whether the search also matched entries that contain the name's words but do not have that name. */
  hasOthers?: boolean
  /**
   * Whether a subfolder of a differently named share has the name. Subfolders have no entries, so `files`
   * omits them.
   */
  hasSubfolders?: boolean
}

/**
 * Finds the distinct files that have the given name or whose path ends in it, reachable files first. Matching
 * ignores case unless there is an exact match. The numbered result rows of the last search are left
 * unchanged.
 */
export async function findFilesByName(
  node: Pick<GuestApi, 'search' | 'entriesOf'>,
  name: string,
  signal: AbortSignal,
  isWanted: (hit: Hit) => boolean = () => true
): Promise<FileNameMatches> {
  if (withoutTextFilter(name) !== name)
    throw badInputError(
      'target',
      'the text: filter cannot select a download; run p2pnode search with these words, then: p2pnode get ROW'
    )

  const text = ['words', 'row', 'rows'].includes(parseTarget(name).kind) ? queryFor(name) : ''
  if (text === '') return { files: [], gaps: [] }
  const ending = `/${name.replaceAll('\\', '/').replace(/^\.\/|\/$/g, '')}`
  const foldedEnding = pathKey(ending)
  let hasOthers = false
  let hasSubfolders = false
  const accepts = ({ path }: Entry): boolean => {
    const foldedPath = pathKey(`/${path}`)
    const isNamed = foldedPath.endsWith(foldedEnding)
    hasSubfolders ||= foldedPath.indexOf(`${foldedEnding}/`) > 0
    hasOthers ||= !isNamed
    return isNamed
  }
  const hits = new Map<string, Hit>()
  let gaps: Gap[] = []
  let request: SearchQuery | undefined = { text, limit: MAX_SEARCH_LIMIT, timeoutMs: SEARCH_MS }
  for (let page = 0; request !== undefined && page < MAX_PAGES; page++)
    for await (const event of node.search(request, { signal, terminal: HIDDEN_LIST_TERMINAL_ID, accepts })) {
      if (event.type === 'done') {
        gaps = event.gaps
        request = event.next !== undefined && hasMore(gaps) ? { after: event.next } : undefined
      } else if (isWanted(event)) hits.set(event.cid, event)
    }
  const matching = (fold: (text: string) => string): Hit[] =>
    sortConfirmedFirst(hits.values())
      .filter(({ providers }) => providers.some(({ denied }) => !denied))
      .flatMap(hit => {
        const entry = [hit, ...node.entriesOf(hit.cid)].find(({ path }) =>
          fold(`/${path}`).endsWith(fold(ending))
        )
        return entry === undefined ? [] : { ...hit, name: entry.name, path: entry.path }
      })
  const exact = matching(text => text.normalize())
  const files = (exact.length > 0 ? exact : matching(pathKey)).map(
    ({ cid, name, path, size, providers, restricted }) => {
      const link = formatLink({ cid, name, ...(restricted && { restricted }), addresses: [] })
      return { cid, name, path, size, providers, link }
    }
  )
  return { files, gaps, hasOthers, hasSubfolders }
}

/**
 * Returns the folders that a search for the name shows as single results. The numbered result rows of the
 * last search are left unchanged.
 */
export async function foldersMatching(
  search: GuestApi['search'],
  name: string,
  options: AskOptions
): Promise<ResultRow[]> {
  const request = { text: queryFor(name), rows: true, timeoutMs: FOLDER_SEARCH_MS }
  const events = await Array.fromAsync(search(request, { ...options, terminal: HIDDEN_LIST_TERMINAL_ID }))
  return events.at(-1)?.rows?.filter(({ kind, showsMatches }) => kind !== 'file' && !showsMatches) ?? []
}

export function hasMore(gaps: readonly Gap[]): boolean {
  return gaps.some(({ reason }) => reason === 'more')
}

/**
 * Builds the query for a name. Without its extension or slashes, a name may resemble a secret, which a search
 * rejects, so such words are lowercased or dropped.
 */
function queryFor(name: string): string {
  const isRefused = (query: string): boolean => ['code', 'fragment'].includes(parseQueryOrTarget(query).kind)
  const words = (name.match(/[\p{L}\p{M}\p{N}]+/gu) ?? [])
    .toSorted((a, b) => b.length - a.length)
    .slice(0, MAX_WORDS)
    .map(word => (isRefused(word) ? word.toLowerCase() : word))
  while (isRefused(words.join(' '))) words.pop()
  return words.join(' ')
}

/**
 * Returns the only file with the name.
 * @param folders - the folders to suggest if no file matches
 * @throws NodeError `bad-input` if no file matches, or several may match
 */
export function requireSingleFile(
  name: string,
  { files, gaps, hasSubfolders }: FileNameMatches,
  what: 'file' | 'folder',
  folders: readonly ResultRow[] = []
): NamedFile {
  const [first, second] = files
  if (hasMore(gaps) && second === undefined)
    throw badInputError(
      'target',
      `the search for ${name} did not finish; use a longer path, or pick a row from: p2pnode search WORDS`,
      'ambiguous-name'
    )
  if (first === undefined) {
    const search: NameSearch = {
      isComplete: gaps.length === 0,
      folders: folders.slice(0, MAX_LISTED).map(({ holders: [holder], path, size }) => ({
        target: `${holder && peerName(holder)}/${path}`,
        size
      })),
      moreFolders: Math.max(0, folders.length - MAX_LISTED)
    }

    const where = search.isComplete ? '' : ', but not every node could be searched'
    const lines = [`no ${what} named ${name} was found${where}; try: p2pnode search WORDS`]
    if (folders.length > 0) lines.push('these folders match:', ...matchingFolderLines(search))
    throw new NodeError({
      code: 'bad-input',
      field: 'target',
      message: lines.join('\n'),
      reason: 'unknown-name',
      search
    })
  }
  if (files.length === 1) return first
  const choices = files.slice(0, MAX_LISTED).map(({ cid, path, size, providers }) => {
    const owners = providers.slice(0, 3).map(each => (each.how === 'own' ? 'this node' : peerName(each)))
    return `\n  ${cid}  ${formatBytes(size)}  ${path}  ${owners.join(', ')}`
  })
  if (files.length > MAX_LISTED) choices.push(`\n  and ${files.length - MAX_LISTED} more`)
  if (hasSubfolders) choices.push('\nsubfolders also have this name; to see them, run: p2pnode search WORDS')
  const message = `${hasMore(gaps) ? 'at least ' : ''}${files.length} different ${what}s are named ${name}; choose one ${what === 'file' ? 'by its cid or ' : ''}as PEER/PATH:`
  throw badInputError('target', message + choices.join(''), 'ambiguous-name')
}
