/**
 * Uploads a file from the page or a phone, and continues after any interruption. It uses XMLHttpRequest, because fetch reports no
 * progress.
 */

const STALLED_MS = 20000
export const MAX_PAUSE_MS = 4000
/** Attempts in a row that reach the node, and yet add nothing. */
const MAX_FUTILE = 5

/** Both resolve with null when there is no answer. An answer with an `offset` continues the upload there. */
export interface UploadEndpoint<Answer> {
  put(offset: number, rest: RequestParts): Promise<Answer | null>
  ask(): Promise<Answer | null>
}

export interface RequestParts {
  body?: Blob
  headers?: Record<string, string>
  signal?: AbortSignal
  onProgress?(bytes: number): void
}

/** Resolves with null when it gives up, and rejects when the file cannot be read. */
export async function sendFile<Answer extends { offset?: number }>(
  file: Blob,
  { put, ask }: UploadEndpoint<Answer>,
  onProgress: (fraction: number) => void,
  start = 0
): Promise<Answer | null> {
  const { size } = file
  for (let offset = start, futile = 0; futile < MAX_FUTILE; ) {
    // A request fails in the same way for an unreadable file as for a lost connection.
    await new Response(size > 0 ? file.slice(offset, offset + 1) : file).arrayBuffer()
    const sent = await put(offset, {
      body: offset > 0 ? file.slice(offset) : file,
      onProgress: loaded => onProgress(size > 0 ? (offset + loaded) / size : 1)
    })
    // A browser may also drop a response that arrives while it is still sending.
    const prompt = sent ?? (await ask())
    const answer = prompt ?? (await retryUntilResponse(ask))
    if (answer.offset === undefined) return answer
    if (answer.offset > offset) futile = 0
    else if (prompt) await pause(500 * futile++)
    offset = answer.offset
  }
  return null
}

export async function retryUntilResponse<Answer>(ask: () => Promise<Answer | null>): Promise<Answer> {
  for (let failures = 0; ; failures++) {
    const answer = await ask()
    if (answer) return answer
    await pause(Math.min(MAX_PAUSE_MS, 500 * 2 ** failures))
  }
}

/** Ends early when the network or the screen is back. */
export function pause(ms: number): Promise<unknown> {
  return new Promise(resolve => {
    for (const event of ['online', 'visibilitychange']) {
      addEventListener(event, resolve)
      setTimeout(() => resolve(removeEventListener(event, resolve)), ms)
    }
  })
}

export function newUploadId(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-')
}

/** The status is 0 when there is no answer. */
export function request(
  method: 'GET' | 'PUT',
  url: string,
  { body, headers = {}, signal, onProgress }: RequestParts = {}
): Promise<XMLHttpRequest> {
  return new Promise(resolve => {
    signal?.throwIfAborted()
    const xhr = new XMLHttpRequest()
    const abort = (): void => xhr.abort()
    let timer = setTimeout(abort, STALLED_MS)
    xhr.open(method, url)
    xhr.responseType = 'json'
    for (const [name, value] of Object.entries(headers)) xhr.setRequestHeader(name, value)
    if (body) xhr.setRequestHeader('content-type', 'application/octet-stream')
    xhr.upload.onprogress = ({ loaded }) => {
      clearTimeout(timer)
      timer = setTimeout(abort, STALLED_MS)
      onProgress?.(loaded)
    }
    signal?.addEventListener('abort', abort)
    xhr.onloadend = () => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', abort)
      resolve(xhr)
    }
    xhr.send(body)
  })
}
