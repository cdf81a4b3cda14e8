/**
 * Real disks whose inode numbers cannot be trusted. Mounting them needs root.
 */
import { execFile } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { eventually } from '../../src/testnet/index.ts'

async function run(program: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { timeout: 30_000 })).stdout.trim()
}

async function mountPoint(stack: AsyncDisposableStack): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-disk-'))
  stack.defer(() => rm(folder, { recursive: true }))
  await mkdir(join(folder, 'mount'))
  return join(folder, 'mount')
}

/** Mounts a mergerfs pool, whose inode numbers use all 64 bits. Disposing of `stack` unmounts it. */
export async function mountPool(stack: AsyncDisposableStack, ...options: string[]): Promise<string> {
  const path = await mountPoint(stack)
  await mkdir(`${path}.branch`)
  await run('mergerfs', '-o', ['use_ino,minfreespace=1M', ...options].join(), `${path}.branch`, path)
  stack.defer(async () => void (await run('umount', '-l', path)))
  return path
}

/**
 * Mounts an exFAT disk of 256 MiB, whose driver assigns inode numbers in order of first access. Disposing of
 * `stack` unmounts it.
 */
export async function mountExfat(stack: AsyncDisposableStack) {
  const path = await mountPoint(stack)
  const image = `${path}.img`
  await run('truncate', '-s', '256M', image)
  await run('mkfs.exfat', image)
  const mount = async (): Promise<void> => {
    const device = await run('losetup', '-f', '--show', image)
    // A detached device stays usable until it is unmounted.
    await run('mount.exfat-fuse', device, path).finally(() => run('losetup', '-d', device))
  }
  await mount()
  stack.defer(async () => void (await run('umount', '-l', path)))
  return {
    path,
    /**
     * Unmounts the disk and mounts it again.
     *
     * @param first - files that get the lowest inode numbers, in this order
     */
    async replug(first: readonly string[]): Promise<void> {
      await eventually(() => run('umount', path).then(() => true))
      await eventually(async () => (await run('losetup', '-j', image)) === '')
      await mount()
      for (const file of first) await stat(file)
    }
  }
}

/** Returns the number of bytes that all threads of this process have read from files and sockets. */
export async function bytesRead(): Promise<number> {
  return Number(/rchar: (\d+)/.exec(await readFile('/proc/self/io', 'utf8'))?.[1])
}
