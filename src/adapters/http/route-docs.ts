/**
 * The OpenAPI descriptions of the routes.
 */
import * as z from 'zod'
import type { Operation } from '../../node/api/operations.ts'
import { errorSchema } from './errors.ts'

const BYTES = { 'application/octet-stream': { schema: z.string() } }

export function routeSchema(operation: Operation): object {
  const { summary, params, query, body, isUpload, isHidden } = operation
  if (isHidden) return { hide: true }
  return {
    summary,
    ...(params && { params }),
    ...(query && { querystring: query }),
    ...(body && { body }),
    ...(isUpload && { consumes: Object.keys(BYTES) }),
    response: { ...responses(operation), default: errorSchema }
  }
}

function responses({ summary, status = 200, output, events }: Operation): object {
  if (events === undefined)
    return output === undefined
      ? { 200: { description: 'all', content: BYTES }, 206: { description: 'a range', content: BYTES } }
      : { [status]: output }
  const json = output && status === 200 && { 'application/json': { schema: output } }
  const content = { ...json, 'text/event-stream': { schema: events } }
  return { [status]: output, 200: { description: summary, content } }
}

interface Body {
  required?: boolean
  content: Record<string, { schema?: { anyOf?: { type?: string }[] } }>
}

/** Marks nullable request bodies as optional, because the Swagger plugin declares every body as required. */
export function withOptionalBodies(description: object): object {
  const { paths = {} } = description as { paths?: Record<string, Record<string, { requestBody?: Body }>> }
  for (const { requestBody } of Object.values(paths).flatMap(path => Object.values(path))) {
    const schemas = Object.values(requestBody?.content ?? {}).map(({ schema }) => schema)
    const mayBeNull = schemas.some(schema => schema?.anyOf?.some(({ type }) => type === 'null'))
    if (requestBody !== undefined && mayBeNull) requestBody.required = false
  }
  return description
}
