/**
 * Fetches the blocks of one file: gets its manifest from the first source that has it, and then requests
 * blocks from all sources.
 */

import { blockLength, type ManifestVerifier } from '../../../../content/index.ts'
import type { Swarm } from '../../../../swarm/index.ts'
import { BLOCK_BYTES } from '../../../../wire/limits.ts'
import type { BlockResponse, BlockSession, SourcePorts } from '../download-ports.ts'
import type { PooledSource, SourcePool } from './source-pool.ts'
import { confirmSingleBlock, requestHave, requestManifest } from './source-requests.ts'
import { type FetchedPiece, SwarmRunner } from './swarm-runner.ts'

export interface FetcherPorts extends Omit<SourcePorts, 'files' | 'store'> {
  isInFolder: boolean
  /**
   * Reports the file size from the root node, so that the other nodes, which may be many, are not fetched for
   * a file that does not fit on the disk.
   */
  onSize(size: number): void
  /** Called when all inner nodes have been received and verified. Resolves once `begin` has been called. */
  onManifest(verifier: ManifestVerifier): Promise<void>
  /** Reports a fatal error that no other source can fix. */
  onFault(error: unknown): void
}

/** The blocks to fetch, once the manifest is known. */
export interface FilePlan {
  swarm: Swarm
  blocks: number
  /** The file size in bytes; null for a single-block file whose size is not known yet. */
  size: number | null
  /**
   * Verifies and writes a received block. Resolves to false if the block is invalid, and rejects if it cannot
   * be written.
   */
  save(block: number, response: Extract<BlockResponse, { kind: 'block' }>): Promise<boolean>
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
    this.#pool.attach({
      onFault: this.#ports.onFault,
      local: () => this.#ports.findLocal(this.#cid),
      swarm: () => this.#runner?.plan.swarm,
      blockCount: () => this.#runner?.plan.pieces,
      downloadFrom: async (source, session) => {
        if (this.#runner === undefined) await this.#getManifest(source, session)
        // Without a confirmation, each retry of a refusing source would count as progress and restart the
        // timeout.
        if (this.#runner?.plan.pieces === 1 && this.#pool.hasRefused(source.peer))
          await confirmSingleBlock(session, this.#cid, source.ended.signal)
        await this.#runner?.downloadFrom(source, session)
      },
      onLeft: peer => this.#runner?.onLeft(peer)
    })
  }

  get bytesPending(): number {
    return this.#runner?.bytesPending ?? 0
  }

  /** The download rate, in bytes/s. */
  get rate(): number {
    return this.#runner?.rate ?? 0
  }

  get isWaitingForSlot(): boolean {
    return this.#runner?.isWaitingForSlot === true
  }

  /** Starts requesting blocks. */
  begin({ swarm, blocks, size, save }: FilePlan): void {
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
        requestHave: (session, signal) => requestHave(session, cid, { blocks, size }, signal),
        async fetch(session, block, options) {
          const response = await session.block(cid, block, { ...options, length: lengthOf(block) })
          if (response.kind === 'refused') return response

          const write: FetchedPiece['save'] = async () =>
            (await save(block, response)) ? 'whole' : { wrong: [{ root: cid, block }] }
          return { kind: 'piece', bytes: response.bytes.length, save: write }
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
      this.#pool.onResponded(source)
      if (isFirst && size !== null) this.#ports.onSize(size)
      isFirst = false
    }

    await this.#ports.onManifest(await requestManifest(session, this.#cid, onNode, source.ended.signal))
  }
}
