/**
 * Describes the progress of a download in one sentence. Pure.
 */
import type { Download } from '../../node/api/api.ts'
import { pieceStatesFromFraction } from '../ui/shapes.ts'
import type { UiStrings } from '../words/en.ts'

type Progress = Pick<
  Download,
  'size' | 'bytesDone' | 'state' | 'etaS' | 'pieces' | 'waitingFor' | 'waitReason' | 'reason'
>

export function fractionDone({ size, bytesDone }: Pick<Download, 'size' | 'bytesDone'>): number {
  return size === null || size === 0 ? 0 : Math.min(1, bytesDone / size)
}

/** Returns the piece states for the progress strip. A folder reports only its total progress, so its pieces are derived from that. */
export function pieceStatesOf(download: Progress): string {
  return download.pieces ?? pieceStatesFromFraction(fractionDone(download), download.state === 'downloading')
}

/**
 * Returns the offline sources that a running download is waiting for.
 *
 * @returns undefined unless the download is stalled; empty if all its sources are online but have left the download
 */
export function awaitedOfflineSources(
  { state, sources, waitingFor = [] }: Pick<Download, 'state' | 'sources' | 'waitingFor'>,
  isOnline: (peerId: string) => boolean
): string[] | undefined {
  const waitingIds = waitingFor.map(({ peerId }) => peerId)
  if (state === 'finding' && waitingIds.length > 0 && !waitingIds.some(isOnline)) return waitingIds
  const usable = sources.filter(source => !source.state.startsWith('banned'))
  const isStalled = usable.every(
    source => source.state.startsWith('left') || (source.rate === 0 && !isOnline(source.peerId))
  )
  if ((state !== 'downloading' && state !== 'finding') || sources.length === 0 || !isStalled) return undefined
  return usable
    .filter(source => !source.state.startsWith('left: not-dialled'))
    .map(({ peerId }) => peerId)
    .filter(peerId => !isOnline(peerId))
}

/** @param awaited - the names of the download's `awaitedOfflineSources` */
export function downloadProgressText(download: Progress, w: UiStrings, awaited?: string[]): string {
  const { size, state, etaS } = download
  const amount =
    size === null ? '' : w.progress(Math.floor(fractionDone(download) * 100), w.f.bytes(size), '')
  const wait = waitOf(download, w, awaited)
  if (wait !== undefined) return amount === '' || state === 'queued' ? wait : `${wait} ${amount}.`
  if (state === 'downloading' && size !== null && etaS !== null) return amount + w.left(w.f.duration(etaS))
  const stateText = state === 'done' ? '' : w.states[state]
  return `${stateText}${amount === '' || state === 'queued' ? '' : ` ${amount}.`}`
}

/** Returns the reason why a download is waiting, in the same words as the command line. */
function waitOf(
  { waitReason, reason, waitingFor = [] }: Progress,
  w: UiStrings,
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
