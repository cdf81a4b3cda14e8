/**
 * `node:fs/promises` for every path outside the data folder. Each call goes through the `DiskGate` of its
 * disk.
 */
import fs, { type FileHandle } from 'node:fs/promises'
import { join } from 'node:path'
import { type DiskGate, isHungDiskError } from './disk-gate.ts'
import { diskGateOf, runThroughDiskGate } from './disks.ts'

export { constants, type FileHandle } from 'node:fs/promises'

export const access = gated('access')
export const chmod = gated('chmod')
export const mkdir = gated('mkdir')
export const readdir = gated('readdir')
export const readFile = gated('readFile')
export const realpath = gated('realpath')
export const stat = gated('stat')
export const statfs = gated('statfs')
export const utimes = gated('utimes')
export const writeFile = gated('writeFile')
export const link = gated('link', false)
export const lstat = gated('lstat', false)
export const readlink = gated('readlink', false)
export const rename = gated('rename', false)
export const rmdir = gated('rmdir', false)
export const unlink = gated('unlink', false)

const FILE_CALLS = [
  'appendFile',
  'chmod',
  'datasync',
  'read',
  'readFile',
  'stat',
  'sync',
  'truncate',
  'write',
  'writeFile'
] as const

export async function open(path: string, flags?: string | number, mode?: number): Promise<FileHandle> {
  const gate = await diskGateOf(path)
  if (gate === undefined) return await fs.open(path, flags, mode)
  let opening: Promise<FileHandle> | undefined
  try {
    return await gate.run(() => {
      opening = fs.open(path, flags, mode).then(file => gateFile(file, gate))
      return opening
    })
  } catch (error) {
    // A call that timed out may still open the file later, so the file is closed then.
    void Promise.allSettled([opening?.then(file => file.close())])
    throw error
  }
}

/** Whether a path exists. A broken symlink counts as existing. */
export function exists(path: string): Promise<boolean> {
  return lstat(path).then(
    () => true,
    error => (error.code === 'ENOENT' ? false : Promise.reject(error))
  )
}

/**
 * Like `rm` with `recursive` and `force`, but sequential on a network disk, where `rm` would start calls for
 * all files concurrently.
 */
export async function removeTree(path: string): Promise<void> {
  if ((await diskGateOf(path, false)) === undefined)
    return await fs.rm(path, { recursive: true, force: true })
  try {
    if (!(await lstat(path)).isDirectory()) return await unlink(path)
    for (const name of await readdir(path)) await removeTree(join(path, name))
    await rmdir(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
}

function gated<Name extends Exclude<keyof typeof fs, 'constants'>>(
  name: Name,
  followsLink = true
): (typeof fs)[Name] {
  const call = (path: string, ...rest: unknown[]): unknown =>
    runThroughDiskGate(path, () => Reflect.apply(fs[name] as () => unknown, fs, [path, ...rest]), followsLink)
  return call as (typeof fs)[Name]
}

function gateFile(file: FileHandle, gate: DiskGate): FileHandle {
  for (const name of FILE_CALLS) {
    const call = file[name]
    Object.assign(file, { [name]: (...args: unknown[]) => gate.run(() => Reflect.apply(call, file, args)) })
  }
  const close = file.close.bind(file)
  file.close = () =>
    gate.run(close).catch(error => {
      if (!isHungDiskError(error)) throw error
      // Closes the file once the disk responds. Until then, an abandoned write may still use the descriptor.
      void Promise.allSettled([gate.untilResponding().then(file.close)])
    })
  return file
}
