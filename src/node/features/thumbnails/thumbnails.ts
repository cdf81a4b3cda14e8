/**
 * Serves thumbnails to this node's users and to peers. Checks access, and requests thumbnails of remote files
 * from their provider.
 */
import { jpegSize } from '../../../base/exif.ts'
import { PeerTokenBuckets } from '../../../base/peer-token-buckets.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { LibraryMessage } from '../../../wire/library-message.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { FolderPage } from '../../../wire/list-message.ts'
import { THUMBNAIL_LIMITS, type ThumbnailRequest } from '../../../wire/thumbnail-message.ts'
import type { AskOptions, Content } from '../../api/api.ts'
import { badContentError, badInputError, busyError } from '../../api/errors.ts'
import type { ThumbnailQuery, ThumbnailResult } from '../../api/listing-shapes.ts'
import { type DownloadedFiles, parseLocalTarget } from '../../files/listings/downloaded-files.ts'
import { cleanPath, type Listings } from '../../files/listings/listings.ts'
import type { PeerFolders } from '../../files/listings/peer-folders.ts'
import { isCid, parseLinkOrThrow, parseTargetOrThrow } from '../../files/targets.ts'
import type { Library } from '../../network/library/library.ts'
import type { LocalContentRegistry } from '../../network/local-content/local-content-registry.ts'
import type { Uploads } from '../../network/upload/uploads.ts'
import { sleep } from '../../timing/timers.ts'
import type { PictureFile } from './ports.ts'
import type { RequesterView, ThumbnailMaker } from './thumbnail-maker.ts'

/**
 * Limits on concurrent requests, per peer and for all peers. This node's users have a separate limit of
 * `MAX_OPEN`.
 */
const MAX_OPEN_PER_PEER = 4
const MAX_OPEN = 64
const REQUEST_RATE = { perSecond: 50, burst: 200 }
const MAX_REQUESTERS = 512
const BUSY_DELAY_MS = 500
/** The maximum number of children of a downloaded folder that are considered for its cover. */
const MAX_CHILDREN = 200

export interface ThumbnailPorts {
  self: PeerKey
  maker: ThumbnailMaker
  library: Pick<Library, 'list' | 'isStranger'>
  localContent: Pick<LocalContentRegistry, 'find' | 'findPublic' | 'isPublic'>
  downloaded: Pick<DownloadedFiles, 'open'>
  listings: Pick<Listings, 'list' | 'resolveSource'>
  peerFolders: Pick<PeerFolders, 'pages' | 'offlineOwner' | 'thumbnail'>
  uploads: Pick<Uploads, 'sendWaitMs'>
  isConnected(peer: PeerKey): boolean
  isBlocked(cid: string): boolean
  mimeOf(name: string): string
  clock: Clock
}

export class Thumbnails {
  readonly #ports: ThumbnailPorts
  readonly #rates = new PeerTokenBuckets(REQUEST_RATE, MAX_REQUESTERS)
  readonly #peerRequests = new Set<{ peer: PeerKey }>()
  #localRequestCount = 0

  constructor(ports: ThumbnailPorts) {
    this.#ports = ports
  }

