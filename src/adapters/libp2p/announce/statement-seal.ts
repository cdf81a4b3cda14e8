/**
 * Signatures with the node's Ed25519 key. Those of statements are checked beside the event loop: 256 of them take 50 ms.
 */
import { createPublicKey, type KeyObject, verify } from 'node:crypto'
import { promisify } from 'node:util'
import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { PeerKey } from '../../../base/ports.ts'
import type { ReceiptSeal } from '../../../node/search/ports.ts'
import type { StatementSeal } from '../../../node/values/ports.ts'

const verifyAside = promisify(verify)

export class Ed25519Seal implements StatementSeal {
  readonly #privateKey: PrivateKey

  constructor(privateKey: PrivateKey) {
    this.#privateKey = privateKey
  }

  sign(bytes: Uint8Array): Uint8Array {
    const signature = this.#privateKey.sign(bytes)
    if (signature instanceof Uint8Array) return signature
    throw new Error(`a key of type ${this.#privateKey.type} cannot sign statements`)
  }

  async verify(peer: PeerKey, bytes: Uint8Array, signature: Uint8Array): Promise<boolean> {
    try {
      const key = publicKeyOf(peer)
      return key !== undefined && (await verifyAside(null, bytes, key, signature))
    } catch {
      // What is no key, or no signature, throws errors of many kinds; they all mean the same here.
      return false
    }
  }
}

/** Signs and checks receipts, at once: each belongs to a frame that is handled in order. */
export function receiptSeal(privateKey: PrivateKey): ReceiptSeal {
  const seal = new Ed25519Seal(privateKey)
  return {
    sign: bytes => (privateKey.type === 'Ed25519' ? seal.sign(bytes) : undefined),
    verify: (peer, bytes, signature) => {
      const key = publicKeyOf(peer)
      return key !== undefined && verify(null, bytes, key, signature)
    }
  }
}

/** The key inside a PeerId; undefined for a PeerId that holds none, or one of another kind. */
function publicKeyOf(peer: PeerKey): KeyObject | undefined {
  const id = peerIdFromString(peer)
  if (id.type !== 'Ed25519') return undefined
  const x = Buffer.from(id.publicKey.raw).toString('base64url')
  return createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' })
}
