/**
 * Formats a node's log records for humans: time, level and message.
 */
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
  err?: { message: string; stack: string }
}

/**
 * @param json - a log line in pino's format
 * @param withStack - whether to append the error's stack trace, for debugging
 */
export function logLine(json: string, withStack: boolean): string {
  const { level, time, msg = '', err } = JSON.parse(json) as LogRecord
  const parts = [...new Set([LEVELS[level] ?? level, msg, err?.message ?? ''])].filter(part => part !== '')
  const stack =
    withStack && err !== undefined ? `${err.stack.split('\n').map(escapeForTerminal).join('\n')}\n` : ''
  return `${new Date(time).toTimeString().slice(0, 8)} ${escapeForTerminal(parts.join(': '))}\n${stack}`
}
