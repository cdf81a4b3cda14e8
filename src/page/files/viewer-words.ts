/**
 * The UI strings of the reader and the video player, in all languages.
 */
import { computed } from '@preact/signals'
import { language } from '../words/ui-strings.ts'

const en = {
  empty: 'This file is empty.',
  cut: 'Only the first 1 MiB is shown. Download the file to read the rest.',
  unformatted: 'This file could not be formatted, so it is shown as plain text.',
  showSource: 'Show source',
  showFormatted: 'Show formatted',
  showMore: 'Show more lines',
  findingPassage: 'Loading the passage…',
  nextMatch: 'Next match',
  encoding: 'Encoding',
  omitted: (types: string) => `Output omitted: ${types}`,
  noPicture: 'This picture cannot be shown. It must be a photo or bitmap of up to 10 MiB in the same share.',
  textOnly: 'Text only, without pictures or layout.',
  slide: (n: number) => `Slide ${n}`,
  unread: {
    cut: 'Part of this document is not shown, for example because it is very long or damaged, or a filter hides rows. Download the document to read all of it.',
    'no-text': 'This document contains no text. Download it to see its pictures.',
    encrypted: 'This document is protected by a password. Download it to open it.',
    damaged: 'The text of this document could not be read. The file may be damaged.',
    'too-large': 'This document is too large to show here. Download it to read it.',
    'too-slow': 'Reading this document took too long. Download it to read it.',
    unsupported: 'This document is in an unsupported format. Download it to read it.'
  },
  subtitles: 'Subtitles',
  noSubtitles: 'Off',
  badSubtitles: 'This file contains no readable subtitles.',
  cutSubtitles:
    'Some subtitles are not shown. The limits are 1 MiB per file, 1,000 characters per subtitle, and eight subtitles at once.',
  cannotDecode: {
    picture: 'This browser cannot decode the picture',
    sound: 'This browser cannot decode the sound',
    format: 'This browser cannot play this file format'
  },
  maybeSilent: 'This video has no sound, or this browser cannot decode it.',
  otherPlayer:
    'Download the file, or open this address in a player such as VLC. Anyone who can reach it can read the file until you log out.',
  address: 'Address for another player',
  copyAddress: 'Copy address'
}

const es: typeof en = {
  empty: 'Este archivo está vacío.',
  cut: 'Solo se muestra el primer MiB. Descarga el archivo para leer el resto.',
  unformatted: 'No se pudo dar formato a este archivo, así que se muestra como texto.',
  showSource: 'Ver sin formato',
  showFormatted: 'Ver con formato',
  showMore: 'Ver más líneas',
  findingPassage: 'Cargando el fragmento…',
  nextMatch: 'Siguiente coincidencia',
  encoding: 'Codificación',
  omitted: types => `Salida omitida: ${types}`,
  noPicture:
    'No se puede mostrar esta imagen. Debe ser una foto o un mapa de bits de hasta 10 MiB del mismo recurso compartido.',
  textOnly: 'Solo el texto, sin imágenes ni formato.',
  slide: n => `Diapositiva ${n}`,
  unread: {
    cut: 'Parte de este documento no se muestra, por ejemplo porque es muy largo, está dañado o un filtro oculta filas. Descarga el documento para leerlo entero.',
    'no-text': 'Este documento no contiene texto. Descárgalo para ver sus imágenes.',
    encrypted: 'Este documento está protegido con contraseña. Descárgalo para abrirlo.',
    damaged: 'No se pudo leer el texto de este documento. Puede que el archivo esté dañado.',
    'too-large': 'Este documento es demasiado grande para mostrarlo aquí. Descárgalo para leerlo.',
    'too-slow': 'La lectura de este documento tardó demasiado. Descárgalo para leerlo.',
    unsupported: 'Este documento tiene un formato no compatible. Descárgalo para leerlo.'
  },
  subtitles: 'Subtítulos',
  noSubtitles: 'Desactivados',
  badSubtitles: 'Este archivo no contiene subtítulos legibles.',
  cutSubtitles:
    'No se muestran algunos subtítulos. Los límites son 1 MiB por archivo, 1000 caracteres por subtítulo y ocho subtítulos a la vez.',
  cannotDecode: {
    picture: 'Este navegador no puede decodificar la imagen',
    sound: 'Este navegador no puede decodificar el sonido',
    format: 'Este navegador no puede reproducir este formato de archivo'
  },
  maybeSilent: 'Este vídeo no tiene sonido, o este navegador no puede decodificarlo.',
  otherPlayer:
    'Descarga el archivo, o abre esta dirección en un reproductor como VLC. Quien acceda a ella puede leer el archivo hasta que cierres la sesión.',
  address: 'Dirección para otro reproductor',
  copyAddress: 'Copiar dirección'
}

export const viewerStrings = computed(() => (language.value === 'es' ? es : en))
