/**
 * Actions that download the listed files and folders to the node, or save them to the device that runs the
 * browser.
 */

import { MAX_BATCH_ITEMS } from '../../base/batch-limit.ts'
import { folderOf } from '../../base/hit-folders.ts'
import type { Selection } from '../../node/api/listing-shapes.ts'
import { ApiError, absoluteUrl, callApi, requestPreviewUrl } from '../api/client.ts'
import { downloadAll, status } from '../api/live.ts'
import { type FileListRow, isPeerLocation, needsDownloadConfirmation, totalsOf } from '../files/rows.ts'
import { startUpdate } from '../transfers/updates.tsx'
import { ask } from '../ui/ask.tsx'
import { explainError, prefixErrorText, TranslatedError } from '../ui/attempt.ts'
import { mentionResharing } from '../ui/reshare-notice.tsx'
import { showToast, showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { withSavedState } from './saved-rows.ts'

/** The timeout for fetching a folder's file count and size if the search result lacks them, in ms. */
const COUNT_TIMEOUT_MS = 3_000

/**
 * Queues downloads or updates of the rows' files and folders, and reports the outcome. One failure does not
 * stop the others.
 * @returns whether all were queued
 */
export async function queueDownloads(wanted: readonly FileListRow[]): Promise<boolean> {
  const w = uiStrings.value
  if (status.value?.group?.isRemoved) {
    showWarningToast(explainError(new ApiError('forbidden', '', undefined, 'removed-from-group')))
    return false
  }

  const rows = await Promise.all(
    wanted
      .filter(({ target }) => target !== null)
      .map(withSavedState)
      .map(withTotals)
  )
  const unsaved = rows.filter(({ update }) => update === undefined)
  if (needsDownloadConfirmation(unsaved) && !(await confirmLargeDownload(unsaved))) return false

  if (rows.length > 1) showToast(w.list.queuing(namesOf(rows)))
  const failed = unsaved.length > 0 ? await queue(unsaved) : []
  for (const { name, update } of rows) {
    if (update !== undefined) await startUpdate(update).catch(error => failed.push({ name, error }))
  }

  if (failed[0] === undefined) showToast(w.browse.queued(namesOf(rows)))
  else showWarningToast(prefixErrorText(w.list.notQueued(namesOf(failed)), explainError(failed[0].error)))
  if (failed.length === 0 && rows.some(({ restricted }) => !restricted))
    void mentionResharing(`${w.browse.queued(namesOf(rows))}.`)
  return failed.length === 0
}

/**
 * Queues the rows' downloads as one batch; the node merges the files of one folder into one download.
 * @returns the rows that were not queued
 */
async function queue(rows: readonly FileListRow[]): Promise<Array<{ name: string; error: unknown }>> {
  try {
    if (rows.length > MAX_BATCH_ITEMS)
      throw new TranslatedError(uiStrings.value.list.tooMany(MAX_BATCH_ITEMS))
    const { results } = await downloadAll(
      rows.map(({ target, path, place }) => ({
        target: target as string,
        inPlace: true,
        listedAt: path,
        ...(isPeerLocation(place) && { listedBy: place })
      }))
    )
    return rows.flatMap(({ name }, i) => {
      const error = results[i]?.error
      return error ? { name, error: new ApiError(error.code, error.message, error.field, error.reason) } : []
    })
  } catch (error) {
    return rows.map(({ name }) => ({ name, error }))
  }
}

function confirmLargeDownload(rows: readonly FileListRow[]): Promise<boolean> {
  const w = uiStrings.value
  const { files, size, isUncounted } = totalsOf(rows)
  return ask(
    `${w.sure(w.getNamed(namesOf(rows)))} ${isUncounted ? w.list.unknownSize : w.list.large(files, w.f.bytes(size))}`,
    w.get
  )
}

function namesOf(rows: readonly { name: string }[]): string {
  return uiStrings.value.items(rows.map(({ name }) => name))
}

async function withTotals(row: FileListRow): Promise<FileListRow> {
  if (!row.isUncounted) return row
  const query = { place: row.place, path: row.path, limit: 1 }
  const listing = await callApi('GET /listing', {
    query,
    signal: AbortSignal.timeout(COUNT_TIMEOUT_MS)
  }).catch(error => console.debug('the folder could not be counted', error))
  return listing?.files ? { ...row, files: listing.files, size: listing.size, isUncounted: false } : row
}

/**
 * Saves the rows' files and folders to the browser's device, as one ZIP per location. A single file is saved
 * directly.
 */
export async function saveRowsToDevice(rows: readonly FileListRow[]): Promise<void> {
  const byPlace = Map.groupBy(rows, row => row.place)
  for (const [place, group] of byPlace) {
    const [first] = group as [FileListRow]
    if (group.length === 1 && !first.isFolder && first.target !== null) {
      save(await requestPreviewUrl(first.target), first.name)
      continue
    }
    let path = folderOf(first.path)
    while (path !== '' && !group.every(row => row.path.startsWith(`${path}/`))) path = folderOf(path)
    await saveZip({ place, path, names: group.map(row => row.path.slice(path === '' ? 0 : path.length + 1)) })
  }
  if (byPlace.size > 1) showToast(uiStrings.value.list.savingSeveral(byPlace.size))
}

export async function saveZip(body: Selection): Promise<void> {
  const name = (body.names?.length === 1 ? body.names[0] : body.path)?.split('/').at(-1) || 'files'
  save(absoluteUrl((await callApi('POST /archives', { body })).path), `${name}.zip`)
  const { browse } = uiStrings.value
  showToast(isPeerLocation(body.place) ? `${browse.savingZip} ${browse.zipNeedsPeer}` : browse.savingZip)
}

/**
 * Saves a URL through a download link, which unlike a navigation leaves the web interface's event streams
 * open.
 * @param name - the file name if the response has none, e.g. on failure
 */
function save(href: string, name: string): void {
  Object.assign(document.createElement('a'), { href, download: name }).click()
}
