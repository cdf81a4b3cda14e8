/**
 * Reads a previewed file through the node, which neither saves nor shares it.
 */

import { fetchContent, requestPreviewUrl } from '../api/client.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import type { ErrorText } from '../ui/attempt.ts'
import type { FileListRow } from './rows.ts'

/** One block, which is the least that the node fetches. */
export const PREVIEW_BYTES = 1024 * 1024

export type PreviewedFile = Pick<
  FileListRow,
  'name' | 'size' | 'mime' | 'place' | 'path' | 'version' | 'passage' | 'have'
> & {
  target: string
}

export async function readPreview(
  { target, size }: Pick<PreviewedFile, 'target' | 'size'>,
  signal: AbortSignal,
  part: 'start' | 'end' = 'start',
  maxBytes = PREVIEW_BYTES
): Promise<Uint8Array> {
  if (size === 0) return new Uint8Array()

  const range = part === 'start' ? `bytes=0-${maxBytes - 1}` : `bytes=-${maxBytes}`
  return new Uint8Array(
    await fetchContent({ params: { cid: target }, query: { preview: true }, headers: { range }, signal })
  )
}

/** Returns the URL that opens a PDF in the browser's viewer, at the page of its passage. */
export function pdfUrl(ticketUrl: string, { passage }: Pick<FileListRow, 'passage'>): string {
  return `${ticketUrl}&pdf=true${passage?.page ? `#page=${passage.page}` : ''}`
}

/** Returns a URL with an access ticket that is valid for this file only. */
export function useTicket({ target, version }: PreviewedFile): [url: string | undefined, problem: ErrorText] {
  // The browser reuses an image already loaded from the same URL without a new request.
  const suffix = version === undefined ? '' : `&version=${encodeURIComponent(version)}`
  const { value, problem } = useAsyncValue(
    async signal => (await requestPreviewUrl(target, signal)) + suffix,
    [target, version]
  )
  return [value, problem]
}
