/**
 * The statistics specific to a simulation with NAT: how files are fetched, and the load on public nodes.
 */
import type { NatNetwork } from './nat-network.ts'
import { type QueryOutcome, QueryRun } from './query-run.ts'
import { type FetchResult, type NatReport, type PublicNodeLoad, round } from './report.ts'
import { ROUTER_MIX, SHARED_IP_MODEL } from './routers.ts'
import type { Routes } from './routes.ts'
import { INDEX_ONLY_STRATEGY } from './strategies.ts'
import type { World } from './world.ts'

/** The number of words of a file name that a download looks up when its sources do not respond. */
const NAME_WORDS = 3
const NOT_FETCHED: FetchResult = { path: 'none', isConfirmed: false, needsDht: false }

/**
 * Simulates downloading the target of a successful search, or else its first real result. Undefined if the
 * query has no target.
 */
export function simulateFetch(
  world: World,
  routes: Routes,
  run: QueryRun,
  { query, rows }: QueryOutcome,
  succeeded: boolean
): FetchResult | undefined {
  if (query.target === undefined) return undefined
  const row = rows.find(each => run.fileOf(each) === query.target) ?? rows.find(each => run.isRealFile(each))
  if (!succeeded || row === undefined) return NOT_FETCHED
  const file = run.fileOf(row) as number
  const holders = world.library.providersOf(file)
  const attempt = (shown: typeof rows): FetchResult => {
    const providers = shown
      .flatMap(each => (each.cid === row.cid ? each.providers : []))
      .map(({ peerId }) => world.names.nodeOf(peerId) as number)
      .filter(node => world.isHonest(node) && holders.includes(node))
    const paths = providers.map(node => (node === query.requester ? 'direct' : routes.pathTo(node, row.size)))
    const reached = providers.filter((_, i) => paths[i] !== 'none')
    return {
      path: paths.includes('direct') ? 'direct' : paths.includes('relayed') ? 'relayed' : 'none',
      isConfirmed: row.providers.some(({ confirmed }) => confirmed),
      needsDht: reached.length > 0 && reached.every(node => node !== query.requester && routes.needsDht(node))
    }
  }
  const first = attempt(rows)
  if (first.path !== 'none') return first
  // The download searches the index by name. The records of another word may have newer addresses.
  const words = [...world.library.wordsOf(file)].slice(0, NAME_WORDS)
  const again = new QueryRun(world, { ...query, words, target: file }, INDEX_ONLY_STRATEGY, routes).run()
  return attempt([row, ...again.rows])
}

export function natReport(world: World, nat: NatNetwork): NatReport {
  const { publicNodes, natNodes, graph } = nat
  const { records } = world.index
  const load = (of: (node: number) => number): PublicNodeLoad => {
    const values = publicNodes.map(of)
    return {
      mean: round(values.reduce((a, b) => a + b) / values.length),
      max: values.reduce((a, b) => Math.max(a, b))
    }
  }
  return {
    share: world.options.nat ?? 0,
    routers: ROUTER_MIX,
    sharedAddresses: SHARED_IP_MODEL,
    publicNodes: publicNodes.length,
    guests: natNodes.length,
    neighbours: load(node => graph.neighboursOf(node).length),
    reservations: load(node => nat.reservationsOf(node).length),
    records: load(node => records.loadOf(node).records),
    fullServers: publicNodes.filter(node => records.loadOf(node).accepted < 1).length,
    guestsWithoutNeighbour: natNodes.filter(node => graph.neighboursOf(node).length === 0).length,
    guestsWithoutReservation: natNodes.filter(node => nat.reservationsOf(node).length === 0).length
  }
}
