/**
 * What somebody sees who scans the QR code of `receive`: a file picker, a text field, and the progress of each upload.
 */
import { asText, BASE_STYLE, type Language, phonePage, policyFor } from './phone-page.ts'

const ENGLISH = {
  title: 'Send to',
  choose: 'Choose files',
  text: 'Or send a text',
  sendText: 'Send text',
  needsScript: 'This page needs JavaScript.',
  waiting: 'Waiting',
  saving: 'Saving',
  saved: 'Saved',
  savedAs: 'Saved as',
  retry: 'Retry',
  full: 'Not saved: the disk of the computer is full.',
  unmounted: 'Not saved: the disk is not connected to the computer.',
  disk: 'Not saved: the computer cannot write to its disk.',
  busy: 'Not saved: too many uploads are in progress.',
  limit: 'Not saved: this page has reached its limit of files. Ask for a new address.',
  name: 'Not saved: the name is empty or too long.',
  broken: 'Not saved: the upload was interrupted.',
  stopped: 'Not saved: the computer has stopped receiving.',
  expired: 'Not saved: this address has expired. Ask for a new one.',
  lost: 'Not confirmed: the computer has stopped receiving, or the connection was lost.'
}

/** Why an upload failed. The phone gets no message of the node, which would name local paths. */
export type UploadFailure =
  | 'full'
  | 'unmounted'
  | 'disk'
  | 'busy'
  | 'limit'
  | 'name'
  | 'broken'
  | 'stopped'
  | 'expired'

const WORDS: Record<Language, typeof ENGLISH> = {
  en: ENGLISH,
  es: {
    title: 'Enviar a',
    choose: 'Elegir archivos',
    text: 'O envía un texto',
    sendText: 'Enviar texto',
    needsScript: 'Esta página necesita JavaScript.',
    waiting: 'En espera',
    saving: 'Guardando',
    saved: 'Guardado',
    savedAs: 'Guardado como',
    retry: 'Reintentar',
    full: 'No se guardó: el disco del ordenador está lleno.',
    unmounted: 'No se guardó: el disco no está conectado al ordenador.',
    disk: 'No se guardó: el ordenador no puede escribir en su disco.',
    busy: 'No se guardó: hay demasiados envíos en curso.',
    limit: 'No se guardó: esta página alcanzó su límite de archivos. Pide una dirección nueva.',
    name: 'No se guardó: el nombre está vacío o es demasiado largo.',
    broken: 'No se guardó: el envío se interrumpió.',
    stopped: 'No se guardó: el ordenador dejó de recibir.',
    expired: 'No se guardó: esta dirección ha caducado. Pide una nueva.',
    lost: 'Sin confirmar: el ordenador dejó de recibir o se perdió la conexión.'
  }
}

const STYLE = `${BASE_STYLE}
body { padding: 24px }
button, textarea { font: inherit; box-sizing: border-box; border: 1px solid GrayText; border-radius: 8px }
button { padding: 10px 16px; background: none; color: inherit; cursor: pointer }
button.button, textarea, progress { width: 100% }
textarea { display: block; margin: 4px 0 8px; padding: 8px; resize: vertical }
form { margin: 24px 0 }
ul { list-style: none; margin: 8px 0 0; padding: 0 }
li { padding: 12px 0; border-bottom: 1px solid GrayText; overflow-wrap: anywhere }
li > bdi, li > span { display: block }
li > bdi { font-weight: 600 }
li > button { margin-top: 8px }
progress { accent-color: CanvasText }
.failed { color: #b3261e }
@media (prefers-color-scheme: dark) { .failed { color: #ffb4ab } }
`

