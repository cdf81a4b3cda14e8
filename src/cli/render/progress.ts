/**
 * The progress of a download for people: a bar on a terminal, now and then a line elsewhere.
 */

import { formatBytes } from '../../base/format-bytes.ts'
import type { Download, HashProgress } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { Context } from '../context.ts'
import { t } from '../language/language.ts'
import type { Screen } from '../process-context.ts'
import { safe, shorten, width } from './safe-text.ts'
import { count, formatDuration, formatRate, percent } from './units.ts'

/** What is known of something that is on its way. */
type Moving = Pick<Download, 'name' | 'size' | 'bytesDone' | 'bytesPending' | 'waitReason'> & {
  state: string
}

export interface Progress<Item extends Moving = Download> {
  show(item: Item): void
  stop(): void
}

/** Columns of a name and of the bar beside it, where there is room. */
const NAME_COLUMNS = 24
const BAR_COLUMNS = 24
/** What a name keeps when there is not, and the shortest bar that says anything. */
const LEAST_NAME_COLUMNS = 8
const LEAST_BAR_COLUMNS = 4
/** Pause between two lines where there is no terminal, ms. */
const LINE_EVERY_MS = 5_000
/** Every download starts as queued; that is reported only if it lasts this long, ms. */
const QUEUED_AFTER_MS = 1_000
/** Bytes/s below which a rate is only the fading average of earlier data, and gives no useful estimate. */
const STALLED_RATE = 1_000

/** What a nickname keeps inside the reason for a wait. */
const NICKNAME_COLUMNS = 16

const SILENT: Progress<Moving> = { show: () => undefined, stop: () => undefined }

/** With a ready-made description. */
export type Described = Moving & { text: string }

/** A command's progress, on stderr. Nothing is shown with `--json` or `--quiet`. */
export async function commandProgress<Item extends Moving>(
  { out, world }: Pick<Context, 'out' | 'world'>,
  textOf: (item: Item) => string
): Promise<Progress<Item> & Disposable> {
  const progress = out.json || out.quiet ? SILENT : await openProgress(world.stderr, textOf)
  return { ...progress, [Symbol.dispose]: progress.stop }
}

/** cli-progress is loaded only where there is a terminal for it. @param textOf - what stands beside name and bar */
export async function openProgress<Item extends Moving>(
  screen: Screen,
  textOf: (item: Item) => string
): Promise<Progress<Item>> {
  return screen.isTTY === true ? await bar(screen, textOf) : lines(screen, textOf)
}

/** Our best place in the queues of its sources, while none of them serves us. */
export function queuePosition({ sources }: Pick<Download, 'sources'>): number | undefined {
  const places = sources.flatMap(({ position }) => position ?? [])
  return places.length === 0 || sources.some(({ state }) => state === 'active')
    ? undefined
    : Math.min(...places)
}

/** The current sources of a running download; otherwise, all that it has used. */
export function sourceCount({ state, sources }: Pick<Download, 'state' | 'sources'>): number {
  const isRunning = state === 'downloading' || state === 'finding'
  return sources.filter(source => !(isRunning && source.state.startsWith('left'))).length
}

/** What is known of a download in one line, without its name. */
export function progressText(download: Download, state = stateText(download)): string {
  const { size, rate, etaS, bytesPending = 0 } = download
  const bytesDone = Math.min(download.bytesDone + bytesPending, size ?? Number.POSITIVE_INFINITY)
  const place = queuePosition(download)
  const from =
    count(sourceCount(download), 'source') + (place === undefined ? '' : t`, position ${place} in the queue`)
  const reason = download.waitReason === 'no-source' ? whyFinding(download) : ''
  // The size is unknown before the first source has answered, and for a file of one block until that has arrived.
  if (size === null && download.state !== 'downloading') return state + reason
  if (size === null)
    return bytesDone === 0 ? `${state}, ${from}` : `${formatBytes(bytesDone)}, ${formatRate(rate)}, ${from}`
  const done = t`${formatBytes(bytesDone)} of ${formatBytes(size)}`
  if (download.state !== 'downloading' || download.waitReason) return `${state}, ${done}${reason}`
  const left = etaS === null ? '' : t`, ${formatDuration(etaS * 1_000)} left`
  const isStalled = rate < STALLED_RATE && (etaS === null ? size > bytesDone : etaS > 60)
  return `${percent(bytesDone, size)}, ${done}, ${isStalled ? t`waiting for data` : formatRate(rate) + left}, ${from}`
}

