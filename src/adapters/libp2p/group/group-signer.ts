/**
 * Signs and verifies group statements as envelopes, with a separate domain for each kind.
 */
import { randomBytes } from 'node:crypto'
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import type { GroupSigner, StatementKind } from '../../../node/network/group/group-ports.ts'
import { MAX_REMOVAL_LIST_BYTES } from '../../../wire/group-message.ts'
import { type EnvelopeKind, EnvelopeSigner, openEnvelope } from '../announce/envelope.ts'

const SEED_BYTES = 32

export function envelopeKindOf(kind: StatementKind): EnvelopeKind {
  const payloadType = new TextEncoder().encode(`/p2pnode/${kind}/1`)
  return { domain: `p2pnode-group-${kind}`, payloadType, maxBytes: MAX_REMOVAL_LIST_BYTES }
}

export const GROUP_SIGNER: GroupSigner = {
  newSecret: () => new Uint8Array(randomBytes(SEED_BYTES)),
  publicIdOf: async secret =>
    peerIdFromPrivateKey(await generateKeyPairFromSeed('Ed25519', secret)).toString(),
  sign: async (kind, secret, payload) =>
    await new EnvelopeSigner(await generateKeyPairFromSeed('Ed25519', secret), envelopeKindOf(kind)).sign(
      payload
    ),
  open: (kind, envelope) => openEnvelope(envelope, envelopeKindOf(kind))
}
