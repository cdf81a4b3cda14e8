/**
 * Find: who has what I want?
 */

import { signal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { isViewer } from '../api/client.ts'
import { peers } from '../api/live.ts'
import { isNarrowed } from '../search/hits.ts'
import * as search from '../search/search.ts'
import { divertInvitation } from '../ui/invitation.ts'
import { kindOf } from '../ui/kinds.ts'
import { Wave } from '../ui/parts.tsx'
import { go, parameters, pathTo, place } from '../ui/places.ts'
import { inAddress, readTyped } from '../ui/typed.ts'
import { isWide } from '../ui/wide.ts'
import { words } from '../words/words.ts'
import { Coverage } from './coverage.tsx'
import { FirstPage } from './first-page.tsx'
import { Preview } from './preview.tsx'
import { Results } from './results.tsx'
import { WantLine } from './want-line.tsx'

const isSearchWanted = signal(false)

addEventListener('keydown', event => {
  const { key, ctrlKey, metaKey, target } = event
  const isTyping = target instanceof Element && target.closest('input, textarea, select') !== null
  if (key !== '/' || ctrlKey || metaKey || isTyping || isViewer.value) return
  if (document.querySelector('dialog[open]') !== null) return
  event.preventDefault()
  if (place.value !== 'find') go('find', { q: inAddress(search.text.value) })
  isSearchWanted.value = true
})

export function Find() {
  const asked = isViewer.value ? '' : (parameters.value.q ?? '')
  useLayoutEffect(() => {
    // A doubtful text is searched without being in the address.
    if (asked === inAddress(search.text.peek())) return
    // Anyone can type a secret into the address bar.
    if (readTyped(asked).action !== 'search') search.clear()
    else void search.search(asked)
  }, [asked])
  const isFirst = search.phase.value === 'none' || search.phase.value === 'fetching'
  if (isFirst) return <FirstPage field={<Field isLarge />} />
  return (
    <div class="found">
      <h1 class="unseen">{words.value.findTitle}</h1>
      <Field />
      <Life />
      <Results />
      {isWide.value && <Preview />}
    </div>
  )
}

function Field({ isLarge = false }: { isLarge?: boolean }) {
  const w = words.value
  const input = useRef<HTMLInputElement>(null)
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    if (divertInvitation(input.current?.value ?? '')) return
    const typed = readTyped(input.current?.value ?? '', peers.value)
    // A code or a link is a secret, and stays out of the history.
    go('find', { q: typed.action === 'search' ? inAddress(typed.text) : '' })
    if (typed.action === 'search') await search.search(typed.text)
    else if (typed.action !== 'fetch') search.clear()
    else if (await search.fetchTarget(typed)) go('transfers')
  }
  const text = search.text.value
  useLayoutEffect(() => {
    if (input.current !== null) input.current.value = text
  }, [text])
  useLayoutEffect(() => {
    if (!isSearchWanted.value) return
    input.current?.focus()
    input.current?.select()
    isSearchWanted.value = false
  }, [isSearchWanted.value])
  const isFetching = search.phase.value === 'fetching'
  return (
    <>
      <search>
        <form class={isLarge ? 'field large' : 'field'} onSubmit={event => void submit(event)}>
          <input
            ref={input}
            type="search"
            name="text"
            placeholder={w.findHint}
            aria-keyshortcuts="/"
            aria-label={w.findHint}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            maxLength={8192}
          />
          <button type="submit" class="main">
            {w.find}
          </button>
        </form>
      </search>
      {isLarge && isFetching && (
        <p class="life" role="status">
          <Wave /> {lookupText(input.current?.value ?? '')}{' '}
          <button type="button" class="link" onClick={search.clear}>
            {w.stop}
          </button>
        </p>
      )}
      {isLarge && search.failure.value !== '' && (
        <p class="trouble" role="alert">
          {search.failure.value}
        </p>
      )}
    </>
  )
}

function lookupText(text: string): string {
  const w = words.value
  const typed = readTyped(text)
  if (typed.action !== 'fetch' || !typed.isCode) return w.linkSearch
  return typed.rendezvous === undefined ? w.codeSearch : w.internet.codeSearch
}

/** How the search goes, in one sentence. */
function Life() {
  const w = words.value
  const count = search.hits.value.length
  const folders = search.hits.value.filter(({ mime }) => kindOf(mime) === 'folder').length
  const counted = w.filesAndFolders(count - folders, folders)
  const isAsking = search.phase.value === 'asking'
  const isUnfiltered = !isNarrowed(search.filter.value)
  return (
    <div class="life" role="status">
      {isAsking && <Wave />}
      <p>
        {search.failure.value !== '' && (
          <>
            <span class="trouble">
              {w.searchFailed} {search.failure.value}
            </span>{' '}
            <button type="button" class="link" onClick={() => void search.search(search.text.value)}>
              {w.retry}
            </button>{' '}
          </>
        )}
        {search.isStopped.value && count === 0 && w.searchStopped}
        {isAsking && (count === 0 ? w.asking : <b>{w.soFar(counted)}</b>)}
        {!isAsking && count > 0 && <b>{w.over(counted)}</b>}{' '}
        {isAsking && (
          <button type="button" class="link" onClick={search.stop}>
            {w.stop}
          </button>
        )}
      </p>
      {isUnfiltered && search.suggestions.value.length > 0 && (
        <p class="suggestions">
          {w.didYouMean}
          {search.suggestions.value.map(text => (
            <a key={text} href={pathTo('find', { q: inAddress(text) })}>
              <bdi>{text}</bdi>
            </a>
          ))}
        </p>
      )}
      {isUnfiltered && !isAsking && count === 0 && search.failure.value === '' && !search.isStopped.value && (
        <WantLine text={search.text.value} />
      )}
      <Coverage />
    </div>
  )
}
