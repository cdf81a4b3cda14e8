/**
 * Gives a file of this browser to the node. An old request, since fetch does not say how far it is.
 */
import { ApiError, authorization, refusal, resolve as urlOf } from './client.ts'

/** @param route - below `/api/v1` @throws ApiError with the reason of the node */
export function upload<Answer>(
  route: string,
  file: File,
  query: Record<string, string>,
  { onProgress, signal }: { onProgress(part: number): void; signal: AbortSignal }
): Promise<Answer> {
  const { promise, resolve, reject } = Promise.withResolvers<Answer>()
  const request = new XMLHttpRequest()
  request.open('PUT', urlOf(`/api/v1${route}?${new URLSearchParams(query)}`))
  request.setRequestHeader('authorization', authorization())
  request.setRequestHeader('content-type', 'application/octet-stream')
  request.upload.onprogress = ({ loaded, total }) => onProgress(total === 0 ? 1 : loaded / total)
  request.onload = () =>
    request.status < 400
      ? resolve(JSON.parse(request.responseText))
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
