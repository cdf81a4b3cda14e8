/**
 * Chooses a video's subtitle files, and converts them to WebVTT. Pure.
 */

const TIME = String.raw`(?:(\d{1,3}):)?(\d\d?):(\d\d?)(?:[.,](\d{1,3}))?`
const TIMING = new RegExp(`^${TIME} *--> *${TIME}`)
/** Formatting that is dropped: fonts, WebVTT's classes, voices and times, and SubStation overrides. */
const FORMATTING = /<\/?(?:font|c|v|lang|ruby|rt)(?:[ .][^<>]{0,200})?>|<\d[\d:.]{8,12}>|\{\\[^{}]{0,200}\}/gi
/** A browser lays out all simultaneous cues at once, so these bound its work. */
const MAX_CUE_LENGTH = 1_000
const MAX_SIMULTANEOUS_CUES = 8

interface Cue {
  startMs: number
  endMs: number
  lines: string[]
}

/**
 * Whether a subtitle file has the video's name, and at most a language after it. `Talk 10.srt` is not for
 * `Talk 1.mp4`.
 */
export function isNamedAfter(video: string, subtitles: string): boolean {
  const stemOf = (name: string): string =>
    name
      .replace(/\.[^.]*$/, '')
      .normalize()
      .toLowerCase()
  const [own, other] = [stemOf(video), stemOf(subtitles)]
  return other.startsWith(own) && /^(?:\.\p{L}.*|[_-][a-z]{2})?$/u.test(other.slice(own.length))
}

/**
 * Keeps only the times, text, italics, bold and underlining of SRT or WebVTT. Undefined if there is no cue.
 */
export function toWebVtt(text: string): { vtt: string; isCut: boolean } | undefined {
  const cues = cuesOf(text).sort((a, b) => a.startMs - b.startMs)
  if (cues.length === 0) return undefined

  const blocks: string[] = []
  let shown: Cue[] = []

  for (const cue of cues) {
    shown = shown.filter(({ endMs }) => endMs > cue.startMs)
    if (shown.length === MAX_SIMULTANEOUS_CUES) continue

    shown.push(cue)
    blocks.push(`${timeText(cue.startMs)} --> ${timeText(cue.endMs)}\n${cueText(cue)}`)
  }

  const isCut = blocks.length < cues.length || cues.some(cue => plainText(cue).length > MAX_CUE_LENGTH)
  return { vtt: `WEBVTT\n\n${blocks.join('\n\n')}\n`, isCut }
}

function cuesOf(text: string): Cue[] {
  const cues: Cue[] = []
  let open: Cue | undefined

  for (const line of text.split('\n').map(each => each.trim())) {
    const timing = TIMING.exec(line)
    if (timing !== null) {
      // Without a blank line, the next cue's number would join this cue's text.
      if (/^\d+$/.test(open?.lines.at(-1) ?? '')) open?.lines.pop()
      open = { startMs: msOf(timing.slice(1)), endMs: msOf(timing.slice(5)), lines: [] }
      cues.push(open)
    } else if (line !== '') open?.lines.push(line)
    else if (open?.lines.length !== 0) open = undefined
  }
  return cues
}

function plainText({ lines }: Cue): string {
  return lines
    .map(line => line.replace(FORMATTING, ''))
    .filter(Boolean)
    .join('\n')
}

function cueText(cue: Cue): string {
  return plainText(cue)
    .slice(0, MAX_CUE_LENGTH)
    .replace(/<(?!\/?[biu]>)/gi, '&lt;')
    .replaceAll('-->', '--&gt;')
}

function msOf([hours = '0', minutes, seconds, fraction = '']: string[]): number {
  return (
    ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000 + Number(fraction.padEnd(3, '0'))
  )
}

function timeText(ms: number): string {
  return `${String(Math.floor(ms / 3_600_000)).padStart(2, '0')}${new Date(ms).toISOString().slice(13, 23)}`
}
