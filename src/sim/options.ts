/**
 * What can be said of a virtual network. Light, so that the help of the command can name it.
 */

export const TOPOLOGIES = ['random', 'power-law', 'ring', 'line'] as const
export type TopologyName = (typeof TOPOLOGIES)[number]

export interface WorldOptions {
  nodes: number
  seed: number
  topology: TopologyName
  /** Copies that a node shares, on average. `heavy`: heavy-tailed libraries of up to a million files. */
  filesPerNode: number | 'heavy'
  /** Mean time that a node stays, ms; Infinity: all stay. */
  sessionMs: number
  /** Part of the nodes that take everything and answer nothing. */
  droppers: number
  /** Part of the nodes that answer every query with inventions. */
  spammers: number
  /** The spammers are one gang: all invent the same, and name one another as providers. */
  gang: boolean
  /** Share of the nodes that are behind NAT, below 1; it replaces `topology`. Undefined: NAT is not modelled. */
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
