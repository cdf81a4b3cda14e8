/**
 * Asks peers for blocks over `/p2pnode/file/1.0.0`. All sessions with one peer share up to two streams, which stay
 * open for a while, so that thousands of small files take no stream each. Listings and prompt requests get a third while those are busy.
 */
import type { Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { abortable } from '../../../base/abort.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type {
  BlockClient,
  BlockOptions,
  BlockResponse,
  BlockSession,
  BlockSessionOptions,
  HaveResponse,
  ManifestResponse,
  PieceOptions,
  RequestOptions,
  SessionEvents,
  WatchOptions,
  WatchResponse
} from '../../../node/download/download-ports.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { TaskLanes } from '../../../node/timing/task-lanes.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { SourceError } from '../../../swarm/index.ts'
import { encodeFileMessage, type KnownSource, type RejectedBlock } from '../../../wire/file-message.ts'
import { MAX_CONTROL_FRAME_BYTES } from '../../../wire/limits.ts'
import { NoRouteError } from '../reach/no-route.ts'
import { FrameStream, isMalformed } from '../streams.ts'
import { type ChannelOptions, costOf, FileChannel } from './file-channel.ts'
import { FILE_PROTOCOL } from './file-server.ts'
import { HAVE_PROTOCOL, watchPieces } from './have-streams.ts'
import { protocolFault, sourceError } from './source-errors.ts'

const MAX_CHANNELS = 2
const OPEN_TIMEOUT_MS = 10_000
const REPORT_TIMEOUT_MS = 5_000
/** Interrupted blocks that are kept for resuming, of all peers. */
const MAX_BEGUN_BLOCKS = 8
/** Streams without a session are closed after this time, ms. */
const IDLE_MS = 10_000
/** Sessions are told that their peer is alive at most this often, ms. */
const ALIVE_MS = 250
/** One for all: of a thousand small files a stack each would show. */
const CLOSED = new SourceError({ code: 'closed', reason: 'the session was closed' })

export interface FileClientOptions {
  host: Pick<Libp2p, 'dialProtocol'>
  /** False: only those are dialled that the user names. */
  dial?: boolean
  /** Silence, in ms, after which a stream with open requests is given up. */
  answerTimeoutMs?: number
  /** A peer sent what breaks the protocol. */
  onStrike?: (peer: PeerKey, reason: 'malformed') => void
}

/** By peer, cid and block. Only the same peer continues a block, so that wrong bytes have one culprit. */
type BegunBlocks = Map<string, Uint8Array>

export class FileClient implements BlockClient {
  readonly #options: FileClientOptions
  readonly #lines = new Map<string, PeerLine>()
  readonly #begun: BegunBlocks = new Map()

  constructor(options: FileClientOptions) {
    this.#options = options
  }

