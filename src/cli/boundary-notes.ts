/**
 * Tells the user where "everyone" ends, and asks before a command moves that boundary.
 */
import type { ApiClient } from '../client/client.ts'
import type { Status } from '../node/api/api.ts'
import { boundaryProblems } from '../node/network/peers/boundary-text.ts'
import type { Context } from './context.ts'
import { t } from './language/language.ts'
import type { Output } from './output.ts'
import { escapeForTerminal } from './render/safe-text.ts'
import { confirmSurprise } from './surprise.ts'

/** The number of paths that a question lists; the `shares` command lists all. */
const MAX_LISTED = 10

/** Says why this node and some connected peers share nothing. @returns whether there are such peers */
export function noteStrangers(out: Output, { boundary, peerId }: Status): boolean {
  const problems = boundary === undefined ? [] : boundaryProblems(boundary, peerId, t)
  for (const { message } of problems) out.wrappedNote(escapeForTerminal(message))
  return problems.length > 0
}

export function joinedAudience(): string {
  return t`everyone in that node's network, which may be open to the Internet,`
}

/**
 * Lists the shares and reshares that joining a network exposes, and asks in a terminal.
 *
 * @param join.audience - who will be able to read them
 * @param join.includesLan - whether shares for the LAN are exposed too
 * @throws CliError if the user declines
 */
export async function confirmJoin(
  context: Context,
  node: ApiClient,
  { audience, includesLan, yes }: { audience: string; includesLan: boolean; yes?: boolean | undefined }
): Promise<void> {
  const { boundary } = await node.request('GET /status')
  const { shares } = await node.request('GET /shares')
  const exposed = shares.filter(({ to }) => (to === 'all' && boundary) || (to === 'lan' && includesLan))
  if (exposed.length === 0) return

  const lines = exposed
    .toSorted((a, b) => Number(a.reshared === true) - Number(b.reshared === true))
    .slice(0, MAX_LISTED)
    .map(({ path, reshared }) => (reshared ? t`${path} (downloads that you reshare)` : path))
  if (exposed.length > MAX_LISTED) lines.push(t`${exposed.length - MAX_LISTED} more; see: p2pnode shares`)

  const heading = t`${audience} will be able to find and download:`
  const notice = [heading, ...lines.map(line => `  ${line}`)].map(escapeForTerminal).join('\n')
  await confirmSurprise(context, notice, { yes, tell: 'note' })
}
