/**
 * The log file of a node without a terminal. Adds a timestamp to each line and bounds disk use by rotating to
 * a single older file.
 */

import { appendFileSync, statSync } from 'node:fs'
import { renameFileSync } from '../adapters/os/rename.ts'
import type { OutputStream } from './process-context.ts'

/**
 * The size limit of the log file, and of its rotated predecessor: weeks of output from a quiet node, or an
 * hour at the most verbose level.
 */
export const MAX_LOG_BYTES = 5 * 1024 * 1024

/** Returns a writer that appends to `path` and rotates it to `<path>.1`. */
export function boundedLog(path: string, maxBytes = MAX_LOG_BYTES, now = () => new Date()): OutputStream {
  let size = statSync(path, { throwIfNoEntry: false })?.size ?? 0
  return {
    write(text, done) {
      try {
        // The node's log lines already begin with a time, which this timestamp replaces.
        const stamp = `${dateAndTime(now())} `
        const lines = Buffer.from(String(text).replace(/^(\d\d:\d\d:\d\d )?(?=.)/gm, stamp))
        if (size > 0 && size + lines.length > maxBytes) {
          renameFileSync(path, `${path}.1`)
          size = 0
        }
        appendFileSync(path, lines, { mode: 0o600 })
        size += lines.length
        done?.()
      } catch (error) {
        // A failed log write, e.g. on a full disk, must not stop the node.
        done?.(error as Error)
      }
    }
  }
}

/** Formats a date in local time, e.g. 2026-01-31 18:05:00. */
function dateAndTime(date: Date): string {
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000)
  return local.toISOString().slice(0, 19).replace('T', ' ')
}
