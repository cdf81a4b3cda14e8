/**
 * The UI strings of the upload page and its script.
 */

const ENGLISH = {
  title: 'Send to',
  addTo: 'Add to',
  audience: {
    group: 'Everyone in {name} can access the files and text that you send here.',
    inbox: '{name} receives the files and text that you send here.',
    share:
      'The files and text that you send here go into a shared folder. Everyone with access to it can download them.'
  },
  converted:
    'An iPhone or iPad may convert photos and videos before sending them, which can lower their quality or remove their date. Check the copies before you delete the originals.',
  choose: 'Choose files',
  text: 'Or send text',
  sendText: 'Send text',
  needsScript: 'This page needs JavaScript.',
  waiting: 'Waiting',
  saving: 'Saving',
  saved: 'Saved',
  savedAs: 'Saved as',
  retry: 'Retry',
  full: "Not saved: the computer's disk is full. Free some space there, then retry.",
  unmounted: 'Not saved: the destination disk is not connected to the computer.',
  disk: 'Not saved: the computer cannot write to its disk.',
  busy: 'Not saved: too many uploads are in progress.',
  limit: 'Not saved: this page has reached its file limit. Ask for a new address.',
  name: 'Not saved: the file name is empty or too long.',
  broken: 'Not saved: the upload was interrupted.',
  stopped: 'Not saved: the computer has stopped receiving.',
  expired: 'Not saved: this address has expired. Ask for a new one.',
  unconfirmed: 'Not confirmed: this address has expired. Ask for a new one and send the file again.',
  chooseFolder: 'Choose a folder',
  retryAll: 'Retry all',
  there: 'Already on the computer',
  thereAs: 'Already on the computer as',
  savedCount: '{n} of {total} on the computer.',
  failedCount: 'Failed: {n}.',
  omittedCount: 'Left out: {n}.',
  offline:
    'The connection was lost, or the computer has stopped receiving. Uploads resume if this address works again. If the computer shows a new code, scan it and choose the waiting files again.',
  hasExpired: 'This address has expired. To send more, ask for a new one.',
  folder: 'Folder',
  item: 'Dropped item',
  unreadable: 'Left out: this item cannot be read. Check that it is on this device, and choose it again.',
  emptyFolder: 'Left out: the folder is empty.',
  system: 'Left out: this item holds deleted files, system data or a node’s keys.',
  hidden: 'Left out: this item is hidden. To send it, choose it directly.'
}

/** Why an upload failed. The browser is not sent the node's error message, which would reveal local paths. */
export type UploadFailure =
  'full' | 'unmounted' | 'disk' | 'busy' | 'limit' | 'name' | 'broken' | 'stopped' | 'expired'

export type UploadStrings = typeof ENGLISH

export const UPLOAD_STRINGS: Record<'en' | 'es', UploadStrings> = {
  en: ENGLISH,
  es: {
    title: 'Enviar a',
    addTo: 'Añadir a',
    audience: {
      group: 'Todos en {name} pueden recibir los archivos y textos que envíes aquí.',
      inbox: '{name} recibe los archivos y textos que envíes aquí.',
      share:
        'Los archivos y textos que envíes aquí van a una carpeta compartida. Cualquiera con acceso a ella puede obtenerlos.'
    },
    converted:
      'Un iPhone o iPad puede convertir las fotos y los vídeos antes de enviarlos, lo que puede reducir su calidad o quitarles la fecha. Comprueba las copias antes de borrar los originales.',
    choose: 'Elegir archivos',
    text: 'O envía un texto',
    sendText: 'Enviar texto',
    needsScript: 'Esta página necesita JavaScript.',
    waiting: 'En espera',
    saving: 'Guardando',
    saved: 'Guardado',
    savedAs: 'Guardado como',
    retry: 'Reintentar',
    full: 'No se guardó: el disco del ordenador está lleno. Libera espacio en él y reintenta.',
    unmounted: 'No se guardó: el disco de destino no está conectado al ordenador.',
    disk: 'No se guardó: el ordenador no puede escribir en su disco.',
    busy: 'No se guardó: hay demasiados envíos en curso.',
    limit: 'No se guardó: esta página alcanzó su límite de archivos. Pide una dirección nueva.',
    name: 'No se guardó: el nombre del archivo está vacío o es demasiado largo.',
    broken: 'No se guardó: el envío se interrumpió.',
    stopped: 'No se guardó: el ordenador dejó de recibir.',
    expired: 'No se guardó: esta dirección ha caducado. Pide una nueva.',
    unconfirmed: 'Sin confirmar: esta dirección ha caducado. Pide una nueva y vuelve a enviar el archivo.',
    chooseFolder: 'Elegir una carpeta',
    retryAll: 'Reintentar todos',
    there: 'Ya estaba en el ordenador',
    thereAs: 'Ya estaba en el ordenador como',
    savedCount: '{n} de {total} en el ordenador.',
    failedCount: 'Con error: {n}.',
    omittedCount: 'Omitidos: {n}.',
    offline:
      'Se perdió la conexión o el ordenador dejó de recibir. El envío continuará si esta dirección vuelve a funcionar. Si el ordenador muestra un código nuevo, escanéalo y elige de nuevo los archivos en espera.',
    hasExpired: 'Esta dirección ha caducado. Para enviar más, pide una nueva.',
    folder: 'Carpeta',
    item: 'Elemento arrastrado',
    unreadable: 'Omitido: no se puede leer. Comprueba que está en este dispositivo y vuelve a elegirlo.',
    emptyFolder: 'Omitido: la carpeta está vacía.',
    system: 'Omitido: contiene archivos eliminados, datos del sistema o las claves de un nodo.',
    hidden: 'Omitido: está oculto. Para enviarlo, elígelo directamente.'
  }
}
