/**
 * Translates the terms of a search inside documents into FTS5 expressions. Pure.
 */
import {
  MATCH_CLASS,
  type MatchClass,
  symbolTermOf,
  type TextTerm,
  type TextTerms
} from '../../../catalog/text-terms.ts'

export interface TextExpressions {
  /** The pages of each term, in any form. A document matches if it has a page of each. */
  byTerm: string[]
  /** The pages that exclude their document. */
  excluded: string | undefined
  /** The pages of each class, which include those of the better classes. */
  byClass: Record<MatchClass, string>
  /** The pages with the words consecutively, whatever their punctuation. */
  phrase: string
  /** The same, with one word in another form. Undefined if no word has one. */
  otherPhrase: string | undefined
}

export function expressionsOf({ wanted, excluded }: TextTerms): TextExpressions {
  const all = (parts: string[]): string => [...new Set(parts)].sort().join(' AND ')

  const symbols = wanted.flatMap(({ symbolWord }) => (symbolWord ? quote(symbolTermOf(symbolWord)) : []))
  const otherPhrases = wanted.flatMap((term, i) =>
    otherSpellingsOf(term).map(other => phraseOf(wanted.with(i, other)))
  )

  return {
    byTerm: wanted.map(anyFormOf),
    excluded: excluded.length === 0 ? undefined : anyOf(excluded.map(term => phraseOf([term]))),
    byClass: {
      [MATCH_CLASS.phrase]: all([phraseOf(wanted), ...symbols]),
      [MATCH_CLASS.punctuation]: all([...wanted.map(term => phraseOf([term])), ...symbols]),
      [MATCH_CLASS.words]: all(wanted.flatMap(exactWordsOf)),
      [MATCH_CLASS.otherForms]: all(wanted.map(anyFormOf))
    },
    phrase: all([phraseOf(wanted)]),
    otherPhrase: otherPhrases.length === 0 ? undefined : all([anyOf(otherPhrases)])
  }
}

/** Returns the expression for the pages that have any of these words. */
export function anyWordOf(words: readonly string[]): string {
  return anyOf(words.map(quote))
}

function exactWordsOf(term: TextTerm): string[] {
  return term.isQuoted ? [phraseOf([term])] : term.words.map(({ typed }) => quote(typed))
}

function anyFormOf(term: TextTerm): string {
  if (term.isQuoted) return phraseOf([term])

  const split = term.words.map(({ typed, forms }) => anyWordOf([typed, ...forms])).join(' AND ')
  return term.joined.length === 0 ? split : anyOf([`(${split})`, ...term.joined.map(quote)])
}

/** Returns the term with its last word in each other form, and in each joined form. */
function otherSpellingsOf(term: TextTerm): TextTerm[] {
  const { words, sequence, joined } = term
  const sequences = [
    ...(words.at(-1)?.forms ?? []).map(form => sequence.with(-1, form)),
    ...joined.map(word => [word])
  ]
  return sequences.map(sequence => ({ ...term, sequence }))
}

/** The text may continue the phrase's last run of unspaced characters, so the end of that run is left out. */
function phraseOf(terms: readonly TextTerm[]): string {
  const sequence = terms.flatMap(term => term.sequence)
  const endsRun = sequence.at(-1)?.endsWith('*') && sequence.at(-1) !== terms.at(-1)?.words.at(-1)?.typed

  return (endsRun ? sequence.slice(0, -1) : sequence).map(quote).join(' + ')
}

function anyOf(expressions: readonly string[]): string {
  return expressions.length === 1 ? String(expressions[0]) : `(${expressions.join(' OR ')})`
}

function quote(word: string): string {
  return `"${word.replace(/["*]/g, '')}"${word.endsWith('*') ? '*' : ''}`
}
