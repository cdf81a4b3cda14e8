/**
 * Applies the upload limits to what `send --web` delivers, and lists it among the uploads.
 */
import type { Clock } from '../../../base/ports.ts'
import { sleep } from '../../timing/timers.ts'
import type { UploadedContent } from './requested-folders.ts'
import type { UploadLog } from './upload-log.ts'
import type { Uploads } from './uploads.ts'

export type BrowserUploadMeter = (
  data: AsyncIterable<Uint8Array>,
  upload: { address: string; file: UploadedContent; signal: AbortSignal }
) => AsyncIterable<Uint8Array>

export function browserUploadMeter(
  limits: Pick<Uploads, 'chunkBytes' | 'sendWaitMs'>,
  history: Pick<UploadLog, 'onSentToBrowser'>,
  clock: Clock
): BrowserUploadMeter {
  return async function* (data, { address, file, signal }) {
    for await (const bytes of data)
      for (let at = 0; at < bytes.length;) {
        const chunk = bytes.subarray(at, at + (limits.chunkBytes ?? bytes.length))
        const waitMs = limits.sendWaitMs(address, chunk.length)
        if (waitMs > 0) await sleep(clock, waitMs, { signal })

        history.onSentToBrowser(address, file, chunk.length)
        at += chunk.length
        yield chunk
      }
  }
}
