/**
 * Translates user-facing messages into the console's language. Commands write their messages inline in
 * English, and the English text is the key into the translation tables.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { parseChoice } from '../../node/api/typed-values.ts'
import { SPANISH } from './spanish.ts'

export const LANGUAGES = ['en', 'es'] as const
export type Language = (typeof LANGUAGES)[number]

const TABLES: Readonly<Record<Language, Readonly<Record<string, string>>>> = { en: {}, es: SPANISH }

const currentLanguage = new AsyncLocalStorage<Language>()

/**
 * Runs `work`, and all asynchronous work that it starts, in the given language. The default elsewhere is
 * English.
 */
export function inLanguage<T>(language: Language, work: () => T): T {
  return currentLanguage.run(language, work)
}

/**
 * Translates a message into the current language, falling back to English: t`${3} of ${4}` is looked up as
 * `{} of {}`. Values may contain untrusted names; they are sanitised where they are printed.
 */
export function t(text: string | TemplateStringsArray, ...values: readonly (string | number)[]): string {
  const english = typeof text === 'string' ? text : text.join('{}')
  const parts = (TABLES[language()][english] ?? english).split('{}')
  return parts.reduce((message, part, i) => `${message}${values[i - 1]}${part}`)
}

/** Formats an integer for the current language. */
export function formatInteger(n: number): string {
  // Small integers need no separators, so skip the locale data, which takes as long to load as a command
  // takes to run.
  return Number.isInteger(n) && Math.abs(n) < 1_000 ? String(n) : n.toLocaleString(language())
}

function language(): Language {
  return currentLanguage.getStore() ?? 'en'
}

/**
 * Returns the requested language, else the locale's language by POSIX precedence (Base Definitions, 8.2),
 * else English.
 *
 * @throws CliError for an unsupported language
 */
export function languageOf(
  requested: string | undefined,
  env: Readonly<Record<string, string | undefined>>
): Language {
  if (requested !== undefined) return parseChoice('--lang', requested, LANGUAGES)
  if (env.P2PNODE_LANG) return parseChoice('P2PNODE_LANG', env.P2PNODE_LANG, LANGUAGES)
  const locale = env.LC_ALL || env.LC_MESSAGES || env.LANG || ''
  return /^(es|spanish)([_.@-]|$)/i.test(locale) ? 'es' : 'en'
}
