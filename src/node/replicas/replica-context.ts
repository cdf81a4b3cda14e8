/**
 * What the parts of the replica service have in common.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { ReplicaOptions } from '../../replicas/index.ts'
import type { ReplicaOrder, Revocation } from '../../wire/replica-order.ts'
import type { ErrorReporter, Proofs, ReplicaLinks } from './ports.ts'
import type { ReplicaClient } from './replica-client.ts'
import type { ReplicatedFiles } from './replicated-files.ts'
import type { Signer } from './signer.ts'

export interface ReplicaContext extends ErrorReporter {
  self: PeerKey
  files: ReplicatedFiles
  links: ReplicaLinks
  client: ReplicaClient
  proofs: Proofs
  signers: { order: Signer<ReplicaOrder>; revocation: Signer<Revocation> }
  options: ReplicaOptions
  /** The peer is blocked or removed from the group: its copies do not count, and what it has signed is ignored. */
  isExcluded(peer: PeerKey): boolean
  clock: Clock
  /** Time in which this machine was awake, ms. */
  uptime(): number
  /** Aborts when the node stops. */
  signal: AbortSignal
}
