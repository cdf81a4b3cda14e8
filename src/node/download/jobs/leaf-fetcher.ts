/**
 * Small files of a folder on a short way: one request to a peer that has the folder brings many whole files. Whatever does not come
 * this way is left to a download of its own, which knows what to do about it.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { buildManifest, type Manifest, sha256 } from '../../../content/index.ts'
import { RateMeter, SourceError } from '../../../swarm/index.ts'
import { BLOCK_BYTES, MAX_BLOCKS_PER_REQUEST } from '../../../wire/limits.ts'
import { NodeError } from '../../api/errors.ts'
import type { BlockAnswer, FileResult, JobPorts, SmallFile } from '../download-ports.ts'
import type { DownloadRecord } from '../download-record.ts'
import type { SourcePool } from '../sources/source-pool.ts'

const LIMIT_POLL_MS = 100

export interface LeafFile {
  cid: string
  /** Bytes, as the folder says. */
  size: number
  target: string
}

interface Leaf extends Pick<SmallFile, 'bytes' | 'traits'> {
  manifest: Manifest
}

type LeafPorts = Pick<JobPorts, 'files' | 'limit' | 'own' | 'clock'> & {
  /** Sources have delivered these cids. Awaited before the files are written. */
  onFetched(cids: string[]): Promise<void>
}

export class LeafFetcher {
  readonly #folder: Pick<DownloadRecord, 'id' | 'onExists'>
  readonly #pool: SourcePool
  readonly #ports: LeafPorts
  readonly #meter: RateMeter
  /** When it last waited for the rate limit; ms since the epoch. */
  throttledAt = 0

  constructor(folder: Pick<DownloadRecord, 'id' | 'onExists'>, pool: SourcePool, ports: LeafPorts) {
    this.#folder = folder
    this.#pool = pool
    this.#ports = ports
    this.#meter = new RateMeter(ports.clock.now())
  }

  /** Bytes/s. */
  get rate(): number {
    return this.#meter.rate(this.#ports.clock.now())
  }

  /**
   * Fetches files of a single block each, and puts them in their places.
   *
   * @param files - as many as go into one request
   * @returns where those are that came this way, or why they cannot be there
   * @throws the reason of `signal`
   */
  async fetch<F extends LeafFile>(
    files: readonly F[],
    signal: AbortSignal
  ): Promise<Array<[F, NodeError | FileResult]>> {
    const { id, onExists } = this.#folder
    const leaves = await this.#ask(files, signal)
    if (leaves.size > 0) await this.#ports.onFetched([...leaves.keys()])
    const came = files.flatMap(file => {
      const leaf = leaves.get(file.cid)
      return leaf === undefined ? [] : [{ file, leaf }]
    })
    const placed = await this.#ports.files.place(
      came.map(({ file: { target }, leaf: { bytes, traits } }) => ({ id, target, onExists, bytes, traits }))
    )
    return came.map(({ file, leaf: { manifest } }, i) => {
      const answer = placed[i] as (typeof placed)[number]
      return [
        file,
        answer instanceof NodeError
          ? answer
          : { path: answer.path, manifest, outcome: answer.placed ? 'written' : 'skipped' }
      ]
    })
  }

  async #withinLimit(bytes: number, signal: AbortSignal): Promise<void> {
    const { limit, clock } = this.#ports
    while (limit?.mayAsk() === 0) {
      this.throttledAt = clock.now()
      await wait(LIMIT_POLL_MS, undefined, { signal })
    }
    limit?.onAsked(bytes)
  }

  /** By cid. */
  async #ask(files: readonly LeafFile[], signal: AbortSignal): Promise<Map<string, Leaf>> {
    const leaves = new Map<string, Leaf>()
    // Local content is copied by a download of its own.
    const own = await Promise.all(files.map(({ cid }) => this.#ports.own(cid)))
    let left = files.filter((_, i) => own[i] === undefined)
    if (left.length === 0) return leaves
    await this.#withinLimit(
      left.reduce((sum, { size }) => sum + Math.min(size, BLOCK_BYTES), 0),
      signal
    )
    await this.#pool.askInTurn(async (session, onGiven) => {
      const roots = left.map(({ cid }) => cid)
      const answers = await session.leaves(roots, bytesOf(left), { signal })
      let isLiar = false
      for (const [i, answer] of answers.entries()) {
        if (answer.kind === 'refused') continue
        const leaf = leafOf(answer)
        if (leaf.manifest.root !== roots[i]) {
          isLiar = true
          continue
        }
        leaves.set(leaf.manifest.root, leaf)
        onGiven(leaf.bytes.length)
        this.#meter.add(leaf.bytes.length, this.#ports.clock.now())
      }
      left = left.filter(({ cid }) => !leaves.has(cid))
      if (isLiar) throw new SourceError({ code: 'protocol', reason: 'bad-block' })
      return left.length === 0
    }, signal)
    return leaves
  }
}

function leafOf({ bytes, traits }: Extract<BlockAnswer, { kind: 'block' }>): Leaf {
  return { bytes, traits, manifest: buildManifest(sha256(bytes), Math.min(bytes.length, BLOCK_BYTES)) }
}

/** As many as one request may name, and no more bytes than a block has, so that two requests find room on a stream. */
export function groupsOf<F extends LeafFile>(files: readonly F[]): F[][] {
  const groups: F[][] = []
  let group: F[] = []
  for (const file of files) {
    if (group.length === MAX_BLOCKS_PER_REQUEST || bytesOf([...group, file]) > BLOCK_BYTES) group = []
    if (group.length === 0) groups.push(group)
    group.push(file)
  }
  return groups
}

/** What files take of the room of a stream: each a whole block when nobody says how long it is. */
function bytesOf(files: ReadonlyArray<Pick<LeafFile, 'size'>>): number {
  return files.reduce((sum, { size }) => sum + Math.min(size || BLOCK_BYTES, BLOCK_BYTES), 0)
}
