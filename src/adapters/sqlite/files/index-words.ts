/**
 * The words of a row and of a query. A word of a tag has the tag's name as a prefix, so a search can leave tags out.
 */
import { type ParsedQuery, requiredTags, wordsOf } from '../../../catalog/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import { TAG_FIELDS, type TagField, type Tags } from '../../../wire/tags.ts'
import type { DatabaseFile } from '../database-file.ts'
import { cheapPrefixes } from '../prefixes.ts'
import { matchText, rowWords } from '../row-words.ts'

export function indexWords(entry: Pick<Entry, 'path' | 'mime'>, tags: Tags | undefined): string {
  if (tags === undefined) return rowWords(entry)
  const tagged = TAG_FIELDS.flatMap(field => wordsOf(tags[field] ?? '').map(word => inTag(field, word)))
  return [rowWords(entry), ...tagged].join(' ')
}

/** In the language of FTS5. It finds every row that matches, and may find others. Undefined: it would find all rows. */
export function indexMatch(
  database: DatabaseFile,
  query: ParsedQuery,
  usesTags: boolean
): string | undefined {
  const byWord = query.words.map(word => ({ ...wordsOnly(query), words: [word] }))
  const choices = !usesTags
    ? [[query]]
    : [
        ...byWord.map(each => [each, ...TAG_FIELDS.map(field => asTag(field, each))]),
        ...[...requiredTags(query)].map(([field, all]) => all.map(({ value }) => asTag(field, value))),
        [{ ...query, words: [] }]
      ]
  const terms = choices
    .map(choice => choice.map(each => matchText(each, undefined, prefixesOf(database, each))))
    .filter(texts => !texts.includes(undefined))
    .map(texts => `((${texts.join(') OR (')}))`)
  return terms.join(' AND ') || undefined
}

function prefixesOf(database: DatabaseFile, { words }: ParsedQuery): Map<string, string[]> {
  if (!words.some(word => word.endsWith('*'))) return new Map()
  database
    .sql('create virtual table if not exists temp.occurrence using fts5vocab (main, words, instance)')
    .run()
  const occurrence = database.sql(
    'select term from temp.occurrence where term >= ? and term <= ? limit 1 offset +?'
  )
  return cheapPrefixes({ occurrence }, words)
}

function wordsOnly(query: ParsedQuery): ParsedQuery {
  return { ...query, exts: [], mimes: [] }
}

function asTag(field: TagField, query: ParsedQuery): ParsedQuery {
  const joined = query.joined
    .entries()
    .map(([word, whole]) => [inTag(field, word), inTag(field, whole)] as const)
  return { ...query, words: query.words.map(word => inTag(field, word)), joined: new Map(joined) }
}

function inTag(field: TagField, word: string): string {
  return `@${field}@${word}`
}
