/**
 * The CPU time and memory of a process, as Linux counts them.
 */
import { readFile, writeFile } from 'node:fs/promises'

/** Of the times in /proc/PID/stat: always so for programs. */
const TICKS_PER_S = 100

export interface Cost {
  cpuSeconds: number
  peakMiB: number
}

/** What a process took between two points in time. */
export class Meter {
  readonly #pid: number
  readonly #cpuSeconds: number
  /** Resident at the start. */
  readonly idleMiB: number

  private constructor(pid: number, cpuSeconds: number, idleMiB: number) {
    this.#pid = pid
    this.#cpuSeconds = cpuSeconds
    this.idleMiB = idleMiB
  }

  static async start({ pid }: { pid: number }): Promise<Meter> {
    // From now on the peak is that of what follows.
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

/** What a process has taken since it started. */
export async function costOf(pid: number): Promise<Cost> {
  return { cpuSeconds: await cpuSeconds(pid), peakMiB: await memoryMiB(pid, 'VmHWM') }
}

/** Resident memory without the program's files, which all processes of a program share. */
export function privateMiB(pid: number): Promise<number> {
  return memoryMiB(pid, 'RssAnon')
}

/** Why nothing can be measured, if so. */
export function whyNoMeter(): string | undefined {
  return process.platform === 'linux' ? undefined : 'memory is measured by /proc of Linux'
}

async function cpuSeconds(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8')
  // Fields 14 and 15; the name before them may hold spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_S
}

async function memoryMiB(pid: number, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) / 1024
}
