/**
 * One step of a search in a text index. It uses no statistics of the whole index, such as those of `bm25`,
 * because they would reveal the words of hidden documents.
 */
import type { DatabaseSync } from 'node:sqlite'
import { inflateSync } from 'node:zlib'
import type { ParsedQuery } from '../../../catalog/index.ts'
import { cutPassage, pageScore } from '../../../catalog/passages.ts'
import { MAX_PARTS, type TextIndex } from '../../../node/files/share/text/ports.ts'
import type { TextRange } from '../../../node/network/library/text-ports.ts'
import type { Passage } from '../../../wire/passage.ts'

/** A step ends with the document that reaches one of these limits. */
const STEP_DOCUMENTS = 10
const STEP_PARTS = 4_000
/** The characters that one step compares to choose the best pages of its documents. */
const STEP_COMPARED_LENGTH = 200_000

const MATCHING_PARTS = 'select rowid from words where words match ? and rowid between ? and ? order by rowid'

interface MatchingDocument {
  id: number
  cid: string
  parts: number[]
}

export function searchText(
  database: DatabaseSync,
  query: ParsedQuery,
  { round, after }: TextRange,
  isVisible: (cid: string) => boolean
): ReturnType<TextIndex['search']> {
  const expressions = expressionsOf(query)
  const expression = expressions[round]
  if (expression === undefined) return { matches: [], isLast: true }

  const { documents, isLast } = nextDocuments(database, expression, (after ?? -1) + 1, isVisible)

  let withPhrase: Set<number> | undefined
  const matches = documents.map(({ id, cid, parts }) => ({
    cid,
    position: id,
    passage(): Passage | undefined {
      if (round === 'rest') withPhrase ??= matchingAmong(database, expressions.phrase as string, documents)
      if (withPhrase?.has(id)) return undefined
      return bestPassage(database, query, parts, STEP_COMPARED_LENGTH / documents.length)
    }
  }))
  return { matches, isLast }
}

/** Returns the FTS5 expression of each round. */
function expressionsOf({
  words,
  phrases,
  excluded
}: ParsedQuery): Partial<Record<TextRange['round'], string>> {
  if (words.length === 0) return {}

  const termOf = (word: string): string => `"${word.replace(/["*]/g, '')}"${word.endsWith('*') ? '*' : ''}`
  const phraseOf = (all: readonly string[]): string => all.map(termOf).join(' + ')
  const without = excluded.map(all => ` NOT ${phraseOf(all)}`).join('')

  const quoted = new Set(phrases.flat())
  const required = new Set([...phrases.map(phraseOf), ...words.filter(word => !quoted.has(word)).map(termOf)])
  const phrase = `(${phraseOf(words)})${without}`
  const isOnePhrase = required.size === 1 && required.has(phraseOf(words))

  return isOnePhrase ? { phrase } : { phrase, rest: `(${[...required].join(' AND ')})${without}` }
}

function nextDocuments(
  database: DatabaseSync,
  expression: string,
  firstId: number,
  isVisible: (cid: string) => boolean
): { documents: MatchingDocument[]; isLast: boolean } {
  const cidOf = database.prepare('select cid from document where id = ?')
  const documents: MatchingDocument[] = []
  let current: MatchingDocument | undefined
  let earlierParts = 0

  for (const part of matchingParts(database, expression, firstId, 2 ** 41 - 1)) {
    const id = Math.floor(part / MAX_PARTS)
    if (id !== current?.id) {
      current = { id, cid: String(cidOf.get(id)?.cid), parts: [] }
      if (!isVisible(current.cid)) continue

      earlierParts += documents.at(-1)?.parts.length ?? 0
      if (documents.length === STEP_DOCUMENTS || earlierParts >= STEP_PARTS)
        return { documents, isLast: false }
      documents.push(current)
    }
    current.parts.push(part)
  }
  return { documents, isLast: true }
}

/** Returns the ids of the documents that match, from the first to the last of `documents`. */
function matchingAmong(
  database: DatabaseSync,
  expression: string,
  documents: MatchingDocument[]
): Set<number> {
  const parts = matchingParts(database, expression, documents[0]?.id ?? 0, documents.at(-1)?.id ?? 0)
  return new Set(parts.map(part => Math.floor(part / MAX_PARTS)))
}

function* matchingParts(
  database: DatabaseSync,
  expression: string,
  firstId: number,
  lastId: number
): Generator<number> {
  // FTS5 ignores a rowid limit that is not bound as an integer.
  const range = [BigInt(firstId * MAX_PARTS), BigInt((lastId + 1) * MAX_PARTS - 1)]
  const statement = database.prepare(MATCHING_PARTS)
  for (const { rowid } of statement.iterate(expression, ...range)) yield rowid as number
}

function bestPassage(
  database: DatabaseSync,
  query: ParsedQuery,
  parts: number[],
  maxLength: number
): Passage {
  const partAt = database.prepare('select page, is_list, text from part where id = ?')
  let best: { page: number | null; text: string; score: number } | undefined
  let length = 0

  for (const id of parts) {
    const part = partAt.get(id) as { page: number | null; is_list: number; text: Uint8Array } | undefined
    if (best !== undefined && (part?.is_list === 1 || length >= maxLength)) break

    const text = unpack(part?.text)
    const score = parts.length === 1 ? 0 : pageScore(query, text)
    if (best === undefined || score > best.score) best = { page: part?.page ?? null, text, score }
    length += Math.max(text.length, 1_000)
  }

  return {
    text: cutPassage(query, best?.text ?? ''),
    ...(best?.page && { page: best.page }),
    count: parts.length
  }
}

/** SQLite does not notice damage inside a value, but the checksum of zlib does. */
function unpack(packed: Uint8Array | undefined): string {
  try {
    return inflateSync(packed as Uint8Array).toString()
  } catch (cause) {
    throw damageError('a stored page cannot be read', cause)
  }
}

/** Returns an error with the code SQLITE_CORRUPT. */
export function damageError(message: string, cause?: unknown): Error {
  return Object.assign(new Error(`the text index is damaged: ${message}`, { cause }), { errcode: 11 })
}
