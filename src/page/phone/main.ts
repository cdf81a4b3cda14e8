/**
 * The script of the upload page that the `receive` command serves. It shows a row for each chosen file, and
 * uploads one file at a time.
 */
import { isHiddenName } from '../../base/hidden-name.ts'
import { withoutLeftBehind } from '../../base/left-behind.ts'
import type { UploadStrings } from '../../node/api/upload-strings.ts'
import { type UploadResponse, upload } from './uploader.ts'

type Phase = 'active' | 'saved' | 'failed' | 'omitted'
type Rows = (row: HTMLElement) => void

interface Row {
  bar: HTMLProgressElement
  retry: HTMLButtonElement
  show(message: string, phase: Phase): void
}

const byId = <Found extends HTMLElement>(id: string): Found => document.getElementById(id) as Found
const picker = byId<HTMLInputElement>('picker')
const folderPicker = byId<HTMLInputElement>('folder-picker')
const choose = byId<HTMLButtonElement>('choose')
const chooseFolder = byId<HTMLButtonElement>('choose-folder')
const text = byId<HTMLTextAreaElement>('text')
const list = byId('uploads')
const summary = byId('summary')
const notice = byId('notice')
const retryAll = byId('retry-all')

const words: UploadStrings = JSON.parse(list.dataset.words as string)
const expiresAt = Date.now() + Number(list.dataset.remaining)
const graceMs = Number(list.dataset.grace)
const counts: Record<Phase, number> = { active: 0, saved: 0, failed: 0, omitted: 0 }
const retries = new Set<() => void>()
let isOffline = false
let queue = Promise.resolve()

choose.onclick = () => picker.click()
chooseFolder.onclick = () => folderPicker.click()
chooseFolder.hidden = !('webkitdirectory' in folderPicker)
picker.onchange = folderPicker.onchange = event => {
  const target = event.target as HTMLInputElement
  const files = Array.from(target.files ?? [])
  const rows = newRows()
  void addChosen(
    rows,
    files.map(file => ({ file, path: file.webkitRelativePath || file.name }))
  )
  if (target === folderPicker && files.length === 0) omit(rows, words.folder, words.emptyFolder)
  target.value = ''
}
text.form?.addEventListener('submit', event => {
  event.preventDefault()
  const sent = text.value
  addFile(newRows(), new Blob([sent]), 'text.txt', () => {
    if (text.value === sent) text.value = ''
  })
})
retryAll.onclick = () => {
  for (const retry of [...retries]) retry()
  summary.focus()
}
addEventListener('dragover', event => event.preventDefault())
addEventListener('drop', async event => {
  event.preventDefault()
  if (event.dataTransfer === null) return
  // The browser invalidates the dropped items after the first await.
  const items = Array.from(event.dataTransfer.items)
    .filter(item => item.kind === 'file')
    .map(item => [item.webkitGetAsEntry?.(), item.getAsFile()] as const)
  const dropped = event.dataTransfer.getData('text/plain')
  const rows = newRows()
  if (items.length === 0 && dropped) text.value += dropped
  else if (items.length === 0) omit(rows, words.item, words.unreadable)

  const chosen: Chosen[] = []
  for (const [entry, file] of items) {
    if (entry?.isDirectory) await collect(rows, entry, entry.name, chosen)
    else if (file) chosen.push({ file, path: file.name })
    else omit(rows, entry ? entry.name : words.item, words.unreadable)
  }
  await addChosen(rows, chosen)
})
addEventListener('beforeunload', event => {
  if (counts.active > 0) event.preventDefault()
})
document.addEventListener('visibilitychange', update)
if (expiresAt < Infinity) setInterval(update, 1000)

interface Chosen {
  file: File
  path: string
}

async function addChosen(rows: Rows, chosen: Chosen[]): Promise<void> {
  try {
    const { leaving, leftBehind } = await withoutLeftBehind(chosen)
    const hidden = new Set<string>()
    for (const { file, path } of leaving) {
      const parts = path.split('/')
      const at = parts.findIndex((part, i) => i > 0 && isHiddenName(part))
      if (at < 0) addFile(rows, file, path)
      else hidden.add(parts.slice(0, at + 1).join('/'))
    }

    for (const path of hidden) omit(rows, path, words.hidden)
    for (const path of leftBehind.keys()) omit(rows, path, words.system)
  } catch (error) {
    console.debug('a key cannot be read', error)
    omit(rows, words.item, words.unreadable)
  }
}

