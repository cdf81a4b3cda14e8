/**
 * JSON schemas of accounts and sessions.
 */

import * as z from 'zod'
import { validationIssue } from './reason-shapes.ts'

/** The roles, from least to most privileged. */
export const ROLES = ['viewer', 'user', 'admin'] as const
export type Role = (typeof ROLES)[number]

const NAME = /^[\p{L}\p{N}][\p{L}\p{M}\p{N}._-]{0,31}$/u
const MIN_PASSWORD_LENGTH = 8

const name = z
  .string()
  .normalize()
  .refine(
    text => NAME.test(text),
    validationIssue(
      'invalid-user-name',
      'must be 1 to 32 letters or digits, optionally separated by . _ or -'
    )
  )
  .meta({ pattern: NAME.source, description: 'name of the account', examples: ['ana'] })
const newPassword = z
  .string()
  .refine(
    text => z.string().min(MIN_PASSWORD_LENGTH).safeParse(text).success,
    validationIssue('short-password', 'must have at least 8 characters')
  )
  .max(1_024)
  .meta({
    minLength: MIN_PASSWORD_LENGTH,
    description: 'at least 8 characters',
    examples: ['correct horse battery staple']
  })
const role = z.enum(ROLES).meta({
  description: 'viewer: read-only; user: can also search, download and add files; admin: full access',
  examples: ['user']
})

export const userSchema = z.object({ name: z.string(), role, createdAt: z.number() }).meta({ id: 'User' })
export type User = z.infer<typeof userSchema>
export const removedUserSchema = userSchema.extend({
  /** The paths of the account's uploads that remain shared. */
  stillShared: z.array(z.string())
})
export const addUserBodySchema = z.object({ name, password: newPassword, role: role.default('user') })
export const passwordBodySchema = addUserBodySchema.pick({ password: true })
export const userParamsSchema = addUserBodySchema.pick({ name: true })

/** The user name and password that `POST /login` accepts. */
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

const codeBodySchema = z.object({
  code: z
    .string()
    .min(1)
    .max(64)
    .meta({ description: 'the code from `p2pnode open`', examples: ['p5v6Xb0cV3hQ2m1sT8yR9w'] })
})
export const loginBodySchema = z.union([codeBodySchema, credentialsSchema], {
  error: 'provide either a code, or a user name and password'
})
export const sessionSchema = z.object({ token: z.string(), endsAt: z.number(), role: z.enum(ROLES) })
