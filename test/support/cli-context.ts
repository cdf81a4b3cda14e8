/**
 * A fake process context for CLI commands, which captures their output.
 */
import { resolve } from 'node:path'
import { Readable } from 'node:stream'
import type { ProcessContext } from '../../src/cli/process-context.ts'

export interface CapturingContext extends ProcessContext {
  /** The output captured so far. */
  printed: { out: string; err: string }
}

/** Strips the program's path and `--data` option from suggested commands, so that they read as in the source code. */
export function plainHints(text: string): string {
  return text.replace(/[^\s`(]*p2pnode --data (?:'[^']*'|\S+)|(?<=^help: )\S+/gm, 'p2pnode')
}

/** @param keepsHints - whether to capture the output without applying `plainHints` */
export function aProcessContext(given: Partial<ProcessContext> = {}, keepsHints = false): CapturingContext {
  const printed = { out: '', err: '' }
  const screen = (of: 'out' | 'err') => ({
    write: (text: string | Uint8Array, done?: () => void) => {
      printed[of] +=
        typeof text === 'string'
          ? keepsHints
            ? text
            : plainHints(text)
          : Buffer.from(text).toString('latin1')
      done?.()
    }
  })
  return {
    env: {},
    cwd: resolve('/here'),
    platform: 'linux',
    home: resolve('/home/ana'),
    stdout: screen('out'),
    stderr: screen('err'),
    stdin: Readable.from([]),
    signal: new AbortController().signal,
    ...given,
    printed
  }
}
