/**
 * Converts the decimal digits of other scripts, which users may type, to ASCII.
 */

const FOREIGN_DIGIT = /(?![0-9])\p{Nd}/gu

export function toAsciiDigits(text: string): string {
  return text.replace(FOREIGN_DIGIT, asciiDigit)
}

/** Relies on Unicode encoding each script's digits contiguously, from 0 to 9. */
function asciiDigit(digit: string): string {
  const code = digit.codePointAt(0) as number
  let value = 0
  while (value < 9 && /\p{Nd}/u.test(String.fromCodePoint(code - value - 1))) value++
  return `${value}`
}
