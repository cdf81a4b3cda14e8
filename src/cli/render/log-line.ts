/**
 * Formats a node's log records for humans: time, level and message.
 */
import { PROGRAMMING_ERROR_PREFIX } from '../../base/programming-error.ts'
import { escapeForTerminal } from './safe-text.ts'

const LEVELS: Readonly<Record<number, string>> = {
  10: 'trace',
  20: 'debug',
  30: 'info',
  40: 'warning',
  50: 'error',
  60: 'fatal'
}

interface LogRecord {
  level: number
  time: number
  msg?: string
  err?: { message: string; stack?: string }
}

/**
 * @param json - a log line in pino's format
 * @param withStack - whether to append the error's stack trace, which a programming error always gets
 */
export function logLine(json: string, withStack: boolean): string {
  const { level, time, msg = '', err } = JSON.parse(json) as LogRecord
  const parts = [...new Set([LEVELS[level] ?? level, msg, err?.message ?? ''])].filter(part => part !== '')
  const line = `${new Date(time).toTimeString().slice(0, 8)} ${escapeForTerminal(parts.join(': '))}\n`
  const wantsStack = withStack || msg.startsWith(PROGRAMMING_ERROR_PREFIX)
  if (!wantsStack || err?.stack === undefined) return line

  // The stack repeats the message, which may come from a peer. Indentation keeps its lines from passing for
  // log records.
  const stack = err.stack.replace(/\n(?! )/g, '\n    ')
  return `${line}${stack.split('\n').map(escapeForTerminal).join('\n')}\n`
}
