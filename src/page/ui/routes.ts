/**
 * The current route. It is stored in the URL, so that reload, Back and bookmarks work.
 */
import { computed, signal } from '@preact/signals'
import { ifMayEnd, type Work, workOf } from './unfinished-work.ts'

/** The routes shown in the navigation bar. */
export const NAVIGATION_ROUTES = ['find', 'transfers', 'myShares', 'network'] as const
export type Route = (typeof NAVIGATION_ROUTES)[number] | 'browse' | 'settings' | 'group'
type Parameters = Readonly<Record<string, string | undefined>>

const PATHS: Readonly<Record<Route, string>> = {
  find: '#/',
  transfers: '#/transfers',
  myShares: '#/shares',
  network: '#/network',
  browse: '#/browse',
  settings: '#/settings',
  group: '#/group'
}

export const hash = signal(location.hash)
export const currentRoute = computed(() => routeOf(hash.value))
export const routeParameters = computed<Parameters>(() =>
  Object.fromEntries(new URLSearchParams(hash.value.replace(/^[^?]*/, '')))
)

/** How to dismiss each open dialog, the topmost last. */
export const openDialogs = new Set<() => void>()

/** Whether the history is going back from a link that has not been followed. */
let isReturning = false

// Only an entry that has been shown has a state, which tells Back and Forward from a link.
history.replaceState(history.state ?? {}, '')

addEventListener('hashchange', ({ oldURL }) => {
  const target = location.hash
  const isTraversal = history.state !== null
  const dismiss = isTraversal ? [...openDialogs].at(-1) : undefined
  const work = workEndedBy(target)

  if (target !== hash.value && (dismiss || work)) {
    isReturning = !isTraversal
    if (isTraversal) history.pushState({}, '', oldURL)
    else history.back()

    return dismiss ? dismiss() : ifMayEnd(work, () => show(target))
  }

  if (history.state?.scrollY === undefined && !isReturning) scrollTo(0, 0)
  isReturning = false
  history.replaceState(history.state ?? {}, '')
  hash.value = target
})

function routeOf(fragment: string): Route {
  return (Object.keys(PATHS) as Route[]).find(route => PATHS[route] === fragment.split('?', 1)[0]) ?? 'find'
}

function workEndedBy(target: string): Work | undefined {
  return routeOf(target) === currentRoute.value ? undefined : workOf('view')
}

function show(target: string): void {
  location.hash = target
  hash.value = location.hash
}

/** Returns the URL fragment of a route. Empty parameters are omitted. */
export function pathTo(to: Route, params: Parameters = {}): string {
  const query = new URLSearchParams(
    Object.entries(params).flatMap(([name, value]) => (value ? [[name, value]] : []))
  )
  return query.size === 0 ? PATHS[to] : `${PATHS[to]}?${query}`
}

/** @param at - `shares`, `download:ID`, `follow:ID` or a PeerId */
export function pathToFolder(at: string, path = ''): string {
  return pathTo('browse', { at, path })
}

export function navigate(to: Route, params: Parameters = {}): void {
  const target = pathTo(to, params)
  ifMayEnd(workEndedBy(target), () => show(target))
}
