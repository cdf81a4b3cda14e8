/**
 * The script of the upload page. It sends one file at a time, and continues after any interruption.
 * It uses XMLHttpRequest, because fetch reports no upload progress.
 */
export const UPLOAD_SCRIPT = `
const [picker, choose, folderPicker, chooseFolder, text, list, summary, notice, retryAll] =
  ['picker', 'choose', 'folder-picker', 'choose-folder', 'text', 'uploads', 'summary', 'notice', 'retry-all']
    .map(id => document.getElementById(id))
const words = JSON.parse(list.dataset.words)
const expiresAt = Date.now() + Number(list.dataset.remaining)
const graceMs = Number(list.dataset.grace)
const STALLED_MS = 20000
const MAX_PAUSE_MS = 4000
// Attempts in a row that reach the computer, and yet add nothing.
const MAX_FUTILE = 5
const SLICE_BYTES = 4 * 1024 * 1024
const counts = { active: 0, saved: 0, failed: 0, omitted: 0 }
const retries = new Set()
let queue = Promise.resolve()
let isOffline = false
let wake = () => {}

choose.onclick = () => picker.click()
chooseFolder.onclick = () => folderPicker.click()
chooseFolder.hidden = !('webkitdirectory' in folderPicker)
picker.onchange = folderPicker.onchange = ({ target }) => {
  const rows = newRows()
  const hidden = new Set()
  for (const file of target.files) {
    const parts = (file.webkitRelativePath || file.name).split('/')
    const at = parts.findIndex((part, i) => i > 0 && part.startsWith('.'))
    if (at < 0) addFile(rows, file, parts.join('/'))
    else hidden.add(parts.slice(0, at + 1).join('/'))
  }
  for (const path of hidden) omit(rows, path, words.hidden)
  if (target === folderPicker && target.files.length === 0) omit(rows, words.folder, words.emptyFolder)
  target.value = ''
}
text.form.onsubmit = event => {
  event.preventDefault()
  const sent = text.value
  addFile(newRows(), new Blob([sent]), 'text.txt', () => { if (text.value === sent) text.value = '' })
}
retryAll.onclick = () => {
  for (const retry of [...retries]) retry()
  summary.focus()
}
addEventListener('dragover', event => event.preventDefault())
addEventListener('drop', async event => {
  event.preventDefault()
  // The items are gone after the first await.
  const items = Array.from(event.dataTransfer.items).filter(item => item.kind === 'file')
    .map(item => [item.webkitGetAsEntry && item.webkitGetAsEntry(), item.getAsFile()])
  const dropped = event.dataTransfer.getData('text/plain')
  const rows = newRows()
  if (items.length === 0 && dropped) text.value += dropped
  else if (items.length === 0) omit(rows, words.item, words.unreadable)
  for (const [entry, file] of items) {
    if (entry && entry.isDirectory) await addEntry(rows, entry, entry.name)
    else if (file) addFile(rows, file, file.name)
    else omit(rows, entry ? entry.name : words.item, words.unreadable)
  }
})
addEventListener('beforeunload', event => { if (counts.active > 0) event.preventDefault() })
addEventListener('online', () => wake())
document.addEventListener('visibilitychange', () => { wake(); update() })
if (expiresAt < Infinity) setInterval(update, 1000)

async function addEntry(rows, entry, path) {
  try {
    if (entry.isFile) return addFile(rows, await new Promise((...ends) => entry.file(...ends)), path)
    const reader = entry.createReader()
    // Each call returns only some of the entries.
    for (let isEmpty = true; ; isEmpty = false) {
      const entries = await new Promise((...ends) => reader.readEntries(...ends))
      if (entries.length === 0) return isEmpty && omit(rows, path, words.emptyFolder)
      for (const inner of entries) {
        if (inner.name.startsWith('.')) omit(rows, path + '/' + inner.name, words.hidden)
        else await addEntry(rows, inner, path + '/' + inner.name)
      }
    }
  } catch (error) {
    console.debug(path, error)
    omit(rows, path, words.unreadable)
  }
}

// Returns a function that adds rows in order, above the earlier ones.
function newRows() {
  const end = list.insertBefore(document.createComment(''), list.firstChild)
  return row => end.before(row)
}

function setText(element, message) {
  if (element.textContent !== message) element.textContent = message
}

function update() {
  const { active, saved, failed, omitted } = counts
  const total = active + saved + failed
  setText(summary, [
    total > 0 && words.savedCount.replace('{n}', saved).replace('{total}', total),
    failed > 0 && words.failedCount.replace('{n}', failed),
    omitted > 0 && words.omittedCount.replace('{n}', omitted)
  ].filter(Boolean).join(' '))
  const isExpired = Date.now() >= expiresAt
  setText(notice, isExpired ? words.hasExpired : isOffline && active > 0 ? words.offline : '')
  choose.disabled = chooseFolder.disabled = isExpired
  retryAll.hidden = failed < 2 || isExpired
}

function addRow(rows, path) {
  const row = document.createElement('li')
  const [title, bar, state, retry] = ['bdi', 'progress', 'span', 'button'].map(tag => row.appendChild(document.createElement(tag)))
  title.textContent = path
  bar.setAttribute('aria-label', path)
  retry.textContent = words.retry
  retry.setAttribute('aria-label', words.retry + ': ' + path)
  rows(row)
  const show = (message, phase) => {
    setText(state, message)
    if (state.className === phase) return
    if (state.className) counts[state.className]--
    counts[state.className = phase]++
    bar.hidden = phase !== 'active'
    retry.hidden = phase !== 'failed'
    update()
  }
  return { bar, retry, show }
}

function omit(rows, path, why) {
  addRow(rows, path).show(why, 'omitted')
}

function addFile(rows, file, path, onSaved) {
  const { bar, retry, show } = addRow(rows, path)
  const onProgress = fraction => {
    bar.value = fraction
    show(fraction === 1 ? words.saving : Math.floor(fraction * 100) + ' %', 'active')
  }
  const start = () => {
    retries.delete(start)
    bar.value = 0
    show(words.waiting, 'active')
    queue = queue.then(async () => {
      const { name, duplicate, failure } = await upload(file, path, onProgress).catch(error => {
        console.debug(path, error)
        return { failure: 'unreadable' }
      })
      if (failure === 'unreadable') return show(words.unreadable, 'omitted')
      if (name === undefined) {
        retries.add(start)
        return show(words[failure] || words.broken, 'failed')
      }
      const [same, renamed] = duplicate ? [words.there, words.thereAs] : [words.saved, words.savedAs]
      show('✓ ' + (name === path ? same : renamed + ' ' + name), 'saved')
      if (onSaved) onSaved()
    })
  }
  retry.onclick = start
  start()
}

// Rejects when the file cannot be read.
async function upload(file, path, onProgress) {
  if (Date.now() >= expiresAt) return { failure: 'expired' }
  const { size, lastModified } = file
  const cut = path.lastIndexOf('/')
  const about = { name: path.slice(cut + 1), folder: path.slice(0, Math.max(0, cut)), size }
  if (lastModified > 0) about.modified = lastModified
  const url = location.pathname + '/uploads/' + crypto.getRandomValues(new Uint32Array(4)).join('-')
  let place = await earlierPlace(file, about)
  for (let futile = 0; futile < MAX_FUTILE; ) {
    const { offset } = place
    // A request fails in the same way for an unreadable file as for a lost connection.
    await new Response(size > 0 ? file.slice(offset, offset + 1) : file).arrayBuffer()
    const sent = await request('PUT', url + '?' + new URLSearchParams({ ...about, ...place }),
      offset > 0 ? file.slice(offset) : file, loaded => onProgress(size > 0 ? (offset + loaded) / size : 1))
    // A browser may also drop a response that arrives while it is still sending.
    const { state, wasOffline } = sent ? { state: sent } : await untilAnswered(url)
    if (state.offset === undefined && state.failure !== 'broken' && state.failure !== 'busy') return state
    place = { offset: state.offset || 0 }
    if (place.offset > offset) futile = 0
    else if (state.failure === 'busy') await pause(MAX_PAUSE_MS)
    else if (!wasOffline) await pause(500 * futile++)
  }
  return { failure: 'broken' }
}

// Where to start: after a reload, the computer may have the first part of this file.
async function earlierPlace(file, about) {
  const url = location.pathname + '/paused?' + new URLSearchParams(about)
  const { id, offset, checksum } = file.size > SLICE_BYTES ? (await untilAnswered(url)).state : {}
  return offset > 0 && checksum === await crc32(file.slice(0, offset)) ? { from: id, offset } : { offset: 0 }
}

async function crc32(blob) {
  const table = Int32Array.from({ length: 256 }, (_, n) => {
    for (let bit = 0; bit < 8; bit++) n = n & 1 ? 0xedb88320 ^ (n >>> 1) : n >>> 1
    return n
  })
  let crc = -1
  for (let at = 0; at < blob.size; at += SLICE_BYTES) {
    const bytes = new Uint8Array(await new Response(blob.slice(at, at + SLICE_BYTES)).arrayBuffer())
    for (let i = 0; i < bytes.length; i++) crc = table[(crc ^ bytes[i]) & 255] ^ (crc >>> 8)
  }
  return ~crc >>> 0
}

async function untilAnswered(url) {
  for (let failures = 0; ; failures++) {
    const state = await request('GET', url)
    isOffline = !state
    update()
    if (state) return { state, wasOffline: failures > 0 }
    if (Date.now() >= expiresAt + graceMs) return { state: { failure: 'unconfirmed' } }
    await pause(Math.min(MAX_PAUSE_MS, 500 * 2 ** failures))
  }
}

// Ends early when the network or the screen is back.
function pause(ms) {
  return new Promise(resolve => setTimeout(wake = resolve, ms))
}

// Resolves with null when there is no answer.
function request(method, url, body, onProgress) {
  return new Promise(resolve => {
    const xhr = new XMLHttpRequest()
    let timer
    const watch = () => {
      clearTimeout(timer)
      timer = setTimeout(() => xhr.abort(), STALLED_MS)
    }
    xhr.open(method, url)
    xhr.responseType = 'json'
    if (body) {
      xhr.setRequestHeader('content-type', 'application/octet-stream')
      xhr.upload.onprogress = ({ loaded }) => {
        watch()
        onProgress(loaded)
      }
    }
    xhr.onloadend = () => {
      clearTimeout(timer)
      // With 404, another upload page has taken the port.
      resolve(xhr.status === 404 ? { failure: 'stopped' } : xhr.response)
    }
    watch()
    xhr.send(body)
  })
}
`
