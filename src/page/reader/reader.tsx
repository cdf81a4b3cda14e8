/**
 * Shows a text file as numbered lines, rendered Markdown, a notebook or a table.
 */

import type { ComponentChild } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { type DecodedText, decodeAs } from '../../base/decode-text.ts'
import { extensionOf, sourceLanguageOf } from '../../base/file-types.ts'
import type { PreviewedFile } from '../files/previewed-file.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { foundPartOf, withPassage } from './document-markup.ts'
import type { FormatRequest, FormatResponse } from './format-worker.ts'
import { inParts, type Markup, numberedLines } from './markup.ts'
import { viewOf } from './markup-view.tsx'
import { useNextMatch } from './next-match.tsx'

const FORMAT_TIMEOUT_MS = 10_000
/** The parts that are shown without a click. They hold up to 30,000 lines. */
const PARTS_PER_STEP = 60
/** The parts before a passage are out of view and need no layout, so one frame can add many. */
const SKIPPED_PARTS_PER_FRAME = 30

const ENCODINGS =
  `utf-8 utf-16le utf-16be windows-1250 windows-1251 windows-1252 windows-1253 windows-1254 windows-1255 windows-1256
  windows-1257 windows-1258 windows-874 iso-8859-2 iso-8859-5 iso-8859-6 iso-8859-7 iso-8859-8 iso-8859-15 koi8-r ibm866 macintosh gb18030
  big5 shift_jis euc-jp iso-2022-jp euc-kr`.split(/\s+/)

interface Props {
  file: PreviewedFile
  bytes: Uint8Array
  decoded: DecodedText
  isCut: boolean
}

export function Reader({ file, bytes, decoded: detected, isCut }: Props) {
  const w = viewerStrings.value
  const { name } = file
  const [encoding, setEncoding] = useState(detected.encoding)
  const text = useMemo(
    () => (encoding === detected.encoding ? detected.text : decodeAs(encoding, bytes, isCut)),
    [encoding, detected]
  )
  const [showsSource, setShowsSource] = useState(false)
  const language = sourceLanguageOf(name) ?? extensionOf(name)
  const layout = layoutOf(language)
  const formatted = useFormatted({ text, layout, language, isCut })

  const shown = showsSource ? undefined : formatted
  const { passage, steps, button } = useNextMatch(file)
  const { parts, foundPart } = useMemo(() => {
    const unmarked = shown ? decoded(shown) : inParts(numberedLines([[text]]))
    if (passage === undefined) return { parts: unmarked, foundPart: -1 }

    const all = withPassage([...unmarked], passage, isCut)
    return { parts: all.values(), foundPart: foundPartOf(all) }
  }, [shown, text, steps])
  const isRich = layout !== 'code'
  const shownLayout = shown ? layout.replace('notebook', 'markdown') : 'code'

  return (
    <div class="reader" aria-busy={formatted === undefined}>
      <p class="acts">
        {text === '' && <span>{w.empty}</span>}
        {isCut && <span>{w.cut}</span>}
        {isRich && formatted === null && <span>{w.unformatted}</span>}
        {isRich && formatted !== null && (
          <button type="button" class="link" onClick={() => setShowsSource(!showsSource)}>
            {showsSource ? w.showFormatted : w.showSource}
          </button>
        )}
        {button}
        {detected.encoding !== 'utf-8' && (
          <label>
            {w.encoding}
            <select value={encoding} onChange={({ currentTarget }) => setEncoding(currentTarget.value)}>
              {[...new Set([...ENCODINGS, detected.encoding])].map(each => (
                <option key={each}>{each}</option>
              ))}
            </select>
          </label>
        )}
      </p>
      {shownLayout === 'markdown' && <link rel="stylesheet" href="formulas.css" />}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard scrolls only a focused element. */}
      <section class={`as-${shownLayout}`} aria-label={name} tabIndex={0}>
        <Parts key={parts} parts={parts} file={file} foundPart={foundPart} />
      </section>
    </div>
  )
}

interface PartsProps {
  parts: Iterator<Markup[]>
  file: PreviewedFile
  /** The index of the part with a search's passage, which is scrolled into view, or -1. */
  foundPart: number
}

/** Adds one part per frame, so that the page stays responsive. */
export function Parts({ parts, file, foundPart }: PartsProps) {
  const withNext = (views: ComponentChild[]): ComponentChild[] => {
    const { done, value } = parts.next()
    if (done) return views

    const isFound = views.length === foundPart
    const longer = [
      ...views,
      <div key={views.length} ref={isFound ? scrollToPassage : null}>
        {value.map(block => viewOf(block, file))}
      </div>
    ]
    // A passage at the end of its part can be centred only if text follows it.
    return isFound ? withNext(longer) : longer
  }
  const [views, setViews] = useState(() => withNext([]))
  const [limit, setLimit] = useState(foundPart + 1 + PARTS_PER_STEP)
  useEffect(() => {
    if (views.length > limit) return

    let next = withNext(views)
    for (let i = 1; i < SKIPPED_PARTS_PER_FRAME && next.length <= foundPart; i++) next = withNext(next)
    setViews(next)
  }, [views, limit])

  return (
    <>
      {views.length <= foundPart && (
        <p role="status">
          <ActivityIndicator /> {viewerStrings.value.findingPassage}
        </p>
      )}
      {views.slice(0, limit)}
      {views.length > limit && (
        <button type="button" onClick={() => setLimit(limit + PARTS_PER_STEP)}>
          {viewerStrings.value.showMore}
        </button>
      )}
    </>
  )
}

function scrollToPassage(part: HTMLElement | null): void {
  const passage = part?.querySelector('mark') ?? part?.querySelector('.found-passage')
  passage?.scrollIntoView({ block: 'center' })
}

/** Returns undefined while the worker runs. */
function useFormatted(request: FormatRequest): FormatResponse | undefined {
  const [response, setResponse] = useState<FormatResponse>()

  useEffect(() => {
    const worker = new Worker('reader.js', { type: 'module' })
    const timer = setTimeout(() => fail('timeout'), FORMAT_TIMEOUT_MS)
    const finish = (result?: FormatResponse): void => {
      clearTimeout(timer)
      worker.terminate()
      setResponse(result)
    }
    const fail = (cause: unknown): void => {
      console.debug('the text could not be formatted', cause)
      finish(null)
    }

    worker.onmessage = ({ data }) => finish(data)
    worker.onerror = fail
    worker.postMessage(request)
    return () => finish()
  }, [request.text])

  return response
}

function layoutOf(language: string): FormatRequest['layout'] {
  if (language === 'csv' || language === 'tsv') return 'table'
  if (language === 'ipynb') return 'notebook'
  return language === 'md' || language === 'markdown' ? 'markdown' : 'code'
}

function* decoded(parts: readonly string[]): Generator<Markup[]> {
  for (const part of parts) yield JSON.parse(part)
}
