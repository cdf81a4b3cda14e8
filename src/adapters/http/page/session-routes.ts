/**
 * Routes for browser login and logout, and tickets for media players, which cannot send an authorization
 * header.
 */
import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import type { credentialsSchema, Role } from '../../../node/api/account-shapes.ts'
import type { GuestApi } from '../../../node/api/api.ts'
import { HttpError } from '../errors.ts'
import { defineHandlers } from '../operations.ts'
import type { NewSession, Sessions } from './sessions.ts'

export interface RequestAuth {
  sessions: Sessions
  roleOf(request: FastifyRequest): Role
  /**
   * Returns the node API restricted to the caller's permissions. Handlers receive it as an argument; alias
   * routes call this method.
   */
  nodeFor(request: FastifyRequest): GuestApi
  /** The `accountKey` of the caller; undefined without an account. */
  accountOf(request: FastifyRequest): string | undefined
  /** Returns the hash of the caller's session, or undefined if the caller used the node's token. */
  sessionOf(request: FastifyRequest): string | undefined
  /** Returns the URL of the web interface. */
  webUiUrl(request: FastifyRequest): string
  /** Verifies an account's name and password, and starts a session. */
  loginWithPassword(
    request: FastifyRequest,
    credentials: z.infer<typeof credentialsSchema>
  ): Promise<NewSession>
  /** Returns the URL path of the content, with a ticket that is valid for as long as the caller's token. */
  contentPath(request: FastifyRequest, target: string): string
}

export function sessionHandlers(callers: RequestAuth) {
  const { sessions, sessionOf, webUiUrl, loginWithPassword, contentPath } = callers
  return defineHandlers({
    'POST /login/codes': request => {
      if (sessionOf(request) !== undefined)
        throw new HttpError('forbidden', 'a browser session cannot create login codes; run `p2pnode open`')
      return { code: sessions.newLoginCode(), url: webUiUrl(request) }
    },
    'POST /login': request =>
      'code' in request.body ? sessions.login(request.body.code) : loginWithPassword(request, request.body),
    'POST /logout': request => logout(callers, request),
    'POST /tickets': request => ({ path: contentPath(request, request.body.target) })
  })
}

/** Ends the caller's session. The node's token is not a session, and stays valid. */
export async function logout(
  { sessions, sessionOf }: RequestAuth,
  request: FastifyRequest
): Promise<{ ended: boolean }> {
  const session = sessionOf(request)
  if (session !== undefined) await sessions.end(session)
  return { ended: session !== undefined }
}
