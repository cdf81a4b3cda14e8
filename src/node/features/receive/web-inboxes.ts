/**
 * Receives files from browsers that have a secret URL.
 */

import { once } from 'node:events'
import { isAbsolute, relative, sep } from 'node:path'
import type { Clock } from '../../../base/ports.ts'
import { problemOf } from '../../../base/reasons.ts'
import type { ReceiveEvent, ReceiveRequest } from '../../api/api.ts'
import { badInputError, busyError, forbiddenError, stoppingError } from '../../api/errors.ts'
import type { GroupFolder } from '../../api/group-folder-shapes.ts'
import { receiveBodySchema } from '../../api/receive-shapes.ts'
import type { PhoneUrls } from '../../api/shapes.ts'
import type { DataFolderGuard } from '../../files/placement/guard.ts'
import { realPathAllowingMissing } from '../../files/placement/real-path.ts'
import type { ShareScanner } from '../../files/share/share-ports.ts'
import type { Shares } from '../../files/share/shares.ts'
import { ChangeSignal } from '../../timing/change-signal.ts'
import type { IncomingFiles } from './incoming-files.ts'
import {
  EXPIRY_GRACE_MS,
  type InboxListener,
  type ReceivedFiles,
  type SavedUpload,
  type UploadAudience,
  type UploadedFile,
  type UploadResult
} from './receive-ports.ts'
import { ResumableUploads, type UploadBytes } from './resumable-uploads.ts'

/** The maximum number of open upload pages, each of which has its own HTTP listener. */
const MAX_INBOXES = 8
/**
 * The maximum number of concurrent uploads per inbox. The upload page sends one file at a time, so this is
 * the number of devices that can upload concurrently.
 */
export const MAX_CONCURRENT_UPLOADS = 8
/** How long an interrupted upload can be resumed, in ms. The sender may be a phone whose screen is locked. */
export const MAX_PAUSE_MS = 12 * 60 * 60_000
/**
 * The maximum number of uploads per inbox, including failed ones. It also bounds the events buffered for a
 * slow consumer.
 */
const MAX_UPLOADS = 20_000
const PROGRESS_MS = 200
const EXPIRY_CHECK_MS = 1_000

export interface WebInboxesPorts {
  nickname: string
  downloads: string
  guard: DataFolderGuard
  listener: InboxListener
  files: ReceivedFiles
  scanner: Pick<ShareScanner, 'inspect'>
  shares: Pick<Shares, 'shareContaining'>
  groupFolders(): Promise<GroupFolder[]>
  groupName(): string | undefined
  incoming: Pick<IncomingFiles, 'savePrivate'>
  clock: Clock
  onError(error: unknown): void
}

export class WebInboxes {
  readonly #ports: WebInboxesPorts
  readonly #open = new Set<Inbox>()
  readonly #stopping = new AbortController()

  constructor(ports: WebInboxesPorts) {
    this.#ports = ports
  }

  start(): void {
    // Not awaited, because the folder may be on an unresponsive network disk.
    void this.#ports.files.removeLeftovers()
  }

