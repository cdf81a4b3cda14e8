/**
 * Fetches the blocks of one file: gets its manifest from the first source that has it, and carries out what the swarm decides.
 */

import { setTimeout as wait } from 'node:timers/promises'
import type { PeerKey } from '../../../base/ports.ts'
import { blockLength, type ManifestVerifier } from '../../../content/index.ts'
import type { Swarm } from '../../../swarm/index.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { BlockAnswer, BlockSession, JobPorts } from '../download-ports.ts'
import type { FileTask } from '../download-record.ts'
import { askHave, askManifest, SourceRefused } from './source-answers.ts'
import { DROPPED, type PoolPorts, type Source, SourcePool } from './source-pool.ts'

/** How often a partial source is asked what it has got since, ms; for the first time sooner. */
const HAVE_EVERY_MS = 5_000
const FIRST_HAVE_MS = 1_000
/** How often a source is asked who else has the file, in turns of the above; a short download never asks. */
const SOURCES_EVERY_TURNS = 6
/** So many sources are enough: nobody is asked for more. */
const ENOUGH_SOURCES = 8

export interface FetcherPorts extends Omit<JobPorts, 'files' | 'store'>, Pick<PoolPorts, 'candidates'> {
  /** The first node says how large the file is: the others may be many, and need not come for a file without room. */
  onSize(size: number): void
  /** All inner nodes are there and verified. Resolves when `begin` was called with the same. */
  onManifest(verifier: ManifestVerifier): Promise<FetchPlan>
  /** The download cannot go on, whatever the sources do. */
  onFault(error: unknown): void
}

/** What is to be fetched, once the list of blocks is known. */
export interface FetchPlan {
  swarm: Swarm
  blocks: number
  /** Bytes of the file; null while unknown, for a file of one block. */
  size: number | null
  /** A block has come. False: its bytes are wrong. Rejects when it cannot be kept. */
  keep(block: number, answer: Extract<BlockAnswer, { kind: 'block' }>): Promise<boolean>
}

export class BlockFetcher {
  readonly pool: SourcePool
  readonly #cid: string
  readonly #ports: FetcherPorts
  /** Blocks that are being fetched. */
  readonly #fetches = new Map<string, AbortController>()
  #plan: FetchPlan | undefined

  constructor(task: FileTask, ports: FetcherPorts) {
    this.#cid = task.cid
    this.#ports = ports
    this.pool = new SourcePool(task, {
      ...ports,
      local: () => ports.own(task.cid),
      swarm: () => this.#plan?.swarm,
      use: (source, session) => this.#use(source, session),
      onLeft: peer => {
        this.#plan?.swarm.removeSource(peer)
        this.pump()
      }
    })
  }

  /** From now on blocks are asked for. */
  begin(plan: FetchPlan): void {
    this.#plan = plan
  }

