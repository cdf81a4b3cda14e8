/**
 * Extracts from the OpenAPI description what a user needs to try out a request.
 */
interface Schema {
  $ref?: string
  type?: string
  description?: string
  examples?: unknown[]
  default?: unknown
  properties?: Record<string, Schema>
  required?: string[]
  anyOf?: Schema[]
}

interface OpenApiOperation {
  summary?: string
  parameters?: { name: string; in: string; required?: boolean; description?: string; schema?: Schema }[]
  requestBody?: { content: Record<string, { schema?: Schema }> }
}

export interface OpenApi {
  info: { description?: string }
  paths: Record<string, Record<string, OpenApiOperation>>
  components?: { schemas?: Record<string, Schema> }
}

export interface Parameter {
  name: string
  isInPath: boolean
  isRequired: boolean
  description: string
  example: string
}

export interface DocumentedOperation {
  method: string
  path: string
  summary: string
  parameters: Parameter[]
  /** The request body's content type, and an example that can be sent unchanged. */
  body: { type: string; example: string } | undefined
}

export function operationsOf({ paths, components = {} }: OpenApi): DocumentedOperation[] {
  const resolved = (schema: Schema = {}): Schema => {
    const name = schema.$ref?.split('/').at(-1)
    return name === undefined ? schema : (components.schemas?.[name] ?? {})
  }
  const exampleOf = (given: Schema | undefined): unknown => {
    const schema = resolved(given)
    if (schema.examples !== undefined) return schema.examples[0]
    if (schema.anyOf !== undefined) return exampleOf(schema.anyOf[0])
    const fields = Object.entries(schema.properties ?? {}).filter(([name]) => schema.required?.includes(name))
    return Object.fromEntries(fields.map(([name, inner]) => [name, exampleOf(inner)]))
  }
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { summary = '', parameters = [], requestBody }]) => {
      const [type, body] = Object.entries(requestBody?.content ?? {})[0] ?? []
      const isJson = type === 'application/json'
      return {
        method: method.toUpperCase(),
        path,
        summary,
        parameters: parameters.map(({ name, in: location, required = false, description, schema }) => ({
          name,
          isInPath: location === 'path',
          isRequired: required,
          description: description ?? schema?.description ?? '',
          example: String(schema?.examples?.[0] ?? '')
        })),
        body: type && { type, example: isJson ? JSON.stringify(exampleOf(body?.schema), undefined, 2) : '' }
      } as DocumentedOperation
    })
  )
}

/** Returns the URL of a request with the form's values filled in. Empty query parameters are omitted. */
export function requestUrlOf(
  { path, parameters }: DocumentedOperation,
  given: Readonly<Record<string, string>>
): string {
  const query = new URLSearchParams()
  let address = path
  for (const { name, isInPath } of parameters) {
    const value = given[name] ?? ''
    if (isInPath) address = address.replace(`{${name}}`, encodeURIComponent(value))
    else if (value !== '') query.set(name, value)
  }
  return query.size === 0 ? address : `${address}?${query}`
}
