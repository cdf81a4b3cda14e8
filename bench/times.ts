/**
 * Times repeated runs of an operation, in wall-clock time and in thread CPU time, which other load on the
 * machine does not affect.
 */
export class Times {
  readonly #wall: number[] = []
  readonly #cpu: number[] = []

  measure(run: () => void): void {
    const start = performance.now()
    const before = process.threadCpuUsage()
    run()
    const { user, system } = process.threadCpuUsage(before)
    this.#cpu.push((user + system) / 1_000)
    this.#wall.push(performance.now() - start)
  }

  /** Returns a quantile of the wall-clock times, in ms. `fraction` is from 0 to 1. */
  wall(fraction: number): number {
    return quantile(this.#wall, fraction)
  }

  cpu(fraction: number): number {
    return quantile(this.#cpu, fraction)
  }

  get cpuSum(): number {
    return this.#cpu.reduce((sum, time) => sum + time, 0)
  }
}

function quantile(values: readonly number[], fraction: number): number {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.max(0, Math.ceil(fraction * sorted.length) - 1)] as number
}
