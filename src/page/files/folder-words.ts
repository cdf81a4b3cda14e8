/**
 * The UI strings for choosing among folders, in all languages.
 */
import { computed } from '@preact/signals'
import { language } from '../words/ui-strings.ts'

const en = {
  showMore: 'Show more',
  sameName: 'Shares with this name',
  contains: (names: string) => `Contains ${names}`
}

const es: typeof en = {
  showMore: 'Mostrar más',
  sameName: 'Recursos compartidos con este nombre',
  contains: names => `Contiene ${names}`
}

export const folderStrings = computed(() => (language.value === 'es' ? es : en))