  async open(peer: PeerKey, options: BlockSessionOptions): Promise<BlockSession> {
    const line = this.#lineOf(peer, 'main')
    const session = new Session(line, () => this.#lineOf(peer, 'express'), options, this.#begun)
    line.join(session)
    try {
      await line.ready(options.signal)
      return session
    } catch (error) {
      await session.close()
      throw error
    }
  }

  /** Hangs up on everybody. */
  stop(): void {
    for (const line of [...this.#lines.values()]) line.end()
  }

  #lineOf(peer: PeerKey, lane: 'main' | 'express'): PeerLine {
    const key = `${peer} ${lane}`
    const line =
      this.#lines.get(key) ??
      new PeerLine(peer, lane === 'main' ? MAX_CHANNELS : 1, this.#options, () => this.#lines.delete(key))
    this.#lines.set(key, line)
    return line
  }
}

/** The streams to one peer, and those who wait for room on them. */
class PeerLine {
  readonly sessions = new Set<Session>()
  readonly peer: PeerKey
  /** Of answers, on all streams. */
  bytesRead = 0
  /** Bytes of the requests that are open or wait for room. */
  readonly load = { bulk: 0, prompt: 0 }
  readonly #options: FileClientOptions
  readonly #maxChannels: number
  readonly #onEnd: () => void
  #channels: FileChannel[] = []
  #opening: Promise<void> | undefined
  #dialing: AbortController | undefined
  readonly #waiting = new Set<() => void>()
  /** One at a time, because a server accepts few streams. */
  readonly #reports = new TaskLanes<'all'>(1)
  #aliveAt = 0
  #idleTimer: NodeJS.Timeout | undefined

  constructor(peer: PeerKey, maxChannels: number, options: FileClientOptions, onEnd: () => void) {
    this.peer = peer
    this.#maxChannels = maxChannels
    this.#options = options
    this.#onEnd = onEnd
  }

  /** Resolves when there is a stream. */
  async ready(signal: AbortSignal): Promise<void> {
    if (this.#channels.length > 0) return
    await abortable(this.#open(), signal)
  }

  /**
   * Calls `ask` with a stream that has room for `bytes`, as soon as there is one. First come, first served.
   * Nothing may happen between finding the room and taking it, so `ask` must take it at once.
   */
  async use<T>(bytes: number, signal: AbortSignal, ask: (channel: FileChannel) => Promise<T>): Promise<T> {
    let mayGoFirst = this.#waiting.size === 0
    for (;;) {
      signal.throwIfAborted()
      const channel = mayGoFirst ? this.#channels.find(each => each.hasRoom(bytes)) : undefined
      if (channel !== undefined) return await ask(channel)
      if (this.#channels.length === 0) {
        await this.ready(signal)
        // Reopening would loop forever with a peer that resets every stream.
        if (this.#channels.length === 0)
          throw new SourceError({ code: 'closed', reason: 'the stream was closed before the first request' })
      } else {
        this.#openSecond()
        await this.#untilChange(signal)
      }
      mayGoFirst = true
    }
  }

  async watch(root: string, options: WatchOptions): Promise<WatchResponse> {
    try {
      using limit = timeLimit(systemClock, OPEN_TIMEOUT_MS, options.signal)
      return await watchPieces(await this.#dial(HAVE_PROTOCOL, limit.signal), root, options)
    } catch (error) {
      options.signal.throwIfAborted()
      if (isMalformed(error)) this.#options.onStrike?.(this.peer, 'malformed')
      const fault = sourceError(error)
      if (fault.fault.code === 'protocol') throw fault
      return { kind: 'ended', cause: fault }
    }
  }

  /** Uses a separate stream, because hanging up on the source may reset the others. */
  async reject(blocks: readonly RejectedBlock[]): Promise<void> {
    using limit = timeLimit(systemClock, REPORT_TIMEOUT_MS)
    const { signal } = limit
    await this.#reports.run('all', async () => {
      const frames = await this.#dial(FILE_PROTOCOL, signal)
      try {
        for (const rejected of blocks)
          await frames.write(encodeFileMessage({ type: 'cancel', id: 0, rejected }), { signal })
        await frames.close({ signal })
        // The server closes its side when it has read them.
        if ((await frames.read({ signal })) !== undefined) throw protocolFault('unasked')
      } catch (error) {
        frames.abort('failed')
        throw error
      }
    })
  }

  join(session: Session): void {
    this.sessions.add(session)
    clearTimeout(this.#idleTimer)
  }

  leave(session: Session): void {
    if (!this.sessions.delete(session) || this.sessions.size > 0) return
    // The dial may still be queued, and would take a circuit that nobody uses.
    this.#dialing?.abort(CLOSED)
    this.#opening = undefined
    clearTimeout(this.#idleTimer)
    this.#idleTimer = setTimeout(() => this.end(), IDLE_MS)
    this.#idleTimer.unref()
  }

  end(): void {
    clearTimeout(this.#idleTimer)
    this.#onEnd()
    for (const channel of [...this.#channels])
      channel.end(new SourceError({ code: 'closed', reason: 'hung up' }))
  }

  /** A second stream is a gain, not a need: without it the first goes on. */
  #openSecond(): void {
    if (this.#channels.length < this.#maxChannels) void this.#open()
  }

  /** Who waits for it is told when it fails; it may be nobody. */
  #open(): Promise<void> {
    if (this.#opening === undefined) {
      this.#opening = this.#openChannel()
      this.#opening.catch(() => undefined)
    }
    return this.#opening
  }

  async #untilChange(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#waiting.add(resolve)
    try {
      await abortable(promise, signal)
    } finally {
      this.#waiting.delete(resolve)
    }
  }

  /** Those who waited longest look first. */
  #wake(): void {
    for (const wake of this.#waiting) wake()
  }

  async #openChannel(): Promise<void> {
    const dialing = new AbortController()
    this.#dialing = dialing
    try {
      using limit = timeLimit(systemClock, OPEN_TIMEOUT_MS, dialing.signal)
      const frames = await this.#dial(FILE_PROTOCOL, limit.signal)
      const events = {
        onAlive: (bytes: number) => this.#onAlive(bytes),
        onChange: () => this.#onChange(),
        onMalformed: () => this.#options.onStrike?.(this.peer, 'malformed')
      }
      this.#channels.push(new FileChannel(frames, events, this.#options.answerTimeoutMs))
    } catch (cause) {
      const { name, message } = cause as Error
      // Without dialling nobody finds out addresses either.
      const isNotDialled =
        name === 'DialDeniedError' || (this.#options.dial === false && name === 'NoValidAddressesError')
      const other = isNotDialled ? 'not-dialled' : name === 'TimeoutError' ? 'dial-timeout' : 'closed'
      const code = cause instanceof NoRouteError ? cause.code : other
      throw new SourceError({ code, reason: message }, { cause })
    } finally {
      if (this.#dialing === dialing) {
        this.#dialing = undefined
        this.#opening = undefined
      }
      this.#wake()
    }
  }

  async #dial(protocol: string, signal: AbortSignal): Promise<FrameStream> {
    const stream = await this.#options.host.dialProtocol(peerIdFromString(this.peer), protocol, { signal })
    return new FrameStream(stream, { maxFrameBytes: MAX_CONTROL_FRAME_BYTES })
  }

  #onAlive(bytes: number): void {
    this.bytesRead += bytes
    const now = performance.now()
    if (now - this.#aliveAt < ALIVE_MS) return
    this.#aliveAt = now
    for (const session of this.sessions) session.events.onAlive?.()
  }

  #onChange(): void {
    this.#channels = this.#channels.filter(channel => channel.isOpen)
    this.#wake()
  }
}

class Session implements BlockSession {
  readonly events: SessionEvents
  readonly #line: PeerLine
  readonly #expressLine: () => PeerLine
  /** Once the session has used it. */
  #express: PeerLine | undefined
  /** What is being asked. */
  readonly #asks = new Set<AbortController>()
  readonly #begun: BegunBlocks
  #isClosed = false

  constructor(line: PeerLine, expressLine: () => PeerLine, events: SessionEvents, begun: BegunBlocks) {
    this.#expressLine = expressLine
    this.#begun = begun
    this.#line = line
    this.events = events
  }

  manifest(
    root: string,
    onNode: (bytes: Uint8Array) => void,
    { signal, slots }: RequestOptions & { slots?: readonly number[] | undefined }
  ): Promise<ManifestResponse> {
    return this.#ask(0, { signal, isPrompt: true }, (channel, own) =>
      channel.manifest(root, onNode, { ...own, slots })
    )
  }

  have(root: string, first: number, options: RequestOptions): Promise<HaveResponse> {
    return this.#ask(0, { signal: options.signal, isPrompt: true }, (channel, own) =>
      channel.have(root, first, own)
    )
  }

  block(root: string, block: number, options: BlockOptions): Promise<BlockResponse> {
    const key = `${this.#line.peer} ${root} ${block}`
    const onCut = (begun: Uint8Array): void => setMostRecent(this.#begun, key, begun, MAX_BEGUN_BLOCKS)
    return this.#ask(costOf(options.length), options, async (channel, own) => {
      const answer = await channel.block(root, block, {
        ...options,
        ...own,
        begun: this.#begun.get(key),
        onCut
      })
      if (answer.kind === 'block') this.#begun.delete(key)
      return answer
    })
  }

  leaves(roots: readonly string[], expected: number, options: PieceOptions): Promise<BlockResponse[]> {
    return this.#ask(expected, options, (channel, own) =>
      channel.leaves(roots, expected, { ...options, ...own })
    )
  }

  watch(root: string, options: WatchOptions): Promise<WatchResponse> {
    return this.#line.watch(root, options)
  }

  reject(blocks: readonly RejectedBlock[]): Promise<void> {
    return this.#line.reject(blocks)
  }

  bytesRead(): number {
    return this.#line.bytesRead + (this.#express?.bytesRead ?? 0)
  }

  sources(root: string, options: RequestOptions): Promise<KnownSource[]> {
    return this.#ask(0, options, (channel, own) => channel.sources(root, own))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const ask of this.#asks) ask.abort(CLOSED)
    this.#line.leave(this)
    this.#express?.leave(this)
  }

  /** Answers keep the order of their stream. Prompt blocks avoid only bulk blocks, so that they stay in order; listings avoid both. */
  #promptLine(bytes: number): PeerLine {
    const { bulk, prompt } = this.#line.load
    if (bulk === 0 && (bytes > 0 || prompt === 0)) return this.#line
    this.#express ??= this.#expressLine()
    this.#express.join(this)
    return bytes > 0 || this.#express.load.prompt < bulk + prompt ? this.#express : this.#line
  }

  async #ask<T>(
    bytes: number,
    { signal: given, isPrompt }: Pick<PieceOptions, 'signal' | 'isPrompt'>,
    ask: (channel: FileChannel, options: ChannelOptions) => Promise<T>
  ): Promise<T> {
    given.throwIfAborted()
    if (this.#isClosed) throw CLOSED
    // By hand: what AbortSignal.any makes stays until V8 looks through everything, two KiB for each block.
    const own = new AbortController()
    const onAbort = (): void => own.abort(given.reason)
    given.addEventListener('abort', onAbort)
    this.#asks.add(own)
    const [line, kind] = isPrompt
      ? [this.#promptLine(bytes), 'prompt' as const]
      : [this.#line, 'bulk' as const]
    line.load[kind] += bytes
    try {
      const { signal } = own
      const { onRestricted } = this.events
      return await line.use(bytes, signal, channel => ask(channel, { signal, onRestricted }))
    } finally {
      line.load[kind] -= bytes
      given.removeEventListener('abort', onAbort)
      this.#asks.delete(own)
    }
  }
}
