/**
 * The log of a node without a terminal: one file, and the one before it. Lines get a date, and the disk stays free.
 */

import { appendFileSync, statSync } from 'node:fs'
import { renameFileSync } from '../adapters/os/rename.ts'
import type { Screen } from './process-context.ts'

/** Of each of the two files. Weeks of a quiet node, and an hour of one that logs all it does. */
export const MAX_LOG_BYTES = 5 * 1024 * 1024

/** The older file is `<path>.1`. */
export function boundedLog(path: string, maxBytes = MAX_LOG_BYTES, now = () => new Date()): Screen {
  let size = statSync(path, { throwIfNoEntry: false })?.size ?? 0
  return {
    write(text, done) {
      try {
        // A line of the node's log begins with a time already.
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
        // A node outlives a full disk under its log.
        done?.(error as Error)
      }
    }
  }
}

/** Of this place on Earth, as log files have it: 2026-01-31 18:05:00. */
function dateAndTime(date: Date): string {
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000)
  return local.toISOString().slice(0, 19).replace('T', ' ')
}
