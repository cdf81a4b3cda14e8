/**
 * How a browser comes in and leaves again, and what it shows to players, which can send no header.
 */
import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import type { credentialsSchema, Role } from '../../../node/api/account-shapes.ts'
import type { GuestApi } from '../../../node/api/api.ts'
import { HttpError } from '../errors.ts'
import { handlers } from '../operations.ts'
import type { NewSession, Sessions } from './sessions.ts'

export interface Callers {
  sessions: Sessions
  roleOf(request: FastifyRequest): Role
  /** The node as the caller may see it. Handlers receive it; aliases must ask for it. */
  nodeFor(request: FastifyRequest): GuestApi
  /** The `accountKey` of the caller; undefined without an account. */
  accountOf(request: FastifyRequest): string | undefined
  /** The hash of the session that asks; undefined for the token of the node. */
  sessionOf(request: FastifyRequest): string | undefined
  /** Where a browser finds the page. */
  pageAddress(request: FastifyRequest): string
  /** A session for who has an account. */
  loginWithPassword(request: FastifyRequest, given: z.infer<typeof credentialsSchema>): Promise<NewSession>
  /** Path of a content, with a ticket that is good for as long as the caller's token. */
  contentPath(request: FastifyRequest, target: string): string
}

export function sessionHandlers(callers: Callers) {
  const { sessions, sessionOf, pageAddress, loginWithPassword, contentPath } = callers
  return handlers({
    'POST /login/codes': request => {
      if (sessionOf(request) !== undefined)
        throw new HttpError('forbidden', 'a browser session cannot create login codes; run `p2pnode open`')
      return { code: sessions.newCode(), url: pageAddress(request) }
    },
    'POST /login': request =>
      'code' in request.body ? sessions.login(request.body.code) : loginWithPassword(request, request.body),
    'POST /logout': request => logout(callers, request),
    'POST /tickets': request => ({ path: contentPath(request, request.body.target) })
  })
}

/** The token of the node stays good: it is no session. */
export async function logout(
  { sessions, sessionOf }: Callers,
  request: FastifyRequest
): Promise<{ ended: boolean }> {
  const session = sessionOf(request)
  if (session !== undefined) await sessions.end(session)
  return { ended: session !== undefined }
}
