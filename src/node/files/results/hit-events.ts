/**
 * The results of a search for pipes and scripts: each hit has its own row number, and folders are numbered
 * after the hits.
 */
import { baseNameOf } from '../../../base/hit-folders.ts'
import type { ParsedQuery } from '../../../catalog/index.ts'
import type { FolderResult, SearchDoneEvent } from '../../../search/index.ts'
import type { Hit, Provider, SearchEvent } from '../../api/api.ts'
import { MAX_LISTED_ROWS } from '../../api/limits.ts'
import type { SavedResultRow } from '../../network/node-ports.ts'
import { hitFolderRows } from '../../network/search/folder-rows.ts'
import type { Searches } from '../../network/search/searches.ts'
import { candidateFolders, type InspectedPage, isOnThisPage, locationKeyOf } from './candidate-folders.ts'
import type { CollectedPage, HitEvent } from './collected-page.ts'
import type { FolderInspector } from './folder-inspector.ts'
import { folderResults } from './folder-results.ts'

type NumberedRow = SavedResultRow & { row: number }

export interface FolderPorts {
  searches: Pick<Searches, 'skipRows'>
  places: Pick<FolderInspector, 'inspect'>
}

/** Yields the events unchanged, and records the numbers of the hits and their folders. */
export async function* withNumberedHits(
  events: AsyncIterable<SearchEvent>,
  page: CollectedPage,
  searches: FolderPorts['searches']
): AsyncGenerator<SearchEvent> {
  for await (const event of events) {
    if (event.type === 'done') recordFolders(hitFolderRows(page.hits), event, page, searches)
    else page.addNumbered(event)
    yield event
  }
}

/**
 * Like `withNumberedHits`, but adds `folders` to the last event, and first updates the hits that show a
 * copy's holder.
 */
export async function* withFolders(
  events: AsyncIterable<SearchEvent>,
  page: CollectedPage,
  query: ParsedQuery,
  ports: FolderPorts
): AsyncGenerator<SearchEvent> {
  for await (const event of events) {
    if (event.type === 'done') yield* endWithFolders(event, page, query, ports)
    else {
      page.addNumbered(event)
      yield event
    }
  }
}

async function* endWithFolders(
  done: SearchDoneEvent,
  page: CollectedPage,
  query: ParsedQuery,
  { searches, places }: FolderPorts
): AsyncGenerator<SearchEvent> {
  if ((page.hits.at(-1)?.row ?? 0) >= MAX_LISTED_ROWS)
    return yield { ...done, folders: [], ...page.cutHolders() }

  const located = page.locate().filter(isOnThisPage)
  const { folders, copies } = await places.inspect(candidateFolders(located, query), {
    ...page.inspectOptions(done),
    files: located.filter(({ hit }) => hit.providers.length > 1)
  })

  for (const hit of page.hits) {
    const update = withOwnerFirst(hit, copies)
    if (update === undefined) continue
    page.addNumbered(update)
    yield update
  }
  yield { ...done, folders: numberedFolders(folders, done, page, searches), ...page.cutHolders() }
}

/**
 * A row has the origin of its first confirmed provider. Returns an update if that one has a copy, and another
 * the original.
 */
function withOwnerFirst(hit: Hit, copies: InspectedPage['copies']): HitEvent | undefined {
  const isCopyAt = (provider: Provider): boolean | undefined =>
    copies.get(locationKeyOf({ hit, provider, path: provider.path ?? hit.path }))
  const [shown, ...others] = hit.providers.filter(({ confirmed }) => confirmed)
  const owner = others.find(
    each => isCopyAt(each) === false && baseNameOf(each.path ?? hit.path) === hit.name
  )
  if (shown === undefined || owner === undefined || !isCopyAt(shown)) return undefined

  return { ...hit, type: 'hit-updated', providers: [owner, ...hit.providers.filter(each => each !== owner)] }
}

function numberedFolders(
  folders: InspectedPage['folders'],
  done: SearchDoneEvent,
  page: CollectedPage,
  searches: FolderPorts['searches']
): FolderResult[] {
  const last = page.hits.at(-1)?.row ?? 0

  // Grouped results number only the folders that they show, so that a mistyped row number cannot download an
  // entire share.
  const numbered: NumberedRow[] = page.request.group ? [] : hitFolderRows(page.hits)
  const byTarget = new Map(numbered.map(({ cid, row }) => [cid, row]))
  const results = folderResults(folders).flatMap(result => {
    const { target, name, size = 0 } = result
    const known = result.row ?? byTarget.get(target)
    const row = known ?? last + numbered.length + 1
    if (known === undefined) numbered.push({ row, cid: target, name, size })
    return row > MAX_LISTED_ROWS ? [] : { ...result, row }
  })

  const shown = new Set(results.map(({ row }) => row))
  recordFolders(
    numbered.map(folder => ({ ...folder, isHidden: !shown.has(folder.row) })),
    done,
    page,
    searches
  )
  return results
}

function recordFolders(
  folders: readonly NumberedRow[],
  { next }: SearchDoneEvent,
  { list }: CollectedPage,
  searches: FolderPorts['searches']
): void {
  for (const folder of folders) list.set(folder.row, folder)
  if (next !== undefined) searches.skipRows(next, folders.length)
}
