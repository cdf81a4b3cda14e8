/**
 * Renders the statistics of each search stage: cost, hops reached, and dropped hits and queries.
 */
import { formatBytes } from '../../base/format-bytes.ts'
import type { StageReport } from '../../node/api/api.ts'
import { escapeForTerminal } from './safe-text.ts'
import { pad, table } from './table.ts'
import { formatDuration } from './units.ts'

const STAGE_COLUMNS = 10

export function searchStageTable(stages: readonly StageReport[]): string {
  return table(stages, [
    { title: 'STAGE', cellText: report => report.stage },
    { title: 'HITS', cellText: report => String(report.hits), right: true },
    { title: 'MESSAGES', cellText: report => report.messages.toLocaleString('en'), right: true },
    { title: 'BYTES', cellText: report => formatBytes(report.bytes), right: true },
    { title: 'DECOYS', cellText: report => String(report.decoys ?? ''), right: true },
    { title: 'NODES', cellText: report => String(report.nodes ?? ''), right: true },
    { title: 'TWICE', cellText: report => String(report.duplicates ?? ''), right: true },
    { title: 'TIME', cellText: report => formatDuration(report.elapsedMs), right: true }
  ])
}

/**
 * Renders notes on peers and on dropped hits and queries, each prefixed with its stage. Returns an empty
 * string if there are none.
 */
export function searchStageNotes(stages: readonly StageReport[]): string {
  return stages
    .flatMap(report =>
      notesOf(report).map(note => `${pad(report.stage, STAGE_COLUMNS)}  ${escapeForTerminal(note)}\n`)
    )
    .join('')
}

function notesOf(report: StageReport): string[] {
  const { stage, peersByHop, peersUntold, truncated, droppedHits, droppedCopies } = report
  const notes: string[] = []
  if (report.firstRound) notes.push(`first round, truncated: ${roundText(report.firstRound)}`)
  if (report.fullSweep) notes.push(`full sweep: ${roundText(report.fullSweep)}`)
  if (peersByHop !== undefined || peersUntold !== undefined) notes.push(peersNote(report))
  if (droppedHits !== undefined) notes.push(`hits dropped: ${dropsText(droppedHits)}`)
  // Peers farther along a query's path report only that they dropped forwarded queries, not how many or why.
  if (droppedCopies !== undefined) {
    notes.push(
      `copies dropped: ${dropsText(droppedCopies)}${truncated ? ', and possibly more at later hops' : ''}`
    )
  } else if (truncated && stage === 'catalogue') {
    notes.push('stopped at the result limit')
  } else if (truncated) {
    notes.push('some copies of the query were dropped at later hops')
  }
  return notes
}

function roundText({ nodes, duplicates, messages, bytes }: NonNullable<StageReport['fullSweep']>): string {
  const [reached, twice, sent] = [nodes, duplicates, messages].map(count => count.toLocaleString('en'))
  return `nodes ${reached}, twice ${twice}, messages ${sent} (${formatBytes(bytes)})`
}

function peersNote({ peersByHop = [], peersUntold = 0, visits }: StageReport): string {
  const hops = peersByHop.map((peers, i) => `${i + 1}: ${peers.toLocaleString('en')}`)
  const unknownHopCount = peersUntold.toLocaleString('en')
  if (peersUntold > 0)
    hops.push(
      visits
        ? `hop unknown: ${unknownHopCount}`
        : `later hops: ${unknownHopCount} (use --trace for per-hop counts)`
    )
  return `peers by hop: ${hops.join(', ')}`
}

/** Formats drop counts, most frequent reason first, e.g. `3 (late 2, limit 1)`. */
function dropsText(drops: Readonly<Record<string, number>>): string {
  const counts = Object.entries(drops).sort(([, a], [, b]) => b - a)
  const total = counts.reduce((sum, [, times]) => sum + times, 0).toLocaleString('en')
  return `${total} (${counts.map(([reason, times]) => `${reason} ${times.toLocaleString('en')}`).join(', ')})`
}
