/**
 * A folder whose disk can fill up or become read-only: a small tmpfs, which requires root.
 */
import { execFile } from 'node:child_process'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'

const run = promisify(execFile)
const MIB = 1024 * 1024
/** A download keeps 16 MiB free, and does not start without that margin. */
const MARGIN_MIB = 16

export async function smallDiskSkipReason(): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'small disks need Linux'
  if (process.getuid?.() !== 0) return 'small disks need root'
  const folder = `/tmp/p2pnode-disk-probe-${process.pid}`
  try {
    await using _disk = await SmallDisk.mount(folder, 0)
    return undefined
  } catch (error) {
    return `no small disks: ${(error as Error).message}`
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

export class SmallDisk implements AsyncDisposable {
  readonly #folder: string
  readonly #bytes: number

  private constructor(folder: string, bytes: number) {
    this.#folder = folder
    this.#bytes = bytes
  }

  /** @param bytes - the space that a download on the disk may use */
  static async mount(folder: string, bytes: number): Promise<SmallDisk> {
    await mkdir(folder, { recursive: true })
    const size = MARGIN_MIB + Math.ceil(bytes / MIB) + 1
    await run('mount', ['-t', 'tmpfs', '-o', `size=${size}m`, 'p2pnode-torture', folder])
    return new SmallDisk(folder, bytes)
  }

  /** Fills the disk, leaving too little free space for another file. */
  async fill(): Promise<void> {
    const size = (MARGIN_MIB + Math.ceil(this.#bytes / MIB) + 1) * MIB
    // The write is expected to fail once the disk is full.
    await writeFile(join(this.#folder, 'ballast'), Buffer.alloc(size)).catch(() => undefined)
  }

  async readOnly(): Promise<void> {
    // An unforced remount fails while a file is open for writing; the disk is then filled instead.
    await run('mount', ['-o', 'remount,ro', this.#folder]).catch(() => this.fill())
  }

  async heal(): Promise<void> {
    await run('mount', ['-o', 'remount,rw', this.#folder])
    await rm(join(this.#folder, 'ballast'), { force: true })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await run('umount', ['-l', this.#folder])
  }
}
