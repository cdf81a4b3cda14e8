/**
 * Preloaded into a worker: reports its file system calls to the parent thread, in order, and makes fsync fail
 * for files named `failing`.
 */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { basename } from 'node:path'
import { parentPort } from 'node:worker_threads'

const paths = new Map<number, string>()
const report = (call: string, path: string): void => parentPort?.postMessage({ call, path: basename(path) })

const { openSync, writeSync, fsync, linkSync } = fs
fs.openSync = (path, ...rest) => {
  const fd = openSync(path, ...rest)
  paths.set(fd, `${path}`)
  return fd
}
fs.writeSync = ((
  fd: number,
  ...rest: Parameters<typeof writeSync> extends [number, ...infer R] ? R : never
) => {
  report('write', paths.get(fd) ?? '')
  return writeSync(fd, ...rest)
}) as typeof writeSync
fs.fsync = ((fd, done) => {
  const path = paths.get(fd) ?? ''
  fsync(fd, error => {
    report('synced', path)
    done(
      path.includes('failing') ? Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' }) : error
    )
  })
}) as typeof fsync
fs.linkSync = (from, to) => {
  report('place', `${from}`)
  linkSync(from, to)
}
syncBuiltinESMExports()
