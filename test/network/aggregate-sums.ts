/**
 * Sums values across a network whose topology grows from a line to a ring, and then gains chords.
 */
import assert from 'node:assert/strict'
import { addDecimals, formatDecimal, parseDecimal, ZERO } from '../../src/base/decimal.ts'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'

/** Returns the values that node `i` holds. */
const heldBy = (i: number): string[] => [`${i}.${i}5`, `-1${'0'.repeat(i % 25)}`, `0.${'0'.repeat(i)}1`]

/**
 * Asserts that in each topology the sum is exact, whichever node is queried, and costs two messages per link.
 */
export async function assertSumsAsLinksAreAdded(nodes: number, timeoutMs: number): Promise<void> {
  await using net = await Testnet.start({ nodes, topology: line }, async ({ nodes }) => {
    await Promise.all(nodes.map(node => node.addValues(undefined, heldBy(node.index))))
  })
  const all = net.nodes.flatMap(({ index }) => heldBy(index))
  const sum = formatDecimal(all.map(text => parseDecimal(text)).reduce(addDecimals, ZERO))
  let links = net.edges.length
  let before = 0
  const assertSumFrom = async (requester: number): Promise<void> => {
    const answer = await net.node(requester).aggregate({ op: 'sum', timeoutMs })
    assert.deepEqual(
      [answer.value, answer.nodes, answer.trusted, answer.complete, answer.missing],
      [sum, nodes, 0, true, []]
    )
    const messages = (await aggregateMessagesSent(net)) - before
    before += messages
    assert.equal(messages, 2 * links)
  }
  const half = Math.floor(nodes / 2)
  await assertSumFrom(0)
  await assertSumFrom(half)
  await addLinks(net, [[0, nodes - 1]])
  links++
  await assertSumFrom(2)
  const chords = Array.from({ length: half }, (_, i) => [i, i + half] as const)
  await addLinks(net, chords)
  links += chords.length
  await assertSumFrom(nodes - 1)
}

/** Returns the total number of aggregate messages that all nodes have sent. */
export async function aggregateMessagesSent(net: Testnet): Promise<number> {
  let messages = 0
  for (const node of net.nodes) {
    const counts = (await node.stats()).aggregate ?? {}
    for (const [what, count] of Object.entries(counts)) if (what.startsWith('sent-')) messages += count
  }
  return messages
}

/** Adds links to a network. */
async function addLinks(net: Testnet, edges: readonly (readonly [number, number])[]): Promise<void> {
  for (const [a, b] of edges) {
    await net.node(a).connect(net.node(b).address)
    const isLinked = async (): Promise<boolean> =>
      (await net.node(b).peers()).some(({ peerId, neighbour }) => peerId === net.node(a).peerId && neighbour)
    await eventually(isLinked, { within: 30_000, what: `link between ${a} and ${b}` })
  }
}
