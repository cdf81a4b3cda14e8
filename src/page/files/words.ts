/**
 * The UI strings for group folders and file previews, in all languages.
 */
import { computed } from '@preact/signals'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { language, uiStrings } from '../words/ui-strings.ts'

const number = (n: number): string => uiStrings.value.f.number(n)

const en = {
  groupFolder: 'Group folder',
  byMember: 'By member',
  by: (author: string, date: string) => `Added by ${author} · ${date}`,
  empty: 'There are no files yet. Files that members add will appear here.',
  noPictures: 'There are no photos or videos yet.',
  otherFiles: (n: number) => (n === 1 ? 'Show 1 other file' : `Show ${number(n)} other files`),
  heic: 'This browser cannot show HEIC photos, the format that iPhones use. Save the photo and open it in a photo app, or use Safari.',
  noHeic: 'No preview',
  noThumbnail: 'No preview is available. The picture may be damaged, too large or no longer shared.',
  original: (size: string) => `Show original (${size})`,
  openPdf: 'Open PDF in a new tab',
  delete: 'Delete',
  deleteOwn: (n: number) => `Delete mine (${number(n)})`,
  deleted: (n: number) => `Moved ${uiStrings.value.files(n)} to the trash.`,
  undo: 'Undo',
  restored: (n: number) => `Restored ${uiStrings.value.files(n)}.`
}

const es: typeof en = {
  groupFolder: 'Carpeta del grupo',
  byMember: 'Miembros',
  by: (author, date) => `Añadido por ${author} · ${date}`,
  empty: 'Todavía no hay archivos. Lo que añadan los miembros aparecerá aquí al llegar.',
  noPictures: 'Todavía no hay fotos ni vídeos.',
  otherFiles: n => (n === 1 ? 'Ver 1 archivo más' : `Ver ${number(n)} archivos más`),
  heic: 'Este navegador no puede mostrar fotos HEIC, el formato de los iPhone. Guarda la foto y ábrela en una aplicación de fotos, o usa Safari.',
  noHeic: 'Sin vista previa',
  noThumbnail:
    'No hay vista previa. Puede que la imagen esté dañada, sea demasiado grande o ya no se comparta.',
  original: size => `Ver el original (${size})`,
  openPdf: 'Abrir el PDF en una pestaña nueva',
  delete: 'Eliminar',
  deleteOwn: n => `Eliminar los míos (${number(n)})`,
  deleted: n => `Has movido ${uiStrings.value.files(n)} a la papelera.`,
  undo: 'Deshacer',
  restored: n => `Has recuperado ${uiStrings.value.files(n)}.`
}

export const albumStrings = computed(() => (language.value === 'es' ? es : en))

/** Names every member who has added a file to a group folder. */
export function authorsOf({ author, alsoBy = [] }: ListingItem): string {
  return uiStrings.value.f.list(author ? [author.name, ...alsoBy].sort((a, b) => a.localeCompare(b)) : [])
}
