/**
 * Simulates the durability of replicated files while nodes go offline, return or leave permanently. Uses the
 * real node's repair rules; time advances in discrete steps.
 */
import { sample, seededRandom } from '../../base/random.ts'
import {
  applyPollResponse,
  chooseHolders,
  type Holder,
  REPLICA_DEFAULTS,
  type ReplicatedFile,
  recordMissedPoll,
  repairPlanOf
} from '../../replicas/index.ts'

const HOUR_MS = 3_600_000
const STEPS_PER_DAY = 48
const STEP_MS = (24 * HOUR_MS) / STEPS_PER_DAY
/** The number of peers that a node is connected to. */
const CONTACTS = 30

export interface ReplicaMonthOptions {
  nodes: number
  seed: number
  /** The number of replicas that each author requests. Every node replicates one file. */
  copies: number
  days: number
  /** The mean duration of an online period and of an offline period, in ms. */
  onlineMs: number
  offlineMs: number
  /** The fraction of nodes that leave permanently each week, without notice. New nodes replace them. */
  leavingPerWeek: number
}

export const REPLICA_MONTH_DEFAULTS: Omit<ReplicaMonthOptions, 'copies'> = {
  nodes: 10_000,
  seed: 1,
  days: 30,
  onlineMs: 6 * HOUR_MS,
  offlineMs: 6 * HOUR_MS,
  leavingPerWeek: 0.1
}

export interface ReplicaMonthReport {
  copies: number
  /** The fraction of files stored by at least one node that has not left permanently. */
  alive: number
  /** The same fraction as `alive`, among files whose author has left permanently. */
  aliveWithoutAuthor: number
  /** The fraction of files stored by an online node, averaged over the last day. */
  reachable: number
  /** The mean number of replicas per file, including those on offline nodes but not the author's original. */
  held: number
  /** Files sent as repairs, per node and day: over the entire run, and over the last week. */
  repairs: number
  lastRepairs: number
}

interface Machine {
  key: string
  isOnline: boolean
  isGone: boolean
}

interface SimHolder extends Holder {
  machine: Machine
}

interface SimFile extends ReplicatedFile {
  author: Machine
  isPut: boolean
  holders: SimHolder[]
}

/** Runs the simulation, yielding after each simulated day. */
export function* simulateReplicaMonth(options: ReplicaMonthOptions): Generator<number, ReplicaMonthReport> {
  const { nodes, seed, copies, days } = options
  const random = seededRandom(seed)
  const machines = Array.from({ length: nodes }, (_, i): Machine => {
    const isOnline = random.next() < options.onlineMs / (options.onlineMs + options.offlineMs)
    return { key: `${i}`, isOnline, isGone: false }
  })
  const files = machines.map((author, i): SimFile => {
    const order = { author: author.key, cid: `file ${i}`, name: 'f', size: 1, copies, salt: random.bytes(16) }
    return { order, envelope: NONE, holders: [], authorAwayMs: 0, authorHeardAt: 0, author, isPut: false }
  })
  let [sent, placed, sentBeforeLastWeek] = [0, 0, 0]
  let reachable = 0
  for (let day = 0; day < days; day++) {
    if (day === days - 7) sentBeforeLastWeek = sent - placed
    for (let step = 0; step < STEPS_PER_DAY; step++) {
      applyChurn(machines, options, random)
      const online = machines.filter(({ isOnline }) => isOnline)
      for (const file of files) {
        const isFirst = !file.isPut && file.author.isOnline
        if (isFirst) file.isPut = true
        const created = file.isPut ? maintainReplicas(file, online, random) : 0
        sent += created
        if (isFirst) placed += created
        if (day === days - 1 && file.isPut) reachable += Number(hasFile(file, machine => machine.isOnline))
      }
    }
    yield day
  }
  // An author that left without ever being online has not replicated its file.
  const put = files.filter(({ isPut }) => isPut)
  const isAlive = (file: SimFile): boolean => hasFile(file, ({ isGone }) => !isGone)
  const orphans = put.filter(({ author }) => author.isGone)
  const held = put.reduce(
    (sum, file) => sum + file.holders.filter(({ machine }) => !machine.isGone).length,
    0
  )
  return {
    copies,
    alive: put.filter(isAlive).length / put.length,
    aliveWithoutAuthor: orphans.filter(isAlive).length / Math.max(1, orphans.length),
    reachable: reachable / put.length / STEPS_PER_DAY,
    held: held / put.length,
    repairs: (sent - placed) / nodes / days,
    lastRepairs: (sent - placed - sentBeforeLastWeek) / nodes / Math.min(7, days)
  }
}

const NONE = new Uint8Array()

/** Simulates one step of churn: nodes go offline, come online, or leave permanently and are replaced. */
function applyChurn(
  machines: Machine[],
  { onlineMs, offlineMs, leavingPerWeek }: ReplicaMonthOptions,
  random: { next(): number }
): void {
  const leaveChance = 1 - (1 - leavingPerWeek) ** (1 / (7 * STEPS_PER_DAY))
  const offlineChance = 1 - Math.exp(-STEP_MS / onlineMs)
  const onlineChance = 1 - Math.exp(-STEP_MS / offlineMs)
  for (const [i, machine] of machines.entries()) {
    if (random.next() < leaveChance) {
      Object.assign(machine, { isOnline: false, isGone: true })
      machines[i] = { key: `${machine.key}'`, isOnline: true, isGone: false }
    } else if (random.next() < (machine.isOnline ? offlineChance : onlineChance))
      machine.isOnline = !machine.isOnline
  }
}

/** Simulates one step of polling and repair for a file. Returns the number of replicas sent. */
function maintainReplicas(
  file: SimFile,
  online: readonly Machine[],
  random: Parameters<typeof sample>[2]
): number {
  const { author, holders, order } = file
  if (!hasFile(file, ({ isOnline }) => isOnline)) return 0
  if (author.isOnline) file.authorAwayMs = 0
  else file.authorAwayMs += STEP_MS
  let alive = 0
  for (const { machine, peer, awayMs } of [...holders]) {
    if (!machine.isOnline) recordMissedPoll(file, peer, STEP_MS, REPLICA_DEFAULTS)
    else if (awayMs > 0) applyPollResponse(file, peer, { state: 'here', bytes: 1 })
    alive += Number(machine.isOnline || awayMs + STEP_MS < REPLICA_DEFAULTS.repairAfterMs)
  }
  const hasRepairer = author.isOnline || file.authorAwayMs >= REPLICA_DEFAULTS.repairAfterMs
  if (alive >= order.copies || !hasRepairer) return 0
  const { missing } = repairPlanOf(file, author.key, REPLICA_DEFAULTS)
  const contacts = sample(online, CONTACTS, random).filter(
    machine => machine !== author && !file.holders.some(holder => holder.machine === machine)
  )
  const candidates = contacts.map(machine => ({ peer: machine.key, group: undefined, machine }))
  const chosen = chooseHolders(order, candidates).slice(0, missing)
  for (const { peer, machine } of chosen)
    file.holders.push({ peer, machine, since: 0, checkedAt: null, awayMs: 0, hasAll: true, bytes: 1 })
  return chosen.length
}

function hasFile({ author, holders }: SimFile, predicate: (machine: Machine) => boolean): boolean {
  return predicate(author) || holders.some(({ machine }) => predicate(machine))
}
