/**
 * The current route. It is stored in the URL, so that reload, Back and bookmarks work.
 */
import { computed, signal } from '@preact/signals'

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
export const currentRoute = computed(
  () => (Object.keys(PATHS) as Route[]).find(route => PATHS[route] === hash.value.split('?', 1)[0]) ?? 'find'
)
export const routeParameters = computed<Parameters>(() =>
  Object.fromEntries(new URLSearchParams(hash.value.replace(/^[^?]*/, '')))
)

addEventListener('hashchange', () => {
  if (history.state?.scrollY === undefined) scrollTo(0, 0)
  hash.value = location.hash
})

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
  location.hash = pathTo(to, params)
  hash.value = location.hash
}
