/**
 * One file stream, seen from the side that asks: sends requests, fits the answers to them, and ends at the first
 * thing that was not asked for.
 */
import { ContentError, isSendersFault } from '../../../content/index.ts'
import type {
  BlockOptions,
  BlockResponse,
  HaveResponse,
  ManifestResponse,
  PieceOptions,
  Refused,
  RequestOptions,
  SessionEvents
} from '../../../node/download/download-ports.ts'
import { StallAwareClock } from '../../../node/timing/stall-aware-clock.ts'
import { SourceError } from '../../../swarm/index.ts'
import {
  decodeFileMessage,
  encodeFileMessage,
  type FileRequest,
  type FileResponse,
  type FileTraits,
  type KnownSource
} from '../../../wire/file-message.ts'
import {
  BLOCK_BYTES,
  MAX_DIRECTORY_NODE_BYTES,
  MAX_REQUESTS_PER_STREAM,
  MAX_STREAM_BYTES
} from '../../../wire/limits.ts'
import { pacedConnectionOf } from '../pacing/paced-connection.ts'
import { type FrameStream, isMalformed } from '../streams.ts'
import { unpack } from './packing.ts'
import { protocolFault, sourceError } from './source-errors.ts'

/** Silence, in ms, after which a stream with open requests is given up. */
export const RESPONSE_TIMEOUT_MS = 15_000
const WATCH_MS = 1_000
/** Bytes of the connection between two checks that show the peer at work: our answer may wait in or behind a large frame. */
const LIFE_BYTES = 512
/** An answer that has taken this long is cut off when nobody wants it any more, ms. Otherwise it is skipped. */
const SLOW_ANSWER_MS = 500
/** Of one cancelled request: more than can be in flight. */
const MAX_UNWANTED_BYTES = 32 * BLOCK_BYTES

/** Bytes of a stream's room that a request for a block takes: a whole block's when nobody said how many it has. */
export function costOf(length: number | undefined): number {
  return Math.min(length ?? BLOCK_BYTES, BLOCK_BYTES)
}

function traitsOf(answer: FileResponse): FileTraits {
  const { modified, executable, private: isPrivate } = answer as Extract<FileResponse, { type: 'block' }>
  return { modified, executable, ...(isPrivate === true && { private: true }) }
}

/** The server refuses the whole request or the block that it asks for. */
type Answer<T> = { kind: 'ok'; value: T } | Refused

interface Pending {
  /** Bytes counted against MAX_STREAM_BYTES. */
  cost: number
  /** Not wanted any more; may still come. */
  cancelled: boolean
  /** Bytes that have arrived since it was cancelled. */
  unwanted?: number
  /** How many raw bytes follow this answer. Throws when it is no answer to this request. */
  lengthAfter(answer: FileResponse): number
  onBytes(bytes: number): void
  /** The beginning of the block, from an earlier attempt. */
  begun?: Uint8Array | undefined
  onCut?: ((begun: Uint8Array) => void) | undefined
  onRestricted?: (() => void) | undefined
  /** Takes an answer with its bytes; true when it was the last one. */
  take(answer: FileResponse, bytes: Uint8Array<ArrayBuffer>): boolean
  fail(error: Error): void
}

type Handler<T> = Pick<Pending, 'lengthAfter' | 'begun' | 'onCut'> & {
  cost: number
  onBytes?: ((bytes: number) => void) | undefined
  /** Where a part can be refused: throws when it cannot be that one now, or takes it as `take` does. */
  checkPart?(block: number): void
  takeRefused?(refused: Refused): T | undefined
  /** Undefined: more answers follow. */
  take(answer: FileResponse, bytes: Uint8Array<ArrayBuffer>): T | undefined
}

export type ChannelOptions = RequestOptions & Pick<SessionEvents, 'onRestricted'>

/** `onCut`: the stream ended in the middle of the block. */
export type BlockResumeOptions = Pick<Pending, 'begun' | 'onCut'>

export interface ChannelEvents {
  /** Bytes of an answer, or other bytes of the connection, were received. */
  onAlive(bytes: number): void
  /** There is room for more requests, or the channel has ended. */
  onChange(): void
  /** What the server sent breaks the protocol, whatever was asked. */
  onMalformed?(): void
}

export class FileChannel {
  readonly #frames: FrameStream
  readonly #events: ChannelEvents
  readonly #timeoutMs: number
  readonly #pending = new Map<number, Pending>()
  #nextId = 1
  #open = 0
  #asked = 0
  /** A pause of this process is not the peer's silence. */
  readonly #clock = new StallAwareClock({ now: () => performance.now() })
  #heardAt = this.#clock.now()
  #lineBytes: number
  /** When the raw bytes began that are being read. */
  #readingSince: number | undefined
  /** Whether answers of a `packed` message are still unread. */
  #isUnpacking: () => boolean = () => false
  #error: SourceError | undefined
  #writing: Promise<void> = Promise.resolve()
  readonly #watch: NodeJS.Timeout

