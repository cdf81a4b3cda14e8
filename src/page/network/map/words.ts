/**
 * The strings that only the map uses, in all languages. They are loaded with the map.
 */
import { computed } from '@preact/signals'
import { language, uiStrings } from '../../words/ui-strings.ts'

const number = (n: number): string => uiStrings.value.f.number(n)
const computers = (n: number): string => (n === 1 ? '1 computer' : `${number(n)} computers`)
const equipos = (n: number): string => (n === 1 ? '1 equipo' : `${number(n)} equipos`)

const en = {
  restTitle: 'Search for something and watch the query spread',
  viewerTitle: 'Connected nodes',
  rest: 'Your neighbours are drawn closest to you, and their neighbours further out. A query goes to your neighbours first, and they forward it.',
  onlyPublic:
    'The Map searches only public files. To find files that are shared only with you, use the search field at the top.',
  alone: 'No peers are connected yet, so there is nobody to query.',
  asked: (text: string) => `You searched for “${text}”`,
  ttl: (ttl: number) =>
    ttl === 1
      ? 'Your query was sent with TTL 1: each neighbour answers it, but does not forward it.'
      : `Your query was sent with a hop limit (TTL) of ${ttl}. Each computer subtracts 1 from the TTL and forwards the query. At TTL 1, the query is answered, but not forwarded.`,
  words: 'Search words',
  ask: 'Search',
  asking: 'Query in progress…',
  askFurther: 'Ask one hop further',
  columns: ['Hops away', 'Asked', 'Have it'],
  ofAll: (n: number, all: number) => `${number(n)} of ${number(all)}`,
  none: 'none',
  further: 'further',
  notAsked: 'not asked',
  nobodyFurther: 'nobody else',
  unknown: 'unknown',
  messages: (n: number) => `The search used ${number(n)} messages across the network.`,
  you: 'You',
  endsHere: 'last hop',
  question: 'Query',
  answer: 'Response',
  pieces: 'File blocks',
  twice: (n: number) => `Duplicate queries dropped: ${number(n)}`,
  has: 'Has it',
  folded: 'Group of 24 computers',
  picture: (text: string, asked: number, found: number) =>
    `Map of the query “${text}”. It reached ${computers(asked)}; ${number(found)} ${found === 1 ? 'has' : 'have'} results. The table below has the same data.`,
  restPicture: (n: number) => `Map: you and ${computers(n)} around you.`,
  inWords: 'Show as a table',
  nodeColumns: ['Computer', 'Hops away', 'Asked by', 'Has'],
  nothing: 'nothing',
  play: 'Play',
  pause: 'Pause',
  speed: 'Speed',
  speeds: {
    0.5: 'Half a hop per second',
    1: 'One hop per second',
    2: 'Two hops per second',
    4: 'Four hops per second'
  },
  now: 'now',
  backToNow: 'Back to now',
  minutesAgo: '5 minutes ago',
  moment: 'Position in the last five minutes',
  hop: (time: string, hop: number) => `${time}, hop ${hop}`,
  answers: (time: string) => `${time}, responses returning`,
  over: (time: string) => `${time}, all responses received`,
  values: (n: number) => `Map of the values on ${computers(n)}.`,
  unknownWay: 'No line is drawn where the route is unknown.',
  noValue: 'No response'
}

const es: typeof en = {
  restTitle: 'Busca algo y mira cómo se extiende',
  viewerTitle: 'Quién está conectado',
  onlyPublic:
    'El mapa solo busca archivos públicos. Para encontrar los que se comparten solo contigo, usa el campo de búsqueda de arriba.',
  rest: 'Cerca de ti están tus vecinos, y detrás de ellos los suyos. Una consulta va primero a tus vecinos, y ellos la pasan.',
  alone: 'Todavía no hay nadie más, así que no hay a quién preguntar.',
  asked: text => `Has buscado «${text}»`,
  ttl: ttl =>
    ttl === 1
      ? 'Tu consulta salió con TTL 1: quien la recibe responde y no la pasa a otros.'
      : `Tu consulta salió con un límite de saltos, TTL ${ttl}. Cada equipo la pasa con 1 menos. Con TTL 1 se responde, pero no va más lejos.`,
  words: 'Palabras de búsqueda',
  ask: 'Buscar',
  asking: 'Consulta en curso…',
  askFurther: 'Preguntar un salto más lejos',
  columns: ['Saltos', 'Preguntados', 'Lo tienen'],
  ofAll: (n, all) => `${number(n)} de ${number(all)}`,
  none: 'ninguno',
  further: 'más lejos',
  notAsked: 'sin preguntar',
  nobodyFurther: 'nadie más',
  unknown: 'no se sabe',
  messages: n => `Hicieron falta ${number(n)} mensajes en toda la red.`,
  you: 'Tú',
  endsHere: 'último salto',
  question: 'Consulta',
  answer: 'Respuesta',
  pieces: 'Bloques de un archivo',
  twice: n => `Repetida, se descarta: ${number(n)}`,
  has: 'Lo tiene',
  folded: 'Grupo de 24 equipos',
  picture: (text, asked, found) =>
    `Mapa de la consulta «${text}». Llegó a ${equipos(asked)}; ${number(found)} ${found === 1 ? 'tiene' : 'tienen'} algo. La tabla de abajo dice lo mismo.`,
  restPicture: n => `Mapa: tú y ${equipos(n)} a tu alrededor.`,
  inWords: 'Ver como tabla',
  nodeColumns: ['Equipo', 'Saltos', 'Le preguntó', 'Tiene'],
  nothing: 'nada',
  play: 'Reproducir',
  pause: 'Pausa',
  speed: 'Velocidad',
  speeds: {
    0.5: 'Medio salto por segundo',
    1: 'Un salto por segundo',
    2: 'Dos saltos por segundo',
    4: 'Cuatro saltos por segundo'
  },
  now: 'ahora',
  backToNow: 'Volver a ahora',
  minutesAgo: 'hace 5 min',
  moment: 'Momento de los últimos cinco minutos',
  hop: (time, hop) => `${time}, salto ${hop}`,
  answers: time => `${time}, vuelven las respuestas`,
  over: time => `${time}, todos respondieron`,
  values: n => `Mapa de los valores de ${equipos(n)}.`,
  unknownWay: 'Sin línea: no se conoce el camino.',
  noValue: 'De aquí no llegó respuesta'
}

export const mapStrings = computed(() => ({ ...uiStrings.value, map: language.value === 'es' ? es : en }))
