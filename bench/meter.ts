/**
 * Reads the CPU time and memory usage of a process from Linux's /proc.
 */
import { readFile, writeFile } from 'node:fs/promises'

/** The unit of the times in /proc/PID/stat (USER_HZ), which does not depend on the kernel's tick rate. */
const TICKS_PER_S = 100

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

async function cpuSeconds(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8')
  // Reads fields 14 and 15 (utime and stime). The process name before them may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_S
}

async function memoryMiB(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) / 1024
}
