/**
 * How a download stands, in one sentence. Pure.
 */
import type { Download } from '../../node/api/api.ts'
import { sequentialPieces } from '../ui/shapes.ts'
import type { Words } from '../words/en.ts'

type Progress = Pick<
  Download,
  'size' | 'bytesDone' | 'state' | 'etaS' | 'pieces' | 'waitingFor' | 'waitReason' | 'reason'
>

export function partOf({ size, bytesDone }: Pick<Download, 'size' | 'bytesDone'>): number {
  return size === null || size === 0 ? 0 : Math.min(1, bytesDone / size)
}

/** Letters for the strip: a folder says only how much of it is here. */
export function piecesOf(download: Progress): string {
  return download.pieces ?? sequentialPieces(partOf(download), download.state === 'downloading')
}

/**
 * The offline sources that a running download waits for.
 *
 * @returns undefined unless it is stalled; empty if all its sources are online but have left it
 */
export function awaitedSources(
  { state, sources, waitingFor = [] }: Pick<Download, 'state' | 'sources' | 'waitingFor'>,
  isOnline: (peerId: string) => boolean
): string[] | undefined {
  const away = waitingFor.map(({ peerId }) => peerId)
  if (state === 'finding' && away.length > 0 && !away.some(isOnline)) return away
  const usable = sources.filter(source => !source.state.startsWith('banned'))
  const isStalled = usable.every(
    source => source.state.startsWith('left') || (source.rate === 0 && !isOnline(source.peerId))
  )
  if ((state !== 'downloading' && state !== 'finding') || sources.length === 0 || !isStalled) return undefined
  return usable.map(({ peerId }) => peerId).filter(peerId => !isOnline(peerId))
}

/** @param awaited - the names of its `awaitedSources` */
export function progressOf(download: Progress, w: Words, awaited?: string[]): string {
  const { size, state, etaS } = download
  const how = size === null ? '' : w.progress(Math.floor(partOf(download) * 100), w.f.bytes(size), '')
  const wait = waitOf(download, w, awaited)
  if (wait !== undefined) return how === '' || state === 'queued' ? wait : `${wait} ${how}.`
  if (state === 'downloading' && size !== null && etaS !== null) return how + w.left(w.f.duration(etaS))
  const why = state === 'done' ? '' : w.states[state]
  return `${why}${how === '' || state === 'queued' ? '' : ` ${how}.`}`
}

/** The one reason why a download waits. The command line uses the same words. */
function waitOf(
  { waitReason, reason, waitingFor = [] }: Progress,
  w: Words,
  awaited?: string[]
): string | undefined {
  const peers = waitingFor.map(({ peerId, nickname }) => nickname || peerId.slice(-4))
  if (waitReason === 'source-busy') return peers[0] && w.waitingBusy(peers[0])
  if (waitReason === 'disk') return w.waits[reason === 'disk-full' ? reason : 'disk']
  if (waitReason === 'limit' || waitReason === 'same-path' || waitReason === 'playback')
    return w.waits[waitReason]
  const offline = waitReason === 'no-source' ? peers : awaited
  return offline && (offline.length === 0 ? w.states.finding : w.waitingOffline(offline))
}
