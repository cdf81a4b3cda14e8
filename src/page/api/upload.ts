/**
 * Gives a file of this browser to the node. An old request, since fetch does not say how far it is.
 */
import { authorization } from './client.ts'

/** @returns the node's path of the top-level item that contains the file @throws Error with the reason of the node */
export function upload(
  drop: string,
  file: File,
  path: string,
  { onProgress, signal }: { onProgress(part: number): void; signal: AbortSignal }
): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const request = new XMLHttpRequest()
  request.open('PUT', `/api/v1/drops/${drop}/files?${new URLSearchParams({ path })}`)
  request.setRequestHeader('authorization', authorization())
  request.setRequestHeader('content-type', 'application/octet-stream')
  request.upload.onprogress = ({ loaded, total }) => onProgress(total === 0 ? 1 : loaded / total)
  request.onload = () =>
    request.status < 400
      ? resolve(JSON.parse(request.responseText).item)
      : reject(new Error(reasonIn(request.responseText)))
  request.onerror = () => reject(new Error())
  request.onabort = () => reject(new Error())
  const abort = (): void => request.abort()
  signal.addEventListener('abort', abort)
  // One signal serves all files of a drop.
  request.onloadend = () => signal.removeEventListener('abort', abort)
  request.send(file)
  return promise
}

function reasonIn(text: string): string {
  try {
    return (JSON.parse(text) as { message: string }).message
  } catch {
    return ''
  }
}