  /** Takes over the stream at once. */
  constructor(frames: FrameStream, events: ChannelEvents, timeoutMs = RESPONSE_TIMEOUT_MS) {
    this.#frames = frames
    this.#events = events
    this.#timeoutMs = timeoutMs
    this.#lineBytes = pacedConnectionOf(frames.stream)?.bytesRead ?? 0
    const watchMs = Math.min(WATCH_MS, timeoutMs / 2)
    this.#clock.expect(watchMs)
    this.#watch = setInterval(() => {
      this.#clock.expect(watchMs)
      this.#checkSilence()
    }, watchMs)
    this.#watch.unref()
    void this.#readAnswers()
  }

  get isOpen(): boolean {
    return this.#error === undefined
  }

  /** Whether a request for `bytes` of blocks may be sent now. It would keep an unwanted answer from being cut off. */
  hasRoom(bytes: number): boolean {
    if (this.#open === 0 && this.#readingSince !== undefined) return false
    return this.isOpen && this.#open < MAX_REQUESTS_PER_STREAM && this.#asked + bytes <= MAX_STREAM_BYTES
  }

  async block(
    root: string,
    block: number,
    options: BlockOptions & ChannelOptions & BlockResumeOptions
  ): Promise<BlockResponse> {
    const { length, onBytes, crowd, begun, onCut } = options
    const answer = await this.#ask<BlockResponse>(
      id => ({ type: 'get-blocks', id, root, blocks: [block], zstd: true, crowd, skip: begun?.length }),
      options,
      {
        cost: costOf(length),
        onBytes,
        begun,
        onCut,
        lengthAfter(answer) {
          if (answer.type !== 'block' || answer.block !== block) throw protocolFault('unasked-block')
          if (length === undefined ? answer.length > BLOCK_BYTES : answer.length !== length) {
            throw protocolFault('wrong-length')
          }
          // A released server ignores `skip`.
          if (answer.skip !== undefined && answer.skip !== begun?.length) throw protocolFault('wrong-length')
          return answer.length
        },
        take: (answer, bytes) => ({ kind: 'block', bytes, traits: traitsOf(answer) })
      }
    )
    return answer.kind === 'ok' ? answer.value : answer
  }

  /**
   * Files of one block each, in the order asked.
   *
   * @param cost - bytes of the stream's room to take for all of them
   */
  async leaves(
    roots: readonly string[],
    cost: number,
    options: PieceOptions & ChannelOptions
  ): Promise<BlockResponse[]> {
    const answers: BlockResponse[] = []
    let received = 0
    const checkPart = (block: number): void => {
      if (block !== answers.length) throw protocolFault('unasked-block')
    }
    const answer = await this.#ask<BlockResponse[]>(
      id => ({ type: 'get-leaves', id, roots: [...roots], zstd: true, crowd: options.crowd }),
      options,
      {
        cost,
        onBytes: options.onBytes,
        checkPart,
        lengthAfter(answer) {
          if (answer.type !== 'block' || answer.skip !== undefined) throw protocolFault('wrong-answer')
          checkPart(answer.block)
          received += answer.length
          if (received > MAX_STREAM_BYTES) throw protocolFault('wrong-length')
          return answer.length
        },
        take(answer, bytes) {
          answers.push({ kind: 'block', bytes, traits: traitsOf(answer) })
          return answers.length === roots.length ? answers : undefined
        },
        takeRefused(refused) {
          answers.push(refused)
          return answers.length === roots.length ? answers : undefined
        }
      }
    )
    return answer.kind === 'ok' ? answer.value : roots.map(() => answer)
  }

  async manifest(
    root: string,
    onNode: (bytes: Uint8Array) => void,
    { slots, ...options }: ChannelOptions & { slots?: readonly number[] | undefined }
  ): Promise<ManifestResponse> {
    let isPrivate = false
    const answer = await this.#ask<true>(id => ({ type: 'get-manifest', id, root, slots }), options, {
      cost: 0,
      lengthAfter(answer) {
        if (answer.type === 'end') return 0
        if (answer.type !== 'node') throw protocolFault('wrong-answer')
        if (answer.length > MAX_DIRECTORY_NODE_BYTES) throw protocolFault('wrong-length')
        return answer.length
      },
      take(answer, bytes) {
        if (answer.type === 'end') return true
        isPrivate ||= answer.type === 'node' && answer.private === true
        onNode(bytes)
        return undefined
      }
    })
    return answer.kind === 'ok' ? { kind: 'end', ...(isPrivate ? { private: true } : {}) } : answer
  }

  async have(root: string, first: number, options: ChannelOptions): Promise<HaveResponse> {
    const answer = await this.#ask<HaveResponse>(id => ({ type: 'get-have', id, root, first }), options, {
      cost: 0,
      lengthAfter(answer) {
        if (answer.type !== 'have' || answer.first !== first) throw protocolFault('wrong-answer')
        return 0
      },
      take(answer) {
        const { bits, total } = answer as Extract<FileResponse, { type: 'have' }>
        return { kind: 'have', bits, total }
      }
    })
    return answer.kind === 'ok' ? answer.value : answer
  }

  async sources(root: string, options: ChannelOptions): Promise<KnownSource[]> {
    const answer = await this.#ask<KnownSource[]>(id => ({ type: 'get-sources', id, root }), options, {
      cost: 0,
      lengthAfter(answer) {
        if (answer.type !== 'sources') throw protocolFault('wrong-answer')
        return 0
      },
      take: answer => (answer as Extract<FileResponse, { type: 'sources' }>).sources
    })
    return answer.kind === 'ok' ? answer.value : []
  }

  /** Ends the stream; open requests fail with `error`. */
  end(error: SourceError): void {
    if (this.#error !== undefined) return
    this.#error = error
    clearInterval(this.#watch)
    const pendings = [...this.#pending.values()]
    this.#pending.clear()
    if (error.fault.code === 'closed' && this.#open === 0 && this.#readingSince === undefined)
      void this.#frames.close().catch(() => this.#frames.abort('closed'))
    else this.#frames.abort(error.message)
    for (const pending of pendings) pending.fail(error)
    this.#events.onChange()
  }

  #ask<T>(
    request: (id: number) => FileRequest,
    { signal, onRestricted }: ChannelOptions,
    handler: Handler<T>
  ): Promise<Answer<T>> {
    signal.throwIfAborted()
    if (this.#error !== undefined) return Promise.reject(this.#error)
    const { promise, resolve, reject } = Promise.withResolvers<Answer<T>>()
    const id = this.#nextId++
    const onAbort = (): void => {
      this.#cancel(id)
      reject(signal.reason)
    }
    signal.addEventListener('abort', onAbort)
    const settled = promise.finally(() => signal.removeEventListener('abort', onAbort))
    const pending: Pending = {
      cost: handler.cost,
      cancelled: false,
      lengthAfter(answer) {
        if (answer.type !== 'refused') return handler.lengthAfter(answer)
        if (answer.block !== undefined) handler.checkPart?.(answer.block)
        return 0
      },
      onBytes: bytes => handler.onBytes?.(bytes),
      begun: handler.begun,
      onCut: handler.onCut,
      onRestricted,
      take(answer, bytes) {
        let value: T | undefined
        if (answer.type === 'refused') {
          const refused: Refused = { kind: 'refused', reason: answer.reason, position: answer.position }
          const isPart = answer.block !== undefined && handler.takeRefused !== undefined
          if (!isPart) resolve(refused)
          if (!isPart) return true
          value = handler.takeRefused?.(refused)
        } else value = handler.take(answer, bytes)
        if (value !== undefined) resolve({ kind: 'ok', value })
        return value !== undefined
      },
      fail: reject
    }
    if (this.#open === 0) this.#heardAt = this.#clock.now()
    this.#pending.set(id, pending)
    this.#open++
    this.#asked += handler.cost
    this.#send(request(id))
    return settled
  }

  #send(request: FileRequest): void {
    this.#writing = this.#writing
      .then(() => this.#frames.write(encodeFileMessage(request)))
      .catch(error => this.end(sourceError(error)))
  }

  /** The server gives back what was cancelled when it reads this, so its room can be used by what we send after it. */
  #cancel(id: number): void {
    const pending = this.#pending.get(id)
    if (pending === undefined || pending.cancelled) return
    pending.cancelled = true
    this.#release(pending)
    this.#send({ type: 'cancel', id })
    this.#cutUnwanted()
    this.#events.onChange()
  }

  /** The rest of a block can occupy a slow line for a minute, and only a reset stops it. */
  #cutUnwanted(): void {
    const isSlow = performance.now() - (this.#readingSince ?? Number.POSITIVE_INFINITY) > SLOW_ANSWER_MS
    if (isSlow && this.#open === 0) this.end(new SourceError({ code: 'closed', reason: 'cancelled' }))
  }

  #release(pending: Pending): void {
    this.#open--
    this.#asked -= pending.cost
  }

  async #readAnswers(): Promise<void> {
    try {
      for (;;) {
        const bytes = await this.#frames.read()
        if (bytes === undefined)
          throw new SourceError({ code: 'closed', reason: 'the peer ended the stream' })
        await this.#onAnswer(decodeFileMessage(bytes) as FileResponse)
      }
    } catch (error) {
      if (isMalformed(error)) this.#events.onMalformed?.()
      this.end(sourceError(error))
    }
  }

  async #onAnswer(answer: FileResponse): Promise<void> {
    const pending = this.#pending.get(answer.id)
    if (pending === undefined) throw protocolFault('unasked')
    if (answer.type === 'packed') return await this.#unpack(answer)
    const bytes = await this.#readBytes(pending, answer)
    this.#onBytes(pending, 0)
    if (pending.cancelled) pending.unwanted = (pending.unwanted ?? 0) + Math.max(bytes.length, LIFE_BYTES)
    if ((pending.unwanted ?? 0) > MAX_UNWANTED_BYTES)
      throw new SourceError({ code: 'closed', reason: 'cancelled' })
    if ('restricted' in answer && answer.restricted && !pending.cancelled) pending.onRestricted?.()
    const isLast = !(pending.cancelled && answer.type === 'node') && this.#take(pending, answer, bytes)
    if (isLast) this.#pending.delete(answer.id)
    if (isLast && !pending.cancelled) this.#release(pending)
    if (!isLast && !pending.cancelled) return
    this.#forgetCancelledBefore(answer.id)
    this.#events.onChange()
  }

  async #readBytes(pending: Pending, answer: FileResponse): Promise<Uint8Array<ArrayBuffer>> {
    const length = pending.lengthAfter(answer)
    // Pieces of 16 KiB that are kept until their block is complete grow old, and V8 comes to them late.
    const bytes = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer)
    let received = (answer.type === 'block' && answer.skip) || 0
    if (received > 0) bytes.set(pending.begun as Uint8Array)
    try {
      await this.#readInto(bytes.subarray(received), count => {
        received += count
        this.#onBytes(pending, count)
      })
      return bytes
    } catch (error) {
      if (received > 0) pending.onCut?.(bytes.subarray(0, received))
      throw error
    }
  }

  async #unpack({ length, unpacked }: Extract<FileResponse, { type: 'packed' }>): Promise<void> {
    if (this.#isUnpacking()) throw protocolFault('bad-packing')
    const packed = Buffer.allocUnsafeSlow(length)
    await this.#readInto(packed, count => this.#onHeard(count))
    const answers = await unpack(packed, unpacked).catch(cause => {
      throw new SourceError({ code: 'protocol', reason: 'bad-packing' }, { cause })
    })
    this.#isUnpacking = this.#frames.unread(answers)
  }

  async #readInto(into: Uint8Array, onBytes: (bytes: number) => void): Promise<void> {
    if (into.length === 0) return
    this.#readingSince = performance.now()
    await this.#frames.readRaw(into.length, { into, onBytes })
    this.#readingSince = undefined
  }

  #take(pending: Pending, answer: FileResponse, bytes: Uint8Array<ArrayBuffer>): boolean {
    try {
      return pending.take(answer, bytes)
    } catch (error) {
      // Only what was received can be at fault: the receiver of a node verifies it.
      pending.fail(error as Error)
      if (!(error instanceof ContentError) || isSendersFault(error)) throw protocolFault('bad-node')
      // The node is the one that was asked for, and no file of ours: no fault of the peer's.
      this.#cancel(answer.id)
      return false
    }
  }

  #onBytes(pending: Pending, bytes: number): void {
    if (bytes > 0 && !pending.cancelled) pending.onBytes(bytes)
    this.#onHeard(bytes)
  }

  #onHeard(bytes: number): void {
    this.#heardAt = this.#clock.now()
    this.#events.onAlive(bytes)
  }

  /** Answers come in the order of the requests, so what was cancelled before this one will not come any more. */
  #forgetCancelledBefore(id: number): void {
    for (const [earlier, pending] of this.#pending) {
      if (earlier >= id) return
      if (pending.cancelled) this.#pending.delete(earlier)
    }
  }

  #checkSilence(): void {
    const before = this.#lineBytes
    this.#lineBytes = pacedConnectionOf(this.#frames.stream)?.bytesRead ?? 0
    if (this.#open === 0) return void this.#cutUnwanted()
    if (this.#lineBytes - before >= LIFE_BYTES) this.#onHeard(0)
    const silentMs = this.#clock.now() - this.#heardAt
    if (silentMs > this.#timeoutMs)
      this.end(new SourceError({ code: 'timeout', afterMs: Math.round(silentMs) }))
  }
}
