/**
 * What only the map says, in all languages: it is loaded with the map.
 */
import { computed } from '@preact/signals'
import { language, words } from '../../words/words.ts'

const number = (n: number): string => words.value.f.number(n)
const computers = (n: number): string => (n === 1 ? '1 computer' : `${number(n)} computers`)
const equipos = (n: number): string => (n === 1 ? '1 equipo' : `${number(n)} equipos`)

const en = {
  restTitle: 'Search for something and watch it spread',
  viewerTitle: 'Who is there',
  rest: 'Your neighbours are near you, and theirs are behind them. A question goes to your neighbours first, and they pass it on.',
  alone: 'Nobody else is here yet, so there is nobody to ask.',
  asked: (text: string) => `You asked for “${text}”`,
  ttl: (ttl: number) =>
    ttl === 1
      ? 'Your question left with TTL 1: whoever gets it answers, but does not pass it on.'
      : `Your question left with a number, TTL ${ttl}. Each computer passes it on with 1 less. With TTL 1 it is answered, but goes no further.`,
  words: 'Words to ask for',
  ask: 'Ask',
  asking: 'The question is on its way…',
  askFurther: 'Ask one hop further',
  columns: ['Hops away', 'Asked', 'Have it'],
  ofAll: (n: number, all: number) => `${number(n)} of ${number(all)}`,
  none: 'none',
  further: 'further',
  notAsked: 'not asked',
  nobodyFurther: 'nobody else',
  unknown: 'unknown',
  messages: (n: number) => `It took ${number(n)} messages in the whole network.`,
  you: 'You',
  endsHere: 'it ends here',
  question: 'A question on its way',
  answer: 'An answer running back',
  pieces: 'Pieces of a file',
  twice: (n: number) => `Asked twice, dropped: ${number(n)}`,
  has: 'Has it',
  folded: '24 computers, drawn as one',
  picture: (text: string, asked: number, found: number) =>
    `Map of the question “${text}”. It went to ${computers(asked)}; ${number(found)} ${found === 1 ? 'has' : 'have'} something. The table below tells the same.`,
  restPicture: (n: number) => `Map: you and ${computers(n)} around you.`,
  inWords: 'Each computer in a table',
  nodeColumns: ['Computer', 'Hops away', 'Asked by', 'Has'],
  nothing: 'nothing',
  play: 'Play',
  pause: 'Pause',
  speed: 'Speed',
  speeds: {
    0.5: 'Half a hop a second',
    1: 'One hop a second',
    2: 'Two hops a second',
    4: 'Four hops a second'
  },
  now: 'now',
  backToNow: 'Back to now',
  minutesAgo: '5 minutes ago',
  moment: 'Moment of the last five minutes',
  hop: (time: string, hop: number) => `${time}, hop ${hop}`,
  answers: (time: string) => `${time}, answers run back`,
  over: (time: string) => `${time}, all answers are back`,
  values: (n: number) => `Map with the numbers of ${computers(n)}.`,
  unknownWay: 'Without a line: the way there is not known.',
  noValue: 'No answer came from here'
}

const es: typeof en = {
  restTitle: 'Busca algo y mira cómo se extiende',
  viewerTitle: 'Quién está conectado',
  rest: 'Cerca de ti están tus vecinos, y detrás de ellos los suyos. Una pregunta va primero a tus vecinos, y ellos la pasan.',
  alone: 'Todavía no hay nadie más, así que no hay a quién preguntar.',
  asked: text => `Has preguntado por «${text}»`,
  ttl: ttl =>
    ttl === 1
      ? 'Tu pregunta salió con TTL 1: quien la recibe responde y no la pasa a otros.'
      : `Tu pregunta salió con un número, TTL ${ttl}. Cada equipo la pasa con 1 menos. Con TTL 1 se responde, pero no va más lejos.`,
  words: 'Palabras por las que preguntar',
  ask: 'Preguntar',
  asking: 'La pregunta está en camino…',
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
  endsHere: 'acaba aquí',
  question: 'Una pregunta en camino',
  answer: 'Una respuesta que vuelve',
  pieces: 'Trozos de un archivo',
  twice: n => `Repetida, se descarta: ${number(n)}`,
  has: 'Lo tiene',
  folded: '24 equipos dibujados como uno',
  picture: (text, asked, found) =>
    `Mapa de la pregunta «${text}». Llegó a ${equipos(asked)}; ${number(found)} ${found === 1 ? 'tiene' : 'tienen'} algo. La tabla de abajo dice lo mismo.`,
  restPicture: n => `Mapa: tú y ${equipos(n)} a tu alrededor.`,
  inWords: 'Cada equipo en una tabla',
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
  values: n => `Mapa con los números de ${equipos(n)}.`,
  unknownWay: 'Sin línea: no se conoce el camino.',
  noValue: 'De aquí no llegó respuesta'
}

const LANGUAGES: Readonly<Record<string, typeof en>> = { en, es }

export const mapWords = computed(() => ({ ...words.value, map: LANGUAGES[language.value] ?? en }))
