/**
 * The language of the web interface: the user's choice, otherwise the browser's language, otherwise English.
 */
import { computed, effect, signal } from '@preact/signals'
import { en, type UiStrings } from './en.ts'
import { es } from './es.ts'

const KEY = 'p2pnode-language'
export const LANGUAGES: Readonly<Record<string, UiStrings>> = { en, es }

export const language = signal(preferredLanguage())
export const uiStrings = computed<UiStrings>(() => LANGUAGES[language.value] ?? en)

effect(() => {
  document.documentElement.lang = language.value
})

addEventListener('storage', ({ key }) => {
  // The key is null when another tab has cleared the storage.
  if (key === KEY || key === null) language.value = preferredLanguage()
})

export function setLanguage(name: string): void {
  localStorage.setItem(KEY, name)
  language.value = name
}

function preferredLanguage(): string {
  const candidates = [localStorage.getItem(KEY) ?? '', ...navigator.languages].map(
    name => name.split('-')[0] as string
  )
  return candidates.find(name => name in LANGUAGES) ?? 'en'
}
