/**
 * Ends the process while threads are stuck on a disk: `process.exit` would wait for them.
 */
import { readdirSync, readlinkSync } from 'node:fs'
import { hasPendingDiskCalls } from './disk-gate.ts'
import { diskGateOfRealPath } from './disks.ts'
import { exitViaExec } from './programs.ts'

export function forceExitIfDiskHangs(): void {
  process.once('exit', code => {
    if (!hasPendingDiskCalls()) return
    // Replacing the process image (execve) keeps the exit code, but is unavailable on Windows and blocks
    // until open files are closed. In those cases the process kills itself instead.
    if (process.platform === 'win32' || hasOpenNetworkFile())
      process.removeAllListeners('SIGTERM').kill(process.pid, 'SIGTERM')
    exitViaExec(code)
  })
}

function hasOpenNetworkFile(): boolean {
  if (process.platform !== 'linux') return false
  return readdirSync('/proc/self/fd').some(fd => {
    try {
      return diskGateOfRealPath(readlinkSync(`/proc/self/fd/${fd}`)) !== undefined
    } catch {
      // The descriptor has been closed, e.g. the one that `readdirSync` used.
      return false
    }
  })
}
