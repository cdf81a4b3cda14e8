/**
 * Tickets for hosts that are not p2pnode, and the protocols that such hosts try to open.
 */
import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import type { EncrypterFactory } from '../../src/adapters/libp2p/group/admission.ts'
import { GROUP_SIGNER } from '../../src/adapters/libp2p/group/group-signer.ts'
import type { GroupState } from '../../src/node/network/group/group-ports.ts'
import { Membership } from '../../src/node/network/group/membership.ts'
import { GroupStatements } from '../../src/node/network/group/statements.ts'

export const GROUP_PROTOCOLS = [
  '/ipfs/id/1.0.0',
  '/ipfs/ping/1.0.0',
  '/p2pnode/search/1.0.0',
  '/p2pnode/file/1.0.0',
  '/p2pnode/group/1.0.0',
  // Every relayed connection and every offer of a direct path arrives through one of these.
  '/libp2p/circuit/relay/0.2.0/stop',
  '/p2pnode/punch/1.0.0',
  '/p2pnode/direct/1.0.0'
]
export const statements = new GroupStatements(GROUP_SIGNER)
// biome-ignore lint/suspicious/noExplicitAny: each encrypter takes its own components
export type Encrypter = EncrypterFactory<any>

export async function membershipOf(key: PrivateKey, invitation: string): Promise<Membership> {
  const { group: id, name, ...credentials } = await statements.readLink(invitation)
  const self = peerIdFromPrivateKey(key).toString()
  const ticket = await statements.issueTicket(id, credentials, self)
  const state: GroupState = { id, name, ticket, addresses: [], removals: [], devices: [] }
  return await Membership.open(state, { self, statements, save: async () => {}, onError: () => {} })
}
