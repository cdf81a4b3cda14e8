/**
 * The language of the web interface: the user's choice, otherwise the browser's language, otherwise English.
 */
import { computed, effect, signal } from '@preact/signals'
import { en, type UiStrings } from './en.ts'

const KEY = 'p2pnode-language'
/** The name of each language, in that language. */
export const LANGUAGES: Readonly<Record<string, string>> = { en: 'English', es: 'Español' }

/** The Spanish strings are fetched only for a user who reads them. */
const spanish = signal<UiStrings | undefined>(undefined)

export const language = signal('en')
export const uiStrings = computed<UiStrings>(() => (language.value === 'es' && spanish.value) || en)

effect(() => {
  document.documentElement.lang = language.value
})

addEventListener('storage', ({ key }) => {
  // The key is null when another tab has cleared the storage.
  if (key === KEY || key === null) void loadLanguage()
})

export function setLanguage(name: string): void {
  localStorage.setItem(KEY, name)
  void loadLanguage()
}

/**
 * Switches to the preferred language once its strings have arrived. Never rejects: without them, the page
 * stays in English.
 */
export async function loadLanguage(): Promise<void> {
  try {
    if (preferredLanguage() === 'es') spanish.value ??= (await import('./es.ts')).es
    language.value = preferredLanguage()
  } catch (error) {
    console.debug('the language could not be loaded', error)
  }
}

function preferredLanguage(): string {
  const candidates = [localStorage.getItem(KEY) ?? '', ...navigator.languages].map(
    name => name.split('-')[0] as string
  )
  return candidates.find(name => name in LANGUAGES) ?? 'en'
}
