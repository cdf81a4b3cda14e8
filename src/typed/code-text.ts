/**
 * Finds transfer codes such as `4821-apricot-fox-violin` in text, including dictated and mistyped forms.
 */
import { toAsciiDigits } from '../base/ascii-digits.ts'
import { CODE_WORDS } from './code-words.ts'

const KNOWN: ReadonlySet<string> = new Set(CODE_WORDS)
/**
 * Transfer code words that are frequent in the names of files. A few of these alone are more likely a query
 * than part of a code.
 */
const EVERYDAY: ReadonlySet<string> = new Set(
  `academy android animal answer apartment apple body camera computer desktop device dictionary directory ebook editor
  energy engine essay exam family favorite february feedback festival flight fruit guitar human ipad iphone island
  itinerary itunes jazz john journal juice laptop library lyrics magazine movie office opera passport python quote
  receipt remote request snapshot student tree tutorial update upgrade upload water wikipedia yearbook`.split(
    /\s+/
  )
)
const LONGEST_WORD = 10
/**
 * Two code words without a separator may be one English word, such as `foxglove`, unless they are this long.
 */
const MIN_UNSEPARATED_PAIR = 12
/**
 * The maximum number of possible transfer codes per text that are checked for typos, because each check takes
 * a millisecond.
 */
const MAX_CORRECTED = 32
const GAP = '[^a-z\\d]{1,8}'
/**
 * Matches the optional line break and quote marks after a hyphen, where a mail program may wrap a transfer
 * code.
 */
const WRAP = '(?:\\s[\\s>]{0,8})?'
const COMPLETE_CODE = new RegExp(`(?<!\\d)(\\d{4})(?:${GAP})?([a-z]+)${GAP}([a-z]+)${GAP}([a-z]+)`, 'g')
/**
 * A fourth word belongs to a transfer code only if all four are joined by the same dash, or if the text
 * contains nothing else. A word that merely follows a LAN code must never turn it into an Internet code.
 */
const DASHED_FOUR = new RegExp(
  `(?<!\\d)(\\d{4})(?:${GAP})?([a-z]+)(?<dash>\\p{Pd})${WRAP}([a-z]+)\\k<dash>${WRAP}([a-z]+)\\k<dash>${WRAP}([a-z]+)`,
  'gu'
)
const ONLY_FOUR = /^\s*(\d{4})[^a-z\d]{0,3}([a-z]+)([^a-z\d]{1,3})([a-z]+)\3([a-z]+)\3([a-z]+)\s*$/g
/**
 * Matches words that are joined by hyphens, as in a printed transfer code. A line may be wrapped after a
 * hyphen.
 */
const JOINED = /\/?[a-z\d]+(?:\p{Pd}(?:\s[\s>]{0,8})?[a-z\d]+)*(?:\.[a-z\d])?/gu

/**
 * Returns the digits and words of a transfer code, ignoring case, accents, the script of the digits, and
 * separators.
 */
export function codeParts(text: string): string[] {
  return plain(text).match(/\d+|[a-z]+/g) ?? []
}

/**
 * Returns the distinct transfer codes anywhere in a text. `2024 summer holiday photos` is not a code: the
 * words must be code words, apart from typos. If there is no complete code, returns an incomplete or mistyped
 * one, if any.
 */
export function codesIn(text: string): string[] {
  const internet: string[] = []
  let candidates = 0
  const take = (all: string, number: string, first: string, _gap: string, ...others: string[]): string => {
    const typed = [first, ...others.slice(0, 3)]
    const words =
      candidates++ < MAX_CORRECTED ? typed.map(nearestCodeWord) : typed.filter(word => KNOWN.has(word))
    if (words.length < typed.length || words.includes(undefined)) return all
    internet.push([number, ...words].join('-'))
    return ' '
  }
  const letters = separated(folded(text).replace(DASHED_FOUR, take).replace(ONLY_FOUR, take))
  const lan = [...letters.matchAll(COMPLETE_CODE)]
    .filter(([, , ...words], i) => i < MAX_CORRECTED || words.every(word => KNOWN.has(word)))
    .map(([, number, ...words]) => [number, ...words.map(nearestCodeWord)])
    .filter(parts => !parts.includes(undefined))
    .map(parts => parts.join('-'))
  if (internet.length + lan.length > 0) return [...new Set([...internet, ...lan])]
  const runs = (letters.match(JOINED) ?? []).filter(run => !/[./]/.test(run)).map(codeParts)
  const all = codeParts(text)
  const damaged =
    runs.find(isDamaged) ??
    (!/\/|\.\w/.test(text) && (isMistyped(all) || isExcerpt(all, text.trim())) ? all : undefined)
  return damaged === undefined ? [] : [damaged.join('-')]
}

/** Whether a transfer code, as `codesIn` returns it, has its number and all its words. */
export function isCompleteCode(code: string): boolean {
  const parts = codeParts(code)
  return hasNumber(parts) && parts.length >= 4 && parts.slice(1).filter(part => KNOWN.has(part)).length >= 3
}

/** Whether a transfer code, as `codesIn` returns it, has the additional word of an Internet code. */
export function isInternetCode(code: string): boolean {
  return codeParts(code).length === 5
}

