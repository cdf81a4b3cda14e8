/**
 * The causes of common errors in Spanish. The node reports in English, and its error codes are too coarse to name a cause.
 */

/** The first match counts. Patterns are anchored where possible, because messages contain file names. */
const CAUSES: ReadonlyArray<readonly [message: RegExp, cause: string]> = [
  // Codes and links
  [/^the code is wrong/, 'El código es incorrecto: revisa las dos últimas palabras'],
  [/ is not a word that codes use/, 'Una palabra del código está mal escrita'],
  [/^a code has /, 'Un código tiene cuatro cifras y tres palabras'],
  [/^someone else has used this code/, 'Otra persona ya usó este código: pide uno nuevo'],
  [/^(this|the) code no longer works/, 'El código ya no sirve: hace falta uno nuevo'],
  [/^others are trying this code/, 'Otras personas están probando este código: inténtalo de nuevo'],
  [/^nobody is sending with/, 'Nadie está enviando con este código: revisa el número y la primera palabra'],
  [/^the sender has stopped/, 'El remitente detuvo el envío'],
  [
    /^(the sender was not|no other node was) found/,
    'No se encontró al remitente: ambos debéis estar en la misma red'
  ],
  [
    /^the download failed; the receiver/,
    'La descarga falló: el destinatario puede reintentarlo con el mismo código'
  ],
  [/ is not a content id|^this p2pe?: link /, 'El enlace no es válido o está incompleto: cópialo de nuevo'],
  [/^this is not an invitation/, 'Esto no es una invitación a un grupo'],
  [/^the node is switching networks/, 'El nodo está cambiando de red: inténtalo de nuevo en unos segundos'],
  // Addresses and sources
  [/^\S+ must be HOST:PORT| is not a multiaddr/, 'La dirección no es válida: usa la forma 192.168.1.5:4801'],
  [
    /^cannot connect to /,
    'No se pudo conectar con esa dirección: revísala, y comprueba que el nodo esté en marcha y que su cortafuegos lo permita'
  ],
  [/ (cannot be reached|is not connected)$/, 'No hay conexión con ese nodo'],
  [/^every source of /, 'Todas las fuentes enviaron datos dañados'],
  [/ is not shared with you; search/, 'El archivo cambió o no se comparte contigo: búscalo de nuevo'],
  [/^this node does not dial /, 'Este nodo está configurado para no conectarse a quienes lo tienen'],
  [
    /, but both nodes are behind routers/,
    'Los routers de ambos nodos bloquean las conexiones entrantes: hace falta un nodo público común'
  ],
  [/, but cannot be reached through your relay/, 'No se puede conectar con la fuente a través de tu relé'],
  [/, but the relay between you has used up/, 'El relé agotó su cuota diaria: prueba más tarde'],
  [/^no (source|reachable node) /, 'No se pudo conectar con nadie que lo tenga'],
  [/ is blocked on this node; /, 'Este contenido está bloqueado en este nodo'],
  // Settings and forms
  [/^\S+ must be a rate of at least 8 KiB/, 'La velocidad debe ser de al menos 8 KiB/s'],
  [/^\S+ must be a size/, 'El tamaño no es válido: escribe, por ejemplo, 10MB'],
  [
    /^\S+ must be an absolute path| is not an absolute path$/,
    'La ruta debe ser absoluta, desde la raíz del disco'
  ],
  [/^name must be 1 to 64 bytes/, 'El nombre debe ocupar de 1 a 64 bytes, sin caracteres de control'],
  [/^name: must be 1 to 32 letters/, 'El nombre debe tener de 1 a 32 letras o cifras, sin espacios'],
  [/^password: must have at least 8 /, 'La contraseña debe tener al menos 8 caracteres'],
  [/^expected a PeerId, /, 'Escribe el nombre de un nodo, un PeerId, una subred o un cid'],
  [/ is not a number; /, 'Eso no es un número: escribe, por ejemplo, -3.5'],
  // Files and disks
  [
    /: the disk (is full|quota is used up)$|(^|: )not enough space on the disk |ENOSPC:/,
    'El disco está lleno: libera espacio'
  ],
  [/: only [\d.]+ GB free$/, 'Queda poco espacio en el disco'],
  [/: the disk is read-only$|EROFS:/, 'El disco es de solo lectura'],
  [/: the disk reports an error$|EIO:/, 'El disco está fallando'],
  [
    /: permission denied$|EACCES:|EPERM:|: it must be owned by /,
    'El nodo no tiene permiso para usar ese archivo o carpeta'
  ],
  [
    / does not exist$| has disappeared$| was not found; it may |ENOENT:/,
    'El archivo o la carpeta no existe: puede que se haya movido o eliminado'
  ],
  [
    / is not a folder$| is a file(, not a|; choose another) folder|ENOTDIR:|EEXIST:/,
    'La ruta no es una carpeta'
  ],
  [/: its name is too long$/, 'El nombre es demasiado largo para este disco'],
  [/ does not allow files of this size$/, 'El archivo es demasiado grande para este disco'],
  [/ the data folder of this node/, 'No se puede usar la carpeta de datos del nodo: elige otra'],
  // Warnings
  [/^downloads are on hold/, 'Las descargas están en espera porque su carpeta no está disponible'],
  [/^the clock of this machine /, 'El reloj de este equipo no coincide con el de los demás: corrígelo'],
  [
    /^every node that this one has reached is full/,
    'Todos los nodos conocidos están llenos, así que no se puede buscar en la red'
  ],
  [
    /^the network \S+ is not trusted/,
    'Lo que compartes con «Esta red» no se ofrece, porque la red no es de confianza'
  ],
  [
    /^the public network \S+ is trusted/,
    'Una red pública figura como de confianza, y puede haber desconocidos en ella'
  ],
  [/ is lost: /, 'Se perdieron las copias de un archivo']
]

export function causeOf(message: string): string | undefined {
  return CAUSES.find(([pattern]) => pattern.test(message))?.[1]
}
