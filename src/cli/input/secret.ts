/**
 * Reads a password from a prompt without echo, or from the first line of a pipe.
 */
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { untilAborted } from '../../base/abort.ts'
import { CliError } from '../../client/errors.ts'
import type { ProcessContext } from '../process-context.ts'

/** @throws CliError if the password is empty or the confirmation differs, or `interrupted` on Ctrl-C */
export async function readNewPassword(proc: ProcessContext): Promise<string> {
  const { stdin, stderr } = proc
  const isInteractive = stdin.isTTY === true
  // Discards readline's output, so that the password is not echoed.
  const output = new Writable({ write: (_chunk, _encoding, done) => done() })
  using reader = createInterface({ input: stdin, output, terminal: isInteractive, historySize: 0 })
  const interrupted = new AbortController()
  reader.on('SIGINT', () => interrupted.abort())
  const lines = reader[Symbol.asyncIterator]()
  const promptFor = async (prompt: string): Promise<string> => {
    if (isInteractive) stderr.write(prompt)
    const line = await Promise.race([
      lines.next(),
      untilAborted(AbortSignal.any([proc.signal, interrupted.signal]))
    ])
    if (isInteractive) stderr.write('\n')
    if (line === undefined) throw new CliError('interrupted', 'interrupted')
    return line.done === true ? '' : line.value
  }
  const password = await promptFor('password: ')
  if (password === '') throw new CliError('usage', 'no password was given', { field: 'password' })
  if (isInteractive && (await promptFor('confirm password: ')) !== password)
    throw new CliError('usage', 'the passwords do not match', { field: 'password' })
  return password
}
