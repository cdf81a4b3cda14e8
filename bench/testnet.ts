/**
 * Starts a network of nodes in memory, each of which dials three others: `npm run bench -- testnet [NODES]`.
 */
import { random, Testnet } from '../src/testnet/index.ts'

export async function main([count = '100']: string[]): Promise<void> {
  const nodes = Number(count)
  const [start, cpuBefore, memoryBefore] = [performance.now(), process.cpuUsage(), process.memoryUsage.rss()]
  await using net = await Testnet.start({ nodes, topology: random(3) })
  const seconds = (performance.now() - start) / 1_000
  const { user, system } = process.cpuUsage(cpuBefore)
  const peak = process.resourceUsage().maxRSS * 1_024
  console.log(
    `${nodes} nodes, ${net.edges.length} links: ${seconds.toFixed(1)} s, peak memory ${Math.round(peak / 1e6)} MB`
  )
  console.log(
    `per node: ${Math.round((user + system) / 1_000 / nodes)} ms of CPU, ${((peak - memoryBefore) / 1e6 / nodes).toFixed(1)} MB`
  )
}
