/**
 * Uploads files that were dropped on the page, once their audience or recipient is known.
 */

import { signal } from '@preact/signals'
import { isHiddenName } from '../../base/hidden-name.ts'
import { isLitter, withoutLeftBehind } from '../../base/left-behind.ts'
import type { AddedFile, Audience, DropEvent, SharedDrop, ShareError } from '../../node/api/api.ts'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { ApiError, callApi, streamEvents } from '../api/client.ts'
import { groupFolders, refreshFolders } from '../api/folders.ts'
import { shares, status } from '../api/live.ts'
import { upload } from '../api/upload.ts'
import { type Answer, ask, choose } from '../ui/ask.tsx'
import { type ErrorText, explainError, prefixErrorText, TranslatedError } from '../ui/attempt.ts'
import { navigate } from '../ui/routes.ts'
import { holdWork } from '../ui/unfinished-work.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { confirmReplacingSend, consumeRecipientScope, send, type TargetDevice } from './sending.ts'
import { addSkippedUploads } from './skipped-uploads.ts'

const MAX_ATTEMPTS = 3
const MAX_NAMED_FILES = 5

type TargetFolder = Pick<GroupFolder, 'id' | 'name' | 'isInbox'>

export type BrowserUploadStatus =
  | { state: 'uploading'; name: string; part: number; isPaused?: true }
  | ({ state: 'shared' } & SharedDrop)
  | {
      state: 'added'
      folder: string
      isInbox: boolean
      files: number
      hidden: number
      renamed: RenamedFile[]
    }
  | { state: 'failed'; text: ErrorText }

/** A file that was saved under another name, because its own was taken. */
interface RenamedFile {
  name: string
  savedAs: string
}

export interface DroppedFile {
  file: File
  path: string
}

/** Files that the browser has uploaded to the node, which stores them privately until `close` is called. */
interface BrowserUpload {
  id: string
  /** The node's paths of the top-level items. */
  items: string[]
  close(): void
}

export const browserUploadStatus = signal<BrowserUploadStatus | undefined>(undefined)

/** The batches of dropped files whose audience the user has not chosen yet, oldest first. */
export const pendingBrowserUploads = signal<ReadonlyArray<{ id: number; files: readonly DroppedFile[] }>>([])

/**
 * The group folder that is open, if this device can add to it. `audience` is a UI string that says who will
 * see the files.
 */
export const browserUploadTarget = signal<(TargetFolder & { audience: string }) | undefined>(undefined)

let lastId = 0
let queue: Promise<void> = Promise.resolve()
let uploads = new AbortController()

/**
 * Lists the dropped files. Must be called during the drop event, because the browser invalidates the items
 * afterwards.
 */
export async function listDroppedFiles(items: DataTransferItemList): Promise<DroppedFile[]> {
  // Only items dragged from a disk have an entry, which may be a folder.
  const dropped = [...items].flatMap(item => item.webkitGetAsEntry() ?? item.getAsFile() ?? [])
  const found = await Promise.all(
    dropped.map(item => (item instanceof File ? [{ file: item, path: item.name }] : filesIn(item)))
  )
  return found.flat()
}

export function promptForAudience(files: readonly DroppedFile[]): void {
  pendingBrowserUploads.value = [...pendingBrowserUploads.value, { id: ++lastId, files }]
}

/** @throws TranslatedError before the upload, if the node is known to refuse this audience */
export function shareDroppedFiles(files: readonly DroppedFile[], to: Audience): void {
  const downloads = `${status.value?.downloads}/`.replaceAll('\\', '/')
  const enclosing = shares.value.find(
    ({ path, reshared }) => !reshared && downloads.startsWith(`${path.replaceAll('\\', '/')}/`)
  )
  if (enclosing !== undefined && (to !== 'all' || enclosing.to !== 'all'))
    throw new TranslatedError(
      uiStrings.value.dropRefused[String(to) === String(enclosing.to) ? 'insideShare' : 'otherAudience']
    )

  enqueue(files, async ({ id, close }) => {
    const share = (ifNoWarnings: boolean): Promise<SharedDrop> =>
      callApi('POST /drops/:id/share', { params: { id }, body: { to, ifNoWarnings } })

    try {
      let shared = await share(true)
      if (shared.warnings !== undefined) {
        browserUploadStatus.value = undefined
        if (!(await askDespiteWarnings(shared.warnings))) return
        shared = await share(false)
      }
      browserUploadStatus.value = { state: 'shared', ...shared }
    } finally {
      close()
    }
  })
}