/**
 * Whether a text that should name something to download is more likely a badly mistyped transfer code than a
 * name.
 */
export function resemblesCode(text: string): boolean {
  if (/\.[a-z\d]{1,8}$|\//i.test(text.trim())) return false
  const parts = codeParts(text)
  if (parts.length > 5) return false
  const [first = '', second = ''] = parts
  const known = parts.filter(part => nearestCodeWord(part) !== undefined).length
  const isJoined = !/\s/.test(text.trim())
  if (hasNumber(parts) && (parts.length === 4 ? isJoined || known > 0 : isJoined && KNOWN.has(second)))
    return true
  return known >= (/\d/.test(first) ? 2 : 3)
}

/** Returns the intended code word, or undefined if `typed` is more than one typo away from it. */
export function nearestCodeWord(typed: string): string | undefined {
  if (KNOWN.has(typed)) return typed
  const near = CODE_WORDS.filter(word => isOneTypo(word, typed))
  // Y and Z are swapped when a German keyboard is used with an English layout, or vice versa.
  return near.length === 1 ? near[0] : CODE_WORDS.find(word => withoutZ(word) === withoutZ(typed))
}

/**
 * Whether a text's parts (at most six) look like a damaged transfer code: they include a number and two code
 * words, or three code words.
 */
function isDamaged(parts: readonly string[]): boolean {
  const known = parts.filter(part => KNOWN.has(part)).length
  return parts.length <= 6 && known >= (parts.some(part => /^\d{3,5}$/.test(part)) ? 2 : 3)
}

function isMistyped(parts: readonly string[]): boolean {
  return parts.length === 4 && hasNumber(parts) && isDamaged(parts)
}

/**
 * Whether a text consists of nothing but parts of a transfer code: at least three parts, or two if it
 * contains no space.
 */
function isExcerpt(parts: readonly string[], text: string): boolean {
  // A filter, a prefix or an excluded word marks a query, and camel case marks an identifier.
  if (/^[A-Za-z]*[a-z][A-Z][a-z]+$|\w:\S|\w\*(?:\s|$)|\s-\w/.test(text)) return false
  if (parts.length > 4 || parts.length < (/\s/.test(text) ? 3 : 2)) return false
  const words = parts.filter(part => KNOWN.has(part))
  const [number, ...others] = parts.filter(part => !KNOWN.has(part))
  if (number === undefined) return words.some(word => !EVERYDAY.has(word))
  return others.length === 0 && /^\d{4}$/.test(number) && !/^(?:19|20)/.test(number)
}

function hasNumber([first = '']: readonly string[]): boolean {
  return /^\d{4}$/.test(first)
}

function plain(text: string): string {
  return separated(folded(text))
}

function folded(text: string): string {
  const letters = text
    .normalize('NFKD')
    .replace(/\p{M}|\p{Cf}/gu, '')
    .toLowerCase()
  return toAsciiDigits(letters.replace(/%(?:25)?2d/g, '-')).replace(/yo[^a-z\d]yo/g, 'yoyo')
}

function separated(letters: string): string {
  return letters
    .replace(/%(?:25)?20/g, '-')
    .replace(/yo-yo/g, 'yoyo')
    .replace(/(\d{4}[^a-z\d]?)?([a-z]{6,})/g, (all, number = '', run) => {
      const words = splitIntoWords(run, number !== '')
      return words === undefined ? all : number + words.join('-')
    })
}

/** Splits a run of letters into code words. After a number, one of three words may be mistyped. */
function splitIntoWords(run: string, followsNumber: boolean): string[] | undefined {
  if (run.length > 3 * LONGEST_WORD + 1 || KNOWN.has(run)) return undefined
  const lengths = Array.from({ length: LONGEST_WORD }, (_, i) => LONGEST_WORD - i)
  const head: string[] = []
  const tail: string[] = []
  let rest = run
  while (rest !== '') {
    const first = lengths.map(length => rest.slice(0, length)).find(word => KNOWN.has(word))
    const last = lengths.map(length => rest.slice(-length)).find(word => KNOWN.has(word))
    if (first !== undefined) {
      head.push(first)
      rest = rest.slice(first.length)
    } else if (last !== undefined) {
      tail.unshift(last)
      rest = rest.slice(0, -last.length)
    } else break
  }
  const known = head.length + tail.length
  if (rest !== '')
    return followsNumber && known === 2 && rest.length >= 3 ? [...head, rest, ...tail] : undefined
  return known > 2 || run.length >= MIN_UNSEPARATED_PAIR ? [...head, ...tail] : undefined
}

function withoutZ(word: string): string {
  return word.replaceAll('z', 'y')
}

/**
 * Whether two words differ by at most one inserted, deleted or replaced letter, or one swap of adjacent
 * letters.
 */
function isOneTypo(a: string, b: string): boolean {
  let start = 0
  while (start < a.length && a[start] === b[start]) start++
  let end = 0
  while (end < Math.min(a.length, b.length) - start && a.at(-1 - end) === b.at(-1 - end)) end++
  const [x, y] = [a.slice(start, a.length - end), b.slice(start, b.length - end)]
  return (x.length <= 1 && y.length <= 1) || (y.length === 2 && x === `${y[1]}${y[0]}`)
}
