/**
 * `/p2pnode/have/1.0.0`: a downloader reports each piece that it obtains to other downloaders. The reports
 * have a stream of their own, because on a file stream they would wait behind blocks.
 */

import type { WatchOptions, WatchResponse } from '../../../node/files/download/download-ports.ts'
import type { FollowedPieceLog } from '../../../node/files/download/sources/piece-log.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { sleep } from '../../../node/timing/timers.ts'
import { WireError } from '../../../wire/errors.ts'
import { decodeFileMessage, encodeFileMessage, type FileResponse } from '../../../wire/file-message.ts'
import { MAX_CONTROL_FRAME_BYTES, MAX_PIECE_RUNS } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import type { Protocol } from '../protocols.ts'
import type { FrameStream } from '../streams.ts'
import { protocolError } from './source-errors.ts'

export const HAVE_PROTOCOL = PROTOCOL_IDS.have
/** `maxStreams` allows for four folder downloads, with one stream for each file in progress. */
export const HAVE_PROTOCOL_SPEC: Protocol = {
  id: HAVE_PROTOCOL,
  maxStreams: 96,
  maxFrameBytes: MAX_CONTROL_FRAME_BYTES
}
/** Timeout for the request, the first response and each write, in ms. */
const TIMEOUT_MS = 15_000
/**
 * Minimum interval between reports of newly downloaded pieces, in ms. Pieces are batched because every piece
 * is reported to every other downloader.
 */
const REPORT_GAP_MS = 400
/**
 * The maximum number of piece reports per second for one download. With many watching peers, the interval
 * grows to stay within it.
 */
const MAX_REPORTS_PER_S = 16

export interface PieceReportPorts {
  pieceLogOf(root: string): FollowedPieceLog | undefined
  has(root: string): Promise<boolean>
}

/**
 * Reports a download's pieces to a watching peer over one stream, until the download ends or the peer leaves.
 */
export async function reportPieces(
  frames: FrameStream,
  stopped: AbortSignal,
  ports: PieceReportPorts
): Promise<void> {
  const bytes = await frames.read({ signal: stopped, timeoutMs: TIMEOUT_MS })
  // A lost connection also ends the stream, which is no protocol violation.
  if (bytes === undefined) return frames.abort('no request')

  const request = decodeFileMessage(bytes)
  if (request.type !== 'watch') throw new WireError({ code: 'unknown-message', field: 'frame' })
  const { id, root } = request
  const left = new AbortController()
  // The client sends nothing after its `watch` request, so any outcome of this read stops the piece reports.
  frames.read({ signal: stopped }).then(
    () => left.abort(),
    error => left.abort(error)
  )
  const limit = { signal: left.signal, timeoutMs: TIMEOUT_MS }
  const send = (response: FileResponse): Promise<void> => frames.write(encodeFileMessage(response), limit)
  const { log, isAllowed } = ports.pieceLogOf(root) ?? {}
  if (log === undefined)
    await send((await ports.has(root)) ? { type: 'end', id } : { type: 'refused', id, reason: 'not-found' })
  else
    for await (const runs of log.subscribe(MAX_PIECE_RUNS, left.signal)) {
      if (!isAllowed?.()) break
      await send({ type: 'pieces', id, total: log.total, runs })
      if (runs.length > 0 && runs.length < MAX_PIECE_RUNS)
        await sleep(systemClock, Math.max(REPORT_GAP_MS, (1_000 * log.subscriberCount) / MAX_REPORTS_PER_S), {
          keepAlive: false
        })
    }
  await frames.close({ signal: stopped })
}

/**
 * Receives a peer's reports of its downloaded pieces over one stream.
 *
 * @throws StreamError, WireError or SourceError
 */
export async function watchPieces(
  frames: FrameStream,
  root: string,
  { total, onPieces, signal }: WatchOptions
): Promise<WatchResponse> {
  try {
    await frames.write(encodeFileMessage({ type: 'watch', id: 1, root }), { signal, timeoutMs: TIMEOUT_MS })
    for (let reported: number | undefined; reported !== total;) {
      const bytes = await frames.read({ signal, timeoutMs: reported === undefined ? TIMEOUT_MS : undefined })
      if (bytes === undefined) return { kind: 'ended' }
      const response = decodeFileMessage(bytes)
      if (response.type === 'end') break
      if (response.type === 'refused') return { kind: 'refused', reason: response.reason }
      if (response.type !== 'pieces') throw protocolError('wrong-answer')
      const count = response.runs.reduce((sum, run) => sum + run.count, 0)
      // Each piece is reported once, which bounds the work that a peer can cause.
      const isExcess = (reported ?? 0) + count > total || (count === 0 && reported !== undefined)
      if (response.total !== total || isExcess) throw protocolError('wrong-size')
      reported = (reported ?? 0) + count
      onPieces(response.runs)
    }
    return { kind: 'complete' }
  } finally {
    frames.abort('the reports are no longer needed')
  }
}
