/**
 * Describes the progress of a download in words. Pure.
 */
import type { Download } from '../../node/api/api.ts'
import type { SavedState } from '../ui/saved-state.ts'
import type { UiStrings } from '../words/en.ts'

type Progress = Pick<
  Download,
  'size' | 'bytesDone' | 'state' | 'etaS' | 'waitingFor' | 'waitReason' | 'reason'
>

export function fractionDone({ size, bytesDone }: Pick<Download, 'size' | 'bytesDone'>): number {
  return size === null || size === 0 ? 0 : Math.min(1, bytesDone / size)
}

/**
 * Returns the offline sources that a running download is waiting for.
 *
 * @returns undefined unless the download is stalled; empty if all its sources are online but have left the
 * download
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

/** What the row of an unfinished download shows. */
export interface DownloadSummary {
  tone: SavedState['tone']
  /** The text of the chip. */
  label: string
  detail: string
  /** Why the download is waiting, as a sentence. */
  wait?: string | undefined
}

/** @param awaited - the names of the download's `awaitedOfflineSources` */
export function downloadSummary(
  download: Progress & Pick<Download, 'sources'>,
  w: UiStrings,
  awaited: string[] | undefined
): DownloadSummary {
  const { state, size, bytesDone, etaS, sources, waitReason } = download
  const { states } = w.list
  const total = size === null ? '' : w.f.bytes(size)
  const amount = total !== '' && bytesDone > 0 ? w.queue.amount(w.f.bytes(bytesDone), total) : total
  if (state === 'failed') return { tone: 'bad', label: states.failed, detail: amount }

  const wait = waitOf(download, w, awaited)
  if (wait !== undefined) {
    const [only, second] = awaited ?? []
    if (only !== undefined && second === undefined && waitReason !== 'disk')
      return { tone: 'wait', label: w.saved.waitingFor(only), detail: amount, wait }

    const label = waitReason === 'limit' ? states.queued : states.finding
    const detail = [amount, waitReason !== 'limit' && wait].filter(Boolean).join(' · ')
    return { tone: waitReason === 'disk' ? 'bad' : 'wait', label, detail, wait }
  }

  if (state === 'paused') return { tone: 'plain', label: states.paused, detail: amount }
  if (state === 'queued') return { tone: 'wait', label: states.queued, detail: amount }

  const rate = sources.reduce((sum, source) => sum + source.rate, 0)
  if (state === 'downloading' && (rate > 0 || bytesDone > 0)) {
    const left = etaS === null || amount === '' ? '' : w.readingLeft(w.f.duration(etaS))
    return { tone: 'busy', label: `${w.f.bytes(rate)}/s`, detail: amount + left }
  }
  return {
    tone: 'busy',
    label: w.states[state === 'done' ? 'verifying' : state].replace(/\.$/, ''),
    detail: amount
  }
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
