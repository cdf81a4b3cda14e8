/**
 * Reports how many files the `share` command has left out of its shares, and the ignore rules that exclude nothing.
 */
import type { ApiClient } from '../client/client.ts'
import { errorReport } from '../client/errors.ts'
import type { Share } from '../node/api/api.ts'
import type { Context } from './context.ts'
import { shellQuote } from './invocation.ts'
import { t } from './language/language.ts'
import { escapeForTerminal } from './render/safe-text.ts'
import { formatCount } from './render/units.ts'

/** The time limit for counting, with and without `--wait`, in ms. */
const COUNT_MS = { waiting: 10_000, brief: 2_000 }

/** Counts the lines that `share --dry-run` would list as ignored or refused. A folder counts once. */
export async function printExcludedPathCount(
  { out, proc, signal }: Context,
  node: ApiClient,
  shares: readonly Share[],
  isWaiting: boolean
): Promise<void> {
  if (out.json || out.quiet) return
  const deadline = performance.now() + COUNT_MS[isWaiting ? 'waiting' : 'brief']
  for (const { path, remarks } of shares.filter(({ reshared }) => !reshared)) {
    try {
      const { leftOut, isWhole, warnings } = await countLeftOut(node, path, deadline)
      // The table has listed the share's remarks, but a share that is still scanning has none yet.
      for (const warning of warnings)
        if (!remarks.includes(warning)) out.warn(escapeForTerminal(`${path}: ${warning}`))

      const files = formatCount(leftOut, 'file or folder', 'files or folders')
      const list = `p2pnode share --dry-run ${shellQuote(escapeForTerminal(path), proc)}`
      if (!isWhole) out.note(t`left out ${files} so far; for the full list: ${list}`)
      else if (leftOut > 0) out.note(t`left out ${files}; to list them: ${list}`)
    } catch (error) {
      signal.throwIfAborted()
      out.note(
        t`cannot count the files that ${escapeForTerminal(path)} leaves out: ${escapeForTerminal(errorReport(error).message)}`
      )
    }
  }
}

async function countLeftOut(
  node: ApiClient,
  path: string,
  deadline: number
): Promise<{ leftOut: number; isWhole: boolean; warnings: string[] }> {
  const warnings: string[] = []
  let leftOut = 0
  let seen = 0
  for await (const event of node.events('POST /shares/preview', { body: { path } })) {
    if (event.type === 'ignored' || event.type === 'refused') leftOut++
    if (event.type === 'remark' && event.isAboutRule) warnings.push(event.message)
    // The deadline is checked every 100 events, so a smaller share is always counted in full.
    if (++seen % 100 === 0 && performance.now() > deadline) return { leftOut, isWhole: false, warnings }
  }
  return { leftOut, isWhole: true, warnings }
}
