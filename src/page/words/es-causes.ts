/**
 * The causes of errors and warnings in Spanish. The node reports in English, with a reason code.
 */
import { asReason, type Reason } from '../../base/reasons.ts'
import type { RemarkTexts } from './remarks.ts'

const CAUSES: Readonly<Record<Reason, string>> = {
  'wrong-code': 'El código es incorrecto: revisa las dos últimas palabras',
  'misspelled-code': 'Una palabra del código está mal escrita',
  'incomplete-code': 'Un código tiene cuatro cifras y tres palabras, o cuatro palabras si es para Internet',
  'code-used': 'Otra persona ya usó este código: pide uno nuevo',
  'code-expired': 'El código ya no sirve: hace falta uno nuevo',
  'file-code': 'Este código contiene un archivo, no una invitación: escríbelo en el campo de búsqueda',
  'invitation-code': 'Este código contiene una invitación a un grupo',
  'code-busy': 'Otras personas están probando este código: inténtalo de nuevo',
  'unknown-code': 'Nadie está enviando con este código: revisa el número y las primeras palabras',
  'sent-file-changed': 'Un archivo cambió durante el envío y hay que enviarlo de nuevo',
  'sender-stopped': 'El remitente detuvo el envío',
  'offer-declined': 'El destinatario rechazó el envío',
  'recipient-excluded': 'Ese dispositivo está bloqueado, o uno de los dos ya no está en el grupo',
  'recipient-disk-full': 'El disco del destinatario está lleno',
  'recipient-failed': 'La descarga del destinatario falló o se canceló',
  'sender-not-found': 'No se encontró al remitente: si está en otra red, pídele un código para Internet',
  'receiver-failed': 'La descarga falló: el destinatario puede reintentarlo con el mismo código',
  'invalid-link': 'El enlace no es válido o está incompleto: cópialo de nuevo',
  'invalid-invitation':
    'Esta invitación está incompleta, o no es una invitación: vuelve a copiar el enlace entero',
  'invitation-revoked': 'Quien fundó el grupo ha revocado esta invitación: pide una nueva',
  'misplaced-secret':
    'Esto parece un código, una clave o una invitación, y aquí quedaría a la vista de otros',
  'search-expired': 'La búsqueda ha caducado; repítela',
  'unconfirmed-version': 'El propietario no ha confirmado esta versión',
  'row-not-shown': 'La búsqueda no mostró esa fila',
  'no-more-results': 'No hay más resultados',
  'unknown-name': 'No se encontró nada con ese nombre',
  'ambiguous-name': 'Hay varias cosas con ese nombre: elige una',
  'switching-networks': 'El nodo está cambiando de red: inténtalo de nuevo en unos segundos',
  'invalid-address': 'La dirección no es válida: usa la forma 192.168.1.5:4801',
  'connection-failed':
    'No se pudo conectar con esa dirección: revísala, y comprueba que el nodo esté en marcha y que su cortafuegos lo permita',
  'peer-outdated': 'Ese nodo usa una versión de p2pnode anterior a la 0.11.0 y debe actualizarse',
  'peer-unreachable': 'No hay conexión con ese nodo',
  'corrupt-sources': 'Todas las fuentes enviaron datos dañados',
  'not-offered': 'El archivo cambió o no se comparte contigo: búscalo de nuevo',
  'dialling-disabled':
    'Este nodo no se conecta por sí solo a quienes lo tienen; hay que indicarle la dirección de uno de ellos',
  'behind-routers':
    'Los routers de ambos nodos bloquean las conexiones entrantes: hace falta un nodo público común',
  'rendezvous-not-installed': 'Falta el paquete opcional hyperdht, necesario para conectar por Internet',
  'rendezvous-unreachable': 'No se puede conectar con la DHT: comprueba la conexión a Internet',
  'udp-blocked': 'Esta red parece bloquear UDP, necesario para conectar por Internet',
  'random-ports': 'Los routers de ambos lados usan puertos aleatorios e impiden una conexión directa',
  'internet-consent': 'El grupo permite conectar por Internet, y este nodo espera tu respuesta',
  'not-at-relay': 'No se puede conectar con la fuente a través de tu relé',
  'relay-quota-used': 'El relé agotó su cuota diaria: prueba más tarde',
  'sources-unreachable': 'No se pudo conectar con nadie que lo tenga',
  'blocked-content': 'Este contenido está bloqueado en este nodo',
  'invalid-rate': 'La velocidad debe ser de al menos 8 KiB/s',
  'rate-in-bits': 'La velocidad se indica en bytes, no en bits: escribe, por ejemplo, 2MB, con B mayúscula',
  'account-removed': 'Un administrador ha eliminado tu cuenta',
  'invalid-size': 'El tamaño no es válido: escribe, por ejemplo, 10MB',
  'relative-path': 'La ruta debe ser absoluta, desde la raíz del disco',
  'invalid-node-name':
    'El nombre está vacío o es demasiado largo: usa hasta 64 letras latinas, o unos 20 caracteres en escrituras como la japonesa',
  'invalid-user-name': 'El nombre debe tener de 1 a 32 letras o cifras, sin espacios',
  'short-password': 'La contraseña debe tener al menos 8 caracteres',
  'invalid-block-target': 'Escribe el nombre de un nodo, un PeerId, una subred o un cid',
  'invalid-number': 'Eso no es un número: escribe, por ejemplo, -3.5',
  'disk-full': 'El disco está lleno: libera espacio',
  'disk-low': 'Queda poco espacio en el disco',
  'disk-read-only': 'El disco es de solo lectura',
  'disk-failing': 'El disco está fallando',
  'disk-not-responding': 'El disco no responde',
  'permission-denied': 'El nodo no tiene permiso para usar ese archivo o carpeta',
  'file-in-use': 'Otro programa tiene abierto el archivo, o está protegido contra escritura',
  'path-missing': 'El archivo o la carpeta no existe: puede que se haya movido o eliminado',
  'part-deleted': 'El archivo sin terminar se eliminó, así que se descarga de nuevo',
  'not-a-folder': 'La ruta no es una carpeta',
  'name-too-long': 'El nombre es demasiado largo para este disco',
  'file-too-large': 'El archivo es demasiado grande para este disco',
  'too-many-files': 'La carpeta tiene demasiados archivos para seguirla: sigue sus subcarpetas',
  'data-folder': 'No se puede usar la carpeta de datos del nodo: elige otra',
  'already-shared': 'Esto ya está compartido',
  'not-shared': 'Esto no está compartido',
  'left-out': 'Esto está excluido de la carpeta compartida',
  ignored: 'Una regla de exclusión lo deja fuera',
  'no-missing-disk': 'Ninguna carpeta compartida espera un disco en esa ruta',
  'received-privately': 'Se excluyó porque se recibió en privado',
  'private-list-damaged':
    'La lista de descargas privadas se dañó; los archivos nuevos o modificados se retienen hasta que lo confirmes',
  'other-group-folder': 'Se excluyó porque pertenece a otro de tus grupos',
  'other-group-unreadable':
    'La lista de carpetas de otro de tus grupos está dañada, así que los archivos nuevos se retienen hasta que los confirmes',
  'overlaps-other-group':
    'Esta carpeta se solapa con una carpeta de otro de tus grupos; elige una carpeta aparte',
  'ignore-file-unusable': 'Esta carpeta no se comparte porque no se puede usar su archivo .p2pignore',
  'hidden-files-unknown': 'Esto no se comparte porque Windows no puede indicar qué archivos están ocultos',
  'restricted-folder': 'Se excluyó porque esta carpeta se compartió con menos destinatarios',
  'files-withheld': 'Algunos archivos de una carpeta compartida están retenidos',
  'unrelated-folder': 'La carpeta no contiene ninguno de los archivos compartidos',
  'not-in-backup':
    'Los archivos que no se compartían al hacer la copia de seguridad se retienen hasta que lo confirmes',
  'share-suspended':
    'Una carpeta se compartió en otra red, o procede de una lista antigua, y no se ofrece; compártela de nuevo para ofrecerla',
  'reshare-rules-damaged':
    'La lista de descargas no compartidas se dañó o se perdió; las descargas no se ofrecen hasta que lo confirmes',
  'data-folder-lost': 'La carpeta de datos se borró, se movió o se reemplazó, y el nodo se detuvo',
  'contains-downloads': 'Una carpeta que contiene la de descargas no puede incluir los archivos recibidos',
  'folder-replaced':
    'Una carpeta compartida se reemplazó por otra a la que le faltan archivos. Sus seguidores los conservan: vuelve a ponerlos o confirma que se eliminaron',
  'author-disk-missing': 'Algunos archivos están en un disco que el autor no ha conectado',
  'author-files-unreadable': 'El equipo del autor no puede leer algunos archivos',
  'different-kind': 'Elige una carpeta si compartías una carpeta, o un archivo si compartías un archivo',
  'invalid-backup': 'Este archivo no es una copia de seguridad, o está dañado: elige otro',
  'device-online': 'Ese dispositivo está en línea, así que no se puede ocultar',
  'not-in-group': 'Este nodo no pertenece a ningún grupo',
  'unknown-group-folder': 'Esa carpeta del grupo ya no existe',
  'group-folder-name': 'El grupo ya tiene una carpeta con ese nombre',
  'group-folder-place':
    'Esa ubicación pertenece a otra carpeta del grupo, a una carpeta seguida o a las descargas',
  'followed-folder': 'Esa carpeta se mantiene al día automáticamente: elige otra, o deja de actualizarla',
  'follow-needs-attention': 'Una carpeta que sigues no se está actualizando',
  'follow-loop':
    'Seguir esta carpeta aquí forma un bucle: su autor también recibe archivos de ella, y las copias se multiplicarían. Deja de seguir una de las carpetas. Para intercambiar archivos en ambos sentidos, usa una carpeta del grupo',
  'existing-files': 'Tu subcarpeta ya contiene archivos, que se compartirían',
  'own-subfolder-unshared': 'Tu subcarpeta ya no se comparte',
  'inbox-trash-large':
    'Las versiones anteriores de las entregas ocupan más de 10 GiB, y nunca se borran solas',
  'other-group': 'Ya estás en otro grupo',
  'group-node-used': 'Ese nombre pertenece a un grupo del que has salido',
  'former-member': 'Otro nodo de este equipo ya estuvo en ese grupo: vuelve a unirte con él',
  'already-in-group': 'Este equipo ya está en ese grupo',
  'unknown-group-node': 'Este equipo no está en ese grupo',
  'group-node-stopped': 'Uno de tus grupos no ha podido arrancar',
  'inbox-closed': 'Quien creó este buzón lo ha dejado, así que nadie recibe tus archivos',
  'possible-secret': 'Se excluyó porque parece contener un secreto',
  'downloads-on-hold': 'Las descargas están en espera porque su carpeta no está disponible',
  'wrong-clock': 'El reloj de este equipo no coincide con el de los demás: corrígelo',
  'peers-full': 'Todos los nodos conocidos están llenos, así que no se puede buscar en la red',
  'untrusted-network': 'Este equipo no está en una red que sus ajustes marcan como de confianza',
  'strangers-on-lan': 'No compartes nada con algunos equipos, porque están fuera de tu red local',
  'strangers-on-internet': 'No compartes nada con los equipos de esta red que comparten con Internet',
  'not-on-internet': 'Se ha rechazado un equipo de Internet, porque no compartes con Internet',
  'refused-as-stranger':
    'Otro equipo no comparte nada con este, porque está en otro lugar o aún no ha usado p2pnode en esta red',
  'refused-by-named-peer': 'El equipo al que te has unido no comparte nada con este',
  'not-offered-here': 'Esa carpeta se comparte en otro lugar y no se ofrece aquí',
  'lan-blocked': 'El sistema o un cortafuegos impide buscar otros nodos en la red local',
  'shares-on-internet':
    'Este equipo está en Internet; comparte primero una carpeta y confirma que cualquiera puede leerla',
  'address-gone': 'Este equipo ya no tiene la dirección en la que escucha el nodo: vuelve a conectar esa red',
  'duplicate-identity':
    'Otro nodo en marcha tiene la misma identidad que este. Detén uno de los dos. Para conservar ambos, saca el archivo key de la carpeta de datos del que hayas detenido; si es miembro de un grupo, tendrá que salir de él y volver a unirse',
  'removed-from-group': 'Este nodo ya no es miembro del grupo: únete con una invitación nueva o sal de él',
  'copies-lost': 'Se perdieron las copias de un archivo'
}

