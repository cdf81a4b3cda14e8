/**
 * Reads a share link, transfer code or name that was given as arguments or pasted at a prompt.
 */
import { abortable } from '../../base/abort.ts'
import { CliError } from '../../client/errors.ts'
import { isInternetCode } from '../../typed/code-text.ts'
import {
  bootstrapAddressesIn,
  parseTarget,
  rendezvousAddressesIn,
  type Target
} from '../../typed/parse-target.ts'
import type { ProcessContext } from '../process-context.ts'

const MAX_INPUT_CHARS = 64 * 1024
/** The maximum gap between lines of the same paste, in ms. */
const PASTE_GAP_MS = 200

export interface TargetInput {
  target: Target
  /** The bootstrap addresses found in a pasted command. */
  bootstrap: string[]
  rendezvous: string[]
  isInternetCode: boolean
}

/**
 * Parses the share link, transfer code or name in a command's arguments. A code or name may span several
 * words. `-` reads the text from stdin, which other users of this machine cannot see.
 *
 * @throws CliError `usage`
 */
export async function readTargetInput(
  words: readonly string[],
  proc: ProcessContext,
  prompt: string
): Promise<TargetInput> {
  const isFromStdin = words.join(' ') === '-'
  if (isFromStdin && proc.stdin.isTTY === true) proc.stderr.write(prompt)
  const text = isFromStdin ? await readPaste(proc) : words.join(' ')
  const target = parseTarget(text)
  const [first = '', ...rest] = words
  const isRows = /^[\d ]+$/.test(text)
  // An argument after a complete share link or search result number may be a destination without `-o`, and
  // must not be dropped silently.
  if (rest.length > 0 && (isRows || (target.kind !== 'code' && parseTarget(first).text === target.text))) {
    const shown = target.kind === 'link' || isRows ? ` '${rest.join(' ')}'` : ''
    const advice = isRows ? `; to download several rows, use: get ${words.join(',')}` : ''
    throw new CliError('usage', `unexpected argument${shown}${advice}`)
  }
  const isSeveral = 'isOneOfSeveral' in target && target.isOneOfSeveral
  if (isSeveral) throw new CliError('usage', 'this text contains several links or codes; give one at a time')
  const isInternet = target.kind === 'code' && isInternetCode(target.text)
  return {
    target,
    bootstrap: bootstrapAddressesIn(text),
    rendezvous: rendezvousAddressesIn(text),
    isInternetCode: isInternet
  }
}

/**
 * Reads all lines of a paste or pipe. A pipe that stays open counts as finished when it pauses after a line.
 */
export async function readPaste({
  stdin,
  signal
}: Pick<ProcessContext, 'stdin' | 'signal'>): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  let text = ''
  let gapTimer: NodeJS.Timeout | undefined
  const onEnd = (): void => resolve(text)
  const onData = (chunk: unknown): void => {
    text += String(chunk)
    clearTimeout(gapTimer)
    if (text.length > MAX_INPUT_CHARS)
      reject(new CliError('bad-input', 'standard input is too long for a link or a code', { field: 'link' }))
    else if (text.endsWith('\n')) gapTimer = setTimeout(onEnd, PASTE_GAP_MS)
  }
  stdin.on('data', onData).once('end', onEnd).once('error', reject)
  try {
    return await abortable(promise, signal)
  } finally {
    clearTimeout(gapTimer)
    stdin.off('data', onData).off('end', onEnd).off('error', reject).pause()
  }
}
