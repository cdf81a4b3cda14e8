/**
 * Uploads files the same way as the web page that `receive` serves.
 */
import { randomUUID } from 'node:crypto'
import { type ClientRequest, request } from 'node:http'

export interface UploadResult {
  name?: string
  failure?: string
}

export function uploadUrl(page: string, name: string): string {
  return `${page}/uploads/${randomUUID()}?${new URLSearchParams({ name })}`
}

export async function upload(
  page: string,
  name: string,
  body: string | Buffer<ArrayBuffer>
): Promise<UploadResult> {
  return (await (await fetch(uploadUrl(page, name), { method: 'PUT', body })).json()) as UploadResult
}

/** Starts an upload that stalls after its first bytes. */
export function beginUpload(url: string, size = 1_000_000): ClientRequest {
  const sending = request(url, { method: 'PUT', headers: { 'content-length': size } })
  // These uploads are meant to break.
  sending.on('error', () => undefined)
  sending.write('first bytes')
  return sending
}

export async function resultOf(url: string): Promise<UploadResult> {
  return (await (await fetch(url)).json()) as UploadResult
}

export function* zeros(size: number): Generator<Buffer> {
  const chunk = Buffer.alloc(1024 * 1024)
  for (let left = size; left > 0; left -= chunk.length) yield chunk.subarray(0, left)
}
