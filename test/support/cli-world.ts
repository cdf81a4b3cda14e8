/**
 * A world for commands: no process, and everything they print is kept.
 */
import { resolve } from 'node:path'
import { Readable } from 'node:stream'
import type { ProcessContext } from '../../src/cli/process-context.ts'

export interface KeptWorld extends ProcessContext {
  /** What was printed so far. */
  printed: { out: string; err: string }
}

/** Writes suggested commands as the sources do, without the path of the program and its data folder. */
export function plainHints(text: string): string {
  return text.replace(/[^\s`(]*p2pnode --data (?:'[^']*'|\S+)|(?<=^help: )\S+/gm, 'p2pnode')
}

/** @param keepsHints - leaves out `plainHints` */
export function aWorld(given: Partial<ProcessContext> = {}, keepsHints = false): KeptWorld {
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
