/**
 * Reads the answer to a prompt from the terminal or a pipe.
 */
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { ProcessContext } from '../process-context.ts'

/** Returns the next line of stdin, or an empty string at the end of input. */
export async function nextLine({ stdin, signal }: Pick<ProcessContext, 'stdin' | 'signal'>): Promise<string> {
  // With `terminal: false`, the terminal does its own line editing and Ctrl-C still sends SIGINT.
  using reader = createInterface({ input: stdin, terminal: false })
  const [line] = await Promise.race([once(reader, 'line', { signal }), once(reader, 'close', { signal })])
  return line ?? ''
}

/** Asks `question` on stderr. Any answer but "y" or "yes" means no. */
export async function askYesNo(proc: ProcessContext, question: string): Promise<boolean> {
  proc.stderr.write(`${question} [y/N] `)
  return /^y(es)?$/i.test((await nextLine(proc)).trim())
}
