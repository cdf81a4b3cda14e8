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
import type { NodeApi } from '../../node/api/api.ts'
import { type MethodImplementation, methodOf } from '../../node/api/methods.ts'
import {
  type ArgumentSource,
  type MethodCall,
  OPERATIONS,
  type Operation,
  type OperationName,
  type OperationOutput,
  type OperationsWith,
  type ParsedOperationPart
} from '../../node/api/operations.ts'
import { rejectRestrictedAudience } from './publishing.ts'
import type { StreamedResponses } from './responses.ts'
import { routeSchema } from './route-docs.ts'
import { terminalIdOf } from './terminal.ts'

export type Api = FastifyInstance<
  RawServerDefault,
  FastifyRequest['raw'],
  FastifyReply['raw'],
  FastifyBaseLogger,
  ZodTypeProvider
>

/** The result of a handler. A handler that streams sends the reply itself. */
type Result<Name extends OperationName> = OperationOutput<Name> | FastifyReply

type Handled = Exclude<OperationName, OperationsWith<'call'>>
type Handler = (request: FastifyRequest, reply: FastifyReply, node: NodeApi) => unknown

interface RouteContext {
  responses: StreamedResponses
  nodeFor(request: FastifyRequest): NodeApi
}

/**
 * The handlers by operation name. Their `node` argument is the node API restricted to the caller's
 * permissions.
 */
export type Handlers = {
  [Name in Handled]: (
    request: FastifyRequest<{
      Params: ParsedOperationPart<Name, 'params'>
      Querystring: ParsedOperationPart<Name, 'query'>
      Body: ParsedOperationPart<Name, 'body'>
    }>,
    reply: FastifyReply,
    node: NodeApi
  ) => Result<Name> | Promise<Result<Name>>
}

/** Returns its argument unchanged; provides the types for the handlers of a subset of the operations. */
export function defineHandlers<Name extends Handled>(subset: Pick<Handlers, Name>): Pick<Handlers, Name> {
  return subset
}

export function addOperationRoutes(app: Api, context: RouteContext, all: Handlers): void {
  const names = Object.keys(OPERATIONS) as OperationName[]
  const isUpload = (name: OperationName): boolean => 'isUpload' in OPERATIONS[name]
  for (const name of names) if (!isUpload(name)) addOperation(app, name, context, all)
  app.register(async scope => {
    scope.addContentTypeParser('application/octet-stream', async (_: unknown, body: Readable) => body)
    for (const name of names.filter(isUpload)) addOperation(scope as Api, name, context, all)
  })
}

function addOperation(
  app: Api,
  name: OperationName,
  { responses, nodeFor }: RouteContext,
  all: Handlers
): void {
  const operation: Operation = OPERATIONS[name]
  const { status = 200, output, events, maxBodyBytes, isAlwaysPublic } = operation
  const handler = operation.call
    ? plainHandler(operation.call, operation, responses)
    : (all[name as Handled] as Handler)
  const [method, url] = splitOperation(name)
  app.route({
    method: output === undefined && events === undefined ? [method, 'HEAD'] : method,
    url,
    schema: routeSchema(operation),
    ...(maxBodyBytes && { bodyLimit: maxBodyBytes }),
    ...(isAlwaysPublic && { preValidation: rejectRestrictedAudience }),
    // A caller that is logging in has no role yet, and so gets no node methods.
    handler: (request, reply) =>
      handler(request, reply.code(status), name === 'POST /login' ? ({} as NodeApi) : nodeFor(request))
  })
}

function plainHandler(
  [, name, ...sources]: MethodCall,
  { events, list }: Operation,
  responses: StreamedResponses
): Handler {
  return async (request, reply, node) => {
    const argument = (source: ArgumentSource, signal?: AbortSignal): unknown => {
      if (source === 'options')
        return { signal: signal ?? responses.abortSignalFor(reply), terminal: terminalIdOf(request) }
      const [part = '', field] = source.split('.')
      const fields = Reflect.get(request, part) ?? {}
      return field === undefined ? fields : fields[field]
    }
    const call = (signal?: AbortSignal): unknown =>
      (methodOf(node, name) as MethodImplementation)(...sources.map(source => argument(source, signal)))
    if (events !== undefined)
      return await responses.stream(reply, signal => call(signal) as AsyncIterable<{ type: string }>)
    return list === undefined ? await call() : { [list]: await call() }
  }
}