export function translateReason(reason: string): string | undefined {
  const known = asReason(reason)
  return known === undefined ? undefined : CAUSES[known]
}

export const REMARKS: RemarkTexts = {
  copiedLinks: (paths, more) =>
    `Estos enlaces llegan como copias de sus destinos: ${paths}${more ? ', …' : ''}`,
  lostExecuteBits: (paths, more) =>
    `Estos archivos llegan sin permiso de ejecución: ${paths}${more ? ', …' : ''}`,
  unmatchedRule: (file, line, rule) => `La regla «${rule}» de la línea ${line} de ${file} no excluye nada`,
  hiddenRule: (file, line) => `La línea ${line} de ${file} nombra un elemento oculto que nunca se comparte`,
  receivedRule: (file, line) =>
    `La línea ${line} de ${file} no puede incluir tus archivos porque ese archivo se recibió`,
  otherRule: () => 'Es posible que una regla de .p2pignore no excluya nada',
  alsoPublic: () => 'El mismo contenido también se comparte con todos',
  receivedPrivately: () => 'Contiene archivos que se recibieron en privado',
  systemData: () => 'Los archivos eliminados y los datos del sistema no se comparten',
  withEdits: () => 'También se comparten tus cambios en esta descarga',
  downloadsUnshared: () => 'Las descargas que contiene tampoco se comparten ya',
  other: () => 'Hay una observación sobre uno de sus archivos'
}