  /**
   * Closes all upload pages. Resolves when their HTTP listeners are closed and unfinished uploads are
   * deleted.
   */
  async stop(): Promise<void> {
    this.#stopping.abort(stoppingError())
    await Promise.all([...this.#open].map(inbox => inbox.closed))
  }

  /**
   * Opens an upload page and yields its events until its URL expires.
   * @throws NodeError `bad-input`, `disk`, `busy`, `stopping`; the reason of `signal`
   */
  async *receive(request: ReceiveRequest, options: { signal: AbortSignal }): AsyncGenerator<ReceiveEvent> {
    const ended = new AbortController()
    const signal = AbortSignal.any([options.signal, this.#stopping.signal, ended.signal])
    signal.throwIfAborted()
    const { expiresInMs } = request
    const issue = receiveBodySchema.shape.expiresInMs.safeParse(expiresInMs).error?.issues[0]
    if (issue !== undefined) throw badInputError('expiresInMs', `expiresInMs: ${issue.message}`)
    const folder = await this.#prepare(request.folder ?? this.#ports.downloads)
    signal.throwIfAborted()
    if (this.#open.size >= MAX_INBOXES)
      throw busyError(`${MAX_INBOXES} upload pages are open, which is the limit; close one first`)
    const expiresAt = expiresInMs && this.#ports.clock.now() + expiresInMs
    const inbox = new Inbox(this.#ports, folder, signal, expiresAt)
    this.#open.add(inbox)
    void inbox.closed.then(() => this.#open.delete(inbox))
    try {
      yield { type: 'ready', ...(await inbox.urls), folder, ...(expiresAt !== undefined && { expiresAt }) }
      yield* inbox.events()
    } finally {
      ended.abort()
      await inbox.closed
    }
  }

  /** Validates and creates the destination folder. @returns its real path */
  async #prepare(given: string): Promise<string> {
    const { scanner, guard, files } = this.#ports
    if (typeof given !== 'string' || !isAbsolute(given))
      throw badInputError('folder', `${given} is not an absolute path`, 'relative-path')
    const folder = await realPathAllowingMissing(given, scanner)
    await guard.check(given, { field: 'folder' })
    const existing = await scanner.inspect(folder)
    if (typeof existing !== 'string' && existing.kind === 'file')
      throw badInputError('folder', `${given} is a file, not a folder`, 'not-a-folder')
    await files.removeLeftovers()
    await files.prepare(folder)
    return folder
  }
}

/**
 * One upload page. It closes when `signal` aborts or it has expired, whether or not its events are being
 * read.
 */
class Inbox {
  readonly urls: Promise<PhoneUrls>
  /** Resolves when the inbox has closed. Never rejects. */
  readonly closed: Promise<void>
  readonly #ports: WebInboxesPorts
  readonly #folder: string
  readonly #signal: AbortSignal
  /** The running and paused uploads. */
  readonly #saving = new Set<Promise<unknown>>()
  readonly #uploads: ResumableUploads<UploadResult>
  /** The latest unread event of each upload, by upload number. */
  readonly #unread = new Map<number, ReceiveEvent>()
  readonly #changes = new ChangeSignal()
  readonly #expired = new AbortController()
  readonly #expiresAt: number
  #count = 0
  #isClosed = false

  constructor(ports: WebInboxesPorts, folder: string, signal: AbortSignal, expiresAt = Infinity) {
    this.#expiresAt = expiresAt
    this.#ports = ports
    this.#folder = folder
    this.#signal = signal
    this.#uploads = new ResumableUploads({ ...ports, signal })
    const opening = ports.listener.open({
      nickname: ports.nickname,
      audience: () => audienceOf(ports, folder),
      signal,
      remainingMs: () => this.#remainingMs(),
      save: (file, bytes) => this.#save(file, bytes),
      uploads: this.#uploads
    })
    this.urls = opening.then(({ urls }) => urls)
    this.closed = this.#closeAtEnd(opening)
      .catch(ports.onError)
      .then(() => {
        this.#isClosed = true
        this.#changes.notify()
      })
  }

  async *events(): AsyncGenerator<ReceiveEvent> {
    while (!this.#signal.aborted && !this.#isClosed) {
      const seen = this.#changes.count
      yield* this.#takeUnread()
      await this.#changes.waitForChange(seen, this.#signal)
    }
    await this.closed
    yield* this.#takeUnread()
    this.#signal.throwIfAborted()
    yield { type: 'expired' }
  }

  *#takeUnread(): Generator<ReceiveEvent> {
    for (const [number, event] of this.#unread) {
      this.#unread.delete(number)
      yield event
    }
  }

  /**
   * Returns the time until expiry. Uses the wall clock, which unlike a timer advances while the computer
   * sleeps.
   */
  #remainingMs(): number {
    const remaining = this.#expiresAt - this.#ports.clock.now()
    if (remaining <= 0) this.#expired.abort()
    return this.#expired.signal.aborted ? 0 : remaining
  }

  async #closeAtEnd(opening: Promise<AsyncDisposable>): Promise<void> {
    await using _listener = await opening
    const end = AbortSignal.any([this.#signal, this.#expired.signal])
    const cancel = this.#ports.clock.timers.every(EXPIRY_CHECK_MS, () => this.#abandonOverdue())
    if (!end.aborted) await once(end, 'abort')
    await Promise.allSettled(this.#saving)
    cancel()
  }

  #abandonOverdue(): void {
    const isExpired = this.#remainingMs() === 0
    this.#uploads.abandonOverdue(since =>
      isExpired ? Math.max(since, this.#expiresAt) + EXPIRY_GRACE_MS : since + MAX_PAUSE_MS
    )
  }

  async #save(file: UploadedFile, bytes: UploadBytes): Promise<SavedUpload> {
    this.#signal.throwIfAborted()
    if (this.#saving.size - this.#uploads.pausedUploads().length >= MAX_CONCURRENT_UPLOADS)
      throw busyError(
        `${MAX_CONCURRENT_UPLOADS} uploads are in progress, which is the limit; try again when one has finished`
      )
    this.#abandonOverdue()
    const upload = this.#write(file, bytes, Math.min(this.#count++, MAX_UPLOADS))
    this.#saving.add(upload)
    return await upload.finally(() => this.#saving.delete(upload))
  }

  async #write(file: UploadedFile, source: UploadBytes, number: number): Promise<SavedUpload> {
    const { files, incoming, clock } = this.#ports
    const { size, modified } = file
    const subfolders = file.folder.map(text => files.safeName(text))
    const fileName = files.safeName(file.name)
    const name = [...subfolders, fileName].join('/')
    const report = (event: ReceiveEvent): void => {
      this.#unread.set(number, event)
      this.#changes.notify()
    }
    const progress = { type: 'progress', name, size: size ?? null } as const
    source.onPause = bytes => report({ ...progress, bytes, paused: true })
    try {
      if (number === MAX_UPLOADS) {
        const message = `an upload page accepts at most ${MAX_UPLOADS} files; open a new page`
        throw forbiddenError(message)
      }
      const saved = await incoming.savePrivate({
        folder: this.#folder,
        subfolders,
        name: fileName,
        size,
        modified,
        bytes: counted(source, clock, bytes => report({ ...progress, bytes })),
        signal: this.#signal
      })
      const { path, duplicate } = saved
      report({ type: 'received', name, ...saved })
      return { name: relative(this.#folder, path).replaceAll(sep, '/'), ...(duplicate && { duplicate }) }
    } catch (error) {
      report({ type: 'refused', name, ...problemOf(this.#signal.aborted ? 'receiving was stopped' : error) })
      throw error
    }
  }
}

async function audienceOf(ports: WebInboxesPorts, folder: string): Promise<UploadAudience | undefined> {
  const share = await ports.shares.shareContaining(folder)
  if (!share?.includeReceived) return undefined
  const groupFolder = (await ports.groupFolders()).find(({ own }) => own?.share === share.id)
  if (groupFolder === undefined) return { kind: 'share' }
  const { name, isInbox, creator } = groupFolder
  return isInbox
    ? { kind: 'inbox', name, recipient: creator.nickname ?? creator.peerId }
    : { kind: 'group', name, recipient: ports.groupName() ?? '' }
}

async function* counted(
  bytes: AsyncIterable<Uint8Array>,
  clock: Clock,
  onProgress: (bytes: number) => void
): AsyncGenerator<Uint8Array> {
  let done = 0
  let reportedAt = -Infinity
  onProgress(0)
  for await (const chunk of bytes) {
    yield chunk
    done += chunk.byteLength
    if (Math.abs(clock.now() - reportedAt) < PROGRESS_MS) continue
    reportedAt = clock.now()
    onProgress(done)
  }
}
