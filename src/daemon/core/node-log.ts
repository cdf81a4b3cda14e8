/**
 * Wraps the logger that a node was given. Keeps each message on one line and free of codes and keys, and logs
 * programming errors as errors, whichever level their component chose.
 */
import { channel } from 'node:diagnostics_channel'
import type { DebugLog, PeerKey } from '../../base/ports.ts'
import {
  isProgrammingError,
  PROGRAMMING_ERROR_CHANNEL,
  PROGRAMMING_ERROR_PREFIX
} from '../../base/programming-error.ts'
import { safeLine, withNames, withoutContent } from '../../node/log-text.ts'
import type { Log } from './options.ts'

export interface NodeLog extends Log {
  /** Whether debug messages are wanted now. Check it before building one on a busy path. */
  isDebugEnabled(): boolean
  /** `debug`, as a port for components. */
  step: DebugLog
  /** Sets the lookup with which debug messages name peers. */
  useNicknames(nicknameOf: (peer: PeerKey) => string | undefined): void
}

/** @param target - receives every level, unless it has pino's `isLevelEnabled` */
export function nodeLog(target: (Log & { isLevelEnabled?(level: string): boolean }) | undefined): NodeLog {
  const isEnabled = (level: keyof Log): boolean =>
    target !== undefined && target.isLevelEnabled?.(level) !== false
  const reportedSites = new Set<string | undefined>()
  let nicknameOf = (_peer: PeerKey): string | undefined => undefined

  /** Returns true once per throwing statement, so that a peer that can provoke a bug cannot fill the log. */
  const isFirstReport = ({ stack = '', message }: Error): boolean => {
    const site = /^ +at (?!.*(?:node:|<anonymous>\))).*/m.exec(stack.replace(message, ''))?.[0]
    if (reportedSites.has(site)) return false

    reportedSites.add(site)
    return true
  }

  const writerFor =
    (level: keyof Log) =>
    (first: unknown, label = ''): void => {
      const err = (first as { err?: unknown } | undefined)?.err
      if (isProgrammingError(err) && isFirstReport(err)) {
        const message = PROGRAMMING_ERROR_PREFIX + safeLine(label)
        channel(PROGRAMMING_ERROR_CHANNEL).publish(`${message}: ${err.stack}`)
        target?.error({ err }, message)
        return
      }

      if (!isEnabled(level)) return

      const text = typeof first === 'string' ? first : label
      const message = safeLine(level === 'debug' ? withNames(text, nicknameOf) : text)
      if (typeof first === 'string') target?.[level](message)
      else if (level === 'debug' && Error.isError(err))
        target?.debug({ ...(first as object), err: withoutContent(err) }, message)
      else target?.[level](first, message)
    }

  const debug = writerFor('debug')
  return {
    debug,
    info: writerFor('info'),
    warn: writerFor('warn'),
    error: writerFor('error'),
    isDebugEnabled: () => isEnabled('debug'),
    step: (message, err) => (err === undefined ? debug(message) : debug({ err }, message)),
    useNicknames: lookup => {
      nicknameOf = lookup
    }
  }
}
