/**
 * The options that a test network derives for its nodes.
 */
import { createHash, randomBytes } from 'node:crypto'
import type { Random } from '../base/ports.ts'
import { seededRandom } from '../base/random.ts'
import { TARGET_NEIGHBOURS } from '../node/network/discovery/overlay-plan.ts'
import { MAX_NEIGHBOURS } from '../node/network/peers/link-rules.ts'
import type { StartOptions } from './memory-node.ts'
import type { Seed } from './seeds.ts'
import type { Edge } from './topology.ts'

export type TestNodeOptions = StartOptions['node']

export function isInMemory(address: string): boolean {
  return address.startsWith('/memory/')
}

export function listensInMemory({ listen = [] }: TestNodeOptions): boolean {
  return [listen].flat().every(isInMemory)
}

/** Returns the name of an option that makes a node use sockets, if there is one. */
export function socketOptionOf(node: TestNodeOptions): string | undefined {
  if (!listensInMemory(node)) return 'listen'
  if (![node.bootstrap ?? []].flat().every(isInMemory)) return 'bootstrap'
  if (node.rendezvous?.length) return 'rendezvous'
  return node.lan === false || node.lan === 'off' ? undefined : 'lan'
}

/**
 * Raises a node's neighbour limit if its links need that. By default, a node opens fewer links than it
 * accepts.
 */
export function neighbourLimitFor(index: number, edges: readonly Edge[]): TestNodeOptions {
  const links = edges.filter(edge => edge.includes(index))
  const limit = links.some(([, dialler]) => dialler === index) ? TARGET_NEIGHBOURS : MAX_NEIGHBOURS
  return links.length > limit ? { maxNeighbours: links.length + MAX_NEIGHBOURS } : {}
}

/**
 * Derives the identity and the random choices of one run of a node. Other keys, codes and ids stay
 * unpredictable.
 */
export function seededRun(
  seed: Seed,
  index: number,
  run: number
): { identitySeed: Uint8Array; random: Random } {
  const identitySeed = createHash('sha256').update(`p2pnode testnet ${seed} ${index} ${run}`).digest()
  const { next } = seededRandom(identitySeed.readUInt32BE())
  return { identitySeed, random: { next, bytes: length => new Uint8Array(randomBytes(length)) } }
}

/**
 * Returns the `listen` option that gives a node its earlier address again. If several addresses are
 * configured, they are returned unchanged.
 */
export function sameListen(address: string, configured: string | readonly string[] | undefined): string[] {
  if (configured === undefined) return [address.replace(/\/p2p\/\w+$/, '')]
  const listen = [configured].flat()
  const port = /\/tcp\/(\d+)/.exec(address)?.[1]
  if (listen.length > 1 || port === undefined) return listen
  return listen.map(each => each.replace(/(?<=\/tcp\/|:)0$/, port))
}
