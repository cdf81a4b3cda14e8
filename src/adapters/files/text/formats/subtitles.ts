/**
 * Extracts the captions of SubRip and WebVTT files.
 */
import { htmlText } from './html.ts'

const WITHOUT_CAPTION = /^\s*(?:WEBVTT|NOTE|STYLE|REGION)(?!\S)/
const TIMES = /^(?:\d+[ \t]*\n)?[ \t]*\d+:[\d:.,]+[ \t]*-->.*$/m
/** A `<` that starts no tag of these formats is text, as in `i<n`. */
const LITERAL_BRACKET =
  /<(?!\/?(?:[bcisu]|br ?\/?|ruby|rt)(?:\.[\w.-]+)?>|\/?(?:font|span|lang|v)(?:[ .][^<>\n]*)?>)/gi
/** Positions and times within a cue. */
const OVERRIDE = /\{\\[^{}]*\}|<[\d:]+\.\d{3}>/g

export function subtitleText(subtitles: string): string {
  const captions = subtitles.split(/\n[ \t]*\n/).flatMap(block => {
    // A cue's identifier precedes its times. A block without times may continue a caption.
    const [start = '', ...cues] = block.split(TIMES)
    return cues.length > 0 || WITHOUT_CAPTION.test(start) ? cues : start
  })

  const markup = captions.map(text => text.replace(OVERRIDE, '').replace(LITERAL_BRACKET, '&lt;').trim())
  return markup.map(text => (/[<&]/.test(text) ? htmlText(text) : text)).join('\n')
}
