/**
 * The options of a virtual network. This module is lightweight, so that the CLI help can import it.
 */

export const TOPOLOGIES = ['random', 'power-law', 'ring', 'line'] as const
export type TopologyName = (typeof TOPOLOGIES)[number]

export interface WorldOptions {
  nodes: number
  seed: number
  topology: TopologyName
  /**
   * The average number of files that a node shares, or `heavy` for heavy-tailed libraries of up to a million
   * files.
   */
  filesPerNode: number | 'heavy'
  /** The mean session length of a node, in ms, or Infinity if no node leaves. */
  sessionMs: number
  /** The fraction of nodes that accept every message and never respond. */
  droppers: number
  /** The fraction of nodes that respond to every query with fake hits. */
  spammers: number
  /** Whether the spammers collude: all return the same fake hits, and name one another as providers. */
  gang: boolean
  /** The fraction of nodes behind NAT, below 1. It replaces `topology`. Undefined if NAT is not modelled. */
  nat?: number | undefined
}

export const WORLD_DEFAULTS: Readonly<WorldOptions & { filesPerNode: number }> = {
  nodes: 10_000,
  seed: 1,
  topology: 'random',
  filesPerNode: 30,
  sessionMs: Number.POSITIVE_INFINITY,
  droppers: 0,
  spammers: 0,
  gang: false
}
