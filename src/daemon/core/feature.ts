/**
 * What each `createX` contributes to a node, and the order in which it starts.
 */

import type { PeerKey } from '../../base/ports.ts'
import type { Block, NodeApi, NodeEvent } from '../../node/api/api.ts'
import { buildApi, type MethodName, methodOf } from '../../node/api/methods.ts'
import type { MembershipChange } from '../../node/group/membership.ts'
import type { Reporter } from '../../node/node-summary.ts'
import type { Entry } from '../../wire/entry.ts'

export interface Service {
  /** `signal` aborts when the node stops. */
  start?(signal: AbortSignal): Promise<void> | void
  stop?(): Promise<void> | void
}

/**
 * - `load`: reads stored lists
 * - `protocols`: registered before the host starts, so that peers learn of all of them at the first contact
 * - `host`: begins to listen
 * - `work`: loads state and resumes
 * - `peers`: dials, once the node is able to answer
 */
const PHASES = ['load', 'protocols', 'host', 'work', 'peers'] as const

/** How a feature learns of changes in the core, which does not know the features. */
interface Reactions {
  event(event: NodeEvent): void
  /** Blocks, trust or members have changed. @param block - the one that was added, removed or extended */
  access(block?: Block): void
  group(change: MembershipChange): void
  /** This node's public entries have changed. */
  ownEntries(): void
  /** Entries of others were learned. */
  entries(provider: PeerKey, entries: readonly Entry[]): void
  /** The kept list of a member has changed. */
  keptList(provider: PeerKey): void
  /** Unsigned entries of a provider that is not cached. */
  hints(provider: PeerKey, entries: readonly Entry[]): void
  /** A peer has restricted shares for this node. */
  notice(peer: PeerKey): void
}

/** Calls `react` for each feature, in the order in which they start. */
export type Notify = (react: (on: Partial<Reactions>) => void) => void

export interface Feature extends Reporter {
  /** Its part of the node's methods. */
  api: Partial<NodeApi>
  on?: Partial<Reactions>
  /** Undefined entries are disabled by an option. */
  services: Partial<Record<(typeof PHASES)[number], Array<Service | undefined>>>
}

/** A feature that only loads its lists, and has only some of its methods. */
export function loadOnly({ api, services: { load }, ...rest }: Feature, ...methods: MethodName[]): Feature {
  return {
    api: buildApi(({ name }) => (methods.includes(name as MethodName) ? methodOf(api, name) : undefined)),
    services: { load },
    ...rest
  }
}

/** Starts phase by phase, each in the order of `features`. Disposing of `started` stops them in reverse. */
export async function startFeatures(
  features: readonly Feature[],
  started: AsyncDisposableStack,
  signal: AbortSignal
): Promise<void> {
  for (const phase of PHASES)
    for (const service of features.flatMap(({ services }) => services[phase] ?? [])) {
      await service?.start?.(signal)
      started.defer(async () => await service?.stop?.())
    }
}