  /** Does what the swarm wants done now. */
  pump(): void {
    const plan = this.#plan
    if (plan === undefined || this.pool.isClosed) return
    const { swarm, blocks } = plan
    for (const action of swarm.tick(this.#now(), this.#ports.limit?.mayAsk())) {
      const { peer } = action
      const source = this.pool.get(peer)
      if (action.kind === 'cancel') {
        for (const block of action.blocks) this.#fetches.get(`${block} ${peer}`)?.abort(DROPPED)
      } else if (source?.session === undefined) {
        swarm.removeSource(peer)
      } else if (action.kind === 'request') {
        for (const block of action.blocks) this.pool.track(this.#fetch(plan, source, source.session, block))
      } else {
        // Who was asked for the only block and did not have it gave nothing at all.
        const hasRefused = action.reason === 'not-found' && blocks === 1
        this.pool.end(peer, `left: ${action.reason}`, hasRefused)
      }
    }
  }

  #now(): number {
    return this.#ports.clock.now()
  }

  async #use(source: Source, session: BlockSession): Promise<void> {
    const { peer, ended } = source
    const { signal } = ended
    const plan = this.#plan ?? (await this.#getManifest(source, session))
    const askedAt = performance.now()
    const { swarm, blocks } = plan
    let have = await askHave(session, this.#cid, plan, signal)
    if (!swarm.addSource(peer, have, this.#now())) throw new SourceRefused({ reason: 'busy' })
    this.pool.onHeard(source)
    if (blocks > 1) swarm.onRoundTrip(peer, performance.now() - askedAt)
    this.pump()
    if (blocks === 1) return
    for (let turn = 1; ; turn++) {
      await wait(turn === 1 ? FIRST_HAVE_MS : HAVE_EVERY_MS, undefined, { signal })
      if (turn % SOURCES_EVERY_TURNS === 1) await this.#askForOthers(peer, session, signal)
      if (have === 'all') continue
      have = await askHave(session, this.#cid, plan, signal)
      swarm.onHave(peer, have)
      this.pump()
    }
  }

  async #getManifest(source: Source, session: BlockSession): Promise<FetchPlan> {
    let isFirst = true
    const onNode = ({ size }: ManifestVerifier): void => {
      this.pool.onHeard(source)
      if (isFirst && size !== null) this.#ports.onSize(size)
      isFirst = false
    }
    return await this.#ports.onManifest(await askManifest(session, this.#cid, onNode, source.ended.signal))
  }

  async #askForOthers(from: PeerKey, session: BlockSession, signal: AbortSignal): Promise<void> {
    const { introduce, secret, self } = this.#ports
    if (
      introduce === undefined ||
      secret.aborted ||
      !this.pool.isOpenToAll ||
      this.pool.size >= ENOUGH_SOURCES
    )
      return
    for (const { peer, addresses } of await session.sources(this.#cid, { signal })) {
      if (this.pool.get(peer) !== undefined || peer === self) continue
      // What a stranger says of a third may have no sense; then that one is not tried.
      const isKnown = await introduce(peer, addresses, from).then(
        () => true,
        () => false
      )
      if (isKnown) this.pool.join(peer)
    }
  }

  async #fetch(plan: FetchPlan, source: Source, session: BlockSession, block: number): Promise<void> {
    const { swarm, size } = plan
    const { peer } = source
    const length = size === null ? undefined : blockLength(size, block)
    // Only for this block: what ends with the source ends when its session is closed.
    const cancelled = new AbortController()
    const key = `${block} ${peer}`
    this.#fetches.set(key, cancelled)
    this.#ports.limit?.onAsked(length ?? BLOCK_BYTES)
    try {
      const answer = await session.block(this.#cid, block, {
        length,
        signal: cancelled.signal,
        onBytes: bytes => swarm.onBytes(peer, bytes, this.#now())
      })
      // A file of one block was charged as a full block.
      this.#ports.limit?.onAsked(
        (answer.kind === 'block' ? answer.bytes.length : 0) - (length ?? BLOCK_BYTES)
      )
      if (answer.kind === 'refused') {
        swarm.onRefused(peer, [block], answer.reason, answer.position, this.#now())
        this.#ports.onChange()
      } else {
        swarm.onReceived(peer, block, this.#now())
        this.pump()
        await this.#keep(plan, source, block, answer)
      }
    } catch (error) {
      if (!cancelled.signal.aborted) this.pool.leave(source, error)
    } finally {
      if (this.#fetches.get(key) === cancelled) this.#fetches.delete(key)
    }
    this.pump()
  }

  async #keep(
    { swarm, keep }: FetchPlan,
    source: Source,
    block: number,
    answer: Extract<BlockAnswer, { kind: 'block' }>
  ): Promise<void> {
    const { peer } = source
    const { length } = answer.bytes
    try {
      if (await keep(block, answer)) {
        const isNew = swarm.onBlock(peer, block, this.#now())
        this.pool.onGiven(source, isNew ? length : 0)
      } else {
        swarm.onBadBlock(peer, block, this.#now())
        this.pool.end(peer, 'banned: bad-block')
      }
    } catch (error) {
      swarm.onLost(peer, block, this.#now())
      this.#ports.onFault(error)
    }
  }
}
