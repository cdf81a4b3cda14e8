/**
 * Sentences for people in the language of the console. Commands write them in English, where they are said; the tables
 * of other languages are found by these English sentences.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { parseChoice } from '../../node/api/typed-values.ts'
import { SPANISH } from './spanish.ts'

export const LANGUAGES = ['en', 'es'] as const
export type Language = (typeof LANGUAGES)[number]

const TABLES: Readonly<Record<Language, Readonly<Record<string, string>>>> = { en: {}, es: SPANISH }

const spoken = new AsyncLocalStorage<Language>()

/** Does `work`, and all that it begins, in this language. Elsewhere English is spoken. */
export function inLanguage<T>(language: Language, work: () => T): T {
  return spoken.run(language, work)
}

/**
 * A sentence in the language that is spoken, English where it has no translation: t`${3} of ${4}` is found under `{} of {}`.
 * Values may hold names of others; they are made safe where they are printed.
 */
export function t(text: string | TemplateStringsArray, ...values: readonly (string | number)[]): string {
  const english = typeof text === 'string' ? text : text.join('{}')
  const parts = (TABLES[language()][english] ?? english).split('{}')
  return parts.reduce((said, part, i) => `${said}${values[i - 1]}${part}`)
}

/** A whole number as it is written in the language that is spoken. */
export function number(n: number): string {
  // Without separators there is no need for the tables of the language, which take as long to load as a command to run.
  return Number.isInteger(n) && Math.abs(n) < 1_000 ? String(n) : n.toLocaleString(language())
}

function language(): Language {
  return spoken.getStore() ?? 'en'
}

/**
 * The language that was asked for, else that of the locale as POSIX reads it (Base Definitions, 8.2), else English.
 *
 * @throws CliError for a language that there is not
 */
export function languageOf(
  asked: string | undefined,
  env: Readonly<Record<string, string | undefined>>
): Language {
  if (asked !== undefined) return parseChoice('--lang', asked, LANGUAGES)
  if (env.P2PNODE_LANG) return parseChoice('P2PNODE_LANG', env.P2PNODE_LANG, LANGUAGES)
  const locale = env.LC_ALL || env.LC_MESSAGES || env.LANG || ''
  return /^(es|spanish)([_.@-]|$)/i.test(locale) ? 'es' : 'en'
}
