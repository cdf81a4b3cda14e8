/**
 * A password: asked for without showing it, or the first line of what is piped in.
 */
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { aborted } from '../../base/abort.ts'
import { CliError } from '../../client/errors.ts'
import type { ProcessContext } from '../process-context.ts'

/** @throws CliError when nothing comes, when both tries differ, or `interrupted` */
export async function readNewPassword(world: ProcessContext): Promise<string> {
  const { stdin, stderr } = world
  const isTyped = stdin.isTTY === true
  // What readline would show of the line goes nowhere.
  const output = new Writable({ write: (_chunk, _encoding, done) => done() })
  using reader = createInterface({ input: stdin, output, terminal: isTyped, historySize: 0 })
  const interrupted = new AbortController()
  reader.on('SIGINT', () => interrupted.abort())
  const lines = reader[Symbol.asyncIterator]()
  const ask = async (prompt: string): Promise<string> => {
    if (isTyped) stderr.write(prompt)
    const line = await Promise.race([
      lines.next(),
      aborted(AbortSignal.any([world.signal, interrupted.signal]))
    ])
    if (isTyped) stderr.write('\n')
    if (line === undefined) throw new CliError('interrupted', 'interrupted')
    return line.done === true ? '' : line.value
  }
  const password = await ask('password: ')
  if (password === '') throw new CliError('usage', 'no password was given', { field: 'password' })
  if (isTyped && (await ask('confirm password: ')) !== password)
    throw new CliError('usage', 'the passwords do not match', { field: 'password' })
  return password
}
