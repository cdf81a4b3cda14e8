/**
 * Signs this node's catalog heads and verifies the signed envelopes of other nodes' heads. Verified envelopes
 * are cached, so a duplicate needs no signature check.
 */
import { hash } from 'node:crypto'
import type { PeerKey } from '../base/ports.ts'
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import { WireError } from '../wire/errors.ts'
import { decodeHead, encodeHead, type Head, type SignedHead } from '../wire/head.ts'
import { MAX_HEADS } from './known-heads.ts'
import type { HeadSigner } from './ports.ts'

/**
 * Verified catalog heads cached per provider. Neighbours repeat a provider's latest head and, for a few
 * seconds, the previous one.
 */
const LAST_HEADS = 2

export type HeadVerification =
  | { kind: 'open'; signed: SignedHead }
  | { kind: 'bad'; reason: 'bad-signature' | 'bad-head' | 'not-the-provider' }

export async function signHead(signer: HeadSigner, head: Head): Promise<SignedHead> {
  return { head, envelope: await signer.sign(encodeHead(head)) }
}

export class HeadVerifier {
  readonly #signer: HeadSigner
  /** Verified catalog heads, by the hash of their envelope. */
  readonly #verified = new Map<string, Head>()
  /**
   * The envelope hashes of each provider's latest catalog heads. The most recently updated provider is last.
   */
  readonly #hashesByProvider = new Map<PeerKey, readonly string[]>()

  constructor(signer: HeadSigner) {
    this.#signer = signer
  }

  /** Whether this envelope is cached, so that `verify` needs no signature check. */
  isCached(envelope: Uint8Array): boolean {
    return this.#verified.has(hash('sha256', envelope, 'hex'))
  }

  /**
   * Returns the catalog head in the envelope if its provider signed it. Does not validate `seq` or `ttlS`.
   */
  async verify(envelope: Uint8Array): Promise<HeadVerification> {
    const id = hash('sha256', envelope, 'hex')
    const known = this.#verified.get(id)
    if (known != null) return { kind: 'open', signed: { head: known, envelope } }

    const opened = await this.#signer.open(envelope)
    if (opened == null) return { kind: 'bad', reason: 'bad-signature' }
    const head = tryOrUndefined(WireError, () => decodeHead(opened.payload))
    if (head == null) return { kind: 'bad', reason: 'bad-head' }
    if (head.provider !== opened.signer) return { kind: 'bad', reason: 'not-the-provider' }

    this.#cacheVerifiedHead(id, head)
    return { kind: 'open', signed: { head, envelope } }
  }

  #cacheVerifiedHead(id: string, head: Head): void {
    // Two callers may have verified the same envelope concurrently.
    if (this.#verified.has(id)) return
    const ids = [id, ...(this.#hashesByProvider.get(head.provider) ?? [])]
    for (const old of ids.splice(LAST_HEADS)) this.#verified.delete(old)
    this.#verified.set(id, head)
    this.#hashesByProvider.delete(head.provider)
    this.#hashesByProvider.set(head.provider, ids)
    if (this.#hashesByProvider.size <= MAX_HEADS) return
    const [oldestProvider, oldestIds] = this.#hashesByProvider.entries().next().value as [
      PeerKey,
      readonly string[]
    ]
    this.#hashesByProvider.delete(oldestProvider)
    for (const old of oldestIds) this.#verified.delete(old)
  }
}
