/**
 * The accounts of this node, for administrators.
 */
import * as z from 'zod'
import type { DropsApi } from '../../../node/api/api.ts'
import { gives, says } from '../route-docs.ts'
import type { Api } from '../routes.ts'
import type { Accounts } from './accounts.ts'
import { ROLES } from './rights.ts'

const name = z
  .string()
  .normalize()
  .regex(
    /^[\p{L}\p{N}][\p{L}\p{M}\p{N}._-]{0,31}$/u,
    'must be 1 to 32 letters, digits, and . _ - between them'
  )
  .meta({ description: 'name of the account', examples: ['ana'] })
const newPassword = z
  .string()
  .min(8, 'must have at least 8 characters')
  .max(1_024)
  .meta({ description: 'at least 8 characters', examples: ['correct horse battery staple'] })
const role = z.enum(ROLES).meta({
  description: 'viewer: sees the node; user: also searches, downloads and adds files; admin: everything',
  examples: ['user']
})

export const userSchema = z.object({ name: z.string(), role, createdAt: z.number() }).meta({ id: 'User' })
export type User = z.infer<typeof userSchema>
const removedSchema = userSchema.extend({
  /** Paths of its uploads that remain shared. */
  stillShared: z.array(z.string())
})
export type RemovedUser = z.infer<typeof removedSchema>
const userList = z.object({ users: z.array(userSchema) })
const addBodySchema = z.object({ name, password: newPassword, role: role.default('user') })
const passwordBodySchema = addBodySchema.pick({ password: true })
const paramsSchema = addBodySchema.pick({ name: true })

/** What `POST /login` takes from people. */
export const credentialsSchema = z.object({
  user: z
    .string()
    .normalize()
    .min(1)
    .max(64)
    .meta({ description: 'name of an account', examples: ['ana'] }),
  password: z
    .string()
    .min(1)
    .max(1_024)
    .meta({ examples: ['correct horse battery staple'] })
})

/** Identifies an account to the node. A new account with the name of a removed one inherits nothing. */
export function accountKey({ name, createdAt }: { name: string; createdAt: number | undefined }): string {
  return `${name} ${createdAt}`
}

/** @param endSessions - of an account whose password is not good any more */
export function addUserRoutes(
  app: Api,
  accounts: Accounts,
  drops: Pick<DropsApi, 'sharedBy'>,
  endSessions: (name: string) => Promise<void>
): void {
  app.get('/users', { schema: gives('accounts of this node', userList) }, () => ({ users: accounts.list() }))
  app.post(
    '/users',
    { schema: { body: addBodySchema, ...says(201, 'adds an account', userSchema) } },
    async (request, reply) => {
      const { name, password, role } = request.body
      return reply.code(201).send(await accounts.add(name, password, role))
    }
  )
  app.delete(
    '/users/:name',
    {
      schema: { params: paramsSchema, ...gives('removes an account, and ends its sessions', removedSchema) }
    },
    async request => {
      const removed = await accounts.remove(request.params.name)
      await endSessions(removed.name)
      return { ...removed, stillShared: await drops.sharedBy(accountKey(removed)) }
    }
  )
  app.put(
    '/users/:name/password',
    {
      schema: {
        params: paramsSchema,
        body: passwordBodySchema,
        ...gives('sets another password, and ends the sessions of the account', userSchema)
      }
    },
    async request => {
      const changed = await accounts.setPassword(request.params.name, request.body.password)
      await endSessions(changed.name)
      return changed
    }
  )
}
