/**
 * Parses query filters as users write them: `size:>1 MB`, `ext:jpg, png`, `ext:*.jpg`. Each filter is added
 * to the query, and also returned in the canonical form that every node understands.
 */
import { CID } from 'multiformats/cid'
import { QueryError } from './errors.ts'

/** The fields of a parsed query that these filters set. */
export interface FilterValues {
  /** Media types, `video` or `video/mp4`, in lower case. Empty to match any type. */
  mimes: string[]
  /** File extensions without the leading dot, in lower case. Empty to match any extension. */
  exts: string[]
  /** Cids as text, version 1 in base32. Empty to match any cid. */
  cids: string[]
  /** The size range in bytes, inclusive at both ends. */
  minSize: number
  maxSize: number
  /** The earliest modification time that matches, in ms since the epoch. */
  newerThan: number
}

const EXAMPLES = {
  mime: 'mime:video',
  ext: 'ext:pdf',
  size: 'size:>10MB',
  newer: 'newer:7d',
  cid: 'cid:bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy'
} as const
type Filter = keyof typeof EXAMPLES

const UNIT_BYTES: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  byte: 1,
  bytes: 1,
  k: 1e3,
  kb: 1e3,
  m: 1e6,
  mb: 1e6,
  g: 1e9,
  gb: 1e9,
  t: 1e12,
  tb: 1e12,
  kib: 2 ** 10,
  mib: 2 ** 20,
  gib: 2 ** 30,
  tib: 2 ** 40
}
const UNIT_MS: Readonly<Record<string, number>> = {
  '': 1e3,
  s: 1e3,
  m: 60e3,
  h: 3_600e3,
  d: 86_400e3,
  w: 7 * 86_400e3,
  y: 365 * 86_400e3
}
/** Pattern for spelled-out time units. */
const TIME_UNITS = '(?:second|minute|hour|day|week|year)s?'

/** Pattern for one filter in query text, including its inner spaces. */
export const FILTER_TERM = [
  `-?size:\\s*[<>]\\s*=?\\s*\\d[\\d.]*(?:\\s+(?:${Object.keys(UNIT_BYTES).filter(Boolean).join('|')})(?!\\S)|\\S*)`,
  `-?newer:\\s*\\d[\\d.]*(?:\\s+(?:[smhdwy]|${TIME_UNITS})(?!\\S)|\\S*)`,
  `-?(?:ext|mime|cid):\\s*[^\\s,]+(?:\\s*,\\s*[^\\s,]+)*,?`
].join('|')
const FILTER = /^(-?)(mime|ext|size|newer|cid):(.*)$/is

export function isFilter(term: string): boolean {
  return FILTER.test(term)
}

/**
 * Parses a filter and adds it to the query.
 *
 * @returns the canonical form for other nodes, or undefined if `term` is not a filter. It has one filter per
 *   value and a unit on every number, because a following word could otherwise be mistaken for the unit
 * @throws QueryError `bad-filter`
 */
export function addFilter(query: FilterValues, term: string, now: number): string[] | undefined {
  const [, minus, name, value = ''] = FILTER.exec(term) ?? []
  if (name === undefined) return undefined
  const field = name.toLowerCase() as Filter
  const values = value
    .replace(/\s/g, '')
    .split(field === 'size' || field === 'newer' ? /$/ : ',')
    .filter(each => each !== '')
  const parsed = minus === '' ? values.map(each => PARSERS[field](query, each, now)) : []
  if (parsed.length === 0 || parsed.includes(undefined))
    throw new QueryError({ code: 'bad-filter', field, value: term, example: EXAMPLES[field] })
  return parsed.map(each => `${field}:${each}`)
}

/**
 * The parser for each filter. It adds one value to the query and returns its canonical form, or undefined if
 * the value is invalid.
 */
const PARSERS: Readonly<
  Record<Filter, (query: FilterValues, value: string, now: number) => string | undefined>
> = {
  mime(query, value) {
    const mime = /^([a-z0-9][\w.+-]*)(?:\/(?:\*|([\w.+-]+))?)?$/i.exec(value)
    if (mime == null) return undefined
    const wanted = (mime[2] == null ? (mime[1] as string) : `${mime[1]}/${mime[2]}`).toLowerCase()
    query.mimes.push(wanted)
    return wanted
  },
  ext(query, value) {
    const ext = value
      .replace(/^[*.]+/, '')
      .normalize('NFC')
      .toLowerCase()
    if (ext === '' || ext.includes('/')) return undefined
    query.exts.push(ext)
    return ext
  },
  size(query, value) {
    const [, sign, equal, number, unit = ''] = /^([<>])(=?)(\d+(?:\.\d+)?)([a-z]*)$/i.exec(value) ?? []
    const unitBytes = UNIT_BYTES[unit.toLowerCase()]
    if (number === undefined || unitBytes === undefined) return undefined
    const bytes = Number(number) * unitBytes
    if (sign === '>')
      query.minSize = Math.max(query.minSize, equal ? Math.ceil(bytes) : Math.floor(bytes) + 1)
    else query.maxSize = Math.min(query.maxSize, equal ? Math.floor(bytes) : Math.ceil(bytes) - 1)
    return `${sign}${equal}${number}${unit.replace(/^(?:bytes?)?$/i, 'b')}`
  },
  newer(query, value, now) {
    const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([a-z]*)$/i.exec(value) ?? []
    const short = new RegExp(`^(?:${TIME_UNITS})$`, 'i').test(unit) ? unit.slice(0, 1) : unit
    const unitMs = UNIT_MS[short.toLowerCase()]
    if (number === undefined || unitMs === undefined) return undefined
    query.newerThan = Math.max(query.newerThan, now - Number(number) * unitMs)
    return `${number}${short || 's'}`
  },
  cid(query, value) {
    try {
      query.cids.push(CID.parse(value).toV1().toString())
      return value
    } catch {
      // multiformats throws many different errors; all of them are reported as one `bad-filter` error.
      return undefined
    }
  }
}
