/**
 * Proofs of possession: a random walk from a cid through folder and inner nodes to blocks, each verified
 * against the hash link that led to it. It uses only the file protocol and needs no local copy.
 */
import type { Clock, PeerKey, Random } from '../../../base/ports.ts'
import { sample } from '../../../base/random.ts'
import {
  blockLength,
  ContentError,
  cidText,
  DirectoryVerifier,
  isDirectoryNode,
  type Manifest,
  ManifestVerifier,
  parseCid,
  sha256
} from '../../../content/index.ts'
import type { AuditSample, BlockRef } from '../../../replicas/index.ts'
import type { BlockSource } from '../../../swarm/index.ts'
import { MAX_PATH_DEPTH } from '../../../wire/limits.ts'
import type { BlockClient, BlockSession, RefusedResponse } from '../../files/download/download-ports.ts'
import { localSession } from '../../files/download/sources/local-session.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { ErrorReporter, PossessionProof, PossessionProofs } from './ports.ts'

/**
 * Long enough to receive a block at 2 KiB/s. A request fails much sooner if the peer sends nothing at all.
 */
const REQUEST_TIMEOUT_MS = 10 * 60_000
const NOT_FOUND: RefusedResponse = { kind: 'refused', reason: 'not-found' }

type Session = Pick<BlockSession, 'manifest' | 'block' | 'close'>

export interface BlockProofsPorts extends Pick<ErrorReporter, 'onDebug'> {
  clock: Clock
  client: BlockClient
  own: BlockSource
  self: PeerKey
  random: Random
}

export class BlockProofs implements PossessionProofs {
  readonly #ports: BlockProofsPorts

  constructor(ports: BlockProofsPorts) {
    this.#ports = ports
  }

  async request(
    peer: PeerKey,
    cid: string,
    { sample, first, signal }: Parameters<PossessionProofs['request']>[2]
  ): Promise<PossessionProof> {
    const { client, self, clock, random, onDebug } = this.#ports
    let session: Session | undefined
    let walk: ProofWalk | undefined
    try {
      session = peer === self ? this.#ownSession() : await client.open(peer, { signal })
      walk = new ProofWalk(session, sample, clock, random, signal)
      if (first !== undefined) await walk.visit(first.cid, { block: first.block })
      await walk.visit(cid)
      return { verdict: 'passed' }
    } catch (error) {
      signal.throwIfAborted()
      onDebug(error, `proof of ${cid} by ${peer}`)
      return error instanceof ContentError && walk?.at !== undefined
        ? { verdict: 'failed', at: walk.at }
        : { verdict: 'unsure' }
    } finally {
      await session?.close()
    }
  }

  /** Returns a file protocol session that reads the content that this node serves publicly. */
  #ownSession(): Session {
    const { own, self } = this.#ports
    const open = async (cid: string): Promise<Session | undefined> => {
      const file = await own.find(cid, self)
      return file === undefined || file.restricted === true ? undefined : localSession(file)
    }
    return {
      manifest: async (cid, ...rest) => (await open(cid))?.manifest(cid, ...rest) ?? NOT_FOUND,
      block: async (cid, ...rest) => (await open(cid))?.block(cid, ...rest) ?? NOT_FOUND,
      close: async () => undefined
    }
  }
}

/**
 * Walks the DAG depth first, in random order, until enough blocks have been sampled. Throws ContentError for
 * missing or corrupt content.
 */
class ProofWalk {
  /** The most recently requested block. */
  at: BlockRef | undefined
  readonly #session: Session
  readonly #remaining: AuditSample
  readonly #clock: Clock
  readonly #random: Random
  readonly #signal: AbortSignal

  constructor(session: Session, wanted: AuditSample, clock: Clock, random: Random, signal: AbortSignal) {
    this.#session = session
    this.#remaining = { ...wanted }
    this.#clock = clock
    this.#random = random
    this.#signal = signal
  }

  get #isComplete(): boolean {
    return this.#remaining.bytes <= 0 || this.#remaining.requests <= 0
  }

  /** @param options.block - if `cid` is a file, the only block to verify */
  async visit(cid: string, { depth = 0, block }: { depth?: number; block?: number } = {}): Promise<void> {
    if (depth > MAX_PATH_DEPTH) throw missingError(cid)
    const { codec, digest } = parseCid(cid)
    if (codec === 'raw') return await this.#verifyBlock({ cid, block: 0 }, digest)
    const nodes = await this.#readNodes(cid)
    if (nodes instanceof ManifestVerifier) return await this.#visitFile(nodes.manifest(), block)
    for (const link of sample(nodes.entries, this.#remaining.requests, this.#random)) {
      if (this.#isComplete) return
      await this.visit(cidText(link.codec, link.digest), { depth: depth + 1 })
    }
  }

  async #visitFile(manifest: Manifest, only: number | undefined): Promise<void> {
    const { root: cid, size, blocks } = manifest
    const start = only ?? Math.floor(this.#random.next() * blocks)
    for (let i = 0; i < blocks; i++) {
      const block = (start + i) % blocks
      await this.#verifyBlock({ cid, block }, manifest.digest(block), blockLength(size, block))
      if (only !== undefined || this.#isComplete) return
    }
  }

  async #readNodes(cid: string): Promise<DirectoryVerifier | ManifestVerifier> {
    let verifier = undefined as DirectoryVerifier | ManifestVerifier | undefined
    const onNode = (node: Uint8Array): void => {
      verifier ??= isDirectoryNode(node) ? new DirectoryVerifier(cid) : new ManifestVerifier(cid)
      verifier.add(Uint8Array.from(node))
    }
    await this.#request({ cid, block: 0 }, signal => this.#session.manifest(cid, onNode, { signal }))
    if (verifier?.done !== true) throw missingError(cid)
    return verifier
  }

  async #verifyBlock(at: BlockRef, digest: Uint8Array, length?: number): Promise<void> {
    const { cid, block } = at
    const { bytes } = await this.#request(at, signal => this.#session.block(cid, block, { signal, length }))
    if (Buffer.compare(sha256(bytes), digest) !== 0)
      throw new ContentError({ code: 'bad-block', root: cid, block })
    this.#remaining.bytes -= bytes.length
  }

  async #request<Reply extends { kind: 'end' | 'block' }>(
    at: BlockRef,
    send: (signal: AbortSignal) => Promise<Reply | RefusedResponse>
  ): Promise<Reply> {
    this.#signal.throwIfAborted()
    this.at = at
    this.#remaining.requests--
    using limit = timeLimit(this.#clock, REQUEST_TIMEOUT_MS, this.#signal)
    const response = await send(limit.signal)
    if (response.kind !== 'refused') return response
    throw response.reason === 'busy' ? new Error('the peer is busy') : missingError(at.cid)
  }
}

function missingError(cid: string): ContentError {
  return new ContentError({ code: 'vanished', name: cid })
}
