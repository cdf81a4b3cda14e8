/**
 * The UI strings for choosing among folders, in all languages.
 */
import { computed } from '@preact/signals'
import { language } from '../words/ui-strings.ts'

const en = {
  showMore: 'Show more',
  sameName: 'Shares with this name',
  merged: (name: string) =>
    `${name} is offline. Until they return, their shares with this name are shown as one.`,
  contains: (names: string) => `Contains ${names}`
}

const es: typeof en = {
  showMore: 'Mostrar más',
  sameName: 'Carpetas compartidas con este nombre',
  merged: name =>
    `${name} no está en línea. Hasta que vuelva, sus carpetas con este nombre se muestran como una sola.`,
  contains: names => `Contiene ${names}`
}

export const folderStrings = computed(() => (language.value === 'es' ? es : en))
