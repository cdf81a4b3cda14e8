/**
 * cat: prints a file while it downloads.
 */

import type { ApiClient } from '../../client/client.ts'
import { CliError } from '../../client/errors.ts'
import { EXIT_CODES } from '../../client/exit-codes.ts'
import { MAX_SOURCE_WAIT_MS } from '../../node/api/limits.ts'
import type { ParsedOperationPart } from '../../node/api/operations.ts'
import { checkAdapters } from '../chosen-adapters.ts'
import type { Context } from '../context.ts'
import { parseDurationMs } from '../input/values.ts'
import { t } from '../language/language.ts'
import { type CommandNodeFlags, rendezvousOptionsOf, withNode } from '../own-node.ts'
import type { OutputStream } from '../process-context.ts'

/** How long a sender may be silent before the user is notified, in ms. */
export const SENDER_IDLE_NOTICE_MS = 8_000

export async function cat(
  context: Context,
  { target, isSent }: { target: string; isSent: boolean },
  flags: CommandNodeFlags & { timeout?: string }
): Promise<number> {
  const { client, out, proc } = context
  const timeoutMs =
    flags.timeout === undefined ? undefined : parseDurationMs('--timeout', flags.timeout, MAX_SOURCE_WAIT_MS)
  if (!isSent) {
    await checkAdapters(flags, await client())
    for await (const bytes of bytesOf(await client(), target, { timeoutMs }, 0))
      await write(proc.stdout, bytes)
    return EXIT_CODES.done
  }
  // The process must survive a broken stdout pipe, because the node still has to delete the data that it
  // buffered for `cat`.
  proc.outlivesOutput = true
  const noteSilence = (): NodeJS.Timeout =>
    setTimeout(() => out.note(t`waiting for the sender`), SENDER_IDLE_NOTICE_MS)
  const dht = flags.isInternet ? rendezvousOptionsOf(context, flags) : {}
  let at = 0
  await withNode(context, flags, async ({ client: node }) => {
    let silence = noteSilence()
    try {
      for await (const bytes of bytesOf(node, target, { timeoutMs, confirm: false, ...dht }, at)) {
        clearTimeout(silence)
        await write(proc.stdout, bytes).catch((cause: Error) => {
          throw new CliError('disk', `cannot write to standard output: ${cause.message}`, { cause })
        })
        at += bytes.length
        silence = noteSilence()
      }
      await node.request('POST /content/:cid/receipt', { params: { cid: target }, query: dht })
    } finally {
      clearTimeout(silence)
    }
  })
  return EXIT_CODES.done
}

async function* bytesOf(
  node: ApiClient,
  target: string,
  query: ParsedOperationPart<'GET /content/:cid', 'query'>,
  start: number
): AsyncGenerator<Uint8Array> {
  const isSecret = query.confirm === false
  let named = target
  const onTag = (etag = ''): void => {
    // An interrupted stream is resumed by cid, because a search result number or name may refer to another
    // file by then.
    if (!isSecret && !/^(p2pe?|download):/i.test(target)) named = /^"(\w+)"$/.exec(etag)?.[1] ?? named
  }
  for (let at = start, before = -1; ;) {
    try {
      for await (const bytes of node.bytes({ params: { cid: named }, query }, at, onTag)) {
        at += bytes.length
        yield bytes
      }
      return
    } catch (error) {
      // If the node's response breaks off, the rest of the file is requested again. That either succeeds or
      // reveals the actual error.
      if (!(error instanceof CliError) || error.code !== 'cut' || at === before) throw error
      before = at
    }
  }
}

/** Resolves when the write completes, so that a slow reader applies backpressure to the download. */
function write(screen: OutputStream, bytes: Uint8Array): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  screen.write(bytes, error => (error == null ? resolve() : reject(error)))
  return promise
}
