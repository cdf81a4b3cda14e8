import type { ConnectionGater } from '@libp2p/interface'

type Denial = (...facts: unknown[]) => boolean | Promise<boolean>

/** Denies whatever any of the gaters denies. For `deny…` methods only. */
export function composeGaters(...gaters: ConnectionGater[]): ConnectionGater {
  const composed: Record<string, Denial> = {}
  for (const [name, denies] of gaters.flatMap(gater => Object.entries(gater as Record<string, Denial>))) {
    const earlier = composed[name]
    composed[name] =
      earlier === undefined ? denies : async (...facts) => (await earlier(...facts)) || denies(...facts)
  }
  return composed
}
