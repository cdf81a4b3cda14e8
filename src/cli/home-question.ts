/**
 * Asks before a whole home folder is shared, or a folder that it lies in: most people who type that mean less.
 */

import { firstHoldingHome, holdsHome } from '../adapters/system/home-folder.ts'
import { formatBytes } from '../base/format-bytes.ts'
import type { ApiClient } from '../client/client.ts'
import { CliError } from '../client/errors.ts'
import type { Parsed } from '../node/api/operations.ts'
import type { Context } from './context.ts'
import { nextLine } from './input/next-line.ts'
import { quoted } from './invocation.ts'
import { t } from './language/language.ts'
import { safe } from './render/safe-text.ts'
import { count } from './render/units.ts'

/** How long the files are counted at most, ms: nobody waits for all of a large disk to be asked. */
const COUNT_MS = 10_000

export { holdsHome }

/**
 * @param body - what the node is asked to share
 * @throws CliError `bad-input` when nobody is there to ask, `interrupted` when the answer is no
 */
export async function askAboutHome(
  context: Context,
  node: ApiClient,
  body: { path: string; secrets?: boolean }
): Promise<void> {
  const path = safe(body.path)
  const size = await sizeOf(node, body)
  const what = t`${path} contains your entire home folder (${size})`
  const list = `p2pnode share --dry-run ${quoted(path, context.world)}`
  const refusal = t`${what}. To share it, add --yes. To list the files, run: ${list}`
  await confirm(
    context,
    context.out.pasteable(`${what}\nto list the files, run: ${list}\nshare all of it?`),
    refusal
  )
}

/**
 * The same question for commands that select their files by other rules than `share`.
 *
 * @returns whether a path holds the home folder and the user has agreed
 * @throws as `askAboutHome`
 */
export async function confirmHome(
  context: Context,
  verb: 'send' | 'put',
  paths: readonly string[]
): Promise<boolean> {
  const path = await firstHoldingHome(paths, context.world.home)
  if (path === undefined) return false
  const what = `${safe(path)} contains your entire home folder`
  await confirm(context, `${what}\n${verb} all of it?`, `${what}. To ${verb} it, add --yes`)
  return true
}

async function confirm({ world, out }: Context, question: string, refusal: string): Promise<void> {
  if (world.stdin.isTTY !== true || out.json) throw new CliError('bad-input', refusal, { field: 'path' })
  world.stderr.write(`${question} [y/N] `)
  if (!/^y(es)?$/i.test((await nextLine(world)).trim()))
    throw new CliError('interrupted', 'nothing was shared')
}

async function sizeOf(node: ApiClient, body: Parsed<'POST /shares/preview', 'body'>): Promise<string> {
  const until = performance.now() + COUNT_MS
  let files = 0
  let bytes = 0
  const sum = (): string => `${count(files, 'file')}, ${formatBytes(bytes)}`
  for await (const event of node.events('POST /shares/preview', { body })) {
    if (event.type !== 'file') continue
    files++
    bytes += event.size
    if (performance.now() > until) return t`more than ${sum()}`
  }
  return sum()
}