/** The state of a download, or why it waits, in the words of the web interface. */
export function stateText({ state, waitReason, reason, waitingFor = [] }: Download): string {
  const [first] = waitingFor
  const peer = first && shorten(safe(first.nickname || first.peerId.slice(-4)), NICKNAME_COLUMNS)
  // Nodes up to 0.5.0 report only the peers.
  switch (waitReason ?? (peer && (state === 'queued' ? 'source-busy' : 'no-source'))) {
    case 'source-busy':
      return peer === undefined ? t(state) : t`waiting for ${peer}, who is busy`
    case 'no-source':
      if (peer === undefined) return t`looking for sources`
      return waitingFor.length === 1
        ? t`waiting for ${peer}, who is offline`
        : t`waiting for ${waitingFor.length} offline peers`
    case 'limit':
      return t`waiting for other downloads`
    case 'same-path':
      return t`waiting for an overlapping download`
    case 'playback':
      return t`waiting for playback`
    case 'disk':
      return reason === 'disk-full' ? t`paused until there is disk space` : t`paused by a disk problem`
    default:
      return t(state)
  }
}

/** For results that scripts read: `queued at ana~7f3k` if that peer is busy, and `waiting for ana~7f3k` if it is offline. */
export function pipedStateText({ state, waitingFor = [] }: Download): string {
  const peers = waitingFor.map(peer => safe(peerName(peer))).join(', ')
  if (peers === '') return t(state)
  return state === 'queued' ? t`queued at ${peers}` : t`waiting for ${peers}`
}

function whyFinding({ sources }: Download): string {
  const isAny = (pattern: RegExp): boolean => sources.some(({ state }) => pattern.test(state))
  // Among several sources, one that lacks it may be another downloader.
  if (isAny(/^left: (changed|not-found)/))
    return sources.length > 1
      ? `: ${t`no reachable source has the missing data; looking for another`}`
      : `: ${t`the source no longer offers it; looking for another`}`
  if (isAny(/^left: relay-used-up/)) return `: ${t`the relay has used up its daily quota`}`
  return isAny(/^left/) ? `: ${t`the source is not responding; retrying`}` : ''
}

/** How hashing goes on: `1.2 GiB, 340 files/s, 210 MiB/s, 12 s left`. */
export function hashProgressText({ bytesDone, filesPerS, bytesPerS, etaS }: HashProgress): string {
  const left = etaS === null ? '' : `, ${formatDuration(etaS * 1_000)} left`
  return `${formatBytes(bytesDone)}, ${filesPerS} files/s, ${formatRate(bytesPerS)}${left}`
}

async function bar<Item extends Moving>(
  screen: Screen,
  textOf: (item: Item) => string
): Promise<Progress<Item>> {
  const { default: progress } = await import('cli-progress')
  const single = new progress.SingleBar(
    {
      stream: screen as NodeJS.WriteStream,
      format: (_, { progress, maxWidth }, { name, text }) => barLine(name, progress, text, maxWidth - 1),
      hideCursor: true,
      clearOnComplete: true,
      emptyOnZero: true
    },
    progress.Presets.rect
  )
  let running = false
  return {
    show: download => {
      const total = download.size ?? 0
      const facts = { name: safe(download.name), text: textOf(download) }
      if (!running) single.start(total, download.bytesDone, facts)
      running = true
      single.setTotal(total)
      single.update(Math.min(total, download.bytesDone + (download.bytesPending ?? 0)), facts)
    },
    stop: () => {
      if (running) single.stop()
      running = false
    }
  }
}

/** The facts stay whole as long as they can: a narrow terminal shortens the name and the bar. */
function barLine(name: string, done: number, text: string, columns: number): string {
  // Two gaps and the ends of the bar.
  const room = columns - width(text) - 4
  const shown = shorten(name, Math.min(NAME_COLUMNS, Math.max(LEAST_NAME_COLUMNS, room - BAR_COLUMNS)))
  const size = Math.min(BAR_COLUMNS, room - width(shown))
  if (size < LEAST_BAR_COLUMNS) {
    const rest = columns - width(text) - 1
    return rest > 1 ? `${shorten(name, rest)} ${text}` : shorten(text, columns)
  }
  return `${shown} [${'■'.repeat(Math.round(done * size)).padEnd(size)}] ${text}`
}

function lines<Item extends Moving>(screen: Screen, textOf: (item: Item) => string): Progress<Item> {
  let told = ''
  let toldAt = 0
  let queued: NodeJS.Timeout | undefined
  return {
    show: download => {
      const now = Date.now()
      const { state, waitReason } = download
      if (told === `${state} ${waitReason}` && now - toldAt < LINE_EVERY_MS) return
      told = `${state} ${waitReason}`
      toldAt = now
      clearTimeout(queued)
      const line = `${safe(download.name)}: ${textOf(download)}\n`
      if (state === 'queued') queued = setTimeout(() => screen.write(line), QUEUED_AFTER_MS).unref()
      else screen.write(line)
    },
    stop: () => clearTimeout(queued)
  }
}
