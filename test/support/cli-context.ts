/**
 * A fake process context for CLI commands, which captures their output.
 */
import { resolve } from 'node:path'
import { Readable } from 'node:stream'
import type { ProcessContext } from '../../src/cli/process-context.ts'

const ERASE = '\r\x1b[K'

export interface CapturingContext extends ProcessContext {
  /** The output captured so far. */
  printed: { out: string; err: string }
}

/**
 * Strips the program's path and `--data` option from suggested commands, so that they read as in the source
 * code.
 */
export function plainHints(text: string): string {
  return text.replace(/[^\s`(]*p2pnode --data (?:'[^']*'|\S+)|(?<=^help: )\S+/gm, 'p2pnode')
}

function withoutErased(text: string): string {
  return text
    .split('\n')
    .map(line => line.split(ERASE).at(-1))
    .join('\n')
}

/** Returns the streams of a terminal whose user types `answer`. What it shows is not captured. */
export function aTerminal(answer: string): Pick<ProcessContext, 'stdin' | 'stderr'> {
  return {
    stdin: Object.assign(Readable.from([`${answer}\n`]), { isTTY: true }),
    stderr: Object.assign(aProcessContext().stderr, { isTTY: true })
  }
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
      // A slow command shows a status line and erases it again, which must not change what a test reads.
      if (typeof text === 'string' && text.includes(ERASE)) printed[of] = withoutErased(printed[of])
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
