/**
 * The results of a search for pipes and scripts: each hit has its own row number, and folders are numbered after the hits.
 */
import type { ParsedQuery } from '../../../catalog/index.ts'
import type { FolderResult, SearchDoneEvent } from '../../../search/index.ts'
import type { SearchEvent } from '../../api/api.ts'
import { MAX_LISTED_ROWS } from '../../api/limits.ts'
import type { SavedResultRow } from '../../network/node-ports.ts'
import { hitFolderRows } from '../../network/search/folder-rows.ts'
import type { Searches } from '../../network/search/searches.ts'
import { candidateFolders, isOnThisPage } from './candidate-folders.ts'
import type { CollectedPage } from './collected-page.ts'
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

/** Like `withNumberedHits`, but adds `folders` to the last event. */
export async function* withFolders(
  events: AsyncIterable<SearchEvent>,
  page: CollectedPage,
  query: ParsedQuery,
  ports: FolderPorts
): AsyncGenerator<SearchEvent> {
  for await (const event of events) {
    if (event.type !== 'done') page.addNumbered(event)
    yield event.type === 'done'
      ? { ...event, folders: await numberedFolders(event, page, query, ports), ...page.cutHolders() }
      : event
  }
}

async function numberedFolders(
  done: SearchDoneEvent,
  page: CollectedPage,
  query: ParsedQuery,
  { searches, places }: FolderPorts
): Promise<FolderResult[]> {
  const last = page.hits.at(-1)?.row ?? 0
  if (last >= MAX_LISTED_ROWS) return []

  const candidates = candidateFolders(page.locate().filter(isOnThisPage), query)
  const { folders } = await places.inspect(candidates, page.inspectOptions(done))

  // Grouped results number only the folders that they show, so that a mistyped row number cannot download an entire share.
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