function askDespiteWarnings(warnings: readonly string[]): Promise<boolean> {
  const w = uiStrings.value
  return ask(
    `${w.ask.ruleHelp} ${warnings.map(each => `${w.remarkOf(each)}.`).join(' ')}`,
    w.received.release
  )
}

export function addDroppedFiles(files: readonly DroppedFile[], { id, name, isInbox }: TargetFolder): void {
  // Refuse dropped files that include a `.p2pignore`. It would be skipped as hidden, so the files that it
  // excludes would be shared.
  if (files.some(({ file }) => /^\.p2pignore/i.test(file.name)))
    return void showBrowserUploadErrorText(uiStrings.value.dropRefused.ignoreFile)

  runQueued(async signal => {
    // Each file is shared as it arrives, which may be before the key that identifies its data folder.
    const { leaving, leftBehind } = await withoutLeftBehind(files)
    const visible = leaving.filter(({ path }) => !path.split('/').some(isHiddenName))

    const answer = isInbox ? await askToReplace(id, visible) : undefined
    if (answer === 'cancel') return
    if (isInbox) addSkippedUploads(id, skippedItems(leaving, leftBehind))

    const replace = String(answer === 'action')
    const renamed: RenamedFile[] = []
    for (const [done, { file, path }] of visible.entries()) {
      try {
        const added = await uploadOne<AddedFile>(
          '/files',
          file,
          { groupFolder: id, path, replace, modified: String(Math.max(0, file.lastModified)) },
          signal
        )
        const savedAs = added.path.replace(/^.*[\\/]/s, '')
        if (savedAs.normalize() !== file.name.normalize()) renamed.push({ name: file.name, savedAs })
      } catch (error) {
        // The files before this one stay, even if the user has cancelled.
        const stopped = uiStrings.value.dropStopped(path, done, visible.length)
        if (signal.aborted && done === 0) return
        return showBrowserUploadErrorText(
          signal.aborted ? stopped : prefixErrorText(stopped, explainError(error))
        )
      }
    }
    browserUploadStatus.value = {
      state: 'added',
      folder: name,
      isInbox,
      renamed,
      files: visible.length,
      hidden: files.length - visible.length
    }
  })
}

/** Returns the outermost paths that are hidden or left behind, apart from litter. */
function skippedItems(
  leaving: readonly DroppedFile[],
  leftBehind: ReadonlyMap<string, string>
): ShareError[] {
  const rules = new Map(leftBehind)
  for (const { path } of leaving) {
    const names = path.split('/')
    const hidden = names.findIndex(isHiddenName)
    if (hidden >= 0) rules.set(names.slice(0, hidden + 1).join('/'), 'hidden')
  }

  return [...rules]
    .filter(([path]) => !isLitter(path))
    .map(([path, rule]) => ({ path, message: rule, reason: 'ignored', rule }))
}

/** Asks what to do with the files whose names were already handed in. Undefined if there are none. */
async function askToReplace(id: string, files: readonly DroppedFile[]): Promise<Answer | undefined> {
  await refreshFolders()
  const handIns = groupFolders.value.find(each => each.id === id)?.handIns ?? []
  const taken = new Set(handIns.map(({ path }) => path.normalize()))
  const paths = files.map(({ path }) => path).filter(path => taken.has(path.normalize()))
  if (paths.length === 0) return undefined

  const { inbox: w, f, files: countFiles } = uiStrings.value
  const text = w.exists(
    paths.length > MAX_NAMED_FILES ? countFiles(paths.length) : f.list(paths),
    paths.length
  )
  return await choose({ title: w.existsTitle, text, action: w.replace, alternative: w.keepBoth })
}

/** Resolves with false if the user has chosen to keep the running send instead. */
export async function sendDroppedFiles(
  files: readonly DroppedFile[],
  device?: TargetDevice
): Promise<boolean> {
  if (!(await confirmReplacingSend())) return false

  const to = device ?? consumeRecipientScope()
  enqueue(files, async ({ items, close }) => {
    browserUploadStatus.value = undefined
    navigate('myShares')
    void send(items, to).finally(close)
  })
  return true
}

