/**
 * The Spanish strings of Home, the search results, the state of a saved folder, and unfinished work.
 */
import type { EN_VIEWS } from './en-views.ts'

export const ES_VIEWS: typeof EN_VIEWS = {
  sessionEnded: 'Tu sesión ha terminado, por ejemplo porque se cambió tu contraseña.',
  work: {
    text: { question: '¿Descartar lo que has escrito?', action: 'Descartar' },
    settings: { question: '¿Salir de los ajustes y descartar los cambios sin guardar?', action: 'Descartar' },
    upload: {
      question: 'Aún se están copiando archivos. Si continúas, no se añadirán los archivos restantes.',
      action: 'Dejar de copiar'
    },
    room: {
      question: '¿Cerrar la invitación? Su código dejará de funcionar.',
      action: 'Cerrar la invitación'
    },
    cancelFolder: (name, path) =>
      `¿Detener la descarga de ${name}? Los archivos que ya han llegado se quedan en ${path}.`,
    cancelNow: 'Detener la descarga',
    filesStay: 'Los archivos que ya han llegado se quedan en este equipo.'
  },
  start: {
    attention: 'Requiere tu atención',
    media: 'Fotos y música',
    today: (time: string): string => `Hoy, ${time}`,
    yesterday: 'Ayer',
    gone: (name: string): string => `${name} (ya no se comparte)`,
    nothing: 'Aún no hay novedades',
    nothingHelp: 'Aquí aparecen las carpetas que comparten los demás.',
    problem: 'Requiere atención',
    undelivered: (names: string, _: number, to: string): string => `${to} aún no ha recibido ${names}.`
  },
  found: {
    inNames: 'En los nombres',
    slide: (n: number): string => `Diap. ${n}`,
    openParent: 'Abrir la carpeta contenedora'
  },
  saved: {
    conflicts: (n: number): string => (n === 1 ? '1 conflicto' : `${n} conflictos`),
    confirm: 'Confirma la actualización',
    failed: 'Error al actualizar',
    updating: 'Actualizando',
    waiting: 'En espera',
    waitingFor: (name: string): string => `Esperando a ${name}`,
    stopped: 'Ya no se actualiza',
    partial: 'Faltan archivos',
    missing: 'Movido o eliminado',
    filesGone: 'Se movieron o eliminaron algunos archivos',
    wasIn: (folder: string): string => `Ya no está en ${folder}`,
    unreadable: 'No se puede leer',
    copyOf: (owner: string, date: string): string =>
      `Esta es una copia de una carpeta de ${owner}, con fecha de ${date}.`,
    removeSure: (name: string): string => `¿Quitar ${name} de la lista?`,
    conflictsStay:
      'Tiene conflictos sin resolver. Tus archivos se quedan en este equipo y los conflictos siguen abiertos.',
    withFolder: 'En curso',
    unshared:
      'Su propietario ya no comparte esta carpeta o le ha cambiado el nombre. Tu copia no ha cambiado.',
    again: 'Descargar de nuevo',
    outdated: 'Hay cambios'
  }
}
