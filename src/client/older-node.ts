/**
 * Checks a request against the OpenAPI document of an older running node, which might silently ignore unknown
 * fields.
 */
import { splitOperation, type UrlParts } from '../base/operation-url.ts'
import type { OperationName } from '../node/api/operations.ts'
import { CliError } from './errors.ts'

export type HttpCall = UrlParts & { body?: unknown }

interface Schema {
  type?: string
  properties?: Record<string, Schema>
  items?: Schema
  anyOf?: Schema[]
  enum?: unknown[]
}

interface Route {
  parameters?: Array<{ in: string; name: string; schema?: Schema }>
  requestBody?: { content: Record<string, { schema?: Schema }> }
}

export interface ApiDescription {
  paths: Record<string, Record<string, Route>>
}

/**
 * Request fields that the CLI adds automatically, and omits if an older node does not support them. Any other
 * unsupported field is an error.
 */
const DISPENSABLE: Partial<Record<OperationName, readonly string[]>> = {
  'GET /search': ['folders', 'group', 'rows'],
  'GET /browse/:peer': ['collapseAbove', 'foldersFirst'],
  'POST /shares': ['yes']
}

export function routeOf({ paths }: ApiDescription, name: string): Route | undefined {
  const [method, path] = splitOperation(name)
  return paths[`/api/v1${path.replace(/:(\w+)/g, '{$1}')}`]?.[method.toLowerCase()]
}

/**
 * @returns the call without the dispensable fields that the node lacks
 * @throws CliError `conflict` if the node lacks the route, a field or a value
 */
export function downgradeCall(description: ApiDescription, name: string, call: HttpCall): HttpCall {
  const route = routeOf(description, name)
  if (route === undefined) throw nodeTooOldError('this command')
  const parameters = (route.parameters ?? []).filter(each => each.in === 'query')
  const schemas: Record<'query' | 'body', Schema> = {
    query: { properties: Object.fromEntries(parameters.map(({ name, schema = {} }) => [name, schema])) },
    body: route.requestBody?.content['application/json']?.schema ?? { properties: {} }
  }
  const supported = { ...call }
  for (const part of ['query', 'body'] as const) {
    if (call[part] == null) continue
    const fields = Object.entries(call[part]).filter(([key, value]) => {
      const lacking = findUnsupported(schemas[part], { [key]: value })
      if (lacking !== undefined && !DISPENSABLE[name as OperationName]?.includes(key))
        throw nodeTooOldError(lacking)
      return lacking === undefined
    })
    supported[part] = Object.fromEntries(fields)
  }
  return supported
}

/** Describes the first field or enumerated value that `schema` does not know. The node validates the rest. */
function findUnsupported(schema: Schema, value: unknown, field = ''): string | undefined {
  if (value == null) return undefined
  const { anyOf, items, properties } = schema
  if (anyOf !== undefined) {
    const lacks = anyOf.filter(each => each.type !== 'null').map(each => findUnsupported(each, value, field))
    return lacks.includes(undefined) ? undefined : lacks[0]
  }
  if (Array.isArray(value))
    return value.map(each => findUnsupported(items ?? schema, each, field)).find(Boolean)
  if (typeof value === 'object' && properties !== undefined)
    return Object.entries(value)
      .filter(([, each]) => each !== undefined)
      .map(([key, each]) =>
        properties[key] ? findUnsupported(properties[key], each, key) : `the option "${key}"`
      )
      .find(Boolean)
  const isKnown = schema.enum?.map(String).includes(String(value)) ?? true
  return isKnown ? undefined : `the option "${field}" with this value`
}

export function nodeTooOldError(lacking: string): CliError {
  return new CliError(
    'conflict',
    `the running node is an older version that does not support ${lacking}; to restart it with this version: p2pnode restart --upgrade`
  )
}
