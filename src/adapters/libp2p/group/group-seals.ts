/**
 * Signs and verifies group statements as envelopes, with a separate domain for each kind.
 */
import { randomBytes } from 'node:crypto'
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import type { GroupSeals, StatementKind } from '../../../node/group/group-ports.ts'
import { MAX_REMOVAL_LIST_BYTES } from '../../../wire/group-message.ts'
import { EnvelopeSeal, openEnvelope, type Purpose } from '../announce/envelope.ts'

const SEED_BYTES = 32

export function purposeOf(kind: StatementKind): Purpose {
  const payloadType = new TextEncoder().encode(`/p2pnode/${kind}/1`)
  return { domain: `p2pnode-group-${kind}`, payloadType, maxBytes: MAX_REMOVAL_LIST_BYTES }
}

export const GROUP_SEALS: GroupSeals = {
  newSecret: () => new Uint8Array(randomBytes(SEED_BYTES)),
  idOf: async secret => peerIdFromPrivateKey(await generateKeyPairFromSeed('Ed25519', secret)).toString(),
  seal: async (kind, secret, payload) =>
    await new EnvelopeSeal(await generateKeyPairFromSeed('Ed25519', secret), purposeOf(kind)).seal(payload),
  open: (kind, envelope) => openEnvelope(envelope, purposeOf(kind))
}
