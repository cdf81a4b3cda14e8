/**
 * Puts lines with right-to-left text in reading order. Pure.
 *
 * A PDF draws every line from left to right. PDFium reverses the letters of some words, but never the order
 * of the words, so each line is rebuilt from the positions of its characters.
 */

/** Hebrew, Arabic, Syriac, Thaana, N'Ko and their neighbours, with their presentation forms. */
const RIGHT_TO_LEFT = /[[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]&&\p{L}]/v
const MARK = /^\p{M}/u
const BRACKETS = '()[]{}<>«»'

/** These match the result of `kindsOf`. Latin words and numbers keep their direction in a right-to-left run. */
const RIGHT_TO_LEFT_RUN = /R(?:[^L]*R)?/g
const LEFT_TO_RIGHT_RUN = /D*L(?:[^R]*[LD])?|D+(?:,D+)*/g

/** Where a character is drawn. `x` runs along its baseline, and `y` upwards. */
export interface Glyph {
  x: number
  y: number
  /** The edges of its ink. */
  left: number
  right: number
  size: number
}

interface Character extends Glyph {
  text: string
  /** Equal for characters without a space between them. */
  word: number
}

export function hasRightToLeft(text: string): boolean {
  return RIGHT_TO_LEFT.test(text)
}

export function inReadingOrder(chars: readonly string[], glyphAt: (index: number) => Glyph): string {
  const lines: Array<{ start: number; base: Glyph; characters: Character[] }> = []
  let word = 0

  // PDFium's own line ends are of no use, because it also puts them around vowel marks.
  for (const [i, text] of chars.entries()) {
    const isBreakAtMark = text === '\r' && (MARK.test(chars[i - 1] ?? '') || MARK.test(chars[i + 2] ?? ''))
    if (/[^\S\n]/.test(text) && !isBreakAtMark) word++
    if (text.trim() === '') continue

    const character = { ...glyphAt(i), text, word }
    const line = lines.at(-1)
    const tolerance = MARK.test(text) ? character.size : 0.6 * character.size
    if (line !== undefined && Math.abs(character.y - line.base.y) < tolerance) line.characters.push(character)
    else lines.push({ start: i, base: character, characters: [character] })
  }

  return lines
    .map(({ start, characters }, i) => {
      const drawn = chars.slice(start, lines[i + 1]?.start).join('')
      return hasRightToLeft(drawn) ? `${readLine(visualOrderOf(characters))}\n` : drawn
    })
    .join('')
}

/** Returns the text of a line's glyphs and spaces, from left to right. */
function visualOrderOf(characters: readonly Character[]): string[] {
  const words = Map.groupBy(characters, ({ word }) => word)
  const glyphs = [...Map.groupBy(characters, ({ x }) => x)].sort(([a], [b]) => a - b)
  const units: string[] = []
  let lastWord: number | undefined

  for (const [i, [, parts]] of glyphs.entries()) {
    const word = wordOf(parts[0] as Character, glyphs[i - 1]?.[1][0], glyphs[i + 1]?.[1][0])
    const text = textOfGlyph(parts, words.get(word) ?? [])

    if (MARK.test(text) && units.length > 0) units[units.length - 1] += text
    else {
      if (word !== (lastWord ?? word)) units.push(' ')
      units.push(text)
      lastWord = word
    }
  }
  return units
}

/** PDFium may swap punctuation with the space beside it, so punctuation belongs to its nearer neighbour. */
function wordOf(character: Character, left?: Character, right?: Character): number {
  if (left === undefined || right === undefined || !/\p{P}/u.test(character.text)) return character.word

  const hasOneSpace = (left.word === character.word) !== (right.word === character.word)
  if (!hasOneSpace) return character.word
  return character.left - left.right < right.left - character.right ? left.word : right.word
}

/** A glyph stands for several characters if it is a ligature or has marks. */
function textOfGlyph(parts: readonly Character[], word: readonly Character[]): string {
  const textOf = (characters: readonly Character[]): string => characters.map(({ text }) => text).join('')
  if (parts.length === 1 || !hasRightToLeft(textOf(parts))) return textOf(parts)

  // When PDFium reverses a word, it also reverses the letters of its ligatures, which were in order.
  const letters = word.filter(({ text }) => hasRightToLeft(text))
  const isReversed = (letters[0]?.x ?? 0) >= (letters.at(-1)?.x ?? 0)
  const ordered = (isReversed ? parts.toReversed() : parts).toSorted((a, b) => b.left - a.left)

  // It expands presentation forms only afterwards. The common ones have a single possible order.
  const base = textOf(ordered.filter(({ text }) => !MARK.test(text)))
    .replace(/^([\u0622\u0623\u0625\u0627])\u0644$/, '\u0644$1')
    .replace('\u0647\u0644\u0644\u0627', '\u0627\u0644\u0644\u0647')
  return base + textOf(ordered.filter(({ text }) => MARK.test(text)))
}

/** Undoes the Unicode bidirectional algorithm, for text without explicit embeddings. */
function readLine(units: readonly string[]): string {
  const letters = kindsOf(units).replace(/[^LR]/g, '')
  const isRightToLeft = /^R.*R$/.test(letters) || 2 * letters.replaceAll('L', '').length >= letters.length

  return isRightToLeft ? readFromRight(units) : joinRuns(units, RIGHT_TO_LEFT_RUN, readFromRight).join('')
}

function readFromRight(units: readonly string[]): string {
  const mirror = (unit: string): string =>
    unit.length === 1 && BRACKETS.includes(unit) ? BRACKETS.charAt(BRACKETS.indexOf(unit) ^ 1) : unit

  return joinRuns(units, LEFT_TO_RIGHT_RUN, run => run.join(''))
    .map(mirror)
    .reverse()
    .join('')
}

/** Replaces each run of units that matches a pattern with one unit. */
function joinRuns(units: readonly string[], pattern: RegExp, join: (run: string[]) => string): string[] {
  const joined = [...units]

  for (const { 0: kinds, index } of kindsOf(units).matchAll(pattern)) {
    const end = index + kinds.length
    joined.fill('', index, end)
    joined[index] = join(units.slice(index, end))
  }
  return joined
}

/** Returns a letter for each unit: R and L for letters, D for a digit, a comma for what may be inside a number. */
function kindsOf(units: readonly string[]): string {
  return units
    .map(unit => {
      if (hasRightToLeft(unit)) return 'R'
      if (/\p{L}/u.test(unit)) return 'L'
      if (/\p{N}/u.test(unit)) return 'D'
      return /[-.,:/\u066b\u066c]/.test(unit) ? ',' : ' '
    })
    .join('')
}
