/**
 * In-process nodes without listen addresses, which can connect only through a private DHT on loopback.
 */
import type { NodeOptions, RunningNode } from '../../src/daemon.ts'
import { type PrivateDht, startPrivateDht, whyNoDht } from '../../src/testnet/index.ts'
import type { LocalNodes } from './local-nodes.ts'

const skipReason = whyNoDht()

export const ifDht = skipReason === undefined ? '' : ` (skipped: ${skipReason})`

export interface InternetNodes {
  /** The address of the DHT. */
  address: string
  start(net: LocalNodes, name: string, more?: Partial<NodeOptions>): Promise<RunningNode>
}

/** Starts one private DHT for all tests of the enclosing `describe`. */
export function useDht(): InternetNodes {
  let dht: PrivateDht | undefined
  const nodes: InternetNodes = {
    address: '',
    start: (net, name, more) =>
      net.start(name, [], { listen: [], dial: true, rendezvous: [nodes.address], ...more })
  }
  before(async function () {
    if (skipReason !== undefined) this.skip()
    dht = await startPrivateDht()
    nodes.address = dht.address
  })
  after(async () => await dht?.[Symbol.asyncDispose]())
  return nodes
}
