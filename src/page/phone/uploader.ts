/**
 * Uploads a file to `receive`, and continues after any interruption. It uses XMLHttpRequest, because fetch reports no progress.
 */

import type { UploadFailure } from '../../node/api/upload-words.ts'

const STALLED_MS = 20000
const MAX_PAUSE_MS = 4000
// Attempts in a row that reach the computer, and yet add nothing.
const MAX_FUTILE = 5
const SLICE_BYTES = 4 * 1024 * 1024

/** What the node answers, or why it could not be asked. */
export interface Answer {
  /** The path that it was saved as. */
  name?: string
  duplicate?: true
  failure?: UploadFailure | 'unreadable' | 'unconfirmed'
  /** Where a paused upload continues. */
  offset?: number
  id?: string
  checksum?: number
}

type Query = Record<string, string | number>

export class Uploader {
  isOffline = false
  /** Ends the wait before the next attempt. */
  wake = (): void => undefined
  readonly #expiresAt: number
  readonly #graceMs: number
  readonly #onChange: () => void

  constructor(expiresAt: number, graceMs: number, onChange: () => void) {
    this.#expiresAt = expiresAt
    this.#graceMs = graceMs
    this.#onChange = onChange
  }

  // Rejects when the file cannot be read.
  async upload(file: File | Blob, path: string, onProgress: (fraction: number) => void): Promise<Answer> {
    if (Date.now() >= this.#expiresAt) return { failure: 'expired' }
    const { size } = file
    const cut = path.lastIndexOf('/')
    const about: Query = { name: path.slice(cut + 1), folder: path.slice(0, Math.max(0, cut)), size }
    if (file instanceof File && file.lastModified > 0) about.modified = file.lastModified
    const url = `${location.pathname}/uploads/${crypto.getRandomValues(new Uint32Array(4)).join('-')}`
    let place = await this.#earlierPlace(file, about)
    for (let futile = 0; futile < MAX_FUTILE; ) {
      const { offset } = place
      // A request fails in the same way for an unreadable file as for a lost connection.
      await new Response(size > 0 ? file.slice(offset, offset + 1) : file).arrayBuffer()
      const sent = await request(
        'PUT',
        withQuery(url, { ...about, ...place }),
        offset > 0 ? file.slice(offset) : file,
        loaded => onProgress(size > 0 ? (offset + loaded) / size : 1)
      )
      // A browser may also drop a response that arrives while it is still sending.
      const { state, wasOffline } = sent ? { state: sent, wasOffline: false } : await this.#untilAnswered(url)
      if (state.offset === undefined && state.failure !== 'broken' && state.failure !== 'busy') return state
      place = { offset: state.offset || 0 }
      if (place.offset > offset) futile = 0
      else if (state.failure === 'busy') await this.#pause(MAX_PAUSE_MS)
      else if (!wasOffline) await this.#pause(500 * futile++)
    }
    return { failure: 'broken' }
  }

  // Where to start: after a reload, the computer may have the first part of this file.
  async #earlierPlace(file: Blob, about: Query): Promise<{ from?: string; offset: number }> {
    const url = withQuery(`${location.pathname}/paused`, about)
    const {
      id,
      offset = 0,
      checksum
    }: Answer = file.size > SLICE_BYTES ? (await this.#untilAnswered(url)).state : {}
    return offset > 0 && checksum === (await crc32(file.slice(0, offset)))
      ? { from: id, offset }
      : { offset: 0 }
  }

  async #untilAnswered(url: string): Promise<{ state: Answer; wasOffline?: boolean }> {
    for (let failures = 0; ; failures++) {
      const state = await request('GET', url)
      this.isOffline = !state
      this.#onChange()
      if (state) return { state, wasOffline: failures > 0 }
      if (Date.now() >= this.#expiresAt + this.#graceMs) return { state: { failure: 'unconfirmed' } }
      await this.#pause(Math.min(MAX_PAUSE_MS, 500 * 2 ** failures))
    }
  }

  // Ends early when the network or the screen is back.
  #pause(ms: number): Promise<void> {
    return new Promise(resolve => {
      this.wake = resolve
      setTimeout(resolve, ms)
    })
  }
}

function withQuery(url: string, query: Query): string {
  return `${url}?${new URLSearchParams(Object.entries(query).map(([key, value]) => [key, String(value)]))}`
}

async function crc32(blob: Blob): Promise<number> {
  const table = Int32Array.from({ length: 256 }, (_, n) => {
    for (let bit = 0; bit < 8; bit++) n = n & 1 ? 0xedb88320 ^ (n >>> 1) : n >>> 1
    return n
  })
  let crc = -1
  for (let at = 0; at < blob.size; at += SLICE_BYTES) {
    const bytes = new Uint8Array(await new Response(blob.slice(at, at + SLICE_BYTES)).arrayBuffer())
    for (let i = 0; i < bytes.length; i++)
      crc = (table[(crc ^ (bytes[i] as number)) & 255] as number) ^ (crc >>> 8)
  }
  return ~crc >>> 0
}

// Resolves with null when there is no answer.
function request(
  method: 'GET' | 'PUT',
  url: string,
  body?: Blob,
  onProgress?: (bytes: number) => void
): Promise<Answer | null> {
  return new Promise(resolve => {
    const xhr = new XMLHttpRequest()
    let timer: number | undefined
    const watch = (): void => {
      clearTimeout(timer)
      timer = window.setTimeout(() => xhr.abort(), STALLED_MS)
    }
    xhr.open(method, url)
    xhr.responseType = 'json'
    if (body) {
      xhr.setRequestHeader('content-type', 'application/octet-stream')
      xhr.upload.onprogress = ({ loaded }) => {
        watch()
        onProgress?.(loaded)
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
