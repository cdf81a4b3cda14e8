/**
 * Numbers, sizes and times as people of a language write them.
 */
export interface Format {
  number(n: number): string
  bytes(n: number): string
  /** How long something takes: `40 seconds`, `3 minutes`. */
  duration(seconds: number): string
  time(ms: number): string
  /** Empty for a time that is no date, as a peer may send it. */
  date(ms: number): string
  list(names: readonly string[]): string
}

const UNITS = ['B', 'KB', 'MB', 'GB', 'TB', 'PB']
const MINUTE = 60
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR

/** These take milliseconds to make, and of most languages none is ever used. */
function later<T>(make: () => T): () => T {
  let made: T | undefined
  return () => {
    made ??= make()
    return made
  }
}

export function formatFor(spoken: string): Format {
  // People in London and in New York write other dates.
  const language = navigator.languages.find(name => name.split('-')[0] === spoken) ?? spoken
  const whole = later(() => new Intl.NumberFormat(language, { maximumFractionDigits: 0 }))
  const short = later(() => new Intl.NumberFormat(language, { maximumSignificantDigits: 2 }))
  const clock = later(() => new Intl.DateTimeFormat(language, { hour: '2-digit', minute: '2-digit' }))
  const day = later(() => new Intl.DateTimeFormat(language, { day: 'numeric', month: 'short' }))
  const dated = later(() => new Intl.DateTimeFormat(language, { dateStyle: 'medium' }))
  const names = later(() => new Intl.ListFormat(language, { type: 'conjunction' }))
  const counted = (n: number, unit: string): string =>
    new Intl.NumberFormat(language, { style: 'unit', unit, unitDisplay: 'long' }).format(n)
  return {
    number: n => whole().format(n),
    bytes: n => {
      const power = Math.min(UNITS.length - 1, n < 1_000 ? 0 : Math.floor(Math.log10(n * 1.005) / 3))
      const value = n / 1_000 ** power
      return `${(value < 10 && power > 0 ? short : whole)().format(value)} ${UNITS[power]}`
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
    date: ms => (ms > 0 && !Number.isNaN(new Date(ms).getTime()) ? dated().format(ms) : ''),
    list: items => names().format(items)
  }
}
