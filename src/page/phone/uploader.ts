/**
 * The client for the upload routes of `receive`.
 */

import type { UploadFailure } from '../../node/api/upload-strings.ts'
import {
  MAX_RETRY_DELAY_MS,
  newUploadId,
  type RequestParts,
  request,
  retryUntilResponse,
  sendFile,
  waitBeforeRetry
} from '../api/resume.ts'

const SLICE_BYTES = 4 * 1024 * 1024

/** The node's response, or the reason why the request failed. */
export interface UploadResponse {
  /** The path under which the file was saved. */
  name?: string
  duplicate?: true
  failure?: UploadFailure | 'unreadable' | 'unconfirmed'
  /** The byte offset at which a paused upload resumes. */
  offset?: number
  id?: string
  checksum?: number
}

type Query = Record<string, string | number>

interface Page {
  expiresAt: number
  graceMs: number
  onOffline(isOffline: boolean): void
}

// Rejects when the file cannot be read.
export async function upload(
  file: File | Blob,
  path: string,
  page: Page,
  onProgress: (fraction: number) => void
): Promise<UploadResponse> {
  if (Date.now() >= page.expiresAt) return { failure: 'expired' }
  const { size } = file
  const slash = path.lastIndexOf('/')
  const fileQuery: Query = { name: path.slice(slash + 1), folder: path.slice(0, Math.max(0, slash)), size }
  if (file instanceof File && file.lastModified > 0) fileQuery.modified = file.lastModified
  const get = async (url: string): Promise<UploadResponse | null> => {
    const response = await sendRequest('GET', url)
    page.onOffline(!response)
    return response ?? (Date.now() >= page.expiresAt + page.graceMs ? { failure: 'unconfirmed' } : null)
  }
  // After a page reload, the node may already have the first part of this file.
  const paused = withQuery(`${location.pathname}/paused`, fileQuery)
  const {
    id,
    offset = 0,
    checksum
  }: UploadResponse = size > SLICE_BYTES ? await retryUntilResponse(() => get(paused)) : {}
  const start = offset > 0 && checksum === (await crc32(file.slice(0, offset))) ? offset : 0
  let resumeQuery: Query = start > 0 ? { from: id as string } : {}
  const url = `${location.pathname}/uploads/${newUploadId()}`
  const put = (offset: number, rest: RequestParts): Promise<UploadResponse | null> => {
    const query = { ...fileQuery, ...resumeQuery, offset }
    resumeQuery = {}
    return sendRequest('PUT', withQuery(url, query), rest)
  }
  const answer = await sendFile(file, { put, queryStatus: () => get(url) }, onProgress, start)
  if (answer?.failure !== 'busy') return answer ?? { failure: 'broken' }
  await waitBeforeRetry(MAX_RETRY_DELAY_MS)
  return await upload(file, path, page, onProgress)
}

async function sendRequest(...args: Parameters<typeof request>): Promise<UploadResponse | null> {
  const { status, response } = await request(...args)
  // A 404 means that another upload page has taken over the port.
  return status === 404 ? { failure: 'stopped' } : response?.failure === 'broken' ? { offset: 0 } : response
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
