/**
 * Human-readable formatting of rates, durations, dates, counts and percentages.
 */
import { formatBytes } from '../../base/format-bytes.ts'
import type { TransferRates } from '../../node/api/api.ts'
import { formatInteger, t } from '../language/language.ts'

export function formatRate(bytesPerSecond: number): string {
  return `${formatBytes(bytesPerSecond)}/s`
}

/**
 * Formats rate limits, e.g. `upload 2.0 MiB/s, download 500 KiB/s`. Returns an empty string if there are
 * none.
 */
export function ratesText({ upload, peerUpload, download }: Partial<TransferRates>): string {
  const limits = [
    [t`upload`, upload],
    [t`upload to each peer`, peerUpload],
    [t`download`, download]
  ] as const
  return limits.flatMap(([label, rate]) => (rate == null ? [] : [`${label} ${formatRate(rate)}`])).join(', ')
}

/** Formats a duration, e.g. `400 ms`, `12 s`, `3m 05s`, `2h 10m` or `4d 3h`. */
export function formatDuration(ms: number): string {
  const s = ms / 1_000
  if (s < 1) return `${Math.round(ms)} ms`
  if (s < 9.95) return `${s.toFixed(1)} s`
  const seconds = Math.round(s)
  const twoDigits = (n: number) => n.toString().padStart(2, '0')
  if (seconds < 60) return `${seconds} s`
  if (seconds < 3_600) return `${Math.floor(seconds / 60)}m ${twoDigits(seconds % 60)}s`
  if (seconds < 86_400)
    return `${Math.floor(seconds / 3_600)}h ${twoDigits(Math.floor((seconds % 3_600) / 60))}m`
  return `${Math.floor(seconds / 86_400)}d ${Math.floor((seconds % 86_400) / 3_600)}h`
}

/**
 * Formats a local time, e.g. `2026-05-12 09:30`. Returns an empty string if it is unknown or has no
 * four-digit year.
 */
export function formatDateTime(ms = NaN): string {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000)
  const year = local.getUTCFullYear()
  const isValid = year >= 1_000 && year <= 9_999

  return isValid ? local.toISOString().slice(0, 16).replace('T', ' ') : ''
}

/** Like `formatDateTime`, without the time of day. */
export function formatDate(ms?: number): string {
  return formatDateTime(ms).slice(0, 10)
}

/** Formats a count with its noun, e.g. `1 file` or `2 files`. */
export function formatCount(n: number, noun: string, plural = `${noun}s`): string {
  return t(`{} ${n === 1 ? noun : plural}`, formatInteger(n))
}

/** Formats an integer percentage, rounded down so that 100% means complete. */
export function formatPercent(done: number, total: number | null): string {
  if (total === null) return '?'
  return total === 0 ? '100%' : `${Math.floor((100 * done) / total)}%`
}
