/**
 * The terms of a search inside documents, and the spellings that match each of them. Pure. Rules:
 * ../wire/SPEC.md, "Documents".
 */
import type { ParsedQuery } from './query-text.ts'
import { indexWordsOf, isLoneCharacter, joinIntoOneWord, queryWordsOf } from './words.ts'

/** How closely a page matches a query, best first. Each class meets the conditions of those below it. */
export const MATCH_CLASS = { phrase: 3, punctuation: 2, words: 1, otherForms: 0 } as const
export type MatchClass = (typeof MATCH_CLASS)[keyof typeof MATCH_CLASS]

/** A word whose punctuation is part of its meaning: `C++`, `C#` or `3.14`. */
export const SYMBOL_WORD = /\b(?:[a-z]+(?:\+\+|#)(?!\w)|\d+(?:\.\d+)+)/gi
/** A stem of three letters takes `es` only after these, so that `notes` does not find "not". */
const TAKES_ES = /^(?:.{4,}|..[dlnrsxyz])$/
const TAKES_S = /^(?=.*[a-z])[a-z\d]{3,}$/

/** A word as the user typed it between spaces, or a quoted phrase. */
export interface TextTerm {
  /** The words in order. One that ends with `*` is a prefix. */
  words: TextWord[]
  /** The index terms that follow each other wherever the whole term occurs. */
  sequence: string[]
  isQuoted: boolean
  /** The term, if it is a `SYMBOL_WORD`. */
  symbolWord: string | undefined
  /** The spellings of a term with inner punctuation as one word: `email` and `emails` for `e-mail`. */
  joined: string[]
}

export type TextTerms = Record<'wanted' | 'excluded', TextTerm[]>

interface TextWord {
  typed: string
  /** The word with or without a final `s` or `es`. */
  forms: string[]
}

/** @param query - the part of a query after `text:` */
export function textTermsOf(query: ParsedQuery): TextTerms {
  const { wanted = [], excluded = [] } = Object.groupBy(query.terms, term =>
    term.startsWith('-') ? 'excluded' : 'wanted'
  )

  return {
    wanted: wanted.map(term => termOf(term, query.words)),
    excluded: excluded.map(term => termOf(term.slice(1), query.excluded.flat()))
  }
}

/** @param parsed - words of the query, which show whether the parser accepted a final `*` */
function termOf(text: string, parsed: readonly string[]): TextTerm {
  const [words, sequence] = [queryWordsOf(text), indexWordsOf(text)]
  const isQuoted = /^".*"$/s.test(text)
  const isPrefix = text.endsWith('*') && parsed.includes(`${words.at(-1)}*`)
  if (isPrefix) for (const each of [words, sequence]) each.push(`${each.pop()}*`)

  const isLiteral = isQuoted || isPrefix
  const joined = isLiteral || words.length === 1 ? undefined : joinIntoOneWord(text)
  const [symbolWord] = text.toLowerCase().match(SYMBOL_WORD) ?? []

  return {
    words: words.map(word => ({ typed: asPattern(word), forms: isLiteral ? [] : otherFormsOf(word) })),
    sequence: sequence.map(asPattern),
    isQuoted,
    symbolWord: symbolWord && queryWordsOf(symbolWord).length === words.length ? symbolWord : undefined,
    joined: joined === undefined ? [] : [joined, ...otherFormsOf(joined)]
  }
}

/** Each character of an unspaced script starts one index term; see `indexWordsOf`. */
function asPattern(word: string): string {
  return isLoneCharacter(word) ? `${word}*` : word
}

function otherFormsOf(word: string): string[] {
  const takes = (stem: string, ending: string): boolean =>
    TAKES_S.test(stem) && (ending === 's' || TAKES_ES.test(stem))

  return ['s', 'es'].flatMap(ending => {
    const stem = word.endsWith(ending) ? word.slice(0, -ending.length) : ''
    return [...(takes(stem, ending) ? [stem] : []), ...(takes(word, ending) ? [word + ending] : [])]
  })
}

/** Returns the index term of a `SYMBOL_WORD`. The tokeniser splits words only at ASCII punctuation. */
export function symbolTermOf(word: string): string {
  return word.replace(/[+#.]/g, symbol => String.fromCharCode(symbol.charCodeAt(0) + 0xfee0))
}

/** Returns the spellings of each word of the terms, in order, as they appear on a page of this class. */
export function spellingsOf(terms: readonly TextTerm[], matchClass: MatchClass): string[][] {
  return terms.flatMap(({ words, symbolWord, joined }) => {
    if (matchClass === MATCH_CLASS.otherForms)
      return words.map(({ typed, forms }) => [typed, ...forms, ...joined])
    if (matchClass !== MATCH_CLASS.words && symbolWord !== undefined) return [[symbolWord]]
    return words.map(({ typed }) => [typed])
  })
}
