/**
 * Locale-specific formatting of numbers, sizes and times.
 */
export type DatePrecision = 'day' | 'minute' | 'second'

export interface LocaleFormatter {
  number(n: number): string
  bytes(n: number): string
  /** Formats a duration, e.g. `40 seconds` or `3 minutes`. */
  duration(seconds: number): string
  time(ms: number): string
  /** Formats a date. Returns an empty string for an invalid timestamp, which a peer may send. */
  date(ms: number): string
  /** Like `date`, but omits the current year, and can add the time. */
  shortDate(ms: number, precision?: DatePrecision): string
  list(names: readonly string[]): string
}

const UNITS = ['B', 'KB', 'MB', 'GB', 'TB', 'PB']
const MINUTE = 60
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR

/**
 * Creates a value on first use. `Intl` formatters take milliseconds to create, and those of most languages
 * are never used.
 */
function lazily<T>(make: () => T): () => T {
  let made: T | undefined
  return () => {
    made ??= make()
    return made
  }
}

function isValidDate(ms: number): boolean {
  return ms > 0 && !Number.isNaN(new Date(ms).getTime())
}

export function formatterFor(baseLanguage: string): LocaleFormatter {
  // Prefer the browser's regional variant, because e.g. en-GB and en-US format dates differently.
  const language = navigator.languages.find(name => name.split('-')[0] === baseLanguage) ?? baseLanguage
  const integer = lazily(() => new Intl.NumberFormat(language, { maximumFractionDigits: 0 }))
  const short = lazily(() => new Intl.NumberFormat(language, { maximumSignificantDigits: 2 }))
  const clock = lazily(() => new Intl.DateTimeFormat(language, { hour: '2-digit', minute: '2-digit' }))
  const exactClock = lazily(() => new Intl.DateTimeFormat(language, { timeStyle: 'medium' }))
  const day = lazily(() => new Intl.DateTimeFormat(language, { day: 'numeric', month: 'short' }))
  const dated = lazily(() => new Intl.DateTimeFormat(language, { dateStyle: 'medium' }))
  const names = lazily(() => new Intl.ListFormat(language, { type: 'conjunction' }))
  const counted = (n: number, unit: string): string =>
    new Intl.NumberFormat(language, { style: 'unit', unit, unitDisplay: 'long' }).format(n)
  return {
    number: n => integer().format(n),
    bytes: n => {
      const power = Math.min(UNITS.length - 1, n < 1_000 ? 0 : Math.floor(Math.log10(n * 1.005) / 3))
      const value = n / 1_000 ** power
      return `${(value < 10 && power > 0 ? short : integer)().format(value)} ${UNITS[power]}`
    },
    duration: seconds => {
      if (seconds < 90) return counted(Math.max(1, Math.round(seconds)), 'second')
      if (seconds < 90 * MINUTE) return counted(Math.round(seconds / MINUTE), 'minute')
      if (seconds < 2 * DAY) return counted(Math.round(seconds / HOUR), 'hour')
      return counted(Math.round(seconds / DAY), 'day')
    },
    time: ms => {
      const isToday = new Date(ms).toDateString() === new Date().toDateString()
      return isToday ? clock().format(ms) : `${day().format(ms)}, ${clock().format(ms)}`
    },
    date: ms => (isValidDate(ms) ? dated().format(ms) : ''),
    shortDate: (ms, precision = 'day') => {
      if (!isValidDate(ms)) return ''

      const isThisYear = new Date(ms).getFullYear() === new Date().getFullYear()
      const date = (isThisYear ? day : dated)().format(ms)
      if (precision === 'day') return date
      return `${date}, ${(precision === 'minute' ? clock : exactClock)().format(ms)}`
    },
    list: items => names().format(items)
  }
}
