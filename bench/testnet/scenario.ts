/**
 * The scenario and the cost accounting that both programs of the testnet benchmark share.
 */
export interface Scenario {
  nodes: number
  /** The number of nodes that share a file, starting with node 0. */
  files: number
  time: 'real' | 'virtual'
}

export interface Cost {
  /** User and system time of all threads, from the start of the process. */
  cpuS: number
  elapsedS: number
  peakMiB: number
  phases: Array<{ name: string; cpuS: number }>
}

export const SEED = 1
export const DEGREE = 3
export const FILE_BYTES = 1_000
export const WAIT = { within: 1_200_000 }

export function readScenario(): Scenario {
  return JSON.parse(process.argv[2] ?? '') as Scenario
}

export class CostMeter {
  readonly #phases: Cost['phases'] = []
  #cpuS = 0

  endPhase(name: string): void {
    const { user, system } = process.cpuUsage()
    const cpuS = (user + system) / 1e6
    this.#phases.push({ name, cpuS: cpuS - this.#cpuS })
    this.#cpuS = cpuS
  }

  /** Prints the cost of the ended phases as JSON. */
  report(): void {
    const peakMiB = process.resourceUsage().maxRSS / 1_024
    const cost: Cost = { cpuS: this.#cpuS, elapsedS: process.uptime(), peakMiB, phases: this.#phases }
    console.log(JSON.stringify(cost))
  }
}
