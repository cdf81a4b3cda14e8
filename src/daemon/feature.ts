/**
 * What each `createX` contributes to a node, and the order in which it starts.
 */
import type { NodeParts, Reporter } from '../node/node-parts.ts'

export interface Service {
  /** `signal` aborts when the node stops. */
  start?(signal: AbortSignal): Promise<void> | void
  stop?(): Promise<void> | void
}

/**
 * - `protocols`: registered before the host starts, so that peers learn of all of them at the first contact
 * - `host`: begins to listen
 * - `work`: loads state and resumes
 * - `peers`: dials, once the node is able to answer
 */
const PHASES = ['protocols', 'host', 'work', 'peers'] as const

export interface Feature<Parts extends keyof NodeParts = never> extends Reporter {
  api: Pick<NodeParts, Parts>
  /** Undefined entries are disabled by an option. */
  services: Partial<Record<(typeof PHASES)[number], Array<Service | undefined>>>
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
