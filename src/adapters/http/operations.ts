/**
 * Turns the table of operations and their handlers into routes.
 */
import type { Readable } from 'node:stream'
import type {
  FastifyBaseLogger,
  FastifyInstance,
  FastifyReply,
  FastifyRequest,
  RawServerDefault
} from 'fastify'
import type { ZodTypeProvider } from 'fastify-type-provider-zod'
import { splitOperation } from '../../base/operation-url.ts'
import {
  OPERATIONS,
  type Operation,
  type OperationName,
  type Output,
  type Parsed
} from '../../node/api/operations.ts'
import { refuseAudience } from './publishing.ts'
import { routeSchema } from './route-docs.ts'

export type Api = FastifyInstance<
  RawServerDefault,
  FastifyRequest['raw'],
  FastifyReply['raw'],
  FastifyBaseLogger,
  ZodTypeProvider
>

/** A handler that streams sends the reply itself. */
type Result<Name extends OperationName> = Output<Name> | FastifyReply

export type Handlers = {
  [Name in OperationName]: (
    request: FastifyRequest<{
      Params: Parsed<Name, 'params'>
      Querystring: Parsed<Name, 'query'>
      Body: Parsed<Name, 'body'>
    }>,
    reply: FastifyReply
  ) => Result<Name> | Promise<Result<Name>>
}

/** Types the handlers of some operations. */
export function handlers<Name extends OperationName>(some: Pick<Handlers, Name>): Pick<Handlers, Name> {
  return some
}

export function addOperations(app: Api, all: Handlers): void {
  const names = Object.keys(OPERATIONS) as OperationName[]
  const isUpload = (name: OperationName): boolean => 'isUpload' in OPERATIONS[name]
  for (const name of names) if (!isUpload(name)) addOperation(app, name, all)
  app.register(async scope => {
    scope.addContentTypeParser('application/octet-stream', async (_: unknown, body: Readable) => body)
    for (const name of names.filter(isUpload)) addOperation(scope as Api, name, all)
  })
}

function addOperation(app: Api, name: OperationName, all: Handlers): void {
  const operation: Operation = OPERATIONS[name]
  const { status = 200, output, events, maxBodyBytes, isAlwaysPublic } = operation
  const handler = all[name] as (request: FastifyRequest, reply: FastifyReply) => unknown
  const [method, url] = splitOperation(name)
  app.route({
    method: output === undefined && events === undefined ? [method, 'HEAD'] : method,
    url,
    schema: routeSchema(operation),
    ...(maxBodyBytes && { bodyLimit: maxBodyBytes }),
    ...(isAlwaysPublic && { preValidation: refuseAudience }),
    handler: (request, reply) => handler(request, reply.code(status))
  })
}
