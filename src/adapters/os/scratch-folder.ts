/**
 * Temporary folders for private data, which are deleted even if this process crashes.
 */

import { existsSync, statSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { spawn } from './programs.ts'

const PID_NAMESPACE = '/proc/self/ns/pid'
/**
 * Both cleanup scripts wait for the end of standard input, then delete the folder given as their argument.
 */
const SHELL_CLEANER = `trap '' HUP INT TERM; read _; command -p rm -rf -- "$0"`
const NODE_CLEANER = `process.stdin.resume().on('close', () => fs.rmSync(process.argv[1], { recursive: true, force: true }))`

/** The standard input of each running helper process. */
const pipes = new Set<Writable>()

export interface ScratchFolder extends AsyncDisposable {
  path: string
}

/**
 * Creates a folder with mode 0700. A helper process deletes it if this process dies before disposing of it.
 */
export async function scratchFolder(parent: string = tmpdir()): Promise<ScratchFolder> {
  await mkdir(parent, { recursive: true })
  const path = await mkdtemp(join(parent, `${prefix()}${process.pid}-`))
  const [command, ...args]: [string, ...string[]] =
    process.platform === 'win32' ? [process.execPath, '-e', NODE_CLEANER] : ['/bin/sh', '-c', SHELL_CLEANER]
  const cleaner = spawn(command, [...args, path], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    windowsHide: true
  })
  // If the helper cannot start, e.g. without a shell, `removeAbandonedScratchFolders` cleans up after a
  // crash.
  cleaner.on('error', () => undefined).unref()
  if (cleaner.pid !== undefined) pipes.add(cleaner.stdin.once('close', () => pipes.delete(cleaner.stdin)))
  return {
    path,
    [Symbol.asyncDispose]: () =>
      rm(path, { recursive: true, force: true, maxRetries: 5 }).finally(() => cleaner.stdin.destroy())
  }
}

/**
 * Returns extra `stdio` entries for a child process that writes to scratch folders. If this process dies, the
 * folders are then deleted only after the child has exited too, so that it cannot create files during or
 * after the deletion.
 */
export function scratchFolderPipes(): Writable[] {
  return [...pipes].filter(pipe => !pipe.destroyed)
}

/** Deletes this user's scratch folders whose process died together with its helper, as in a power cut. */
export async function removeAbandonedScratchFolders(parent: string = tmpdir()): Promise<void> {
  const ours = new RegExp(`^${prefix()}(\\d+)-\\w{6}$`)
  for (const name of await readdir(parent)) {
    const pid = ours.exec(name)?.[1]
    if (pid !== undefined && !isRunning(Number(pid)))
      await rm(join(parent, name), { recursive: true, force: true })
  }
}

/**
 * Returns a folder name prefix that differs between users, and between containers that share a temporary
 * folder but not their process ids.
 */
function prefix(): string {
  // The hostname is not enough, because a container may have the same one as its host.
  const namespace = existsSync(PID_NAMESPACE) ? statSync(PID_NAMESPACE).ino : 0
  return `p2pnode-${hostname().replace(/\W/g, '_')}-${process.getuid?.() ?? 0}-${namespace}-`
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}
