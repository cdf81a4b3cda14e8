/**
 * Uploads a file from the web interface or a phone's upload page, and resumes after any interruption. Uses
 * XMLHttpRequest, because fetch reports no upload progress.
 */

const STALLED_MS = 20000
export const MAX_RETRY_DELAY_MS = 4000
/** The maximum number of consecutive attempts that reach the node but make no progress. */
const MAX_FUTILE = 5

/**
 * Both methods resolve with null if there is no response. If a response has an `offset`, the upload resumes
 * there.
 */
export interface UploadEndpoint<Result> {
  put(offset: number, rest: RequestParts): Promise<Result | null>
  queryStatus(): Promise<Result | null>
}

export interface RequestParts {
  body?: Blob
  headers?: Record<string, string>
  signal?: AbortSignal
  onProgress?(bytes: number): void
}

/**
 * Uploads `file` and resolves with the final response, or with null after too many attempts without progress.
 * Rejects if the file cannot be read.
 */
export async function sendFile<Result extends { offset?: number }>(
  file: Blob,
  { put, queryStatus }: UploadEndpoint<Result>,
  onProgress: (fraction: number) => void,
  start = 0
): Promise<Result | null> {
  const { size } = file
  for (let offset = start, futile = 0; futile < MAX_FUTILE;) {
    // Check that the file is readable first, because a request fails in the same way for an unreadable file
    // as for a lost connection.
    await new Response(size > 0 ? file.slice(offset, offset + 1) : file).arrayBuffer()
    const sent = await put(offset, {
      body: offset > 0 ? file.slice(offset) : file,
      onProgress: loaded => onProgress(size > 0 ? (offset + loaded) / size : 1)
    })
    // A browser may also drop a response that arrives while it is still sending.
    const immediate = sent ?? (await queryStatus())
    const response = immediate ?? (await retryUntilResponse(queryStatus))
    if (response.offset === undefined) return response
    if (response.offset > offset) futile = 0
    else if (immediate) await waitBeforeRetry(500 * futile++)
    offset = response.offset
  }
  return null
}

export async function retryUntilResponse<Result>(attempt: () => Promise<Result | null>): Promise<Result> {
  for (let failures = 0; ; failures++) {
    const response = await attempt()
    if (response) return response
    await waitBeforeRetry(Math.min(MAX_RETRY_DELAY_MS, 500 * 2 ** failures))
  }
}

/** Waits for `ms`, or until the browser comes back online or the page's visibility changes. */
export function waitBeforeRetry(ms: number): Promise<unknown> {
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

/** Sends a request and resolves when it ends. The status is 0 if there was no response. */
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