/** XMLHttpRequest, because fetch reports no upload progress. */
const SCRIPT = `
const [picker, choose, text, list] = ['picker', 'choose', 'text', 'uploads'].map(id => document.getElementById(id))
const words = JSON.parse(list.dataset.words)
const STALLED_MS = 75000
let queue = Promise.resolve()
const expiresAt = Date.now() + Number(list.dataset.remaining)
let unfinished = 0

choose.onclick = () => picker.click()
picker.onchange = () => {
  list.prepend(...Array.from(picker.files, file => rowOf(file, file.name)))
  picker.value = ''
}
text.form.onsubmit = event => {
  event.preventDefault()
  const sent = text.value
  list.prepend(rowOf(new Blob([sent]), 'text.txt', () => { if (text.value === sent) text.value = '' }))
}
addEventListener('beforeunload', event => { if (unfinished > 0) event.preventDefault() })

function rowOf(file, name, onSaved) {
  const row = document.createElement('li')
  const [title, bar, state, retry] = ['bdi', 'progress', 'span', 'button'].map(tag => row.appendChild(document.createElement(tag)))
  title.textContent = name
  bar.setAttribute('aria-label', name)
  state.setAttribute('role', 'status')
  retry.textContent = words.retry
  retry.setAttribute('aria-label', words.retry + ': ' + name)
  const show = (message, phase) => {
    state.textContent = message
    state.className = phase
    bar.hidden = phase !== 'active'
    retry.hidden = phase !== 'failed'
  }
  const onProgress = fraction => {
    bar.value = fraction
    // In steps, so that a screen reader does not announce every percent.
    const message = fraction === 1 ? words.saving : Math.floor(fraction * 10) * 10 + ' %'
    if (state.textContent !== message) show(message, 'active')
  }
  retry.onclick = () => {
    unfinished++
    bar.value = 0
    show(words.waiting, 'active')
    queue = queue.then(async () => {
      const result = await upload(file, name, onProgress)
      unfinished--
      if (result.name === undefined) return show(words[result.failure] || (Date.now() < expiresAt ? words.lost : words.expired), 'failed')
      show('✓ ' + (result.name === name ? words.saved : words.savedAs + ' ' + result.name), 'saved')
      if (onSaved) onSaved()
    })
  }
  retry.onclick()
  return row
}

async function upload(file, name, onProgress) {
  const url = location.pathname + '/uploads/' + crypto.getRandomValues(new Uint32Array(2)).join('-')
  // A browser may drop a response that arrives while it is still sending, so the result can be requested again.
  const result = await request('PUT', url + '?' + new URLSearchParams({ name }), file, onProgress)
  return result || (await request('GET', url)) || {}
}

function request(method, url, body, onProgress) {
  return new Promise(resolve => {
    const xhr = new XMLHttpRequest()
    let timer = setTimeout(() => xhr.abort(), STALLED_MS)
    xhr.open(method, url)
    xhr.responseType = 'json'
    if (body) {
      xhr.setRequestHeader('content-type', 'application/octet-stream')
      xhr.upload.onprogress = ({ loaded, total }) => {
        clearTimeout(timer)
        if (loaded < total) timer = setTimeout(() => xhr.abort(), STALLED_MS)
        onProgress(total ? loaded / total : 1)
      }
    }
    xhr.onloadend = () => {
      clearTimeout(timer)
      resolve(xhr.response)
    }
    xhr.send(body)
  })
}
`

export const UPLOAD_POLICY = policyFor(STYLE, SCRIPT)

export function uploadPage(nickname: string, language: Language, remainingMs: number): string {
  const words = WORDS[language]
  const body = `<h1>${words.title} <bdi>${asText(nickname)}</bdi></h1>
<noscript><p>${words.needsScript}</p></noscript>
<input id="picker" type="file" multiple hidden>
<button id="choose" class="button">${words.choose}</button>
<ul id="uploads" data-remaining="${remainingMs}" data-words="${asText(JSON.stringify(words))}"></ul>
<form>
<label for="text">${words.text}</label>
<textarea id="text" rows="3" required></textarea>
<button>${words.sendText}</button>
</form>
<script>${SCRIPT}</script>`
  return phonePage({ language, title: `${words.title} ${nickname}`, style: STYLE, body })
}
