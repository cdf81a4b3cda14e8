/**
 * Fetches the blocks of one file: gets its manifest from the first source that has it, and then runs its swarm.
 */

import { blockLength, type ManifestVerifier } from '../../../content/index.ts'
import type { Swarm } from '../../../swarm/index.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { BlockResponse, BlockSession, SourcePorts } from '../download-ports.ts'
import type { PooledSource, SourcePool } from './source-pool.ts'
import { requestHave, requestManifest } from './source-requests.ts'
import { type FetchedPiece, SwarmRunner } from './swarm-runner.ts'

export interface FetcherPorts extends Omit<SourcePorts, 'files' | 'store'> {
  isInFolder: boolean
  /** The first node says how large the file is: the others may be many, and need not come for a file without room. */
  onSize(size: number): void
  /** All inner nodes are there and verified. Resolves once `begin` was called. */
  onManifest(verifier: ManifestVerifier): Promise<void>
  /** The download cannot go on, whatever the sources do. */
  onFault(error: unknown): void
}

/** What is to be fetched, once the list of blocks is known. */
export interface FilePlan {
  swarm: Swarm
  blocks: number
  /** Bytes of the file; null while unknown, for a file of one block. */
  size: number | null
  /** A block has come. False: its bytes are wrong. Rejects when it cannot be kept. */
  keep(block: number, answer: Extract<BlockResponse, { kind: 'block' }>): Promise<boolean>
}

export class BlockFetcher {
  readonly #pool: SourcePool
  readonly #cid: string
  readonly #ports: FetcherPorts
  #runner: SwarmRunner | undefined

  constructor(cid: string, pool: SourcePool, ports: FetcherPorts) {
    this.#cid = cid
    this.#ports = ports
    this.#pool = pool
  }

  start(): void {
    this.#pool.workFor({
      onFault: this.#ports.onFault,
      local: () => this.#ports.own(this.#cid),
      swarm: () => this.#runner?.plan.swarm,
      blocks: () => this.#runner?.plan.pieces,
      use: async (source, session) => {
        if (this.#runner === undefined) await this.#getManifest(source, session)
        await this.#runner?.use(source, session)
      },
      onLeft: peer => this.#runner?.onLeft(peer)
    })
  }

  get bytesPending(): number {
    return this.#runner?.bytesPending ?? 0
  }

  /** Bytes/s. */
  get rate(): number {
    return this.#runner?.rate ?? 0
  }

  get isHeld(): boolean {
    return this.#runner?.isHeld === true
  }

  /** From now on blocks are requested. */
  begin({ swarm, blocks, size, keep }: FilePlan): void {
    const cid = this.#cid
    const lengthOf = (block: number): number | undefined =>
      size === null ? undefined : blockLength(size, block)
    this.#runner = new SwarmRunner(
      {
        cid,
        swarm,
        pieces: blocks,
        isInFolder: this.#ports.isInFolder,
        bytesOf: block => lengthOf(block) ?? BLOCK_BYTES,
        askHave: (session, signal) => requestHave(session, cid, { blocks, size }, signal),
        async fetch(session, block, options) {
          const answer = await session.block(cid, block, { ...options, length: lengthOf(block) })
          if (answer.kind === 'refused') return answer
          const write: FetchedPiece['keep'] = async () =>
            (await keep(block, answer)) ? 'whole' : { wrong: [{ root: cid, block }] }
          return { kind: 'piece', bytes: answer.bytes.length, keep: write }
        }
      },
      this.#pool,
      this.#ports
    )
  }

  pump(): void {
    this.#runner?.pump()
  }

  async #getManifest(source: PooledSource, session: BlockSession): Promise<void> {
    let isFirst = true
    const onNode = ({ size }: ManifestVerifier): void => {
      this.#pool.onHeard(source)
      if (isFirst && size !== null) this.#ports.onSize(size)
      isFirst = false
    }
    await this.#ports.onManifest(await requestManifest(session, this.#cid, onNode, source.ended.signal))
  }
}
