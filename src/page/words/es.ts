/**
 * The Spanish strings of the web interface.
 */
import type { UiStrings } from './en.ts'
import { REMARKS, translateReason } from './es-causes.ts'
import { ES_VIEWS } from './es-views.ts'
import { formatterFor } from './format.ts'
import { remarkText } from './remarks.ts'

const f = formatterFor('es')
const files = (n: number): string => (n === 1 ? '1 archivo' : `${f.number(n)} archivos`)
const documents = (n: number): string => (n === 1 ? '1 documento' : `${f.number(n)} documentos`)
const folders = (n: number): string => (n === 1 ? '1 carpeta' : `${f.number(n)} carpetas`)
const filesAndFolders = (n: number, m: number): string =>
  m === 0 ? files(n) : n === 0 ? folders(m) : `${files(n)} y ${folders(m)}`
const entries = (n: number): string => (n === 1 ? '1 elemento' : `${f.number(n)} elementos`)
const dht = (nodes: readonly string[]): string =>
  nodes.length === 0 ? 'una DHT pública' : `la DHT de ${f.list(nodes)}`

export const es: UiStrings = {
  ...ES_VIEWS,
  f,
  files,
  entries,

  find: 'Buscar',
  transfers: 'Transferencias',
  myShares: 'Compartido',
  network: 'Mapa',
  places: 'Secciones',
  skip: 'Ir al contenido',

  gone: 'p2pnode no responde.',
  stopped: 'El nodo se ha detenido.',
  goneHelp: 'Inícialo de nuevo y esta página se reanudará sola.',
  closed: 'Inicia sesión para usar este nodo',
  closedHelp: 'Para abrir esta página, ejecuta este comando en una terminal de este equipo:',
  account: 'Tengo una cuenta en este nodo',
  closedElsewhere: 'Entra en este nodo',
  noAccount: 'Pide una cuenta al administrador.',
  readableLogin: 'Esta conexión no está cifrada: otros en esta red podrían leer tu contraseña.',
  viewerTitle: 'Acceso de solo lectura',
  viewerHelp:
    'Puedes ver qué comparte este equipo, qué se está transfiriendo y quién está conectado. Para buscar y descargar archivos necesitas más permisos: te los puede dar quien lleva este nodo.',
  roles: {
    viewer: 'Tienes acceso de solo lectura.',
    user: 'Puedes buscar, descargar y subir archivos.',
    admin: 'Tienes acceso de administrador.'
  },
  user: 'Nombre',
  password: 'Contraseña',
  logIn: 'Entrar',

  reach: {
    routed: 'Es accesible desde esta red. También está conectado a otras redes privadas.',
    lan: 'Solo es accesible desde esta red. Para llegar a otras redes, envía con un código para «Cualquier lugar», usa un grupo con la opción de Internet o conéctate a un nodo con dirección pública.',
    relay:
      'Es accesible desde Internet a través de un relé. Activa UPnP en tu router para conectar directamente.',
    rendezvous: 'Los miembros pueden conectarse desde cualquier lugar.',
    address: 'Es accesible desde Internet.'
  },
  tested: (name, time, succeeded) =>
    `${name} probó la dirección pública de este nodo (${time}) y ${succeeded ? 'pudo conectarse' : 'no obtuvo respuesta'}.`,
  accounts: {
    title: 'Cuentas',
    help: 'Otras personas entran en esta página con una cuenta. Para cambiar una contraseña, escribe el nombre de una cuenta existente y la contraseña nueva.',
    role: 'Rol',
    roleHelp:
      'Solo los administradores pueden ver lo que se comparte solo con algunas personas o con la red local.',
    roles: { user: 'Buscar, descargar y subir', viewer: 'Solo lectura', admin: 'Administrador' },
    add: 'Añadir cuenta',
    setPassword: 'Cambiar contraseña',
    passwordChanged: name => `Se cambió la contraseña de ${name}.`,
    remove: name => `Eliminar la cuenta ${name}`,
    removeHelp: 'Los archivos que ha subido siguen compartidos.',
    stillShared: name => `Estos archivos que subió ${name} siguen compartidos:`
  },
  sure: action => `¿${action}?`,
  details: 'Detalles',
  showDetails: 'Mostrar detalles',
  hideDetails: 'Ocultar detalles',
  languageLabel: 'Idioma',
  colours: 'Tema',
  colourNames: { auto: 'Como el sistema', light: 'Claro', dark: 'Oscuro' },
  downloadsFolder: 'Lo que descargas se guarda en',
  version: 'Versión',
  leave: 'Cerrar sesión',
  close: 'Cerrar',
  cancel: 'Cancelar',
  stillLoggedIn: 'Tu sesión sigue abierta.',
  wrongLogin: 'Nombre o contraseña incorrectos.',
  notLoaded: 'No se pudo cargar esta parte de la página.',
  reload: 'Recargar',
  copyByHand: 'El navegador bloqueó el portapapeles. Copia el texto desde aquí:',
  causeOf: translateReason,
  remarkOf: remark => remarkText(remark, REMARKS),
  nodeReports: 'p2pnode informa de un problema',
  original: 'Detalles en inglés',
  remedies: {
    settings: 'Abrir los ajustes',
    myShares: 'Revisar los archivos',
    group: 'Abrir la página del grupo'
  },
  newLink: 'Nuevo enlace',
  errors: {
    'bad-input': 'Este dato no es válido',
    'not-authorised': 'No has iniciado sesión',
    forbidden: 'No tienes permiso para esto',
    'not-found': 'No se encontró',
    conflict: 'Esta acción no es posible',
    incomplete: 'La transferencia está incompleta',
    'too-large': 'Esto es demasiado grande',
    'unsupported-type': 'Este tipo de archivo no se admite',
    'too-many-tries': 'Ha habido demasiados intentos. Prueba dentro de un minuto',
    'bad-content': 'Los datos recibidos están dañados',
    busy: 'p2pnode está ocupado. Prueba más tarde',
    stopping: 'El nodo se está deteniendo',
    'no-source': 'No hay ninguna fuente disponible',
    unreachable: 'No se pudo conectar con el otro equipo',
    disk: 'El disco ha dado un error',
    offline: 'Se perdió la conexión con p2pnode',
    'too-many-streams': 'Hay demasiados envíos abiertos en este navegador. Detén antes uno en otra pestaña',
    unexpected: 'Algo salió mal'
  },

  group: {
    room: {
      title: 'Invitar a la sala',
      help: 'Cualquiera en esta red local puede unirse escribiendo este código en su campo de búsqueda. Cada dispositivo recibe su propia invitación. El código sirve durante 30 minutos, mientras esta ventana siga abierta.',
      joined: n => `Dispositivos que se han unido: ${f.number(n)}`,
      ended: {
        expired: 'El código ha caducado tras 30 minutos.',
        full: 'El código ha caducado tras 100 invitaciones.',
        removal: 'El código ha caducado porque se expulsó a un miembro.'
      }
    },
    noCode: 'No hay código corto disponible.',
    codeUsed: 'El código ya se ha usado.',
    codeHelp:
      'En esta red local, puede escribir este código en su campo de búsqueda. Sirve una vez, mientras esta ventana siga abierta.',
    start: 'Crear un grupo o unirse a uno',
    open: 'Grupos',
    named: name => `Grupo: ${name}`,
    removedFrom: name => `Expulsado de ${name}`,
    openHelp:
      'No estás en ningún grupo, así que cualquiera en tus redes puede encontrar lo que compartes con todos. En un grupo, solo pueden los miembros invitados.',
    memberHelp: 'Solo los miembros pueden conectarse, así que «todos» significa todos los miembros.',
    removedHelp:
      'Quien fundó el grupo ha expulsado a este nodo, que ya no puede conectarse a ningún miembro. Conservas tus archivos. Únete con una invitación nueva o sal del grupo.',
    alone: 'Ningún otro miembro está en línea.',
    adminOnly: 'Solo un administrador de este nodo puede crear un grupo, unirse a uno o salir de él.',
    founderOnly: 'Solo quien fundó el grupo puede invitar y expulsar a miembros.',
    createTitle: 'Crear un grupo',
    createHelp: 'Para una familia, una clase o un equipo. Tú decides quién entra.',
    name: 'Nombre del grupo',
    create: 'Crear',
    createNamed: name => `¿Crear «${name}»?`,
    createNow: 'Crear el grupo',
    leavesOpen:
      'Este nodo sale de la red abierta. Las descargas sin terminar y las actualizaciones automáticas quedan en pausa.',
    backUp: 'Después, elige «Guardar una copia» en esta página.',
    backupTitle: 'Copia de seguridad',
    backupHelp:
      'Solo este equipo puede invitar o expulsar a miembros. Con una copia de seguridad, otro equipo puede sustituirlo.',
    backupMember: 'Con una copia de seguridad, un equipo nuevo puede sustituir a este.',
    hide: 'Ocultar',
    hideNamed: name => `¿Ocultar ${name}?`,
    hideHelp:
      'Sirve para un dispositivo que se ha sustituido. Deja de aparecer en las listas de este equipo hasta que vuelva a estar en línea. Conserva su acceso, y sus archivos se mantienen.',
    hidden: 'Sus dispositivos están ocultos.',
    backup: 'Guardar una copia',
    backupWhere: 'Elige dónde guardar la copia',
    backupSaved: path => `Se guardó como ${path}. Mantenla en secreto y en otro disco.`,
    willSee: 'Los miembros verán:',
    downloadsSeen: n => `${entries(n)} en tu carpeta de descargas`,
    seeNothing: 'Los miembros no verán ningún archivo hasta que compartas algo en el grupo.',
    onlyLan: 'solo en la red local',
    onlyNamed: 'solo las personas que elegiste',
    values: names => `Los miembros pueden agregar tus valores: ${names}.`,
    showAll: n => `Mostrar los ${f.number(n)}`,
    stranding: 'Cambiar de red dejaría fuera de alcance la última copia de un archivo.',
    strandedOwn: name => `Solo otros equipos tienen tu ${name}.`,
    strandedHeld: name => `Este nodo podría tener la última copia de ${name}.`,
    restore: 'Recuperar mis archivos',
    restored: folder => `Tus archivos están en ${folder}.`,
    handOver: 'Pasar las réplicas a otros',
    handedOver: 'Otros ya tienen las réplicas.',
    notHandedOver: names => `Ningún otro equipo aceptó ${names}.`,
    force: 'Continuar de todos modos y aceptar que estos archivos pueden perderse',
    joinTitle: 'Unirse a un grupo',
    codeSpent:
      'El código de un solo uso ya está gastado. Aún puedes unirte con la invitación de arriba; si sales de esta vista, pide un código nuevo.',
    joinHelp:
      'Escribe tu código o pega el enlace de invitación. Antes de unirte sabrás qué verán los miembros.',
    link: 'Invitación',
    check: 'Continuar',
    joinNamed: name => `¿Unirte a «${name}»?`,
    joinAnyway: 'Unirme igualmente y seguir intentándolo',
    joinNow: 'Unirme al grupo',
    joined: name => `Te has unido a «${name}».`,
    notReached: name =>
      `Este nodo ya está en «${name}», pero no se pudo contactar con ningún miembro, así que la invitación aún no está confirmada. El nodo lo sigue intentando.`,
    inviteTitle: 'Invitar a alguien',
    label: 'Nombre de la persona',
    invite: 'Invitar',
    invitationFor: label => `Invitación para ${label}`,
    secret: 'O envía este enlace. Es secreto: cualquiera que lo tenga puede unirse.',
    secretHelp:
      'Sirve para todos los dispositivos de esta persona y solo se muestra una vez. Debe pegarlo en el campo de búsqueda de su propio p2pnode.',
    alreadyInvited: label => `${label} ya tiene una invitación`,
    renewUnused:
      'No se ha visto ningún dispositivo con ella. Un enlace nuevo la sustituye y el anterior deja de funcionar.',
    renewUsed:
      'Está en uso y sigue siendo válida. Un enlace nuevo, por ejemplo para otro dispositivo, aparece como otro miembro.',
    members: 'Miembros',
    you: 'Tú',
    founder: 'Fundador',
    member: 'Miembro',
    invitedAs: label => `Invitado como ${label}`,
    invited: 'Invitado',
    hasLeft: 'Salió del grupo',
    shares: n => `Comparte ${files(n)}`,
    noDevices: 'aún no se ha conectado',
    options: 'Este grupo',
    allMembers: 'Todos los miembros',
    online: 'en línea',
    offline: 'sin conexión',
    lastSeen: time => `sin conexión; última vez: ${time}`,
    removed: 'expulsado',
    removeNamed: label => `¿Expulsar a ${label}?`,
    removeNow: 'Expulsar del grupo',
    removeHelp:
      'La invitación se revoca para siempre y todos sus dispositivos se desconectan. Conservan los archivos que ya descargaron. Un miembro que ahora esté desconectado los seguirá admitiendo hasta que reciba la expulsión.',
    removesAll: devices => `Se expulsarán los siguientes dispositivos: ${devices}.`,
    removeStrands: 'Este miembro tiene la última copia de uno de tus archivos.',
    confirmed: (n: number, all: number) =>
      `${f.number(n)} de los otros ${f.number(all)} miembros confirmaron la expulsión.`,
    unconfirmed:
      'Ningún otro miembro ha confirmado la expulsión, así que aún pueden admitir a estos dispositivos. Deja este nodo en marcha hasta que se conecte alguno.',
    lastCopyRemoved: (name: string) =>
      `El miembro expulsado tenía la última copia de ${name}. Conserva el original.`,
    lastCopyStranded: (name: string) =>
      `El miembro expulsado tiene la última copia de ${name}. Para recuperarla, vuelve a invitar a ese dispositivo.`,
    leaveHint: 'Tus archivos se quedan en este equipo.',
    leave: 'Salir del grupo',
    leaveNamed: name => `¿Salir de «${name}»?`,
    leaveNow: 'Salir',
    leaveHelp:
      'Este nodo vuelve a la red abierta y deja de compartirlo todo. Tus archivos siguen en el disco. Las descargas sin terminar y las actualizaciones automáticas quedan en pausa. Para volver necesitas un enlace de invitación.',
    leaveFounder:
      'Tú fundaste el grupo: mientras no estés, no se puede invitar ni expulsar a nadie. La clave del grupo sigue en la carpeta de datos, así que con cualquier invitación válida este nodo vuelve a ser el fundador.',
    left: 'Has salido del grupo. No se comparte nada hasta que lo vuelvas a compartir.'
  },

  internet: {
    title: 'Conectar por Internet',
    option: 'Permitir que los miembros se conecten desde cualquier lugar',
    notice: (nodes = []) =>
      `Con la opción de Internet, los miembros se encuentran mediante ${dht(nodes)}, un directorio que ve direcciones IP, pero no nombres ni archivos.`,
    on: 'La opción de Internet está activada, así que los miembros se conectan desde cualquier lugar.',
    off: 'Los miembros también se encuentran fuera de esta red.',
    declined: 'Activada en el grupo, pero rechazada en este nodo.',
    founderOnly: 'Solo quien fundó el grupo puede activarla.',
    turnOn: 'Activar',
    turnOff: 'Desactivar',
    turnOnTitle: '¿Activar la opción de Internet?',
    turnOffTitle: '¿Desactivar la opción de Internet?',
    turnOffHelp:
      'Los miembros de otras redes pueden perder la conexión y necesitar una invitación nueva si vuelves a activarla. Los que ahora están desconectados seguirán usando la DHT hasta que encuentren a otro miembro.',
    question: 'Quien fundó el grupo ha activado la opción de Internet. ¿La permites en este nodo?',
    adminAnswers:
      'Quien fundó el grupo ha activado la opción de Internet. Un administrador de este nodo puede permitirla.',
    allow: 'Permitir',
    decline: 'Rechazar',
    askFounder:
      'Si los miembros están en otra red, pide a quien fundó el grupo que active la opción de Internet y te envíe una invitación nueva.',
    linkWorks: 'Este enlace funciona desde cualquier lugar.',
    linkLocal: 'Este enlace solo funciona en esta red.',
    replaceHelp:
      'Para invitar a alguien de otra red, activa la opción de Internet. Este enlace se revocará y se sustituirá por otro.',
    replace: 'Activar y sustituir el enlace',
    alreadyJoined: label =>
      `La opción de Internet está activada. ${label} ya se unió con este enlace, que sigue siendo válido, y se le pedirá que la permita.`,
    seeGroup: 'Para miembros de otras redes, consulta la opción de Internet en la página del grupo.',
    sendInstead: 'Para alguien de otra red, envíalo con un código para «Cualquier lugar».',
    recipient: 'Código para',
    recipients: {
      network: 'Alguien de esta red',
      outside: 'Un no miembro en esta red',
      internet: 'Cualquier lugar'
    },
    member: 'Un miembro del grupo',
    sendNotice: (nodes = []) =>
      `La conexión se establece mediante ${dht(nodes)}, un directorio que ve direcciones IP, pero no archivos.`,
    codeWorks: 'Este código funciona desde cualquier lugar.',
    codeLocal: 'Este código solo funciona en esta red.',
    codeMembers: 'Este código solo sirve a los miembros del grupo.',
    codeLocalMembers: 'Este código solo sirve a los miembros del grupo que estén en esta red.',
    resendHelp:
      'Un código para cualquier lugar usa una DHT pública, un directorio que ve direcciones IP, pero no archivos.',
    resendInternet: 'Obtener un código para cualquier lugar',
    resendOutside: 'Obtener uno para un no miembro aquí',
    pasteCommand: 'Necesita la misma DHT, así que debe pegar toda esta línea en su campo de búsqueda:',
    copyCommand: 'Copiar la línea',
    codeSearch: 'Buscando a la otra persona mediante la DHT, que ve direcciones IP, pero no archivos…'
  },

  follow: {
    follow: 'Mantener al día',
    help: 'Descargar esta carpeta y mantenerla al día',
    following: 'Se mantiene al día',
    paused: 'Actualizaciones en pausa',
    resume: 'Reanudar las actualizaciones',
    started: name => `${name} se mantendrá al día. Aparece en Transferencias.`,
    none: 'Elige «Mantener al día» en una carpeta para recibir automáticamente sus archivos nuevos, cambios y eliminaciones.',
    existingSure: name =>
      `Ya descargaste archivos en una carpeta llamada ${name}. Si es una copia de esta carpeta, puede que se actualice: los archivos que el autor elimine irán a su papelera y los que difieran serán conflictos. ¿Mantener esta carpeta al día?`,
    byLink: 'Enlace de una carpeta',
    asOf: when => `Al día (comprobado: ${when}).`,
    last: when => `Última vez al día: ${when}.`,
    pending: size => `Pendiente: ${size}.`,
    stalled: 'Ningún equipo está enviando los archivos restantes. Reintentando.',
    states: {
      'up-to-date': 'Al día.',
      waiting: 'Esperando al autor.',
      updating: 'Actualizando.',
      'needs-confirmation': 'Una actualización necesita tu confirmación.',
      paused: 'En pausa.',
      failed: 'La actualización falló y se reintentará.'
    },
    obstacles: {
      'author-unreachable': 'No se puede contactar con el autor.',
      unsupported: 'El p2pnode del autor es demasiado antiguo para seguirlo, o su nodo no está listo.',
      'not-shared':
        'El autor no comparte esta carpeta contigo. Quizá la retiró, o el enlace es antiguo. Pide un enlace nuevo.',
      unavailable:
        'La carpeta del autor no está disponible. Puede que solo se ofrezca en otro lugar, esté vacía, se haya renombrado o borrado o aún se esté examinando, o que su disco esté lleno o sin montar.',
      unreadable: 'El autor no puede ofrecer algunos archivos ahora. Los demás se actualizan.',
      blocked: 'Has bloqueado al autor. Las actualizaciones se reanudan cuando lo desbloquees.',
      removed: 'El autor fue expulsado del grupo. Las actualizaciones se reanudan si vuelve a unirse.',
      'other-network':
        'Esta carpeta se mantenía al día en otra red. Para continuar en esta, abre la carpeta del autor y elige «Reanudar las actualizaciones».'
    },
    where: (author, path) => `De ${author}, en ${path}`,
    only: patterns => `Solo ${patterns}`,
    removed: (files, since, days, trash) =>
      `Archivos eliminados porque el autor los borró (desde: ${since}): ${files}. Se conservan hasta ${days} días en ${trash}`,
    removedFile: path => `Eliminado: ${path}`,
    readOnly: 'Las actualizaciones van en un solo sentido: tus cambios no se envían al autor.',
    mirror:
      'Esta copia es un espejo: los archivos reemplazados no se conservan. Los borrados quedan en la papelera 7 días, o hasta que se necesite su espacio.',
    keepsDeleted: 'Se conservan los archivos que borra el autor.',
    omitted: {
      diskMissing: files => `Archivos en un disco o una carpeta que le falta al autor: ${files}`,
      unreadable: files => `Archivos que el equipo del autor no puede leer: ${files}`,
      other: items =>
        `Elementos que el autor no ofrece ahora, como archivos que se están escribiendo: ${items}`
    },
    edited: path => `Editado aquí: ${path}`,
    waiting: path => `En espera: ${path}`,
    unavailable: path => `Se conserva, porque el autor no puede ofrecerlo ahora: ${path}`,
    kept: path => `Se conserva, porque el autor puede haberlo perdido al restaurar: ${path}`,
    discardKept: 'Mover los archivos conservados a la papelera',
    extra: path => `No está en la carpeta del autor: ${path}`,
    keep: { mine: 'Conservar el mío', theirs: 'Usar el suyo' },
    conflict: (path, theirs) => `Conflicto: se conservó tu ${path}; la versión del autor es ${theirs}`,
    conflictDeleted: path => `Conflicto: se conservó tu ${path}; la carpeta del autor no tiene ese archivo`,
    skipped: path => `Omitido: ${path}`,
    largeUpdate: 'La actualización elimina muchos archivos',
    confirm: 'Confirmar',
    confirmNamed: name => `¿Actualizar ${name}?`,
    confirmHelp:
      'Esta actualización quita la mayor parte de la carpeta, continúa una eliminación masiva o supera el tamaño de la papelera. Los archivos quitados quedan en la papelera hasta 30 días.',
    confirmNow: 'Aplicar la actualización',
    decline: 'Conservar los archivos',
    stop: 'Dejar de actualizar',
    stopNamed: name => `¿Dejar de actualizar ${name}?`,
    stopHelp: path => `No llegarán más actualizaciones. Los archivos se quedan en ${path}`,
    stopPending: 'La actualización en curso se cancela, así que la carpeta puede quedar incompleta.',
    noVersion: 'Esta carpeta no se mantiene al día, o su primera versión aún no ha llegado.'
  },

  restore: {
    title: '¿Cambias de equipo?',
    hint: 'Con una copia de seguridad, este equipo sustituye al anterior.',
    start: 'Restaurar una copia de seguridad',
    choose: 'Elige el archivo de la copia (.key)',
    help: 'Este equipo sustituye al anterior en su grupo y comparte las mismas carpetas. No se elimina ningún archivo. No vuelvas a usar p2pnode en el equipo anterior.',
    now: 'Restaurar',
    done: group => `Copia restaurada. Este equipo ya está en ${group}.`,
    skipped: paths => `Sin compartir, por solaparse con otra carpeta compartida o con la de datos: ${paths}.`,
    inGroup: 'Este equipo ya está en otro grupo. Sal primero de ese grupo.'
  },
  moved: {
    missing: 'Esta carpeta ya no está en su sitio: se ha movido o se quedó en tu equipo anterior.',
    named: names => `No se encuentra, quizá se ha movido o eliminado: ${names}.`,
    notRecovered:
      'Al recuperarla se obtienen los archivos que los miembros tienen ahora, pero no los de antiguos miembros, los retirados, las versiones anteriores ni tus cambios. Si conservas la carpeta, indica dónde está.',
    getBack: 'Recuperarla del grupo',
    kept: n =>
      n === null
        ? 'Puede que otros tengan archivos tuyos que faltan aquí.'
        : `Otros conservan ${f.number(n)} de tus archivos, que este equipo no tiene.`,
    recover: 'Recuperar mis archivos',
    recovering: 'Recuperando tus archivos. Un dispositivo que los tenga debe estar en línea.',
    locate: 'Buscar su nueva ubicación',
    where: name => `¿Dónde está ahora «${name}»?`,
    here: name => `Elegir «${name}»`,
    sure: (path, audience) => `¿Compartir ${path} en su lugar? Visible para: ${audience}.`,
    notHere: subfolder => `No es esa carpeta: no tiene la subcarpeta «${subfolder}».`,
    confirm: 'Confirmar las eliminaciones',
    confirmHelp: 'Quienes siguen esta carpeta moverán a su papelera los archivos que faltan.'
  },
  welcome: {
    title: 'Te damos la bienvenida a p2pnode',
    name: '¿Cómo te llamas?',
    nameHelp: 'Los demás verán este nombre junto a lo que compartas. Puedes cambiarlo en los ajustes.'
  },

  groups: {
    members: 'Miembros e invitaciones',
    add: 'Añadir un grupo',
    addThis: 'Añadir este grupo',
    fromFile: 'Abrir un archivo de invitación',
    separate:
      'Este grupo tendrá sus propias carpetas compartidas y de descargas. Sus miembros no ven nada hasta que lo compartas con ellos. Tus otros grupos no cambian.',
    alreadyIn: name => `Ya estás en «${name}».`,
    full: 'Este equipo no puede estar en más grupos. Sal primero de uno.',
    removedYou: 'Te han expulsado de este grupo',
    notRunning: 'Detenido',
    absent: name => `El grupo «${name}» no está en marcha en este equipo.`,
    leaveHelp:
      'Este equipo deja de compartir con este grupo, y se detienen sus descargas sin terminar y sus actualizaciones automáticas. Tus archivos siguen en el disco y tus otros grupos no cambian. Para volver necesitas un enlace de invitación.',
    leaveMain:
      'La red abierta ocupa el lugar de este grupo, y allí no se comparte nada hasta que lo compartas.',
    left: name => `Has salido de «${name}».`,
    shared: name => `Se comparte ${name}.`,
    backingUp: name => `Se han pedido réplicas de ${name}.`,
    folderReady: 'La carpeta del grupo está lista.',
    settings:
      'Cada grupo tiene sus propios ajustes. Las cuentas, el inicio automático y la parada afectan a todos.',
    stopsAll: 'Se detendrán todos los grupos de este equipo.'
  },
  frame: {
    sidebar: 'Barra lateral',
    openNetwork: 'Red abierta',
    group: 'Grupo',
    looking: 'Buscando personas',
    nobody: 'No hay nadie más en línea',
    sendOnce: 'Enviar una vez',
    shareFolder: 'Compartir una carpeta',
    shareOrSend: 'Añadir',
    more: 'Más'
  },

  home: {
    online: n => `${f.number(n)} en línea`,
    people: 'Personas',
    title: 'Inicio',
    decisions: 'Carpetas que esperan tu decisión',
    from: (n, name) => `${n === null ? 'Archivos nuevos' : files(n)} de ${name}`,
    andOthers: (name, n) => `${name} y ${f.number(n)} más`,
    savedIn: path => `En ${path}`
  },

  inbox: {
    haveHandedIn: (n, all) => `${n} de ${all} ${n === 1 ? 'ha' : 'han'} entregado archivos`,
    yourFiles: 'Tus archivos',
    nothingYet: 'Nada aún',
    problem: 'Error de recepción',
    notJoined: 'No se ha unido a este buzón',
    subfolderMoved: path =>
      `${path} se ha movido o eliminado. Devuélvela a su sitio para recibir los archivos de este miembro.`,
    withdrawn: what => `Ha retirado: ${what}`,
    counts: (n, withdrawn) =>
      `Ha entregado ${files(n)}${withdrawn > 0 ? ` y ha retirado ${f.number(withdrawn)}` : ''}`,
    marks: {
      current: 'Entregado',
      edited: 'Editado por ti',
      withdrawn: 'Retirado',
      conflict: 'Conflicto',
      other: 'Otro archivo'
    },
    replacedAt: time => `Versión anterior, reemplazada: ${time}`,
    dismiss: 'Descartar',
    allWithdrawn: 'Todo retirado',
    withdraw: 'Retirar',
    leftOut: n => `Se ${n === 1 ? 'omite' : 'omiten'} ${entries(n)}.`,
    moreLeftOut: n => `Hay ${f.number(n)} más, fuera de esta lista.`,
    leftOutHelp: 'Para entregar un elemento omitido, ponlo en un archivo zip o cámbiale el nombre.',
    earlier: n => (n === 1 ? '1 versión anterior' : `${f.number(n)} versiones anteriores`),
    earlierIn: (bytes, path) => `Las versiones anteriores ocupan ${f.bytes(bytes)} en ${path}`,
    trashLarge: (bytes, path) =>
      `Las versiones anteriores de las entregas ocupan ${f.bytes(bytes)}, y nunca se borran solas. Para liberar más espacio, vacía ${path}`,
    passOn: 'Reenviar todas las entregas',
    passOnSure: (name, who) =>
      `Todas las entregas de ${name}, incluidas las que ya han llegado, quedarán al alcance de ${who}. ¿Continuar?`,
    passesOn: 'Reenvía todas las entregas',
    stopPassingOn: 'Dejar de reenviar las entregas',
    namedOnly: 'Las entregas solo se pueden reenviar a dispositivos concretos.',
    chooseDevices: 'Cambia primero quién puede ver esta carpeta.',
    showFiles: 'Mostrar los archivos',
    states: { received: 'Recibido', waiting: 'Aún no recibido', withheld: 'Sin entregar' },
    nothingHandedIn: 'Tu carpeta está vacía',
    howTo: path => `Suelta archivos en esta página, o guárdalos en ${path}`,
    exists: (names, n) =>
      `Tu carpeta ya contiene ${names}. Si ${n === 1 ? 'lo reemplazas, la versión anterior va' : 'los reemplazas, las versiones anteriores van'} a la papelera.`,
    existsTitle: '¿Reemplazar lo que entregaste?',
    replace: 'Reemplazar',
    keepBoth: 'Conservar ambos'
  },
  folders: {
    fromPhone: 'Desde un móvil',
    title: 'Carpetas del grupo',
    none: 'Crea una carpeta a la que todos los miembros puedan añadir archivos.',
    create: 'Nueva carpeta del grupo',
    createNow: 'Crear la carpeta',
    name: 'Nombre de la carpeta',
    kind: 'Tipo de carpeta',
    album: 'Carpeta compartida',
    albumHelp: group => `Todos en ${group} pueden añadir archivos y recibir los de los demás.`,
    inbox: 'Buzón',
    inboxHelp: 'Los miembros entregan archivos y solo tú los recibes.',
    defaultPlace: 'Se guarda en tu carpeta de descargas.',
    place: path => `Se guarda en ${path}.`,
    changePlace: 'Elegir otro lugar',
    placeHere: name => `Guardar en ${name}`,
    existing: 'Tu carpeta en ese lugar ya contiene archivos. Acepta compartirlos o elige otro lugar.',
    frozen: 'Ya no se actualiza, porque este nodo fue expulsado del grupo.',
    shareExisting: 'Compartir los archivos que ya están ahí',
    albumBy: name => `Una carpeta compartida de ${name}. Aún no te has unido.`,
    inboxBy: name => `Un buzón de ${name}. Aún no te has unido.`,
    forGroup: group => `Todos en ${group} pueden recibir lo que añadas.`,
    forCreator: name => `Solo ${name} recibe lo que añadas.`,
    forYou: 'Solo tú recibes lo que añadan los miembros.',
    join: 'Unirme',
    joinNamed: name => `¿Unirte a «${name}»?`,
    joinHelp: 'Los archivos de los demás miembros se descargan en este equipo y se mantienen al día.',
    joinNow: 'Unirme a la carpeta',
    addFiles: 'Añadir archivos',
    own: path => `Tu carpeta: ${path}`,
    nobody: 'Todavía no se ha unido nadie más.',
    states: {
      empty: 'Aún no ha añadido nada.',
      offline: 'Sin conexión.',
      left: 'Ha salido. Sus archivos se conservan.',
      removed: 'Ya no está en el grupo. Sus archivos se conservan.'
    },
    strays: n =>
      `${entries(n)} ${n === 1 ? 'está' : 'están'} fuera de tu carpeta y no se ${n === 1 ? 'comparte' : 'comparten'}:`,
    move: 'Mover a mi carpeta',
    moved: n => `${entries(n)} ${n === 1 ? 'movido' : 'movidos'} a tu carpeta.`,
    problems: {
      'own-subfolder-unshared':
        'Tu carpeta se ha movido o ya no se comparte, así que los demás no reciben tus archivos nuevos.',
      'inbox-closed': 'Quien creó este buzón lo ha dejado, así que nadie recibe tus archivos.'
    },
    handedIn: (name, n, all) => `Archivos que ha recibido ${name}: ${n} de ${all}.`,
    handInNow: 'Entregarlo',
    staysWith: name => `Borrar un archivo no anula la entrega si ${name} ya lo ha recibido.`,
    addedToHandIn: (folder, n) =>
      `${files(n)} ${n === 1 ? 'añadido' : 'añadidos'} a tu carpeta de ${folder}. El buzón muestra lo que se ha recibido.`,
    leaveReshares:
      'Este dispositivo sigue ofreciendo al grupo los archivos de los demás, hasta que dejes de compartirlos.',
    shareAgain: 'Volver a compartirla',
    leave: 'Salir',
    leaveNamed: name => `¿Salir de «${name}»?`,
    leaveNow: 'Salir de la carpeta',
    creatorOffline: name =>
      `${name} no tiene conexión. Los archivos nuevos solo se entregan cuando ambos estáis en línea.`,
    leaveHelp: path =>
      `Dejas de compartir y de recibir. Los archivos que aún no se han descargado no se entregan. Los demás conservan lo que tienen y todos los archivos se quedan en ${path}`,
    leaveInbox: 'Los miembros ya no podrán entregar archivos.'
  },

  findHint: 'Texto o código',
  nobodyYet: 'Las personas de tu red aparecen en cuanto inician p2pnode.',
  nobodyWithoutLan: 'Este nodo no busca personas en la red local, así que necesita su dirección.',
  invite: 'Conectar por dirección',
  inviteHelp: 'Pide a la otra persona que elija «Conectar por dirección» y pegue esta dirección:',
  inviteUnreachable:
    'Este nodo no tiene dirección pública, así que nadie puede conectarse a él desde fuera. Envía con un código para «Cualquier lugar», usa un grupo con la opción de Internet o conecta ambos nodos a uno con dirección pública.',
  inviteLan: 'Esta dirección solo funciona en tu red local:',
  joinHelp: 'Dirección del nodo del otro equipo (no la de su página web):',
  join: 'Conectar',
  joined: 'Conectado.',
  userDropHelp: 'Los archivos que sueltas se copian a este nodo y se comparten con todos.',
  addFiles: 'Subir archivos',
  sendFiles: 'Subir y enviar',
  sendText: 'Enviar texto',
  textFile: 'mensaje.txt',
  textHelp: name => `Tu texto se envía como el archivo ${name}.`,
  getCode: 'Obtener un código',

  filesAndFolders,
  soFar: counted => `${counted} hasta ahora.`,
  searchFailed: 'La búsqueda falló.',
  searchStopped: 'La búsqueda se detuvo.',
  asking: 'Buscando en la red…',
  stop: 'Parar',
  findMore: 'Buscar más',
  coverage: {
    all: n =>
      n === 0
        ? 'Nadie comparte archivos contigo todavía.'
        : `Se buscó en los nombres de archivo de ${n === 1 ? '1 equipo' : `${f.number(n)} equipos`}.`,
    nodes: (names, others) =>
      names.length === 0
        ? 'algunos equipos'
        : f.list(others > 0 ? [...names, `${f.number(others)} más`] : names),
    gaps: {
      more: () => 'Puede haber más resultados.',
      busy: who => `Una sobrecarga impidió buscar en todos los archivos de ${who}.`,
      timeout: who => `No llegó a tiempo la respuesta de ${who}.`,
      unreachable: who => `No se pudo contactar con ${who}.`,
      'old-version': who => `Una versión anterior de p2pnode impidió buscar en todos los archivos de ${who}.`,
      unlisted: who => `Algunos archivos de ${who} no están indexados.`,
      joining: () => 'Este equipo aún se está uniendo a la red.',
      horizon: who => `La búsqueda no incluyó a ${who}.`,
      withheld: () => 'Este texto puede ser parte de un secreto, así que no se envió a otros.'
    },
    cutOff: 'Este equipo no está conectado a la red, así que pueden faltar resultados.',
    similarLeftOut: who => `No se buscaron palabras parecidas en ${who}.`,
    holdersCut:
      'No se muestran algunas carpetas con estos archivos. Añade una palabra para acotar la búsqueda.',
    partlyOffline:
      'De una carpeta marcada «parcial» solo se puede descargar una parte ahora; el resto quedará en espera.',
    offlineTags: 'No se buscó en las etiquetas de música de los miembros sin conexión.',
    countedOnce: 'Los archivos idénticos cuentan una vez.',
    askPeers: 'Enviarlo de todos modos',
    wider: 'Ampliar la búsqueda'
  },
  over: counted => `Resultado: ${counted}.`,
  none: text => `No hay resultados para «${text}».`,
  wordStartHint: 'Las palabras se buscan desde su inicio: «molec*» encuentra «molecular», pero «lecular» no.',
  noneHelp: '¿Quieres saber cuándo aparece?',
  tellMe: 'Avisarme',
  told: 'Esta página te avisará cuando aparezca.',
  wantIsLocal:
    'Las etiquetas musicales y las bibliotecas grandes de otros equipos solo se revisan si el tuyo sigue enviando esta búsqueda.',
  sendWant: 'Seguir buscando en otros equipos',
  waitingFor: text => `Esperando «${text}»`,
  appeared: name => `Ha aparecido ${name}.`,
  showMatches: text => `Ver los resultados de «${text}»`,
  notAQuery: 'Los códigos y enlaces no se guardan como búsqueda. Pégalo en el campo de búsqueda.',
  codeSearch: 'Buscando a la otra persona. Su p2pnode tiene que estar enviando ahora…',
  linkSearch: 'Buscando fuentes…',
  results: 'Archivos encontrados',
  kinds: {
    all: 'Todo',
    folder: 'Carpetas',
    text: 'Documentos',
    picture: 'Imágenes',
    video: 'Vídeo',
    sound: 'Audio',
    other: 'Otros'
  },
  kindLabel: 'Tipo de archivo',
  moreFilters: 'Más filtros',
  hideMine: 'Ocultar lo que tengo',
  sizeLabel: 'Tamaño',
  sizes: {
    any: 'Cualquier tamaño',
    small: 'Menos de 10 MB',
    medium: 'De 10 MB a 1 GB',
    large: 'Más de 1 GB'
  },
  noMatch: 'Ninguno coincide con los filtros.',
  showAll: 'Ver todos',
  pageOf: (from, to, n) => `${f.number(from)} a ${f.number(to)} de ${f.number(n)}`,
  previous: 'Anteriores',
  next: 'Siguientes',
  inFolder: path => `en ${path}`,
  goneHit: 'Ya nadie tiene este archivo.',
  onThisComputer: 'en este equipo',
  youHaveIt: 'Ya lo tienes',
  get: 'Descargar',
  getLater: 'Descargar después',
  update: {
    moved: (from, to) => `Renombrado: ${from} a ${to}`,
    removed: path => `Movido a la papelera: ${path}`,
    replaced: path => `Reemplazado: ${path}`,
    added: path => `Añadido: ${path}`,
    done: (added, changed, removed) =>
      `Actualizada. Añadidos: ${f.number(added)}; cambiados: ${f.number(changed)}; eliminados: ${f.number(removed)}.`,
    unconfirmed: 'No ha cambiado nada, pero el propietario no pudo confirmar que sea la versión actual.',
    noNewer: name =>
      `El propietario de ${name} está sin conexión, y no se encontró una versión más reciente.`,
    current: 'La última actualización no encontró cambios',
    conflicts: (name, n) =>
      `${name} se actualizó, pero tus cambios chocan con los del propietario en ${files(n)}. Se conservó tu versión.`,
    action: 'Actualizar',
    help: path => `El propietario lo ha cambiado. Actualiza tu copia en ${path}`,
    sure: name => `¿Actualizar ${name}?`,
    large:
      'Esta actualización mueve gran parte de tu copia a su papelera. Si la papelera se llena, se borran sus archivos más antiguos. Aún no se ha cambiado nada.'
  },
  getNamed: name => `Descargar ${name}`,
  playNow: 'Reproducir ya',
  open: 'Abrir',
  here: 'en línea',
  away: 'sin conexión',
  denied: 'ya no lo tiene',
  preview: 'Vista previa',
  loadingPreview: 'Cargando la vista previa…',
  moreActions: 'Más acciones',
  showInFolder: 'Mostrar en la carpeta',
  savedAt: path => `Guardado en ${path}`,
  noneOnline: 'Nadie que tenga este archivo está en línea.',
  resharing: {
    notice: 'Las descargas públicas se comparten, así que otros pueden descargarlas de tu equipo.',
    turnOff: 'No compartir las descargas',
    isOff: 'Tus descargas ya no se comparten.'
  },
  noPreview: 'Este tipo de archivo no se puede mostrar aquí.',
  tooLarge: 'Demasiado grande para la vista previa.',
  folderLoading: 'Leyendo la lista de archivos…',
  refusedHelp: 'Tu cuenta no puede abrir esto. Quien administra este nodo puede darte más permisos.',
  similar: text => `Nada coincide exactamente con «${text}». Estos resultados contienen palabras parecidas.`,
  inside: {
    apart: 'Otras palabras en otra parte',
    title: 'Dentro de los documentos',
    only: 'Ningún nombre de archivo coincide, pero las palabras aparecen dentro de algunos documentos.',
    more: 'Buscar más dentro de los documentos',
    page: n => `Pág. ${n}`,
    refused:
      'Estas palabras no se buscaron dentro de los documentos. Usa como máximo ocho palabras, al menos cinco letras antes de * y al menos dos caracteres chinos, japoneses o coreanos.',
    searched: (n, providers) =>
      n === 0
        ? 'No se buscó en ningún documento.'
        : `Se buscó en ${documents(n)} de ${providers === 1 ? '1 equipo' : `${f.number(providers)} equipos`}.`,
    notAllowed:
      'No se buscó dentro de los documentos. Quien comparte una carpeta puede permitirlo en Compartido.',
    offlineOwners: (who, hasCopies) =>
      `Sin conexión: ${who}. ${hasCopies ? 'Se buscó en tus copias de sus documentos.' : 'Sus documentos estarán disponibles cuando vuelva la conexión.'}`,
    yourCopy: owner => `Tu copia de ${owner}`,
    withoutText: n =>
      `${n === 1 ? '1 equipo no permite' : `${f.number(n)} equipos no permiten`} buscar en sus documentos.`,
    unread: n => `No se ${n === 1 ? 'pudo' : 'pudieron'} leer por completo ${documents(n)}.`,
    stillReading: who => `Aún se están leyendo los documentos de ${who}.`,
    leftOut: who => `No se buscó en los documentos de ${who}.`,
    searchAll: 'Buscar también en ellos'
  },
  tags: {
    start: 'Compartir etiquetas musicales',
    stop: 'Dejar de compartir etiquetas musicales',
    shared: 'Su música se puede encontrar por artista, álbum y título.',
    suggested:
      'Contiene sobre todo música. Comparte sus etiquetas para que otros la encuentren por artista, álbum y título.'
  },
  didYouMean: 'Quizá quisiste decir:',
  keptList: {
    whole: (name, presence) => `${name}: ${presence}. Aun así, puedes poner estos archivos en cola.`,
    partial: (name, presence) => `${name}: ${presence}. Falta una parte de su lista.`,
    'no-room': (name, presence) => `${name}: ${presence}. Su lista es demasiado grande para conservarla.`
  },
  notWithdrawn:
    'Ningún miembro ha recibido aún este cambio, así que todavía ven los nombres de estos archivos.',
  offlineMembers: names => `Sin conexión: ${names}.`,
  getFolder: 'Descargar carpeta',
  getFolderNamed: name => `Descargar carpeta ${name}`,
  previewFailed: 'No se pudo obtener este archivo, o este navegador no puede mostrarlo.',
  fromPeers: 'De',
  all: { pause: 'Pausar todo', resume: 'Reanudar todo' },

  list: {
    columns: {
      name: 'Nombre',
      holders: 'Fuentes',
      modified: 'Modificado',
      format: 'Formato',
      duration: 'Duración',
      size: 'Tamaño'
    },
    bestFirst: 'Por relevancia',
    sortsLoaded:
      'Solo se ordenan los resultados encontrados hasta ahora. Elige «Buscar más» al final de la lista para cargar el resto.',
    filter: 'Filtrar por nombre',
    filterPlaceholder: 'Filtrar',
    fewer: 'Ver menos',
    savingSeveral: n =>
      `Tu navegador está guardando ${files(n)}, uno por fuente. Permite varias descargas si te lo pide.`,
    selectAll: 'Seleccionar todo',
    expand: name => `Contenido de ${name}`,
    similarWord: 'palabra parecida',
    partlyOffline: 'parcial',
    asOf: date => `Versión del ${date}`,
    availableFrom: name => `disponible a través de ${name}`,
    offlineFiles: n => `Ninguna fuente conectada tiene los ${files(n)}. El resto quedará en espera.`,
    roles: { owner: 'propietario', copy: 'copia', partial: 'algunos archivos' },
    copyHelp: 'Una copia descargada. No se encontró ningún original con el mismo contenido.',
    you: 'tú',
    matchingFiles: n => (n === 1 ? '1 archivo coincide' : `${f.number(n)} archivos coinciden`),
    matches: n => (n === 1 ? '1 coincidencia' : `${f.number(n)} coincidencias`),
    more: n => `Abre la carpeta para ver ${f.number(n)} más`,
    partlySaved: 'Descarga parcial',
    hasPart: 'Ya tienes algunos de estos archivos',
    states: { queued: 'En cola', finding: 'En espera', paused: 'En pausa', failed: 'Error' },
    large: (n, size) => `Vas a descargar ${files(n)} (${size}).`,
    unknownSize:
      'Se desconoce el tamaño porque el otro equipo no ha respondido. La descarga puede ser grande.',
    queuing: names => `Añadiendo ${names} a Transferencias.`,
    tooMany: most =>
      `Se pueden añadir como máximo ${f.number(most)} elementos a la vez. Selecciona menos elementos o la carpeta que los contiene.`,
    notQueued: names => `No se pudo añadir ${names} a Transferencias.`
  },

  player: {
    title: 'Reproductor',
    play: 'Reproducir',
    playNamed: name => `Reproducir ${name}`,
    seek: 'Posición de reproducción',
    volume: 'Volumen',
    loading: 'Cargando…',
    looking: 'Buscando pistas…',
    reconnecting: 'Reconectando…',
    waitingFor: name => `Esperando a ${name}…`,
    position: (n, all, hasMore) => `${f.number(n)} de ${f.number(all)}${hasMore ? '+' : ''} ·`,
    noTracks: 'No se encontraron archivos de audio.',
    skipped: name => `Se omitió ${name}: no está disponible o este navegador no puede reproducirlo.`,
    skips: n => `${f.number(n)} ${n === 1 ? 'omitida' : 'omitidas'} ·`
  },

  news: {
    title: 'Novedades',
    others: 'Otras carpetas nuevas',
    since: date => `Compartido el ${date}`,
    cut: names => `Solo se muestran las carpetas más recientes de ${names}.`,
    unanswered: names => `Aún no hay respuesta de ${names}.`
  },

  queue: {
    rates: 'Velocidad de transferencia',
    emptyHelp: 'Busca un archivo, abre las carpetas de una persona o escribe un código que te hayan dado.',
    amount: (done, size) => `${done} de ${size}`,
    forwarded: (date, name) => `Versión del ${date}, a través de ${name}`,
    editsKept: (names, n) =>
      n === 1 ? `Se conservó tu versión de ${names}` : `Se conservaron tus versiones de ${names}`,
    resolve: 'Resolver',
    followLink: 'Mantener una carpeta al día con su enlace',
    done: 'Completada',
    noPeer: 'Sin fuente conocida',
    startNext: 'Priorizar',
    clear: 'Quitar terminadas',
    cancelAll: n => `Quitar ${f.number(n)} descargas de la cola`,
    cancelNow: 'Quitarlas'
  },

  browse: {
    path: 'Carpetas superiores',
    items: 'Archivos y carpetas',
    nothing: 'Aquí no se comparte nada.',
    scanning: 'Estos archivos aún se están examinando, así que la lista está incompleta.',
    partial: 'Algunos archivos no se pueden listar.',
    list: 'Lista',
    sort: 'Ordenar por',
    orders: {
      'name asc': 'De A a Z',
      'name desc': 'De Z a A',
      'size desc': 'Más grandes primero',
      'size asc': 'Más pequeños primero',
      'modified desc': 'Más recientes primero',
      'modified asc': 'Más antiguos primero',
      'format asc': 'Formato, de A a Z',
      'format desc': 'Formato, de Z a A',
      'duration desc': 'Más largos primero',
      'duration asc': 'Más cortos primero',
      'holders desc': 'Con más fuentes',
      'holders asc': 'Con menos fuentes'
    },
    select: name => `Seleccionar ${name}`,
    selected: (n, size) => `${f.number(n)} ${n === 1 ? 'seleccionado' : 'seleccionados'}, ${size}`,
    clear: 'Deseleccionar',
    getSelected: 'Descargar selección',
    zip: 'Guardar ZIP',
    save: 'Guardar en este dispositivo',
    queued: name => `Añadido a Transferencias: ${name}`,
    position: (n, all) => `${f.number(n)} de ${f.number(all)}`,
    previous: 'Anterior',
    next: 'Siguiente',
    playAll: 'Reproducir todo',
    savingZip: 'Tu navegador está guardando el archivo ZIP.',
    zipNeedsPeer: 'El otro equipo debe seguir en línea hasta que termine.'
  },

  receive: {
    fromPhones: 'Recibido de móviles',
    expires: time => `Esta dirección caduca: ${time}.`,
    expired: 'Esta dirección ha caducado.',
    title: 'Recibir de un móvil',
    scan: 'Escanea este código con un móvil en la misma Wi-Fi, o abre:',
    otherUrls: 'En otra red de este equipo, abre:',
    noNetwork: 'Este equipo no está en una red local, así que un móvil no puede llegar a esta dirección.',
    unencrypted: 'La subida no está cifrada: otros en esta Wi-Fi podrían leerla.',
    savedIn: folder => `Los archivos se guardan en ${folder}.`,
    waiting: 'Esperando archivos. Deja esta ventana abierta.',
    received: n => `${files(n)} ${n === 1 ? 'recibido' : 'recibidos'}.`,
    refused: name => `${name} no se guardó:`,
    stopped: 'La recepción terminó porque el nodo se detuvo.',
    stop: 'Dejar de recibir',
    stopSure:
      '¿Dejar de recibir? Esta dirección dejará de funcionar y se descartarán las subidas sin terminar.'
  },

  manage: {
    computer: 'Este equipo',
    speed: 'Velocidad',
    hints: {
      checks: 'Red, discos y carpetas compartidas',
      advanced: 'Tema, arranque, descargas compartidas y espacio para réplicas',
      access: 'Redes conocidas, personas bloqueadas y cuentas',
      about: 'Versión y direcciones'
    },
    choose: 'Elegir',
    advanced: 'Opciones avanzadas',
    about: 'Acerca de',
    access: 'Acceso',
    browser: 'Este navegador',
    title: 'Ajustes',
    settings: {
      name: ['Tu nombre', 'El nombre que ven los demás'],
      downloads: ['Carpeta de descargas', 'Una carpeta del equipo donde funciona p2pnode'],
      'upload-rate': ['Límite de subida', 'Por segundo. Por ejemplo: 2 MB'],
      'peer-upload-rate': ['Límite de subida por nodo', 'Por segundo. Por ejemplo: 500 KB'],
      'download-rate': ['Límite de descarga', 'Por segundo. Por ejemplo: 10 MB'],
      'port-mapping': [
        'Compartir con Internet',
        'Permite que cualquiera en Internet lea lo que compartes con todos, abriendo un puerto en tu router.'
      ],
      reshare: [
        'Compartir las descargas',
        'Permite que otros obtengan los archivos públicos que has descargado.'
      ],
      pledge: [
        'Espacio para réplicas',
        'Espacio en disco que otros pueden usar para réplicas de sus archivos. Por ejemplo: 10 GB'
      ],
      bootstrap: ['Direcciones de arranque', 'Nodos a los que conectarse en cada inicio, uno por línea.'],
      rendezvous: [
        'DHT privada',
        'Sus nodos de arranque como HOST:PUERTO, uno por línea. Si está vacío, los códigos y grupos de Internet usan la DHT pública.'
      ]
    },
    unlimited: 'Sin límite',
    none: 'Nada',
    save: 'Guardar',
    unsaved: 'Hay cambios sin guardar.',
    saved: 'Guardado.',
    savedPartly: 'Guardado, excepto los campos con un error.',
    reset: 'Restablecer',
    examples: { rate: 'Escribe un límite, por ejemplo 10MB.', size: 'Escribe un tamaño, por ejemplo 10GB.' },
    fixedBy: source => `Fijado con ${source} al iniciar.`,
    afterRestart: 'Este cambio se aplica después de reiniciar.',
    restartHelp:
      'Algunos cambios requieren reiniciar. Las descargas se reanudan; los envíos en curso se cancelan.',
    restart: 'Reiniciar ahora',
    restarting: 'Reiniciando…',
    restarted: 'El nodo se ha reiniciado.',
    checks: 'Comprobaciones',
    checking: 'Comprobando…',
    checkAgain: 'Comprobar de nuevo',
    checkResults: {
      'data folder': ['Se puede escribir en ella', 'No se puede escribir en ella'],
      downloads: ['Se puede escribir en la carpeta', 'No se puede escribir en la carpeta'],
      bootstrap: ['Algún nodo de arranque no responde', 'No se pudo conectar con el nodo de arranque'],
      listening: ['Este equipo acepta conexiones', 'Otros equipos no pueden conectarse a este'],
      neighbours: [
        'Hay conexión con otros equipos',
        'Aún no hay nadie conectado. Inicia p2pnode en otro equipo de esta red, revisa ambos cortafuegos o conéctate por dirección'
      ],
      reachable: [
        'No se detectó ningún fallo de acceso',
        'Otro equipo no pudo conectarse a este: revisa el router y el cortafuegos'
      ]
    },
    checkNames: {
      'data folder': 'Carpeta de datos',
      downloads: 'Carpeta de descargas',
      bootstrap: 'Nodos de arranque',
      listening: 'Direcciones de escucha',
      neighbours: 'Vecinos',
      reachable: 'Conexiones entrantes',
      adapters: 'Adaptadores de red',
      warning: 'Aviso'
    },
    problems: n => (n === 0 ? 'Sin problemas' : n === 1 ? '1 problema' : `${n} problemas`),
    ok: 'Correcto',
    problem: 'Problema',
    networks: 'Redes conocidas',
    networksHelp: 'Cada cosa que compartes solo se ofrece en las redes donde la compartiste.',
    noNetworks: 'No se encontró ninguna red local.',
    network: (isTrusted, isPresent) =>
      `${isTrusted ? 'en uso' : 'sin usar'}, ${isPresent ? 'conectada' : 'no conectada'}`,
    trust: 'Ofrecer todo aquí',
    forget: 'Olvidar',
    blocks: 'Personas bloqueadas',
    noBlocks: 'No hay nadie bloqueado.',
    blockHelp: 'Nombre del nodo, PeerId, dirección IP, subred o cid',
    block: 'Bloquear',
    unblock: 'Desbloquear',
    atLogin: 'Iniciar p2pnode al iniciar sesión',
    atLoginHelp: 'También lo añade al menú de aplicaciones.',
    stop: 'Detener el nodo',
    stopSure: '¿Detener el nodo? Esta página no puede volver a iniciarlo.',
    stopping: 'El nodo se está deteniendo.'
  },

  comingIn: 'Descargas',
  goingOut: 'Subidas',
  comingInRate: 'de descarga',
  goingOutRate: 'de subida',
  minutesAgo: n => (n === 0 ? 'ahora' : `${n} min`),
  graph: (down, up) => `Velocidad en los últimos cinco minutos. Descarga: ${down}/s. Subida: ${up}/s.`,
  nothingIn: 'No hay descargas',
  nothingOut: 'Nadie está recibiendo nada de ti ahora.',
  pause: 'Pausar',
  resume: 'Reanudar',
  retry: 'Intentar de nuevo',
  removeShort: 'Quitar',
  progress: (percent, size, left) => `${percent} % de ${size}${left}`,
  left: duration => `, listo en ${duration}.`,
  states: {
    queued: 'En cola.',
    finding: 'Buscando fuentes.',
    downloading: 'Empezando.',
    verifying: 'Verificando.',
    paused: 'En pausa.',
    failed: 'La descarga falló.'
  },
  waitingBusy: name => `Esperando turno con ${name}.`,
  waits: {
    limit: 'Esperando a otras descargas.',
    'same-path': 'Esperando a otra descarga (mismo destino).',
    playback: 'Esperando a la reproducción.',
    'disk-full': 'En pausa hasta que haya espacio.',
    disk: 'En pausa por un problema del disco.'
  },
  selectedFiles: n => `${files(n)} de esta carpeta`,
  replacedFilesIn: folder => `Los archivos que la versión nueva reemplazó están en ${folder}`,
  waitingOffline: names =>
    names.length === 1
      ? `Esperando a ${names[0]}, que está sin conexión.`
      : `Esperando a ${f.number(names.length)} equipos sin conexión.`,
  awaitedFiles: (first, others) =>
    others === 0 ? `Falta ${first}` : `Faltan ${first} y ${f.number(others)} más`,
  awaitedFile: path => `${path} aún no ha llegado.`,
  fileMissing: name => `${name} se movió, cambió o se eliminó después de descargarse.`,
  inQueue: (name, before) =>
    `En la cola de ${name}, detrás de ${before === 1 ? 'otra persona' : `otras ${f.number(before)} personas`}.`,
  savedPartly: folder => `Guardado en ${folder}, excepto:`,
  savedAs: (name, path) => `${name} se guardó como ${path}`,
  filesWait:
    'El propietario no pudo ofrecer algunos archivos, así que faltan o están desactualizados. Actualiza la carpeta más tarde.',
  skippedFile: path => `${path} ya existe y no se reemplazó`,
  uploads: {
    none: 'Todavía no hay subidas',
    clear: 'Borrar historial',
    clearHelp: 'Se borran la lista y sus totales. Tus archivos siguen compartidos.',
    full: 'El historial está lleno, así que no se muestran las subidas más antiguas.',
    browser: address => `Navegador en ${address}`,
    total: size => `${size} en total`,
    send: 'Envío privado.'
  },
  sentNow: size => `${size} enviados`,
  waitsInQueue: place => `En espera, número ${place} de la cola.`,

  youShare: n =>
    n === 0
      ? 'Todavía no compartes nada'
      : n === 1
        ? '1 recurso compartido'
        : `${f.number(n)} recursos compartidos`,
  shareHelp: 'Comparte una carpeta donde está, o suelta archivos para compartir una copia.',
  shareStates: { hashing: 'Leyendo', attention: 'Requiere atención' },
  seenBy: 'Quién lo ve',
  visibility: (name, audience) => `${name} se comparte con: ${audience}.`,
  boundary: {
    everyone: {
      trusted: 'Solo otros programas de este equipo pueden encontrarlo y descargarlo.',
      lan: 'Cualquiera en esta red puede encontrarlo, descargarlo y compartirlo con otros.',
      internet: 'Cualquiera en Internet puede encontrarlo, descargarlo y compartirlo con otros.'
    },
    alsoJoined: 'Esto incluye las redes a las que te has unido mediante una dirección.',
    offered: {
      lan: 'En esta red local',
      internet: 'En Internet',
      machine: 'Solo en este equipo',
      group: 'En este grupo',
      away: 'No se ofrece aquí'
    },
    away: 'Se compartió en otro lugar, así que solo pueden obtenerlo quienes coincidieron contigo allí.',
    awayOnInternet:
      'No se ofrece en Internet. Para volver a tu red local, desconéctate del equipo al que te has unido, o desactiva «Compartir con Internet» en Ajustes.',
    offerHere: 'Ofrecer aquí',
    onInternet: name => `Cualquiera en Internet podrá encontrar y descargar ${name}.`,
    strangers: (n, isOnInternet) =>
      isOnInternet
        ? `${n === 1 ? '1 equipo cercano comparte' : `${f.number(n)} equipos cercanos comparten`} con Internet. No compartes nada con ${n === 1 ? 'él' : 'ellos'} hasta que te unas.`
        : `${n === 1 ? '1 equipo de otra red usa' : `${f.number(n)} equipos de otra red usan`} p2pnode. No compartes nada en esa red hasta que te unas a ella.`,
    refusals: {
      'untrusted-lan': n =>
        `${n === 1 ? '1 equipo aún no ha usado' : `${f.number(n)} equipos aún no han usado`} p2pnode en esta red. Pide a ${n === 1 ? 'su usuario que lo abra' : 'sus usuarios que lo abran'}.`,
      'peer-on-internet': n =>
        `${n === 1 ? '1 equipo cercano no comparte' : `${f.number(n)} equipos cercanos no comparten`} nada contigo, porque tú compartes con Internet. ${n === 1 ? 'Su usuario puede' : 'Sus usuarios pueden'} elegir «Unirme a esta red».`,
      'public-peer': n =>
        `${n === 1 ? '1 equipo no comparte' : `${f.number(n)} equipos no comparten`} con Internet. ${n === 1 ? 'Su usuario puede' : 'Sus usuarios pueden'} activar «Compartir con Internet» en Ajustes.`
    },
    join: 'Unirme a esta red',
    audiences: {
      lan: 'Cualquiera en esta red local',
      peer: 'Salvo que ese equipo esté en Internet, cualquiera en su red',
      internet: 'Cualquiera en Internet'
    },
    exposes: (audience, names) => `${audience} podrá encontrar y descargar: ${names}.`,
    exposesNothing: audience =>
      `${audience} podrá encontrar y descargar lo que más adelante compartas con todos, y lo que vuelvas a compartir.`,
    reshared: name => `${name} (descargas compartidas)`,
    more: n => `${f.number(n)} más`
  },
  audience: {
    nobody: 'También puedes compartir solo con algunas personas. Aparecen aquí mientras están en línea.',
    all: 'Todos',
    lan: 'Red local',
    some: 'O solo estas personas:',
    invitedAs: (name, label) => `${name} (invitación de ${label})`,
    group: name => `Todos en ${name}`,
    groupLan: 'Miembros en la red local'
  },
  onlyFor: name => `Solo ${name}`,
  reading: (done, all, left) => `Leídos ${done} de ${all}${left}. Los demás ya pueden encontrar lo leído.`,
  readingLeft: duration => `, listo en ${duration}`,
  received: {
    release: 'Compartirlo igualmente',
    releaseAll: 'Compartir los archivos recibidos',
    releaseOneSure: path => `Recibiste ${path} en privado. ¿Compartirlo con las mismas personas?`,
    releaseSure: '¿Compartir con las mismas personas los archivos que recibiste en privado y están ahí?',
    include: 'Incluir los que reciba en adelante',
    includeSure: name =>
      `Los archivos que recibas desde ahora se compartirán en cuanto estén en ${name}. ¿Continuar?`,
    exclude: 'Dejar de incluir los archivos recibidos',
    included: 'Incluye los archivos que recibes.',
    confirm: 'Compartir los archivos retenidos',
    confirmSure:
      'La lista de descargas privadas puede estar incompleta, y algunos de estos archivos podrían ser privados. ¿Compartirlos todos?'
  },
  waitingFiles: {
    why: {
      busy: 'Se está escribiendo.',
      hashing: 'Se está leyendo.',
      unreadable: 'No se puede leer.',
      withheld: 'Está retenido porque puede ser privado.',
      'disk-missing': 'Su disco no está conectado.'
    },
    kept: 'Quienes la mantienen al día conservan su copia.',
    more: count => `Más archivos en espera de compartirse: ${count}`,
    forget: 'Olvidar este disco',
    forgetSure: path =>
      `Quienes la mantienen al día borrarán sus copias de los archivos de ${path}. ¿Continuar?`
  },
  uploadPaused: name => `Se ha perdido la conexión. La subida de ${name} seguirá al reconectar.`,
  awayShare: 'No se encuentra en el disco. Si está en una unidad externa, conéctala.',
  hashingPaused: 'La lectura está en pausa.',
  unshare: 'Dejar de compartir',
  unshareSure: name => `¿Dejar de compartir ${name}? Sus archivos se quedan donde están.`,
  unshareDownloadSure: name =>
    `¿Dejar de compartir ${name}? Sus archivos se quedan donde están. Las próximas descargas públicas se compartirán con todos, salvo que desactives «Compartir las descargas» en los ajustes.`,
  unshareDropSure: (name, path) => `¿Dejar de compartir ${name}? Su copia se queda en ${path}.`,
  copyLink: 'Copiar enlace',
  linkCopied: 'Enlace copiado.',
  notShared: n =>
    n === 1 ? '1 elemento no se pudo compartir' : `${f.number(n)} elementos no se pudieron compartir`,
  tryNow: 'Intentar ahora',
  dropHere: {
    share: 'Suelta y elige quién puede verlo',
    send: 'Suelta para obtener un código para una persona'
  },
  items: ([first = '', ...rest]) => (rest.length === 0 ? first : `${first} y ${f.number(rest.length)} más`),
  ask: {
    changeHelp: 'Los demás conservan lo que ya hayan descargado.',
    inGroup: {
      all: 'Todos los miembros pueden encontrarlo y descargarlo. Nadie más.',
      lan: 'Solo los miembros que estén en esta red local.'
    },
    title: name => `¿Quién puede ver ${name}?`,
    help: 'No se comparte nada hasta que elijas. Puedes dejar de compartirlo, pero los demás conservan lo que hayan descargado.',
    userHelp:
      'No se comparte nada hasta que elijas. Solo un administrador puede dejar de compartirlo, y los demás conservan lo que hayan descargado.',
    all: 'Cualquiera puede encontrarlo, descargarlo y compartirlo con otros.',
    lan: 'Solo los equipos de esta red local.',
    lanReach: subnets => `Aquí, esa red es ${subnets}.`,
    lanReachesNobody: 'Aquí no llega a nadie, porque este equipo no está en una red local privada.',
    inside: (name, share) => `${name} está dentro de la carpeta compartida ${share}`,
    insideHelp: (name, share) =>
      `${name} forma parte de ella, salvo que se omita, por ejemplo con una regla de .p2pignore. Para compartirla con otras personas, sácala antes de ${share}.`,
    change: share => `Cambiar quién puede ver ${share}`,
    contains: name => `${name} contiene algo que ya compartes`,
    containsHelp:
      'Lo compartido no se puede anidar. Deja de compartir antes lo que aparece aquí, o comparte las demás subcarpetas por separado.',
    checking: 'Comprobando la carpeta y sus reglas de exclusión…',
    ruleHelp:
      'Es posible que una regla no excluya o no incluya los archivos que querías. Corrige antes el archivo .p2pignore.',
    home: 'Contiene toda mi carpeta personal y quiero compartirla entera.',
    share: 'Compartir',
    send: 'Enviar con un código'
  },
  served: {
    title: 'También disponible desde este equipo',
    send: 'Solo para quien tenga su código.',
    download: 'Descargando. Cualquiera puede obtener las partes que ya han llegado.',
    reshared: 'Se comparte porque lo descargaste.'
  },
  dropFailed: 'No se pudieron añadir los archivos.',
  looseFiles: limit =>
    `Más de ${f.number(limit)} archivos sueltos se comparten juntos, en una carpeta con la fecha de hoy como nombre. Las carpetas que sueltes se comparten por separado.`,
  dropInto: folder => `Suelta para añadir a ${folder}.`,
  addedTo: (folder, n) => `${files(n)} ${n === 1 ? 'añadido' : 'añadidos'} a ${folder}.`,
  hiddenLeftOut: n => `Archivos ocultos o del sistema omitidos: ${f.number(n)}.`,
  dropStopped: (name, n, all) =>
    `La subida se detuvo en ${name}, tras añadir ${f.number(n)} de ${files(all)}. Puedes volver a añadir los que faltan.`,
  dropRefused: {
    ignoreFile:
      'No se añadió nada, porque las reglas del .p2pignore que soltaste no se aplicarían aquí. Suelta solo los archivos que quieras añadir.',
    otherAudience:
      'No se compartió nada. Los archivos que sueltas se guardan en tu carpeta de descargas, que se comparte con otros destinatarios. Deja de compartir esa carpeta o envía los archivos con un código.',
    insideShare:
      'No se compartió nada. Los archivos que sueltas se guardan en una carpeta que ya se comparte, así que no pueden tener sus propios destinatarios. Deja de compartir esa carpeta o envía los archivos con un código.',
    empty: 'No se compartió nada. Lo que soltaste no contiene archivos.',
    viewer: 'No se compartió nada. Tu cuenta es de solo lectura.'
  },
  adding: (name, percent) => `Copiando ${name}: ${percent} %`,
  added: n =>
    n === 0
      ? 'No se compartió nada.'
      : n === 1
        ? '1 archivo copiado y compartido.'
        : `${files(n)} copiados y compartidos.`,
  alreadyPublic: name => `${name}: Este archivo ya se comparte con todos.`,
  leftOut: {
    because: (name, reason) => `Se omitió ${name} porque ${reason}.`,
    other: (name, cause = 'No se puede leer o no es un archivo normal') => `Se omitió ${name}. ${cause}.`,
    secret: 'parece confidencial',
    reasons: {
      hidden: 'está oculto',
      'a broken link': 'es un enlace roto',
      'received-privately': 'se recibió en privado',
      'not-in-backup': 'no se compartía cuando se hizo la copia de seguridad',
      'private-list-damaged': 'la lista de descargas privadas se dañó',
      temporary: 'es un archivo temporal',
      "the system's": 'es un archivo del sistema',
      "a node's state": 'pertenece a la carpeta de datos de un nodo',
      listed: 'una regla de exclusión lo indica',
      'a private key': 'parece una clave privada',
      'a store of private keys': 'parece un almacén de claves',
      'a password database': 'parece una base de datos de contraseñas',
      'a wallet': 'parece un monedero',
      'a file of credentials': 'puede contener credenciales',
      'a folder of credentials': 'puede contener credenciales'
    }
  },

  copies: {
    order: 'Guardar réplicas',
    ownTitle: 'Réplicas en otros equipos',
    putAt: time => `Versión del ${time}.`,
    old: 'Versión antigua: hay otra más reciente.',
    changed: 'El original ha cambiado desde entonces.',
    damaged: 'tiene una réplica dañada o incompleta.',
    leftOut: names => `No incluido en las réplicas: ${names}`,
    ownHelp:
      'Las réplicas siguen disponibles hasta 90 días mientras no estás. Cualquiera en la red puede encontrarlas y leerlas, salvo que estén cifradas.',
    stayPublic:
      'Las réplicas que guardan otros equipos siguen siendo públicas hasta que elijas «Eliminar las réplicas».',
    keptTitle: 'Réplicas que guardas para otros',
    room: (used, free) => `${used} en uso, ${free} libres.`,
    count: (copies, wanted) => `${copies} de ${wanted} ${wanted === 1 ? 'réplica' : 'réplicas'}`,
    states: {
      safe: '',
      copying: 'Copiando…',
      short:
        'Ningún otro equipo tiene espacio ahora. Los demás pueden ofrecerlo en Ajustes, en «Espacio para réplicas».',
      lost: 'No disponible: este nodo ya no comparte esta versión y ningún equipo accesible tiene una réplica intacta.'
    },
    holders: {
      here: since => `tiene una réplica (desde: ${since}).`,
      coming: since => `la está descargando (desde: ${since}).`,
      away: since => `tiene una réplica (desde: ${since}), pero no responde.`
    },
    checked: time => `Última comprobación: ${time}.`,
    dropOwn: 'Eliminar las réplicas',
    dropKept: 'Eliminar esta réplica',
    dropAuthor: name => `Eliminar todas las réplicas de ${name}`,
    dropAll: 'Eliminar todas estas réplicas'
  },

  pickSend: member => `Elige qué enviar${member ? ` a ${member}` : ''}`,
  sendHere: (name, member) => (member ? `Enviar la carpeta «${name}» a ${member}` : `Enviar ${name}`),
  pickFolder: 'Elige una carpeta para compartir',
  pickHere: name => `Compartir ${name}`,
  up: 'Carpeta superior',
  typePath: 'Escribe una ruta o elige una carpeta abajo',
  emptyFolder: 'No hay nada en esta carpeta.',
  moreFiles: n => `Y ${f.number(n)} más.`,

  sending: 'Enviando',
  tellCode: 'Dile este código a la otra persona',
  typeIt: 'Pídele que lo escriba en el campo de búsqueda de p2pnode.',
  scanTitle: 'O escanéalo con un móvil',
  scanHelp:
    'El móvil no necesita ningún programa, solo esta wifi. Otros en esta wifi también podrían leer el archivo.',
  thePhone: 'El móvil',
  copyCode: 'Copiar el código',
  copy: 'Copiar',
  copied: 'Copiado',
  stopSending: 'Dejar de enviar',
  preparing: 'Leyendo los archivos…',
  waitFriend:
    'Esperando a la otra persona. El código sirve una vez y caduca en 24 horas. Deja esta página abierta.',
  friendGets: name => `${name} lo está recibiendo.`,
  friendHas: name => `${name} lo recibió todo.`,
  notSent: 'No se envía:',
  sentToPhone: 'Enviado al móvil. Comprueba allí que se ha guardado.',
  sendOver: 'Transferencia completada.',
  sendStopped: 'El envío terminó porque el nodo se detuvo.',
  offers: {
    send: 'Enviar',
    wantsToSend: 'quiere enviarte',
    more: count => `y ${count} más.`,
    overLimit: 'Supera el límite diario de aceptación automática.',
    accept: 'Aceptar',
    decline: 'Rechazar',
    always: 'Aceptar siempre de este dispositivo',
    askAgain: 'Dejar de aceptar automáticamente',
    keepOpen: 'Mantén esta página abierta.',
    states: {
      connecting: name => `Conectando con ${name}.`,
      offline: name => `Esperando a ${name}, que está sin conexión o inaccesible.`,
      busy: name => `Esperando a que ${name} pueda recibir otro envío.`,
      pending: name => `Esperando a que ${name} acepte.`,
      accepted: name => `${name} ha aceptado.`
    }
  },
  guesses: n => (n === 1 ? 'Alguien probó un código equivocado.' : `Se probaron ${n} códigos equivocados.`),
  qr: 'Código QR para un móvil',

  table: 'Tabla',
  numbers: 'Números',
  map: 'Mapa',
  views: 'Vistas',
  computers: n => `${f.number(n)} en línea`,
  columns: {
    name: 'Nombre',
    files: 'Elementos',
    way: 'Conexión',
    answer: 'Latencia',
    since: 'Conectado desde'
  },
  ways: {
    lan: 'misma red',
    direct: 'Internet',
    mapped: 'Internet',
    punched: 'Internet',
    relayed: 'por relé'
  },
  disconnect: 'Desconectar',
  sumTitle: 'Agregados de toda la red',
  sumHelp: 'Cada nodo guarda valores numéricos que ha escrito su dueño. Pide la suma de todos.',
  sumViewer: 'Cada nodo guarda valores numéricos que ha escrito su dueño.',
  operations: { sum: 'Suma', count: 'Cantidad', mean: 'Media', min: 'Mínimo', max: 'Máximo' },
  of: 'de',
  operation: 'Operación',
  valueName: 'Nombre del valor',
  askAll: 'Consultar todos los nodos',
  askingAll: 'Consultando todos los nodos…',
  onComputers: n => (n === 1 ? 'en 1 equipo.' : `en ${f.number(n)} equipos.`),
  incomplete: n =>
    n === 1
      ? 'Falló 1 conexión: pueden faltar otros.'
      : `Fallaron ${f.number(n)} conexiones: pueden faltar otros.`,
  noNumbers: 'Ningún nodo tiene valores con este nombre.',
  ownNumbers: 'Tus propios números',
  ownHelp: 'Otros también los pueden sumar.',
  add: 'Añadir',
  removeNumber: value => `Quitar ${value}`
}
