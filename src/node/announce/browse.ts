/**
 * Everything that one peer offers, straight from that peer, verified against its signed head.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { CatalogLinks, HeadOpener } from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { Head } from '../../wire/head.ts'
import { comparePageKeys, decodePage, pageHash, pageKey, pagesRoot } from '../../wire/page.ts'
import { badContent, NodeError, notFound, unreachable } from '../api/errors.ts'

/** Pages of one request: the first entries come soon, and who stops reading has asked for little. */
const PAGES_PER_REQUEST = 8
/** Times that a peer can change what was not read yet. */
const MAX_LISTS = 20
/** Entries that are sorted together, 40 MB of them: whoever offers more is listed in sorted parts. */
const SORTED_AT_ONCE = 100_000

export interface BrowseInit {
  links: CatalogLinks
  opener: HeadOpener
  clock: Clock
}

/**
 * Entries of `peer` in page order. What changes meanwhile is listed as it was or as it is when its place in the order comes.
 *
 * @throws NodeError `unreachable` when it does not answer, `bad-content` when what it says does not fit its head
 */
export async function* browse(peer: PeerKey, init: BrowseInit, signal: AbortSignal): AsyncGenerator<Entry> {
  const request = init.links.request.bind(init.links)
  const read = new Set<string>()
  let last: Uint8Array | undefined
  for (let lists = 1; ; lists++) {
    const list = await pageListOf(peer, request, signal)
    if (list === undefined) return
    await check(peer, list, init)
    // Pages are in the order of their entries: what comes behind the last one that was read is new.
    const hashes = list.hashes.slice(list.hashes.findLastIndex(hash => read.has(hash)) + 1)
    for await (const page of pagesOf(peer, hashes, request, signal)) {
      for (const entry of entriesOf(peer, page)) {
        const key = pageKey(entry)
        if (last !== undefined && comparePageKeys(key, last) <= 0) continue
        last = key
        yield entry
      }
      read.add(pageHash(page))
    }
    if (hashes.every(hash => read.has(hash))) return
    // It keeps old pages for a minute only, which is not enough for a slow reader of a large list.
    if (lists === MAX_LISTS) throw badContent(`${peer} sent an incomplete file list: try again`)
  }
}

export interface PageReader {
  /** The hashes to read, out of all hashes in the peer's newest head. */
  choose(hashes: readonly string[]): string[]
  onPage(hash: string, entries: Entry[]): void
}

/**
 * Reads some pages of `peer`. @returns its head, if it has one, and whether it still had every chosen page
 * @throws NodeError as `browse`
 */
export async function readPages(
  peer: PeerKey,
  reader: PageReader,
  init: BrowseInit,
  signal: AbortSignal
): Promise<{ head: Head | undefined; isWhole: boolean }> {
  const request = init.links.request.bind(init.links)
  const list = await pageListOf(peer, request, signal)
  if (list === undefined) return { head: undefined, isWhole: true }
  const head = await check(peer, list, init)
  const chosen = reader.choose(list.hashes)
  let read = 0
  for await (const page of pagesOf(peer, chosen, request, signal))
    reader.onPage(chosen[read++] as string, entriesOf(peer, page))
  return { head, isWhole: read === chosen.length }
}

/** The same entries in the order of their paths. */
export async function* byPath<E extends Entry>(
  entries: AsyncIterable<E>,
  atOnce = SORTED_AT_ONCE
): AsyncGenerator<E> {
  let part: E[] = []
  for await (const entry of entries) {
    part.push(entry)
    if (part.length < atOnce) continue
    yield* part.sort(comparePaths)
    part = []
  }
  yield* part.sort(comparePaths)
}

function comparePaths(a: Entry, b: Entry): number {
  return a.path < b.path ? -1 : Number(a.path > b.path)
}

async function check(
  peer: PeerKey,
  list: { envelope: Uint8Array; hashes: string[] },
  { opener }: BrowseInit
): Promise<Head> {
  const opened = await opener.open(list.envelope)
  if (opened.kind === 'bad' || opened.signed.head.provider !== peer) {
    throw badContent(`${peer} sent a file list without a valid signature`)
  }
  if (Buffer.compare(pagesRoot(list.hashes), opened.signed.head.pagesRoot) !== 0) {
    throw badContent(`${peer} sent a file list that does not match its signed hash`)
  }
  return opened.signed.head
}

/** Undefined when the peer has said nothing yet, because it offers nothing. */
async function pageListOf(peer: PeerKey, request: CatalogLinks['request'], signal: AbortSignal) {
  try {
    for await (const answer of request(peer, { type: 'get-page-list', provider: peer }, signal)) {
      if (answer.type === 'page-list') return answer
      if (answer.type === 'unknown') return undefined
      break
    }
  } catch (error) {
    throw requestFailed(peer, signal, error)
  }
  throw unreachable(`${peer} did not send its file list`)
}

/** Pages in the order of `hashes`; ends early when the peer has one no more. */
async function* pagesOf(
  peer: PeerKey,
  hashes: string[],
  request: CatalogLinks['request'],
  signal: AbortSignal
): AsyncGenerator<Uint8Array> {
  for (let i = 0; i < hashes.length; i += PAGES_PER_REQUEST) {
    const wanted = hashes.slice(i, i + PAGES_PER_REQUEST)
    const answers = request(peer, { type: 'get-pages', provider: peer, hashes: wanted }, signal)[
      Symbol.asyncIterator
    ]()
    try {
      for (const hash of wanted) {
        const { value, done } = await answers.next().catch(error => {
          throw requestFailed(peer, signal, error)
        })
        if (done === true || value.type !== 'page' || pageHash(value.bytes) !== hash) return
        yield value.bytes
      }
    } finally {
      await answers.return?.()
    }
  }
}

function entriesOf(peer: PeerKey, page: Uint8Array): Entry[] {
  try {
    return decodePage(page)
  } catch (cause) {
    throw badContent(`${peer} sent an unreadable page of its file list`, cause as Error)
  }
}

/** An abort of ours goes on as it is. */
function requestFailed(peer: PeerKey, signal: AbortSignal, cause: unknown): unknown {
  if (signal.aborted) return cause
  return new NodeError(
    { code: 'unreachable', reason: 'peer-unreachable', message: `${peer} cannot be reached` },
    { cause }
  )
}

/** The entries at or inside `path`; all of them if it is empty. @throws NodeError `not-found` when there is none */
export async function* below<E extends { path: string }>(
  path: string,
  entries: AsyncIterable<E>
): AsyncGenerator<E> {
  let isFound = path === ''
  for await (const entry of entries) {
    if (path !== '' && !`${entry.path}/`.startsWith(`${path}/`)) continue
    isFound = true
    yield entry
  }
  if (isFound) return
  const message = `${path} was not found; it may have been renamed or removed`
  throw notFound(message, 'path-missing')
}
