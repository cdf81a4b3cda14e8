/**
 * Reads the CPU time and memory usage of a process from Linux's /proc.
 */
import { readFile, writeFile } from 'node:fs/promises'

/** The unit of the times in /proc/PID/stat (USER_HZ), which does not depend on the kernel's tick rate. */
const TICKS_PER_S = 100
/** The positions of the user times in /proc/PID/stat, after the process name. A system time follows each. */
const OWN_TIMES = 11
const CHILDREN_TIMES = 13

export interface Cost {
  cpuSeconds: number
  peakMiB: number
}

/** Measures the CPU time and peak memory of a process between two points in time. */
export class Meter {
  readonly #pid: number
  readonly #cpuSeconds: number
  /** The resident memory at the start of the measurement. */
  readonly idleMiB: number

  private constructor(pid: number, cpuSeconds: number, idleMiB: number) {
    this.#pid = pid
    this.#cpuSeconds = cpuSeconds
    this.idleMiB = idleMiB
  }

  static async start({ pid }: { pid: number }): Promise<Meter> {
    // Resets the peak resident size (VmHWM).
    await writeFile(`/proc/${pid}/clear_refs`, '5')
    return new Meter(pid, await cpuSeconds(pid), await memoryMiB(pid, 'VmRSS'))
  }

  async read(): Promise<Cost> {
    return {
      cpuSeconds: (await cpuSeconds(this.#pid)) - this.#cpuSeconds,
      peakMiB: await memoryMiB(this.#pid, 'VmHWM')
    }
  }
}

/** Returns the CPU time and peak memory of a process since it started. */
export async function costOf(pid: number): Promise<Cost> {
  return { cpuSeconds: await cpuSeconds(pid), peakMiB: await memoryMiB(pid, 'VmHWM') }
}

/**
 * Returns the anonymous resident memory. This excludes mapped files, which all processes of a program share.
 */
export function privateMiB(pid: number): Promise<number> {
  return memoryMiB(pid, 'RssAnon')
}

/** Returns the reason why processes cannot be measured on this platform, or undefined if they can. */
export function whyNoMeter(): string | undefined {
  return process.platform === 'linux' ? undefined : 'memory is measured by /proc of Linux'
}

/** Returns the CPU time of the child processes of this process that have ended. */
export function endedChildrenCpuSeconds(): Promise<number> {
  return cpuSeconds(process.pid, CHILDREN_TIMES)
}

async function cpuSeconds(pid: number, first: number = OWN_TIMES): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8')
  // The process name before these fields may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[first]) + Number(fields[first + 1])) / TICKS_PER_S
}

async function memoryMiB(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) / 1024
}