  /** @throws NodeError `bad-input`, `not-found`, `unreachable`, `bad-content` or `busy` */
  async thumbnail(query: ThumbnailQuery, options: AskOptions): Promise<ThumbnailResult> {
    if (this.#localRequestCount >= MAX_OPEN)
      throw busyError(`at most ${MAX_OPEN} thumbnails can be requested at once`)
    this.#localRequestCount++
    try {
      return (await this.#find(query, options)) ?? { isUnsupported: true }
    } finally {
      this.#localRequestCount--
    }
  }

  /**
   * Responds to a peer's thumbnail request. Access is checked as for the file itself, and the response counts
   * towards the upload limits.
   */
  async respond(
    peer: PeerKey,
    request: ThumbnailRequest,
    { send, signal }: { send(response: LibraryMessage): Promise<void>; signal: AbortSignal }
  ): Promise<void> {
    const { maker, library, uploads, clock } = this.#ports
    const now = clock.steadyNow()
    const isBusy =
      this.#peerRequests.size >= MAX_OPEN ||
      [...this.#peerRequests].filter(each => each.peer === peer).length >= MAX_OPEN_PER_PEER ||
      !this.#rates.forPeer(peer, now).take(1, now)
    if (isBusy) {
      // Delaying the response also slows down a peer that ignores `retryMs`.
      await sleep(clock, BUSY_DELAY_MS, { signal })
      return await send({ type: 'busy', retryMs: 0 })
    }
    const open = { peer }
    this.#peerRequests.add(open)
    try {
      const { cid, folder = '', size } = request
      // Nothing is public to a stranger, so it gets only its own view.
      const publicOnly = request.publicOnly && !library.isStranger(peer)
      const view: RequesterView = {
        requester: peer,
        childrenOf: async path =>
          childrenIn(path, library.list(publicOnly ? 'public' : { peer }, { path, depth: 'children' })),
        open: id => this.#openLocalContent(id, publicOnly ? undefined : peer)
      }
      const made = await maker.make(view, cid === undefined ? { folder } : { id: cid }, size, signal)
      if (made === undefined) return await send({ type: 'unsupported' })
      const waitMs = uploads.sendWaitMs(peer, made.jpeg?.length ?? 0)
      if (waitMs > 0) await sleep(clock, waitMs, { signal })
      await send({ type: 'thumbnail', ...made })
    } finally {
      this.#peerRequests.delete(open)
    }
  }

  async #find(query: ThumbnailQuery, options: AskOptions): Promise<ThumbnailResult | undefined> {
    const { self, maker, listings, peerFolders, isConnected, isBlocked } = this.#ports
    const { target, size = 'small' } = query
    const { signal, publicOnly } = options
    const location = listings.resolveSource(query.place)
    const isDownloaded = parseLocalTarget(location) !== undefined
    const peer = isDownloaded || location === 'shares' ? self : location
    const view = this.#localView(isDownloaded ? location : peer, options)
    let subject: Pick<ThumbnailRequest, 'cid' | 'folder'>
    if (target === undefined) {
      const folder = isDownloaded ? (query.path ?? '') : cleanPath(query.path ?? '')
      const hasMemberCatalog = peerFolders.offlineOwner(peer, { signal, offline: true }) !== undefined
      if (peer === self || hasMemberCatalog) return await maker.make(view, { folder }, size, signal)
      // Showing thumbnails for search results must not make this node dial each provider.
      if (folder === '' || !isConnected(peer)) return {}
      subject = { folder }
    } else {
      const id = idOf(target)
      if (peer === self || (await view.open(id)) !== undefined)
        return await maker.make(view, { id }, size, signal)
      if (isBlocked(id) || parseLocalTarget(id) !== undefined) return {}
      subject = { cid: id }
    }
    const received = await peerFolders.thumbnail(peer, { ...subject, size, publicOnly }, signal)
    if (received?.jpeg !== undefined && !isWithinLimits(received.jpeg, THUMBNAIL_LIMITS[size]))
      throw badContentError('the peer sent an invalid thumbnail')
    return received
  }

  /**
   * Returns a view of this node's shares, a download or a stored member catalog. Only files that exist
   * locally can be opened.
   */
  #localView(location: string, { signal, publicOnly }: AskOptions): RequesterView {
    const { self, listings, peerFolders, downloaded, localContent } = this.#ports
    return {
      requester: self,
      childrenOf: async path => {
        if (parseLocalTarget(location) !== undefined) {
          const { items } = await listings.list(
            { place: location, path, limit: MAX_CHILDREN },
            { signal, publicOnly }
          )
          return items.map(item => ({ ...item, id: item.target }))
        }
        for await (const page of peerFolders.pages(location, path, 'children', {
          signal,
          publicOnly,
          offline: true
        }))
          return childrenIn(path, page)
        return []
      },
      open: async id => {
        const file = parseLocalTarget(id)
        if (file !== undefined) {
          const content = await downloaded.open(file, publicOnly === true)
          // An edited file has no cid.
          const held = isCid(content.cid) ? await this.#openLocalContent(content.cid, undefined) : undefined
          return held ?? toPictureFile(content)
        }
        // A user account may read every share of this node, but nothing that the node sends or has received
        // privately.
        return publicOnly && !localContent.isPublic(id) ? undefined : await this.#openLocalContent(id, self)
      }
    }
  }

  /** @param requester - undefined to open public content only */
  async #openLocalContent(cid: string, requester: PeerKey | undefined): Promise<PictureFile | undefined> {
    const { localContent, isBlocked, mimeOf } = this.#ports
    if (isBlocked(cid)) return undefined
    const file = await (requester === undefined
      ? localContent.findPublic(cid)
      : localContent.find(cid, requester))
    // A folder has no blocks.
    if (!file?.blocks) return undefined
    return {
      cid,
      size: file.size,
      mime: mimeOf(file.name),
      isPublic: !file.restricted,
      read: (block, into) => file.read(block, into)
    }
  }
}

function toPictureFile(content: Content): PictureFile {
  const read = async (block: number): Promise<Uint8Array> =>
    Buffer.concat(
      await Array.fromAsync(content.read({ start: block * BLOCK_BYTES, end: (block + 1) * BLOCK_BYTES }))
    )
  return { ...content, isPublic: false, read }
}

/**
 * Returns the cid in `target`, or `target` itself if it refers to a downloaded file.
 * @throws NodeError `bad-input`
 */
function idOf(target: string): string {
  const { kind, text } = parseTargetOrThrow(target)
  if (kind === 'download') return text
  if (kind === 'link') return parseLinkOrThrow(text).cid
  throw badInputError('target', 'target must be a cid, a p2p: link, or the target of a file in a listing')
}

/**
 * Returns the direct children of `path`. The root, which lists all shares, is not treated as a folder and has
 * none.
 */
function childrenIn(path: string, { items }: FolderPage): Awaited<ReturnType<RequesterView['childrenOf']>> {
  const depth = path.split('/').length + 1
  return items.flatMap(item =>
    path !== '' && item.path.split('/').length === depth ? { ...item, id: item.cid } : []
  )
}

/**
 * Whether the JPEG is within the limits. Dimensions are checked too, because a few bytes can decode to
 * gigabytes.
 */
function isWithinLimits(jpeg: Uint8Array, { pixels, bytes }: { pixels: number; bytes: number }): boolean {
  const size = jpegSize(jpeg)
  return size !== undefined && Math.max(size.width, size.height) <= pixels && jpeg.length <= bytes
}
