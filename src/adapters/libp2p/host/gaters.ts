import type { ConnectionGater } from '@libp2p/interface'

type Denial = (...args: unknown[]) => boolean | Promise<boolean>

/**
 * Combines gaters into one that denies a connection if any of them does. Supports only the `deny…` methods.
 */
export function composeGaters(...gaters: ConnectionGater[]): ConnectionGater {
  const composed: Record<string, Denial> = {}
  for (const [name, denies] of gaters.flatMap(gater => Object.entries(gater as Record<string, Denial>))) {
    const earlier = composed[name]
    composed[name] =
      earlier === undefined ? denies : async (...args) => (await earlier(...args)) || denies(...args)
  }
  return composed
}
