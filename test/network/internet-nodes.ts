/**
 * Nodes in this process that listen nowhere, so they can meet only through a private DHT on loopback.
 */
import type { NodeOptions, RunningNode } from '../../src/daemon.ts'
import { type PrivateDht, startPrivateDht, whyNoDht } from '../../src/testnet/index.ts'
import type { SendNodes } from './send-nodes.ts'

const whyNone = whyNoDht()

export const ifDht = whyNone === undefined ? '' : ` (skipped: ${whyNone})`

export interface InternetNodes {
  /** Of the DHT. */
  address: string
  start(net: SendNodes, name: string, more?: Partial<NodeOptions>): Promise<RunningNode>
}

/** Call it in `describe`: one DHT for all its tests. */
export function useDht(): InternetNodes {
  let dht: PrivateDht | undefined
  const nodes: InternetNodes = {
    address: '',
    start: (net, name, more) =>
      net.start(name, [], { listen: [], dial: true, rendezvous: [nodes.address], ...more })
  }
  before(async function () {
    if (whyNone !== undefined) this.skip()
    dht = await startPrivateDht()
    nodes.address = dht.address
  })
  after(async () => await dht?.[Symbol.asyncDispose]())
  return nodes
}
