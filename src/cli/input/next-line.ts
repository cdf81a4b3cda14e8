/**
 * An answer of the person at the terminal, or of a pipe.
 */
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { ProcessContext } from '../process-context.ts'

/** What is typed next; empty when there will be nothing. */
export async function nextLine({ stdin, signal }: Pick<ProcessContext, 'stdin' | 'signal'>): Promise<string> {
  // The terminal edits the line by itself, and Ctrl-C stays a signal.
  using reader = createInterface({ input: stdin, terminal: false })
  const [line] = await Promise.race([once(reader, 'line', { signal }), once(reader, 'close', { signal })])
  return line ?? ''
}
