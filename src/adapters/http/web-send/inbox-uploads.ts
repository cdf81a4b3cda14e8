/**
 * The uploads of one upload page, by the ids that the browser chose.
 */
import type { IncomingMessage } from 'node:http'
import { crc32 } from 'node:zlib'
import * as z from 'zod'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { badInput, NodeError } from '../../../node/api/errors.ts'
import type { UploadFailure } from '../../../node/api/upload-words.ts'
import type { ResumableUpload, SavedUpload, WebInbox } from '../../../node/receive/receive-ports.ts'
import { HttpError } from '../errors.ts'
import { transientChunks } from '../page/file-routes.ts'

/** Characters. Longer than any file system allows; a saved name is shortened to 255 bytes. */
const MAX_NAME_LENGTH = 1_024
const MAX_DEPTH = 32
/** Results that can be requested again. */
const MAX_RESULTS = 256

const count = z.coerce.number().int().min(0)
const querySchema = z.object({
  name: z.string().min(1).max(MAX_NAME_LENGTH),
  folder: z
    .string()
    .max(MAX_NAME_LENGTH)
    .transform(path => path.split('/').filter(Boolean))
    .pipe(z.array(z.string()).max(MAX_DEPTH))
    .default([]),
  /** A date that cannot be used is no reason to refuse the file. */
  modified: count.optional().catch(undefined),
  /** Of the whole file. With it, the upload can be resumed. */
  size: count.optional(),
  offset: count.default(0),
  /** The id of a paused upload that this one takes over. */
  from: z.string().optional()
})
type Query = z.infer<typeof querySchema>

/** `offset`: the upload is paused, and continues there. */
export type UploadState = SavedUpload | { failure: UploadFailure } | { offset: number }

interface Unfinished {
  upload: ResumableUpload
  /** Its path and size. */
  file: string
  /** CRC-32 of the bytes that have arrived. */
  checksum: number
  result: Promise<UploadState>
  /** The latest request, and the state after it. */
  request?: { body: IncomingMessage; state: Promise<UploadState> }
}

export class InboxUploads {
  readonly #inbox: WebInbox
  readonly #results = new Map<string, Promise<UploadState>>()
  readonly #unfinished = new Map<string, Unfinished>()

  constructor(inbox: WebInbox) {
    this.#inbox = inbox
  }

  async put(id: string, given: unknown, body: IncomingMessage): Promise<UploadState> {
    const { data: query, error } = querySchema.safeParse(given)
    if (query === undefined) {
      const isPath = error.issues.some(({ path: [field] }) => field === 'name' || field === 'folder')
      return await this.#remember(id, { failure: isPath ? 'name' : 'broken' })
    }
    const { size, offset, from = id } = query
    const known = this.#unfinished.get(from)
    if (known?.file === fileOf(query)) {
      const state = await this.get(from)
      // Another request may have continued it, or taken it over, in the meantime.
      const isFree = known.upload.isPaused() && this.#unfinished.get(from) === known
      if (!('offset' in state)) return state
      if (!isFree) return { failure: 'broken' }
      if (state.offset !== offset) return state
      this.#unfinished.delete(from)
      return await this.#append(id, known, body)
    }
    if (offset > 0 || this.#unfinished.has(id)) return { failure: 'broken' }
    if (this.#inbox.remainingMs() === 0) return await this.#remember(id, { failure: 'expired' })
    if (size === undefined) {
      const length = body.headers['content-length']
      const file = { ...query, size: length === undefined ? undefined : Number(length) }
      return await this.#remember(id, this.#resultOf(this.#inbox.save(file, this.#chunksOf(body))))
    }
    const upload = this.#inbox.begin({ ...query, size })
    const result = this.#resultOf(upload.saved)
    const unfinished: Unfinished = { upload, file: fileOf(query), checksum: 0, result }
    void result.then(() => {
      for (const [latest, each] of this.#unfinished)
        if (each === unfinished && this.#unfinished.delete(latest)) void this.#remember(latest, result)
    })
    return await this.#append(id, unfinished, body)
  }

  /** The browser asks once it has given up on a request, which may still look open from here. So that request is ended. */
  async get(id: string): Promise<UploadState> {
    const { request } = this.#unfinished.get(id) ?? {}
    if (request?.body.complete === false) request.body.destroy()
    return (await (request?.state ?? this.#results.get(id))) ?? { failure: 'broken' }
  }

  /** A paused upload of the same path and size. After a reload, the page continues it if the checksum fits its file. */
  paused(given: unknown): { id: string; offset: number; checksum: number } | undefined {
    const { data: query } = querySchema.safeParse(given)
    for (const [id, { file, upload, checksum }] of this.#unfinished)
      if (query !== undefined && file === fileOf(query) && upload.isPaused())
        return { id, offset: upload.offset(), checksum }
    return undefined
  }

  #append(id: string, unfinished: Unfinished, body: IncomingMessage): Promise<UploadState> {
    const { upload, result } = unfinished
    const paused = upload.append(summed(this.#chunksOf(body), unfinished))
    const state = Promise.race([result, paused.then(() => ({ offset: upload.offset() }))])
    unfinished.request = { body, state }
    this.#unfinished.set(id, unfinished)
    return state
  }

  #remember(id: string, state: UploadState | Promise<UploadState>): Promise<UploadState> {
    const result = Promise.resolve(state)
    setMostRecent(this.#results, id, result, MAX_RESULTS)
    return result
  }

  #resultOf(saved: Promise<SavedUpload>): Promise<UploadState> {
    return saved.catch(error => ({ failure: this.#inbox.signal.aborted ? 'stopped' : failureOf(error) }))
  }

  /** @throws NodeError `bad-input` when the body stalls or breaks off */
  async *#chunksOf(body: IncomingMessage): AsyncGenerator<Uint8Array> {
    const { signal } = this.#inbox
    const cut = (): void => void body.destroy()
    signal.throwIfAborted()
    signal.addEventListener('abort', cut)
    try {
      yield* transientChunks(body)
    } catch (error) {
      const message = error instanceof HttpError ? error.message : 'the connection was lost during the upload'
      throw badInput('body', message, error as Error)
    } finally {
      signal.removeEventListener('abort', cut)
    }
  }
}

function fileOf({ folder, name, size }: Query): string {
  return JSON.stringify([folder, name, size])
}

async function* summed(
  chunks: AsyncIterable<Uint8Array>,
  sum: { checksum: number }
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    sum.checksum = crc32(chunk, sum.checksum)
    yield chunk
  }
}

function failureOf(error: unknown): UploadFailure {
  const fault = error instanceof NodeError ? error.fault : undefined
  if (fault?.code === 'busy') return 'busy'
  if (fault?.code === 'forbidden') return 'limit'
  if (fault?.code === 'bad-input') return 'broken'
  if (fault?.code !== 'disk') return 'disk'
  if (fault.isAway) return 'unmounted'
  return fault.reason === 'disk-full' ? 'full' : 'disk'
}
