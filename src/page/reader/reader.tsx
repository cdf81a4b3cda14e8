/**
 * Shows a text file as numbered lines, rendered Markdown or a table.
 */
import { type ComponentChild, h } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { extensionOf, sourceLanguageOf } from '../../base/file-types.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import type { FormatRequest, FormatResponse } from './format-worker.ts'
import { inParts, type Markup, numberedLines } from './markup.ts'

const FORMAT_TIMEOUT_MS = 10_000
/** The parts that are shown without a click. They hold up to 30,000 lines. */
const PARTS_PER_STEP = 60

export function Reader({ name, text, isCut }: { name: string; text: string; isCut: boolean }) {
  const w = viewerStrings.value
  const [showsSource, setShowsSource] = useState(false)
  const language = sourceLanguageOf(name) ?? extensionOf(name)
  const layout = layoutOf(language)
  const formatted = useFormatted({ text, layout, language, isCut })

  const shown = showsSource ? undefined : formatted
  const parts = useMemo(() => (shown ? decoded(shown) : inParts(numberedLines([[text]]))), [shown, text])
  const isRich = layout !== 'code'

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
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard scrolls only a focused element. */}
      <section class={`as-${shown ? layout : 'code'}`} aria-label={name} tabIndex={0}>
        <Parts key={shown ?? text} parts={parts} />
      </section>
    </div>
  )
}

/** Adds one part per frame, so that the page stays responsive. */
function Parts({ parts }: { parts: Iterator<Markup[]> }) {
  const withNext = (views: ComponentChild[]): ComponentChild[] => {
    const { done, value } = parts.next()
    return done ? views : [...views, <div key={views.length}>{value.map(viewOf)}</div>]
  }
  const [views, setViews] = useState(() => withNext([]))
  const [limit, setLimit] = useState(PARTS_PER_STEP)
  useEffect(() => {
    if (views.length <= limit) setViews(withNext(views))
  }, [views, limit])

  return (
    <>
      {views.slice(0, limit)}
      {views.length > limit && (
        <button type="button" onClick={() => setLimit(limit + PARTS_PER_STEP)}>
          {viewerStrings.value.showMore}
        </button>
      )}
    </>
  )
}

/** Returns undefined while the worker runs. */
function useFormatted(request: FormatRequest): FormatResponse | undefined {
  const [response, setResponse] = useState<FormatResponse>()

  useEffect(() => {
    const worker = new Worker('reader.js')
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
  return language === 'md' || language === 'markdown' ? 'markdown' : 'code'
}

function* decoded(parts: readonly string[]): Generator<Markup[]> {
  for (const part of parts) yield JSON.parse(part)
}

function viewOf(markup: Markup): ComponentChild {
  return typeof markup === 'string' ? markup : h(markup.tag, markup.attributes, markup.children.map(viewOf))
}
