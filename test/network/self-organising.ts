/**
 * Networks in virtual time whose nodes know only node 0, and choose their own neighbours.
 */
import { Testnet, type TestnetOptions } from '../../src/testnet/index.ts'

/** @param prepare - runs after each node has started */
export async function selfOrganising(
  { nodes, node, ...options }: Omit<TestnetOptions, 'node'> & { node?: (index: number) => object },
  prepare?: (net: Testnet, index: number) => Promise<void> | void
): Promise<Testnet> {
  const net = await Testnet.start({
    nodes: 1,
    time: 'virtual',
    link: { delayMs: 20 },
    node: index => ({ dial: true, dht: true, ...node?.(index) }),
    ...options
  })
  for (let index = 1; index < nodes; index++) {
    await net.add([0])
    await prepare?.(net, index)
    await net.sleep(2_000)
  }
  return net
}

/** Returns the indexes of a node's neighbours. */
export async function neighboursOf(net: Testnet, index: number): Promise<number[]> {
  const neighbours = (await net.node(index).peers()).filter(({ neighbour }) => neighbour)
  return neighbours.map(({ peerId }) => net.nodes.findIndex(node => node.peerId === peerId))
}

/** Lets nodes live through shares, a cut, a flood and a download, and returns one line for each message. */
export async function traceOfOneRun(nodes: number, seed: number): Promise<string[]> {
  await using net = await selfOrganising({ nodes, seed, link: { delayMs: 20, rate: 1_000_000 } })
  const all = net.nodes.map(({ index }) => index)
  const [odd, even] = [all.filter(i => i % 2 === 1), all.filter(i => i % 2 === 0)]
  const { cid } = await net.shareFile(1, 'essay.txt', 'x'.repeat(1_500_000))
  await net.shareFile(2, 'essay notes.txt')

  net.cut(odd, even)
  await net.sleep(60_000)
  net.restore(odd, even)
  await net.sleep(60_000)
  await net.node(0).search({ text: 'essay', strategy: 'flood' })
  await net.node(2).get({ target: cid })
  await net.sleep(5_000)

  const trace = net.trace()
  return trace.map(
    ({ at, from, to, protocol, type }) => `${at - trace[0]!.at} ${from}>${to} ${protocol} ${type}`
  )
}
