/**
 * Gives a file of this browser to the node. An old request, since fetch does not say how far it is.
 */
import { ApiError, authorization, refusal, resolve as urlOf } from './client.ts'

/** @returns the node's path of the top-level item that contains the file @throws ApiError with the reason of the node */
export function upload(
  drop: string,
  file: File,
  path: string,
  { onProgress, signal }: { onProgress(part: number): void; signal: AbortSignal }
): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const request = new XMLHttpRequest()
  request.open('PUT', urlOf(`/api/v1/drops/${drop}/files?${new URLSearchParams({ path })}`))
  request.setRequestHeader('authorization', authorization())
  request.setRequestHeader('content-type', 'application/octet-stream')
  request.upload.onprogress = ({ loaded, total }) => onProgress(total === 0 ? 1 : loaded / total)
  request.onload = () =>
    request.status < 400
      ? resolve(JSON.parse(request.responseText).item)
      : reject(refusal(request.status, request.responseText))
  request.onerror = () => reject(new ApiError('offline', ''))
  request.onabort = () => reject(signal.reason)
  const abort = (): void => request.abort()
  signal.addEventListener('abort', abort)
  // One signal serves all files of a drop.
  request.onloadend = () => signal.removeEventListener('abort', abort)
  request.send(file)
  return promise
}
