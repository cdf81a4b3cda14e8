/**
 * Signs and verifies catalog heads and other records as libp2p signed envelopes (RFC 0002), with
 * project-specific domains.
 */
import { hash } from 'node:crypto'
import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import { RecordEnvelope } from '@libp2p/peer-record'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { HeadSigner } from '../../../catalog/index.ts'
import { MAX_ENVELOPE_BYTES, MAX_VERSION_ENVELOPE_BYTES } from '../../../wire/limits.ts'

export const HEAD_DOMAIN = 'p2pnode-head'
export const HEAD_PAYLOAD_TYPE: Uint8Array = new TextEncoder().encode('/p2pnode/head/1')

/**
 * The domain and payload type of an envelope. Both are signed, so one kind of record cannot be passed off as
 * another.
 */
export interface EnvelopeKind {
  domain: string
  payloadType: Uint8Array
  /** The maximum size of the envelope. Default: MAX_ENVELOPE_BYTES. */
  maxBytes?: number
}

const HEAD: EnvelopeKind = { domain: HEAD_DOMAIN, payloadType: HEAD_PAYLOAD_TYPE }
export const REPLICA_ORDER_ENVELOPE: EnvelopeKind = {
  domain: 'p2pnode-replica',
  payloadType: new TextEncoder().encode('/p2pnode/replica-order/1')
}
export const REPLICA_REVOCATION_ENVELOPE: EnvelopeKind = {
  domain: 'p2pnode-replica-revocation',
  payloadType: new TextEncoder().encode('/p2pnode/replica-revocation/1')
}
export const FOLDER_VERSION_ENVELOPE: EnvelopeKind = {
  domain: 'p2pnode-folder-version',
  payloadType: new TextEncoder().encode('/p2pnode/folder-version/1'),
  maxBytes: MAX_VERSION_ENVELOPE_BYTES
}

/** Covers two catalog heads from each node of a large test network. */
const MAX_SHARED_HEADS = 2_048

/** The results of `SharedHeadSigner.open`, by the hash of the envelope. */
const sharedHeads = new Map<string, ReturnType<HeadSigner['open']>>()

export class EnvelopeSigner implements HeadSigner {
  readonly #privateKey: PrivateKey
  readonly #purpose: EnvelopeKind

  constructor(privateKey: PrivateKey, purpose = HEAD) {
    this.#privateKey = privateKey
    this.#purpose = purpose
  }

  async sign(payload: Uint8Array): Promise<Uint8Array> {
    const record = {
      domain: this.#purpose.domain,
      codec: this.#purpose.payloadType,
      marshal: () => payload,
      equals: () => false
    }
    return (await RecordEnvelope.seal(record, this.#privateKey)).marshal()
  }

  open(envelope: Uint8Array): Promise<{ signer: PeerKey; payload: Uint8Array } | undefined> {
    return openEnvelope(envelope, this.#purpose)
  }
}

/**
 * Verifies each catalog head once for all test nodes of the process. The result depends only on the envelope.
 */
export class SharedHeadSigner extends EnvelopeSigner {
  override open(envelope: Uint8Array): ReturnType<HeadSigner['open']> {
    const id = hash('sha256', envelope)
    // The payload is a view of the envelope, so without a copy the cache would retain the whole network
    // buffer.
    const opened = sharedHeads.get(id) ?? openEnvelope(new Uint8Array(envelope), HEAD)
    setMostRecent(sharedHeads, id, opened, MAX_SHARED_HEADS)
    return opened
  }
}

export async function openEnvelope(
  envelope: Uint8Array,
  purpose: EnvelopeKind
): Promise<{ signer: PeerKey; payload: Uint8Array } | undefined> {
  if (envelope.length > (purpose.maxBytes ?? MAX_ENVELOPE_BYTES)) return undefined
  try {
    const opened = await RecordEnvelope.openAndCertify(envelope, purpose.domain)
    const { publicKey, payloadType, payload } = opened
    if (Buffer.compare(payloadType, purpose.payloadType) !== 0) return undefined
    // Requires the canonical encoding. Otherwise any peer could create variants of another node's catalog
    // head.
    if (Buffer.compare(new RecordEnvelope(opened).marshal(), envelope) !== 0) return undefined
    return { signer: peerIdFromPublicKey(publicKey).toString(), payload }
  } catch {
    // libp2p throws many kinds of error for a malformed envelope, and all mean that it is invalid.
    return undefined
  }
}
