/**
 * The search field of the header, which also takes codes, links and invitations.
 */

import { signal } from '@preact/signals'
import { Search } from 'lucide'
import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { isAdmin, isViewer } from '../api/client.ts'
import { peers, savedSearchMatches, status } from '../api/live.ts'
import * as search from '../search/search.ts'
import { Icon } from '../ui/icon.tsx'
import { classifyInput, queryForUrl } from '../ui/input-action.ts'
import { openIfInvitation, openJoinForm } from '../ui/invitation.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { navigate, pathTo } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'

/** How long a code is looked for in this node's group only, in ms. */
const OWN_GROUP_MS = 2_000

const isSearchWanted = signal(false)
/** The code or link that is being looked up. */
let pasted = ''

addEventListener('keydown', event => {
  const { key, ctrlKey, metaKey, target } = event
  const isTyping = target instanceof Element && target.closest('input, textarea, select') !== null
  if (key !== '/' || ctrlKey || metaKey || isTyping || isViewer.value) return
  if (document.querySelector('dialog[open]') !== null) return
  event.preventDefault()
  isSearchWanted.value = true
})

export function SearchField() {
  const w = uiStrings.value
  const input = useRef<HTMLInputElement>(null)
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    if (openIfInvitation(input.current?.value ?? '')) return void (event.target as HTMLFormElement).reset()
    const typed = classifyInput(input.current?.value ?? '', peers.value)
    pasted = typed.action === 'fetch' ? (input.current?.value ?? '') : ''
    // Codes and links are secrets, so they are kept out of the browser history.
    navigate('find', { q: typed.action === 'search' ? queryForUrl(typed.text) : '' })
    if (typed.action === 'search') await search.search(typed.text)
    else if (typed.action !== 'fetch') search.clear()
    else await search.fetchTarget(typed)
  }
  const text = search.queryText.value
  useLayoutEffect(() => {
    if (input.current !== null)
      input.current.value =
        text || (search.searchPhase.value === 'fetching' || search.searchError.value !== '' ? pasted : '')
  }, [text, search.searchPhase.value === 'fetching'])
  useLayoutEffect(() => {
    if (!isSearchWanted.value) return
    input.current?.focus()
    input.current?.select()
    isSearchWanted.value = false
  }, [isSearchWanted.value])
  return (
    <search>
      <form class="field" onSubmit={event => void submit(event)}>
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
        <button type="submit" class="plain" aria-label={w.find}>
          <Icon of={Search} />
        </button>
      </form>
    </search>
  )
}

/** Shows that a code or link is being looked up, or why that has failed. */
export function LookupStatus() {
  const isUnresolved = search.searchPhase.value === 'fetching' || search.searchError.value !== ''
  const typed = isUnresolved && isAdmin.value && status.value?.group ? pasted : ''
  useEffect(() => watchForInvitation(typed), [typed])

  return (
    <>
      {search.searchPhase.value === 'fetching' && (
        <p class="life" role="status">
          <ActivityIndicator /> {lookupText(pasted)}{' '}
          <button type="button" class="link" onClick={search.clear}>
            {uiStrings.value.stop}
          </button>
        </p>
      )}
      {search.searchError.value !== '' && (
        <p class="trouble" role="alert">
          {search.searchError.value}
        </p>
      )}
    </>
  )
}

/**
 * Opens the form for joining if a code that this group does not answer is an invitation to another one.
 * @returns a function that stops looking
 */
function watchForInvitation(text: string): (() => void) | undefined {
  const typed = classifyInput(text)
  if (typed.action !== 'fetch' || !typed.isCode || typed.rendezvous !== undefined) return undefined

  const stopped = new AbortController()
  const find = async (): Promise<void> => {
    const link = await (await import('../group/join.tsx')).findInvitation(text, stopped.signal)
    search.clear()
    openJoinForm(link)
  }
  const timer = setTimeout(
    () => find().catch(error => console.debug('the code is no invitation to another group', error)),
    OWN_GROUP_MS
  )

  return () => {
    clearTimeout(timer)
    stopped.abort()
  }
}

function lookupText(text: string): string {
  const w = uiStrings.value
  const typed = classifyInput(text)
  if (typed.action !== 'fetch' || !typed.isCode) return w.linkSearch
  return typed.rendezvous === undefined ? w.codeSearch : w.internet.codeSearch
}

/** Runs a saved search, and closes its notice. A query that resembles a secret is kept out of the URL. */
export function SearchLink({ text, children }: { text: string; children: ComponentChildren }) {
  const show = (): void => {
    savedSearchMatches.value = savedSearchMatches.value.filter(each => each.text !== text)
    void search.search(text)
  }
  return (
    <a href={pathTo('find', { q: queryForUrl(text) })} onClick={show}>
      {children}
    </a>
  )
}
