/**
 * Thumbnails and covers from the node, which asks the peer that has the file.
 */
import type { RefObject } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { FOLDER_KINDS, type FolderKind } from '../../base/covers.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { ListingItem, ThumbnailQuery } from '../../node/api/listing-shapes.ts'
import { send } from '../api/client.ts'

/** About 15 KB each. */
const MAX_CACHED = 600
/** Leaves some of the browser's six connections for other requests, and one of these for other peers than a slow one. */
const MAX_FETCHES = 3
const MAX_FETCHES_OF_PLACE = 2
/** What is scrolled past faster than this is not fetched, ms. */
const SETTLE_MS = 60

export interface LoadedThumbnail {
  blob?: Blob | undefined
  kind?: FolderKind | undefined
  /** The node that has the file makes no thumbnails. */
  isUnsupported?: boolean
}

type Versioned = Pick<ListingItem, 'target' | 'size' | 'modified' | 'version'>

const cache = new Map<string, LoadedThumbnail & { loadedAt: number }>()
const waiting = new Set<() => void>()
const fetching: string[] = []
const onVisible = new WeakMap<Element, () => void>()
/** Reports in reading order. */
const observer = new IntersectionObserver(entries => {
  const visible = entries.filter(({ isIntersecting }) => isIntersecting)
  visible.sort(({ boundingClientRect: a }, { boundingClientRect: b }) => a.top - b.top || a.left - b.left)
  for (const { target } of visible) {
    observer.unobserve(target)
    onVisible.get(target)?.()
  }
})

/** The target of a local file stays the same when the file changes. */
export function versionKey({ target, size, modified, version }: Versioned): string {
  return `${size} ${modified} ${version} ${target}`
}

/** @throws as `ask` */
export async function fetchThumbnail(query: ThumbnailQuery, signal: AbortSignal): Promise<LoadedThumbnail> {
  const response = await send('GET /thumbnail', { query, signal })
  return {
    blob: response.status === 200 ? await response.blob() : undefined,
    kind: FOLDER_KINDS.find(kind => kind === response.headers.get('p2pnode-folder-kind')),
    isUnsupported: response.headers.get('p2pnode-thumbnail') === 'unsupported'
  }
}

/** Runs a few fetches at a time, in the order of their calls. @param most - of this place at once */
export async function runQueued<T>(
  place: string,
  signal: AbortSignal,
  work: () => Promise<T>,
  most = MAX_FETCHES_OF_PLACE
): Promise<T> {
  signal.throwIfAborted()
  await new Promise<void>((resolve, reject) => {
    const turn = (): void => {
      if (fetching.length >= MAX_FETCHES || fetching.filter(each => each === place).length >= most) return
      waiting.delete(turn)
      fetching.push(place)
      resolve()
    }
    signal.addEventListener('abort', () => waiting.delete(turn) && reject(signal.reason))
    waiting.add(turn)
    turn()
  })
  try {
    return await work()
  } finally {
    fetching.splice(fetching.indexOf(place), 1)
    for (const turn of waiting) turn()
  }
}

/**
 * Loads a thumbnail once its element is visible. The result is empty until then, and if that fails.
 *
 * @param key - changes with the content; undefined loads nothing
 * @param freshMs - an older one is shown until it has been loaded again
 */
export function useThumbnail(
  key: string | undefined,
  element: RefObject<Element | null>,
  load: (signal: AbortSignal) => Promise<LoadedThumbnail>,
  freshMs = Infinity
): { url: string | undefined; kind: FolderKind | undefined } {
  const [loaded, setLoaded] = useState<LoadedThumbnail & { key: string }>()
  const thumbnail = key === undefined ? undefined : loaded?.key === key ? loaded : cache.get(key)
  useEffect(() => {
    if (key === undefined) return undefined
    const ended = new AbortController()
    const { signal } = ended
    const show = (made: LoadedThumbnail & { loadedAt?: number }): void => {
      if (made.blob === undefined && made.kind === undefined) cache.delete(key)
      else setMostRecent(cache, key, { loadedAt: Date.now(), ...made }, MAX_CACHED)
      if (!signal.aborted) setLoaded({ ...made, key })
    }
    const cached = cache.get(key)
    if (cached !== undefined) show(cached)
    if (cached === undefined || Date.now() - cached.loadedAt > freshMs)
      untilVisible(element.current, signal)
        .then(() => load(signal))
        .then(show, error => signal.aborted || console.debug('a thumbnail could not be loaded', error))
    return () => ended.abort()
  }, [key])
  return { url: useBlobUrl(thumbnail?.blob), kind: thumbnail?.kind }
}

export function useBlobUrl(blob: Blob | undefined): string | undefined {
  const url = useMemo(() => blob && URL.createObjectURL(blob), [blob])
  useEffect(() => () => void (url && URL.revokeObjectURL(url)), [url])
  return url
}

/** Lists also draw rows beyond the edges of the window. */
function untilVisible(element: Element | null, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (element === null) return resolve()
    onVisible.set(element, resolve)
    const timer = setTimeout(() => observer.observe(element), SETTLE_MS)
    signal.addEventListener('abort', () => {
      clearTimeout(timer)
      observer.unobserve(element)
      reject(signal.reason)
    })
  })
}