export function stopUploads(): void {
  uploads.abort()
  uploads = new AbortController()
  browserUploadStatus.value = undefined
}

export function showBrowserUploadError(error: unknown): void {
  const w = uiStrings.value
  if (error instanceof ApiError && error.field === 'to')
    showBrowserUploadErrorText(w.dropRefused.otherAudience)
  else if (error instanceof ApiError && error.code === 'conflict' && error.reason !== 'switching-networks')
    showBrowserUploadErrorText(w.dropRefused.insideShare)
  else showBrowserUploadErrorText(prefixErrorText(w.dropFailed, explainError(error)))
}

export function showBrowserUploadErrorText(text: ErrorText): void {
  browserUploadStatus.value = { state: 'failed', text }
}

function enqueue(files: readonly DroppedFile[], use: (drop: BrowserUpload) => Promise<void>): void {
  runQueued(async signal => await use(await uploadAll(files, signal)))
}

function runQueued(work: (signal: AbortSignal) => Promise<void>): void {
  const { signal } = uploads
  const release = holdWork(uiStrings.value.work.upload)
  queue = queue
    .then(() => work(signal))
    .catch(error => (signal.aborted ? undefined : showBrowserUploadError(error)))
    .finally(release)
}

/** Uploads a text, without showing its progress. */
export function uploadText(text: string, name: string, signal: AbortSignal): Promise<BrowserUpload> {
  return uploadAll([{ file: new File([text], name), path: name }], signal).finally(() => {
    browserUploadStatus.value = undefined
  })
}

/** Uploads all the files or fails, because a missing file could be the `.p2pignore` for the others. */
async function uploadAll(files: readonly DroppedFile[], signal: AbortSignal): Promise<BrowserUpload> {
  let open: AbortController | undefined
  const close = (): void => open?.abort()
  const hold = async (resume?: string): Promise<string> => {
    const next = new AbortController()
    const events = streamEvents('POST /drops', { query: resume ? { resume } : {}, signal: next.signal })
    const { id }: DropEvent = (await events.next()).value.data
    // The node keeps the uploaded files while this event stream is open. If the stream breaks, the next
    // upload request reports the error.
    events.next().catch(error => next.signal.aborted || console.debug('the drop ended', error))
    close()
    open = next
    return id
  }
  for (let attempt = 1; ; attempt++)
    try {
      const id = await hold()
      const route = `/drops/${id}/files`
      const items = new Set<string>()
      for (const { file, path } of files)
        items.add((await uploadOne<{ item: string }>(route, file, { path }, signal, () => hold(id))).item)
      // Reopen the event stream, which may have broken without interrupting an upload.
      return { id: await hold(id), items: [...items], close }
    } catch (error) {
      close()
      // The node deletes the uploaded files when it restarts, or when the connection breaks between two
      // files.
      if (!(error instanceof ApiError && error.code === 'not-found') || attempt === MAX_ATTEMPTS) throw error
    }
}

async function uploadOne<Result>(
  route: string,
  file: File,
  query: Record<string, string>,
  signal: AbortSignal,
  beforeResuming?: () => Promise<unknown>
): Promise<Result> {
  signal.throwIfAborted()
  const onProgress = (part: number): void => {
    browserUploadStatus.value = { state: 'uploading', name: file.name, part }
  }
  const onInterrupted = (): void => {
    browserUploadStatus.value = { state: 'uploading', name: file.name, part: 0, isPaused: true }
  }
  onProgress(0)
  return await upload(route, file, query, { onProgress, onInterrupted, beforeResuming, signal })
}

async function filesIn(entry: FileSystemEntry): Promise<DroppedFile[]> {
  if (entry.isFile) {
    const file = await new Promise<File>((resolve, reject) =>
      (entry as FileSystemFileEntry).file(resolve, reject)
    )
    return [{ file, path: entry.fullPath.replace(/^\//, '') }]
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader()
  const found: DroppedFile[] = []
  for (;;) {
    // `readEntries` returns about 100 entries per call, and an empty array at the end.
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, reject)
    )
    if (batch.length === 0) return found
    for (const item of batch) found.push(...(await filesIn(item)))
  }
}
