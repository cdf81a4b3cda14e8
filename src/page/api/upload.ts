/**
 * The client for the API's upload routes.
 */
import { ApiError, authorizationHeader, parseApiError, absoluteUrl as urlOf } from './client.ts'
import { newUploadId, type RequestParts, request, sendFile } from './resume.ts'

interface Options {
  signal: AbortSignal
  onProgress(fraction: number): void
  onInterrupted(): void
  /**
   * Awaited before an upload resumes. It may run without a prior `onInterrupted`, because a browser may retry
   * a broken request by itself.
   */
  beforeResuming: (() => Promise<unknown>) | undefined
}

/** @param route - the path below `/api/v1` @throws ApiError with the node's reason */
export async function upload<Result>(
  route: string,
  file: File,
  query: Record<string, string>,
  { signal, onProgress, onInterrupted, beforeResuming }: Options
): Promise<Result> {
  const url = urlOf(`/api/v1${route}?${new URLSearchParams(query)}`)
  const headers = {
    authorization: authorizationHeader(),
    'upload-id': newUploadId(),
    'upload-length': `${file.size}`
  }
  const call = async (more = {}, rest: RequestParts = {}): Promise<{ offset?: number }> => {
    const xhr = await request('PUT', url, { ...rest, signal, headers: { ...headers, ...more } })
    signal.throwIfAborted()
    const offset = xhr.getResponseHeader('upload-offset')
    if (offset !== null) {
      await beforeResuming?.()
      return { offset: Number(offset) }
    }
    if (xhr.status >= 400) throw parseApiError(xhr.status, JSON.stringify(xhr.response))
    return xhr.response
  }
  const put = (offset: number, rest: RequestParts) => call({ 'upload-offset': offset }, rest).catch(ifOffline)
  const queryStatus = () => {
    signal.throwIfAborted()
    onInterrupted()
    return call().catch(ifOffline)
  }
  try {
    const response = await sendFile(file, { put, queryStatus }, onProgress)
    if (response === null) throw new ApiError('offline', '')
    return response as Result
  } catch (error) {
    void request('PUT', url, { headers: { ...headers, 'upload-cancel': '1' } })
    throw error
  }
}

function ifOffline(error: unknown): null {
  if (error instanceof ApiError && error.code === 'offline') return null
  throw error
}