async function collect(rows: Rows, entry: FileSystemEntry, path: string, chosen: Chosen[]): Promise<void> {
  try {
    if (entry.isFile) {
      const file = await new Promise<File>((...ends) => (entry as FileSystemFileEntry).file(...ends))
      return void chosen.push({ file, path })
    }

    const reader = (entry as FileSystemDirectoryEntry).createReader()
    // Each `readEntries` call returns only some of the folder's entries.
    for (let isEmpty = true; ; isEmpty = false) {
      const entries = await new Promise<FileSystemEntry[]>((...ends) => reader.readEntries(...ends))
      if (entries.length === 0) return isEmpty ? omit(rows, path, words.emptyFolder) : undefined
      for (const inner of entries) {
        if (isHiddenName(inner.name)) omit(rows, `${path}/${inner.name}`, words.hidden)
        else await collect(rows, inner, `${path}/${inner.name}`, chosen)
      }
    }
  } catch (error) {
    console.debug(path, error)
    omit(rows, path, words.unreadable)
  }
}

// Returns a function that inserts one batch's file rows in order, above the rows of earlier batches.
function newRows(): Rows {
  const end = list.insertBefore(document.createComment(''), list.firstChild)
  return row => end.before(row)
}

function setText(element: HTMLElement, message: string): void {
  if (element.textContent !== message) element.textContent = message
}

function onOffline(is: boolean): void {
  isOffline = is
  update()
}

function update(): void {
  const { active, saved, failed, omitted } = counts
  const total = active + saved + failed
  setText(
    summary,
    [
      total > 0 && words.savedCount.replace('{n}', String(saved)).replace('{total}', String(total)),
      failed > 0 && words.failedCount.replace('{n}', String(failed)),
      omitted > 0 && words.omittedCount.replace('{n}', String(omitted))
    ]
      .filter(Boolean)
      .join(' ')
  )
  const isExpired = Date.now() >= expiresAt
  setText(notice, isExpired ? words.hasExpired : isOffline && active > 0 ? words.offline : '')
  choose.disabled = chooseFolder.disabled = isExpired
  retryAll.hidden = failed < 2 || isExpired
}

function addRow(rows: Rows, path: string): Row {
  const row = document.createElement('li')
  const add = <Tag extends keyof HTMLElementTagNameMap>(tag: Tag): HTMLElementTagNameMap[Tag] =>
    row.appendChild(document.createElement(tag))
  const [title, bar, state, retry] = [add('bdi'), add('progress'), add('span'), add('button')]
  title.textContent = path
  bar.setAttribute('aria-label', path)
  retry.textContent = words.retry
  retry.setAttribute('aria-label', `${words.retry}: ${path}`)
  rows(row)
  const show = (message: string, phase: Phase): void => {
    setText(state, message)
    if (state.className === phase) return
    if (state.className) counts[state.className as Phase]--
    state.className = phase
    counts[phase]++
    bar.hidden = phase !== 'active'
    retry.hidden = phase !== 'failed'
    update()
  }
  return { bar, retry, show }
}

function omit(rows: Rows, path: string, why: string): void {
  addRow(rows, path).show(why, 'omitted')
}

function addFile(rows: Rows, file: File | Blob, path: string, onSaved?: () => void): void {
  const { bar, retry, show } = addRow(rows, path)
  const onProgress = (fraction: number): void => {
    bar.value = fraction
    show(fraction === 1 ? words.saving : `${Math.floor(fraction * 100)} %`, 'active')
  }
  const start = (): void => {
    retries.delete(start)
    bar.value = 0
    show(words.waiting, 'active')
    queue = queue.then(async () => {
      const { name, duplicate, failure } = await upload(
        file,
        path,
        { expiresAt, graceMs, onOffline },
        onProgress
      ).catch((error): UploadResponse => {
        console.debug(path, error)
        return { failure: 'unreadable' }
      })
      if (failure === 'unreadable') return show(words.unreadable, 'omitted')
      if (name === undefined) {
        retries.add(start)
        return show(words[failure ?? 'broken'] ?? words.broken, 'failed')
      }
      const [same, renamed] = duplicate ? [words.there, words.thereAs] : [words.saved, words.savedAs]
      show(name === path ? `✓ ${same}` : `✓ ${renamed} ${name}`, 'saved')
      onSaved?.()
    })
  }
  retry.onclick = start
  start()
}
