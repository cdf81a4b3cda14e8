/**
 * How a browser comes in and leaves again, and what it shows to players, which can send no header.
 */
import type { FastifyRequest } from 'fastify'
import * as z from 'zod'
import type { GuestApi } from '../../../node/api/api.ts'
import { contentPathSchema, ticketParamsSchema } from '../../../node/api/requests.ts'
import { ROLES, type Role } from '../accounts/rights.ts'
import { credentialsSchema } from '../accounts/user-routes.ts'
import { HttpError } from '../errors.ts'
import { gives, says } from '../route-docs.ts'
import type { Api } from '../routes.ts'
import type { NewSession, Sessions } from './sessions.ts'

export const LOGIN_ROUTE = '/login'

const codeSchema = z.object({ code: z.string(), url: z.string() })
const codeBodySchema = z.object({
  code: z
    .string()
    .min(1)
    .max(64)
    .meta({ description: 'what `p2pnode open` gave to the page', examples: ['p5v6Xb0cV3hQ2m1sT8yR9w'] })
})
const loginBodySchema = z.union([codeBodySchema, credentialsSchema], {
  error: 'give a code, or user and password'
})
const sessionSchema = z.object({ token: z.string(), endsAt: z.number(), role: z.enum(ROLES) })
const ticketBodySchema = z.object({ target: ticketParamsSchema.shape.cid })

export interface Callers {
  sessions: Sessions
  roleOf(request: FastifyRequest): Role
  /** The node as the caller may see it. Every route below the role `admin` must use it for the calls that it has. */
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

export function addSessionRoutes(app: Api, callers: Callers): void {
  const { sessions, sessionOf, pageAddress, loginWithPassword, contentPath } = callers
  app.post(
    '/login/codes',
    {
      schema: says(201, 'a code for one page, good once and for a minute, and where the page is', codeSchema)
    },
    async (request, reply) => {
      if (sessionOf(request) !== undefined)
        throw new HttpError('forbidden', 'a page cannot let in another one: run `p2pnode open`')
      return reply.code(201).send({ code: sessions.newCode(), url: pageAddress(request) })
    }
  )
  app.post(
    LOGIN_ROUTE,
    {
      schema: {
        body: loginBodySchema,
        ...gives('trades a code, or a name and password, for a token of its own', sessionSchema)
      }
    },
    request =>
      'code' in request.body ? sessions.login(request.body.code) : loginWithPassword(request, request.body)
  )
  app.post(
    '/logout',
    { schema: gives('ends the session that asks, with its tickets', z.object({ ended: z.boolean() })) },
    request => logout(callers, request)
  )
  app.post(
    '/tickets',
    {
      schema: {
        body: ticketBodySchema,
        ...gives('a path to a content that needs no token, for players and pictures', contentPathSchema)
      }
    },
    request => ({ path: contentPath(request, request.body.target) })
  )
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
