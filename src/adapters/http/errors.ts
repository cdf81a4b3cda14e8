/**
 * The API's errors: one table of HTTP statuses, and one format for error bodies.
 */

import type { FastifyError, FastifyRequest } from 'fastify'
import { hasZodFastifySchemaValidationErrors } from 'fastify-type-provider-zod'
import * as z from 'zod'
import {
  isDiskFailure,
  problemOf,
  type Reason,
  reasonOf,
  unwrapSuppressedError,
  withReason
} from '../../base/reasons.ts'
import { type NameSearch, NodeError, type NodeFault } from '../../node/api/errors.ts'
import { reasonSchema } from '../../node/api/reason-shapes.ts'
import { withoutSecrets } from '../../node/secrets.ts'
import { MAX_QUOTED_VALUE_CHARS } from './constants.ts'

type HttpFault =
  'not-authorised' | 'method-not-allowed' | 'too-large' | 'unsupported-type' | 'too-many-tries' | 'unexpected'
export type ErrorCode = NodeFault['code'] | HttpFault

/** The HTTP status of each error code. */
export const STATUS_BY_CODE: Readonly<Record<ErrorCode, number>> = {
  'bad-input': 400,
  'not-authorised': 401,
  forbidden: 403,
  'not-found': 404,
  'method-not-allowed': 405,
  conflict: 409,
  incomplete: 409,
  'too-large': 413,
  'unsupported-type': 415,
  'too-many-tries': 429,
  unexpected: 500,
  'bad-content': 502,
  busy: 503,
  stopping: 503,
  'no-source': 504,
  unreachable: 504,
  disk: 507
}

/**
 * The length of a quoted value that is searched for secrets. It exceeds the longest secret, an invitation, so
 * that one which starts in the quoted part is recognised.
 */
const MAX_REDACTED_CHARS = 16 * 1024

/** The maximum length of a validation problem, which may list every unknown field of a request. */
const MAX_PROBLEM_CHARS = 1_000

const CODE_BY_STATUS: Readonly<Record<number, ErrorCode>> = {
  404: 'not-found',
  413: 'too-large',
  415: 'unsupported-type',
  503: 'stopping'
}

/** The fields that RFC 9457 adds to an error response. An error event in a stream has none of them. */
export const problemSchema = z.object({ title: z.string(), status: z.number(), detail: z.string() })

export const errorSchema = z
  .object({
    type: z.literal('error'),
    code: z.string(),
    message: z.string(),
    field: z.string().optional(),
    reason: reasonSchema.optional(),
    search: z
      .object({
        isComplete: z.boolean(),
        folders: z.array(z.object({ target: z.string(), size: z.number().optional() })),
        moreFolders: z.number()
      })
      .optional()
      .meta({ description: 'the outcome of the search for a name that was not found' }),
    ...problemSchema.partial().shape
  })
  .meta({ id: 'Error' })

export interface ErrorBody {
  type: 'error'
  code: ErrorCode
  message: string
  field?: string
  reason?: Reason
  search?: NameSearch
}

/** An error for a request that the HTTP layer itself rejects. */
export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly code: ErrorCode

  constructor(code: ErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/**
 * Returns the error body to send to the caller. A bug is reported as `unexpected` with only its message; the
 * stack goes to the log.
 */
export function errorBody(thrown: unknown, request?: FastifyRequest): ErrorBody {
  const error = unwrapSuppressedError(thrown)
  if (error instanceof NodeError) {
    const { fault } = error
    const field = 'field' in fault ? { field: fault.field } : {}
    const search = 'search' in fault ? { search: fault.search } : {}
    return {
      type: 'error',
      code: fault.code,
      message: fault.message,
      ...field,
      ...withReason(fault.reason),
      ...search
    }
  }
  if (error instanceof HttpError)
    return {
      type: 'error',
      code: error.code,
      message: withoutSecrets(error.message),
      ...withReason(reasonOf(error))
    }
  if (request != null && hasZodFastifySchemaValidationErrors(error))
    return { ...invalidInput(error, request), ...withReason(reasonOf(error.validation[0]?.params.params)) }
  return {
    type: 'error',
    code: isDiskFailure(error) ? 'disk' : fastifyCode(error),
    message: messageOf(error),
    ...withReason(reasonOf(error))
  }
}

function fastifyCode(error: unknown): ErrorCode {
  const status = (error as FastifyError | undefined)?.statusCode ?? 500
  return CODE_BY_STATUS[status] ?? (status >= 400 && status < 500 ? 'bad-input' : 'unexpected')
}

/**
 * Returns an error's message with secrets and tickets redacted, because Fastify quotes the URL in some of its
 * errors.
 */
function messageOf(error: unknown): string {
  return withoutSecrets(problemOf(error).message).replace(/(?<=ticket=)[\w-]+/g, '[hidden]')
}

interface Invalid {
  validation: { instancePath: string; keyword?: string; message?: string }[]
  validationContext?: string
}

/** Builds a validation error that names the field, the received value and a valid example. */
function invalidInput({ validation, validationContext }: Invalid, request: FastifyRequest): ErrorBody {
  const part = validationContext ?? 'body'
  const schema: unknown = (request.routeOptions.schema as Record<string, unknown> | undefined)?.[part]
  const received = part === 'querystring' ? request.query : part === 'params' ? request.params : request.body

  const field = validation[0]?.instancePath.split('/')[1] ?? ''
  const problem = (validation[0]?.message ?? 'wrong').slice(0, MAX_PROBLEM_CHARS)
  if (field === '') return { type: 'error', code: 'bad-input', message: `request body: ${problem}` }
  const value = (received as Record<string, unknown> | null | undefined)?.[field]
  const isMissing = value === undefined
  // Never quote a password, because it would appear on screen and in logs.
  if (field === 'password')
    return {
      type: 'error',
      code: 'bad-input',
      message: `password: ${isMissing ? 'is required' : problem}`,
      field
    }
  const isEmpty = value === '' && validation[0]?.keyword === 'too_small'
  const cause = isEmpty ? 'must not be empty' : `${problem}, got ${quotedValue(value)}`
  const example = exampleOf(schema, field)
  const exampleHint = example === undefined ? '' : `; for example: ${JSON.stringify(example)}`
  return {
    type: 'error',
    code: 'bad-input',
    message: `${field}: ${isMissing ? 'is required' : cause}${exampleHint}`,
    field
  }
}

function exampleOf(schema: unknown, field: string): unknown {
  const object = schema instanceof z.ZodOptional ? schema.unwrap() : schema
  const inner = object instanceof z.ZodNullable ? object.unwrap() : object
  if (!(inner instanceof z.ZodObject)) return undefined
  const shape: unknown = inner.shape[field]
  return shape instanceof z.ZodType ? (shape.meta()?.examples as unknown[] | undefined)?.[0] : undefined
}

function quotedValue(value: unknown): string {
  if (value === undefined) return 'nothing'

  let [values, characters] = [0, 0]
  const shortened = (_key: string, each: unknown): unknown => {
    if (++values > MAX_QUOTED_VALUE_CHARS || characters > MAX_REDACTED_CHARS) return undefined
    if (Array.isArray(each)) return each.slice(0, MAX_QUOTED_VALUE_CHARS)
    if (typeof each !== 'string') return each

    characters += each.length
    return each.slice(0, MAX_REDACTED_CHARS)
  }
  const text = withoutSecrets(JSON.stringify(value, shortened).slice(0, MAX_REDACTED_CHARS))
  return text.length > MAX_QUOTED_VALUE_CHARS ? `${text.slice(0, MAX_QUOTED_VALUE_CHARS)}…` : text
}
