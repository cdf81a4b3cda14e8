/**
 * Fetches thumbnails and covers from the node, which requests them from the peer that has the file.
 */
import type { RefObject } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { FOLDER_KINDS, type FolderKind } from '../../base/covers.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { ListingItem, ThumbnailQuery } from '../../node/api/listing-shapes.ts'
import { ApiError, fetchApi } from '../api/client.ts'

/** The maximum number of cached thumbnails, about 15 KB each. */
const MAX_CACHED = 600
/**
 * Limits on concurrent fetches, in total and per location. They leave some of the browser's six connections
 * for other requests, and stop one slow peer from using every slot.
 */
const MAX_FETCHES = 3
const MAX_FETCHES_PER_LOCATION = 2
/** Rows that are scrolled past within this time are not fetched, in ms. */
const SETTLE_MS = 60
/** The pauses before a thumbnail is requested again after one of these errors, in ms. */
const RETRY_MS = [2_000, 10_000, 30_000]
const TRANSIENT_CODES = ['busy', 'no-source', 'offline', 'unreachable']

export interface LoadedThumbnail {
  blob?: Blob | undefined
  kind?: FolderKind | undefined
  /** Whether the node that has the file cannot make thumbnails. */
  isUnsupported?: boolean
}

type Versioned = Pick<ListingItem, 'target' | 'size' | 'modified' | 'version'>

const cache = new Map<string, LoadedThumbnail & { loadedAt: number }>()
const waiting = new Set<() => void>()
const fetching: string[] = []
const onVisible = new WeakMap<Element, () => void>()
/** Notifies elements that become visible, in reading order. */
const observer = new IntersectionObserver(entries => {
  const visible = entries.filter(({ isIntersecting }) => isIntersecting)
  visible.sort(({ boundingClientRect: a }, { boundingClientRect: b }) => a.top - b.top || a.left - b.left)
  for (const { target } of visible) {
    observer.unobserve(target)
    onVisible.get(target)?.()
  }
})

/**
 * Returns a key that changes with the file's content. The target alone is not enough, because it stays the
 * same when a local file changes.
 */
export function versionKey({ target, size, modified, version }: Versioned): string {
  return `${size} ${modified} ${version} ${target}`
}

/** @throws as `callApi` */
export async function fetchThumbnail(query: ThumbnailQuery, signal: AbortSignal): Promise<LoadedThumbnail> {
  const response = await fetchApi('GET /thumbnail', { query, signal })
  return {
    blob: response.status === 200 ? await response.blob() : undefined,
    kind: FOLDER_KINDS.find(kind => kind === response.headers.get('p2pnode-folder-kind')),
    isUnsupported: response.headers.get('p2pnode-thumbnail') === 'unsupported'
  }
}

/**
 * Runs `work` with limited concurrency, in call order.
 * @param max - the limit on concurrent fetches for `place`
 */
export async function runQueued<T>(
  place: string,
  signal: AbortSignal,
  work: () => Promise<T>,
  max = MAX_FETCHES_PER_LOCATION
): Promise<T> {
  signal.throwIfAborted()
  await new Promise<void>((resolve, reject) => {
    const tryStart = (): void => {
      if (fetching.length >= MAX_FETCHES || fetching.filter(each => each === place).length >= max) return
      waiting.delete(tryStart)
      fetching.push(place)
      resolve()
    }
    signal.addEventListener('abort', () => waiting.delete(tryStart) && reject(signal.reason))
    waiting.add(tryStart)
    tryStart()
  })
  try {
    return await work()
  } finally {
    fetching.splice(fetching.indexOf(place), 1)
    for (const tryStart of waiting) tryStart()
  }
}

/**
 * Loads a thumbnail once its element is visible. The result is empty until then, or if loading fails.
 *
 * @param key - changes with the content; if undefined, nothing is loaded
 * @param freshMs - the age after which a cached thumbnail is reloaded; the old one is shown meanwhile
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
        .then(() => loadPatiently(load, signal))
        .then(show, error => signal.aborted || console.debug('a thumbnail could not be loaded', error))
    return () => ended.abort()
  }, [key])
  return { url: useBlobUrl(thumbnail?.blob), kind: thumbnail?.kind }
}

async function loadPatiently(
  load: (signal: AbortSignal) => Promise<LoadedThumbnail>,
  signal: AbortSignal
): Promise<LoadedThumbnail> {
  for (const pauseMs of RETRY_MS)
    try {
      return await load(signal)
    } catch (error) {
      if (!(error instanceof ApiError && TRANSIENT_CODES.includes(error.code))) throw error
      await new Promise(resume => setTimeout(resume, pauseMs))
    }
  return await load(signal)
}

export function useBlobUrl(blob: Blob | undefined): string | undefined {
  const url = useMemo(() => blob && URL.createObjectURL(blob), [blob])
  useEffect(() => () => void (url && URL.revokeObjectURL(url)), [url])
  return url
}

/** Resolves once the element is in the viewport. Lists also render rows outside it. */
export function untilVisible(element: Element | null, signal: AbortSignal): Promise<void> {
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
