/**
 * Spells a spreadsheet's numbers as its cells show them, and as a user would type them.
 */
import { addLocale, format, getFormatInfo, getLocale } from 'numfmt'
import { OTHER_SPELLING } from '../../../../catalog/text-marks.ts'

/** The formats that a workbook uses without defining them (ECMA-376, part 1, 18.8.30). */
const BUILT_IN: Record<string, string> = {
  1: '0',
  2: '0.00',
  3: '#,##0',
  4: '#,##0.00',
  9: '0%',
  10: '0.00%',
  11: '0.00E+00',
  12: '# ?/?',
  13: '# ??/??',
  15: 'd-mmm-yy',
  16: 'd-mmm',
  17: 'mmm-yy',
  18: 'h:mm AM/PM',
  19: 'h:mm:ss AM/PM',
  20: 'h:mm',
  21: 'h:mm:ss',
  22: 'yyyy/m/d h:mm',
  45: 'mm:ss',
  46: '[h]:mm:ss',
  47: 'mm:ss.0',
  48: '##0.0E+0'
}
/** Formats that depend on the reader's locale. A date starts with its year, which is not ambiguous. */
const LOCAL: ReadonlyArray<[ids: RegExp, code: string]> = [
  [/^(?:14|2[7-9]|3[016]|5[0-8])$/, 'yyyy/m/d'],
  [/^3[2-5]$/, 'h:mm:ss'],
  [/^(?:[56]|3[78]|4[12])$/, '#,##0'],
  [/^(?:[78]|39|4[034])$/, '#,##0.00']
]
const DAYS_FROM_1900_TO_1904 = 1_462
/** Spreadsheets show no more digits, although they store more. */
const SIGNIFICANT_DIGITS = 15

/** A format's locale, as Windows numbers it. Its last ten bits are the language. */
const LOCALE_ID = /(?<=\[\$[^\]-]*-)[\dA-F]+(?=\])/i
/** Excel's locale for Russian dates, whose months are in the genitive case. */
const RUSSIAN_DATE = { id: 0xfc19, name: 'ru-XX' }

addLocale(
  {
    ...getLocale('ru'),
    mmmm: [
      'января',
      'февраля',
      'марта',
      'апреля',
      'мая',
      'июня',
      'июля',
      'августа',
      'сентября',
      'октября',
      'ноября',
      'декабря'
    ]
  },
  RUSSIAN_DATE.name
)

/** Replaces a locale that the library lacks with the main one of its language. */
function knownLocale(hex: string): string {
  const id = Number.parseInt(hex, 16) & 0xffff
  if (id === RUSSIAN_DATE.id) return RUSSIAN_DATE.name
  return getLocale(id) ? hex : (0x400 | (id & 0x3ff)).toString(16)
}

/** Returns a text as its cell shows it. A format's fourth section may hide or replace it. */
export function formattedText(text: string, code: string): string {
  return /[;@]/.test(code) && getFormatInfo(code).type !== 'error'
    ? format(code, text, { throws: false })
    : text
}

export function builtInFormat(id: string): string {
  return BUILT_IN[id] ?? LOCAL.find(([ids]) => ids.test(id))?.[1] ?? 'General'
}

/** The plain spelling of a date is that of ISO 8601. */
export function numberSpellings(value: number, pattern: string, isFrom1904 = false): Spellings {
  const plain = plainNumber(value)
  if (pattern === 'General') return { shown: plain, plain }

  const code = pattern.includes('[$') ? pattern.replace(LOCALE_ID, knownLocale) : pattern
  const { type } = getFormatInfo(code)
  if (type === 'error') return { shown: plain, plain }

  const isDate = type === 'date' || type === 'datetime'
  const serial = isDate && isFrom1904 ? value + DAYS_FROM_1900_TO_1904 : value
  const digits = format(code, serial, { throws: false }).trim()
  const shown = lacksSign(value, digits) ? `-${digits}` : digits
  const isMasked = !isDate && !(/\d/.test(shown) && /[0#?]|general/i.test(code.replace(/"[^"]*"|\\./g, '')))
  if (type === 'time' || shown === '' || isMasked) return { shown, plain: shown }

  return { shown, plain: isDate ? format('yyyy-mm-dd', serial, { throws: false }) : plain }
}

/** Whether a format shows that a number is negative only by its colour. */
export function lacksSign(value: number, shown: string): boolean {
  return value < 0 && /[1-9]/.test(shown) && /^[\d\s.,'%\p{Sc}]+$/u.test(shown)
}

export interface Spellings {
  shown: string
  plain: string
}

export function plainNumber(value: number): string {
  return String(Number(value.toPrecision(SIGNIFICANT_DIGITS)))
}

/** Returns what follows a cell in the text for a search: its plain spelling, if the shown one does not match it. */
export function otherSpelling({ shown, plain }: Spellings): string {
  const isNeeded =
    shown !== plain && shown !== '' && String(shown.match(/\d+/g)) !== String(plain.match(/\d+/g))
  return isNeeded ? OTHER_SPELLING + plain : ''
}
