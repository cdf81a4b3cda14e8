/**
 * All that the page says, in Spanish.
 */
import type { Words } from './en.ts'
import { formatFor } from './format.ts'

const f = formatFor('es')
const files = (n: number): string => (n === 1 ? '1 archivo' : `${f.number(n)} archivos`)

export const es: Words = {
  f,
  files,
  language: 'Español',

  find: 'Buscar',
  transfers: 'Transferencias',
  myShares: 'Compartido',
  network: 'Red',
  places: 'Secciones',
  neighbours: n => (n === 0 ? 'Sin vecinos' : n === 1 ? '1 vecino' : `${f.number(n)} vecinos`),
  skip: 'Ir al contenido',

  gone: 'p2pnode no responde.',
  goneHelp: 'Inícialo de nuevo y esta página se reanudará sola.',
  closed: 'Este navegador todavía no puede ver tu nodo',
  closedHelp: 'Escribe esto en una terminal del equipo donde funciona p2pnode y la página se abrirá:',
  account: 'Tengo una cuenta en este nodo',
  closedElsewhere: 'Entra en este nodo',
  noAccount: '¿No tienes cuenta? Quien lleva este nodo puede darte una.',
  readableLogin: 'Esta conexión no está cifrada: otros en esta red podrían leer tu contraseña.',
  viewerTitle: 'Echa un vistazo',
  viewerHelp:
    'Puedes ver qué comparte este equipo, qué se está transfiriendo y quién está conectado. Para buscar y obtener archivos necesitas más permisos: te los puede dar quien lleva este nodo.',
  roles: {
    viewer: 'Has entrado para mirar.',
    user: 'Has entrado para buscar, obtener y añadir archivos.',
    admin: 'Aquí puedes cambiarlo todo.'
  },
  user: 'Nombre',
  password: 'Contraseña',
  logIn: 'Entrar',

  settings: 'Este nodo',
  reach: {
    lan: 'Solo es accesible desde esta red. Para llegar a amigos de fuera, conéctate a un nodo con dirección pública.',
    relay:
      'Es accesible desde Internet con ayuda de otro nodo. Activa UPnP en tu router para no depender de él.',
    address: 'Es accesible desde Internet.'
  },
  tested: (name, time, succeeded) =>
    `${name} probó su dirección pública (${time}) y ${succeeded ? 'pudo conectarse' : 'no obtuvo respuesta'}.`,
  accounts: {
    title: 'Cuentas',
    help: 'Otras personas entran en esta página con una cuenta. Para cambiar una contraseña, escribe el nombre de su cuenta.',
    role: 'Permisos',
    roles: { user: 'Buscar, obtener y añadir archivos', viewer: 'Solo mirar', admin: 'Cambiarlo todo' },
    add: 'Añadir cuenta',
    setPassword: 'Cambiar contraseña',
    remove: name => `Eliminar la cuenta ${name}`
  },
  sure: action => `¿${action}?`,
  details: 'Detalles',
  languageLabel: 'Idioma',
  colours: 'Colores',
  colourNames: { auto: 'Como el sistema', light: 'Claros', dark: 'Oscuros' },
  downloadsFolder: 'Lo que descargas se guarda en',
  version: 'Versión',
  leave: 'Cerrar esta sesión',
  close: 'Cerrar',
  cancel: 'Cancelar',

  findTitle: 'Busca archivos que otros comparten',
  findHint: 'Palabra o código',
  shared: (names, more, n) => {
    const all = f.list(more === 0 ? names : [...names, more === 1 ? 'otra persona' : `${f.number(more)} más`])
    const isOne = names.length + more === 1
    if (n === 0)
      return `${all} ${isOne ? 'está aquí y aún no comparte' : 'están aquí y aún no comparten'} nada.`
    return `${all} ${isOne ? 'comparte' : 'comparten'} ${files(n)} contigo.`
  },
  nobodyYet: 'Todavía no hay nadie más. En la misma wifi, los demás aparecen solos en unos segundos.',
  invite: 'Invitar a alguien de fuera',
  inviteHelp: 'La otra persona instala p2pnode y lo inicia con este comando:',
  joinHelp: 'O escribe la dirección que su nodo muestra junto a «join it»:',
  join: 'Conectar',
  joined: 'Conectado.',
  dropTitle: 'Comparte lo tuyo: suelta archivos aquí',
  dropHelp:
    'Primero eliges quién puede verlos. Lo que sueltas se copia; una carpeta elegida se comparte donde está.',
  chooseFolder: 'Elegir una carpeta',
  handTitle: 'Pasa un archivo a una persona',
  handHelp:
    'Suéltalo aquí para obtener un código corto. La otra persona lo escribe en su página y el archivo llega.',
  chooseFile: 'Elegir un archivo',

  soFar: n => `${files(n)} hasta ahora.`,
  asking: 'Preguntando a los demás…',
  stop: 'Parar',
  findMore: 'Buscar más',
  over: n => (n === 1 ? '1 archivo encontrado.' : `${files(n)} encontrados.`),
  none: text => `Nadie tiene «${text}» ahora.`,
  noneHelp: '¿Quieres saber cuándo aparece?',
  tellMe: 'Avisarme',
  told: 'Esta página te avisará cuando aparezca.',
  waitingFor: text => `Esperando «${text}»`,
  appeared: name => `Ha aparecido ${name}.`,
  codeSearch: 'Buscando a la otra persona. Su p2pnode tiene que estar enviando ahora…',
  linkSearch: 'Buscando a alguien que lo tenga…',
  results: 'Archivos encontrados',
  kinds: {
    all: 'Todo',
    folder: 'Carpetas',
    picture: 'Imágenes',
    video: 'Vídeo',
    sound: 'Sonido',
    text: 'Texto',
    other: 'Otros'
  },
  kindLabel: 'Tipo de archivo',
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
  sort: 'Ordenar: primero los que están aquí',
  pageOf: (from, to, n) => `${f.number(from)} a ${f.number(to)} de ${f.number(n)}`,
  previous: 'Anteriores',
  next: 'Siguientes',
  inFolder: path => `en ${path}`,
  aFolder: 'una carpeta',
  hereNow: (here, all) =>
    here === 0
      ? 'Nadie está aquí ahora'
      : all === 1
        ? 'Está aquí ahora'
        : here === all
          ? `Los ${all} están aquí ahora`
          : `${here} de ${all} están aquí ahora`,
  goneHit: 'Ya nadie tiene este archivo.',
  onThisComputer: 'en este equipo',
  youHaveIt: 'Ya lo tienes',
  get: 'Obtener',
  getLater: 'Más tarde',
  choose: 'Elegir',
  getNamed: name => `Obtener ${name}`,
  getThis: {
    folder: 'Obtener toda la carpeta',
    picture: 'Obtener esta imagen',
    video: 'Obtener este vídeo',
    sound: 'Obtener este sonido',
    text: 'Obtener este texto',
    other: 'Obtener este archivo'
  },
  playNow: 'Reproducir ya',
  open: 'Abrir',
  here: 'está aquí',
  away: 'ausente',
  denied: 'ya no lo tiene',
  preview: 'Vista previa',
  loadingPreview: 'Los primeros trozos están en camino…',
  noPreview: 'Este tipo de archivo solo se puede descargar: un navegador lo ejecutaría o no sabe mostrarlo.',
  tooLarge: 'Es demasiado grande para verlo antes de tenerlo.',
  textStart: 'El principio:',
  folderLoading: 'Leyendo la lista de archivos…',
  folderAway: 'Nadie que tenga esta carpeta está aquí ahora, así que no se puede leer su lista.',
  getChosen: (n, bytes) => `Obtener ${files(n)}, ${bytes}`,
  tooManyChoices: 'Son demasiados archivos sueltos: elige carpetas enteras.',

  comingIn: 'Recibiendo',
  goingOut: 'Enviando',
  comingInRate: 'de entrada',
  goingOutRate: 'de salida',
  minutesAgo: n => (n === 0 ? 'ahora' : `${n} min`),
  graph: (down, up) => `Los últimos cinco minutos. Ahora entran ${down} por segundo y salen ${up}.`,
  nothingIn: 'No estás recibiendo nada.',
  findSome: 'Buscar un archivo',
  nothingOut: 'Nadie está recibiendo nada de ti ahora.',
  pause: 'Pausar',
  resume: 'Reanudar',
  retry: 'Intentar de nuevo',
  removeShort: 'Quitar',
  progress: (percent, size, left) => `${percent} % de ${size}${left}`,
  left: duration => `, listo en ${duration}.`,
  from: names => `De ${names}.`,
  to: name => `Para ${name}.`,
  states: {
    queued: 'Esperando su turno.',
    finding: 'Buscando a alguien que lo tenga.',
    downloading: 'Empezando.',
    verifying: 'Comprobándolo.',
    paused: 'En pausa.',
    failed: 'No ha llegado.'
  },
  inQueue: (name, before) =>
    `${name} envía antes a ${before === 1 ? 'otra persona' : `otras ${f.number(before)} personas`}. Después te toca a ti.`,
  arrived: (size, folder) => `Llegó completo. ${size}, en ${folder}.`,
  savedPartly: folder => `Guardado en ${folder}, excepto:`,
  savedAs: (name, path) => `${name} se guardó como ${path}`,
  skippedFile: path => `${path} ya existe y no se reemplazó`,
  andMoreFiles: n => `y ${n} más; consulta p2pnode downloads --json`,
  sentNow: size => `${size} enviados`,
  waitsInQueue: place => `En espera, número ${place} de la cola.`,
  gotFromYou: 'Lo que otros recibieron de ti',
  got: 'recibió',

  youShare: n =>
    n === 0 ? 'Todavía no compartes nada' : n === 1 ? 'Compartes 1 cosa' : `Compartes ${f.number(n)} cosas`,
  shareHelp: 'Suelta archivos aquí, o elige una carpeta para compartirla donde está.',
  seenBy: 'Quién lo ve',
  audience: { all: 'Lo ven todos', lan: 'Se ve en esta red', some: 'Lo ven algunos' },
  onlyFor: name => `Solo lo ve ${name}`,
  reading: (done, all, left) => `Leídos ${done} de ${all}${left}. Los demás ya pueden encontrar lo leído.`,
  readingLeft: duration => `, listo en ${duration}`,
  awayShare:
    'Esta carpeta no se encuentra ahora. Si está en una unidad externa, conéctala y sus archivos volverán.',
  hashingPaused: 'La lectura está en pausa.',
  unshare: 'Dejar de compartir',
  unshareSure: name => `¿Dejar de compartir ${name}? Sus archivos se quedan donde están.`,
  copyLink: 'Copiar enlace',
  linkCopied: 'Enlace copiado.',
  notShared: n =>
    n === 1 ? '1 archivo no se pudo compartir' : `${f.number(n)} archivos no se pudieron compartir`,
  tryNow: 'Intentar ahora',
  dropHere: {
    share: 'Suelta y elige quién puede verlo',
    send: 'Suelta para obtener un código para una persona'
  },
  items: ([first = '', ...rest]) => (rest.length === 0 ? first : `${first} y ${f.number(rest.length)} más`),
  ask: {
    title: name => `¿Quién puede ver ${name}?`,
    help: 'No se comparte nada hasta que elijas. Puedes dejar de compartirlo, pero los demás conservan lo que hayan descargado.',
    all: 'Cualquiera puede encontrarlo, descargarlo y compartirlo con otros.',
    lan: 'Solo los equipos de una red local de confianza.',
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
  adding: (name, percent) => `Copiando ${name}: ${percent} %`,
  added: n => (n === 1 ? '1 archivo copiado y compartido.' : `${files(n)} copiados y compartidos.`),
  notAdded: name => `${name} no se compartió:`,

  copies: {
    order: 'Guardar copias fuera',
    ownTitle: 'Copias en otros equipos',
    putAt: time => `Versión del ${time}.`,
    old: 'Versión antigua: hay otra más reciente.',
    changed: 'El original ha cambiado desde entonces.',
    damaged: 'tiene una copia dañada o incompleta.',
    leftOut: names => `No incluido en las copias: ${names}`,
    ownHelp:
      'Las copias siguen disponibles hasta 90 días mientras no estás. Cualquiera en la red puede encontrarlas y leerlas, salvo que estén cifradas.',
    keptTitle: 'Copias que guardas para otros',
    room: (used, free) => `${used} en uso, ${free} libres.`,
    count: (copies, wanted) => `${copies} de ${wanted} ${wanted === 1 ? 'copia' : 'copias'}.`,
    states: {
      safe: '',
      copying: 'Copiando…',
      short:
        'Ningún otro equipo tiene espacio ahora. Un equipo ofrece espacio con: p2pnode start --pledge TAMAÑO',
      lost: 'Perdido: ya no lo tienes y ningún equipo que responde tiene una copia intacta.'
    },
    holders: {
      here: since => `tiene una copia (desde: ${since}).`,
      coming: since => `la está descargando (desde: ${since}).`,
      away: since => `tiene una copia (desde: ${since}), pero no responde.`
    },
    checked: time => `Última comprobación: ${time}.`,
    keptFor: (size, name) => `${size}, para ${name}.`,
    dropOwn: 'Eliminar las copias',
    dropKept: 'Eliminar esta copia',
    dropAuthor: name => `Eliminar todas las copias de ${name}`,
    dropAll: 'Eliminar todas estas copias'
  },

  pickFolder: 'Elige una carpeta para compartir',
  pickSend: 'Elige qué quieres pasar',
  pickHere: name => `Compartir ${name}`,
  sendHere: name => `Pasar ${name}`,
  up: 'Subir',
  emptyFolder: 'No hay nada en esta carpeta.',
  moreFiles: n => `Y ${f.number(n)} más.`,

  sending: 'Enviando',
  tellCode: 'Dile este código a la otra persona',
  typeIt: 'Lo escribe en su propia página, en Buscar.',
  orCommand: 'O en una terminal:',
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
    'Esperando a la otra persona. El código sirve una vez, durante un día. Deja esta página abierta.',
  friendGets: name => `${name} lo está recibiendo.`,
  friendHas: name => `${name} lo tiene todo.`,
  notSent: 'No se envía:',
  sentToPhone: 'Enviado al móvil. Comprueba allí que se ha guardado.',
  sendOver: 'Ha llegado.',
  guesses: n => (n === 1 ? 'Alguien probó un código equivocado.' : `Se probaron ${n} códigos equivocados.`),
  sendAnother: 'Pasar otra cosa',
  qr: 'Código QR para un móvil',

  table: 'Tabla',
  numbers: 'Números',
  map: 'Mapa',
  views: 'Vistas',
  computers: n => (n === 1 ? 'Hay 1 equipo más aquí' : `Hay ${f.number(n)} equipos más aquí`),
  columns: { name: 'Nombre', files: 'Archivos', way: 'Cómo', answer: 'Responde en', since: 'Aquí desde' },
  ways: {
    lan: 'misma red',
    direct: 'Internet',
    mapped: 'Internet',
    punched: 'Internet',
    relayed: 'a través de otros'
  },
  disconnect: 'Desconectar',
  sumTitle: 'Los números de todos, sumados',
  sumHelp: 'Cada equipo guarda números que ha escrito su dueño. Pide la suma de todos.',
  sumViewer: 'Cada equipo guarda números que ha escrito su dueño.',
  operations: { sum: 'Suma', count: 'Cantidad', mean: 'Media', min: 'Mínimo', max: 'Máximo' },
  of: 'de',
  operation: 'Qué preguntar',
  valueName: 'Nombre de los números',
  askAll: 'Preguntar a todos',
  askingAll: 'Preguntando a todos…',
  onComputers: n => (n === 1 ? 'en 1 equipo.' : `en ${f.number(n)} equipos.`),
  incomplete: n =>
    n === 1
      ? 'Falló 1 conexión: pueden faltar otros.'
      : `Fallaron ${f.number(n)} conexiones: pueden faltar otros.`,
  noNumbers: 'Nadie tiene números con este nombre.',
  ownNumbers: 'Tus propios números',
  ownHelp: 'Otros también los pueden sumar.',
  add: 'Añadir',
  removeNumber: value => `Quitar ${value}`
}
