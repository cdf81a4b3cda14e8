/**
 * The full-text terms of a file's index row and of a query. A word from a tag is prefixed with the tag's
 * name, so a search can ignore tags.
 */
import { fuzzyTokensOf, type ParsedQuery, requiredTags, wordsOf } from '../../../catalog/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import { TAG_FIELDS, type TagField, type Tags } from '../../../wire/tags.ts'
import type { DatabaseFile } from '../database-file.ts'
import { expandCheapPrefixes } from '../prefixes.ts'
import { buildFtsQuery, entryIndexTerms, ftsAnyOf, termsOf, wordFtsQuery } from '../row-words.ts'

export function indexTermsOf(entry: Pick<Entry, 'path' | 'mime'>, tags: Tags | undefined): string {
  if (tags === undefined) return entryIndexTerms(entry)
  const tagged = TAG_FIELDS.flatMap(field => {
    const text = tags[field] ?? ''
    return Array.from(termsOf(wordsOf(text), fuzzyTokensOf(text)), term => scopeOf(field) + term)
  })
  return [entryIndexTerms(entry, tags), ...tagged].join(' ')
}

/**
 * Returns an FTS5 query that finds every matching row and possibly false positives. Undefined if it would
 * find all rows.
 */
export function indexFtsQuery(
  database: DatabaseFile,
  query: ParsedQuery,
  usesTags: boolean
): string | undefined {
  if (!usesTags) return buildFtsQuery(query, undefined, prefixesOf(database, query.words))
  const inScope = (scope: string, of: ParsedQuery, words = of.words): string | undefined => {
    const prefixes = prefixesOf(
      database,
      words.map(word => scope + word)
    )
    const terms = words.flatMap(word => wordFtsQuery(of, word, scope, prefixes) ?? [])
    return terms.length === 0 ? undefined : `(${terms.join(' AND ')})`
  }
  const choices = [
    ...query.words.map(word => ['', ...TAG_FIELDS.map(scopeOf)].map(scope => inScope(scope, query, [word]))),
    ...[...requiredTags(query)].map(([field, all]) => all.map(({ value }) => inScope(scopeOf(field), value))),
    [buildFtsQuery({ ...query, words: [] })]
  ]
  const terms = choices.flatMap(choice => (choice.every(each => each !== undefined) ? ftsAnyOf(choice) : []))
  return terms.join(' AND ') || undefined
}

function prefixesOf(database: DatabaseFile, words: readonly string[]): Map<string, string[]> {
  if (!words.some(word => word.endsWith('*'))) return new Map()
  database
    .sql('create virtual table if not exists temp.occurrence using fts5vocab (main, words, instance)')
    .run()
  const occurrence = database.sql(
    'select term from temp.occurrence where term >= ? and term <= ? limit 1 offset +?'
  )
  return expandCheapPrefixes({ occurrence }, words)
}

function scopeOf(field: TagField): string {
  return `@${field}@`
}
