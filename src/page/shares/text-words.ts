/**
 * The UI strings for making a share's documents searchable, in all languages.
 */
import { computed } from '@preact/signals'
import { language, uiStrings } from '../words/ui-strings.ts'

const number = (n: number): string => uiStrings.value.f.number(n)

const en = {
  start: 'Allow search inside documents',
  stop: 'Turn off search inside documents',
  help: 'Anyone who can see this folder can find its documents by their text, including any private details in them.',
  suggested:
    'This share contains documents. Allow search inside them so that others can find them by their text.',
  indexed: (n: number) =>
    n === 1 ? '1 document can be found by its text.' : `${number(n)} documents can be found by their text.`,
  reading: (done: number, total: number) =>
    `Reading documents for search: ${number(done)} of ${number(total)}.`,
  unread: (n: number) => `${n === 1 ? '1 document' : `${number(n)} documents`} could not be fully read`,
  moreUnread: (n: number) => `Not listed: ${number(n)} more.`,
  reasons: {
    'no-text': 'It contains no text, and may be a scan.',
    encrypted: 'It is encrypted.',
    damaged: 'It is damaged.',
    'too-large': 'It is too large.',
    'too-slow': 'Reading it took too long.',
    unsupported: 'Its format is not supported. Save it as PDF or in a current Office format.',
    cut: 'Part of it is not searchable, for example because it is very long or damaged, or a filter hides rows.'
  }
}

const es: typeof en = {
  start: 'Permitir buscar dentro de los documentos',
  stop: 'Desactivar la búsqueda en los documentos',
  help: 'Quien pueda ver esta carpeta podrá encontrar sus documentos por su texto, incluidos los datos privados que contengan.',
  suggested:
    'Contiene documentos. Permite buscar dentro de ellos para que otros los encuentren por su texto.',
  indexed: n =>
    n === 1
      ? '1 documento se puede encontrar por su texto.'
      : `${number(n)} documentos se pueden encontrar por su texto.`,
  reading: (done, total) => `Leyendo documentos para la búsqueda: ${number(done)} de ${number(total)}.`,
  unread: n =>
    `${n === 1 ? '1 documento no se pudo' : `${number(n)} documentos no se pudieron`} leer por completo`,
  moreUnread: n => `Sin mostrar: ${number(n)} más.`,
  reasons: {
    'no-text': 'No contiene texto; puede ser un documento escaneado.',
    encrypted: 'Está cifrado.',
    damaged: 'Está dañado.',
    'too-large': 'Es demasiado grande.',
    'too-slow': 'Su lectura tardó demasiado.',
    unsupported: 'Su formato no es compatible. Guárdalo como PDF o en un formato actual de Office.',
    cut: 'No se puede buscar en una parte, por ejemplo porque es muy largo, está dañado o un filtro oculta filas.'
  }
}

export const textStrings = computed(() => (language.value === 'es' ? es : en))
