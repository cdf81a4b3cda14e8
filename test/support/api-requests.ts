/**
 * Generates valid, invalid and unexpected API requests from the API's OpenAPI description.
 */

import * as fc from 'fast-check'
import type { InjectOptions } from 'fastify'

interface Schema {
  $ref?: string
  type?: string
  enum?: unknown[]
  const?: unknown
  examples?: unknown[]
  anyOf?: Schema[]
  properties?: Record<string, Schema>
  required?: string[]
  items?: Schema
  minimum?: number
  maximum?: number
}

interface OperationSpec {
  parameters?: { name: string; in: string; schema: Schema; required?: boolean }[]
  requestBody?: { content: Record<string, { schema?: Schema }> }
}

export interface OpenApi {
  paths: Record<string, Record<string, OperationSpec>>
  components?: { schemas?: Record<string, Schema> }
}

/**
 * Generators, by field name, for fields whose values affect the machine or the network. These fields are
 * never omitted.
 */
export type Fixed = Readonly<Record<string, fc.Arbitrary<unknown>>>

export interface Operation {
  name: string
  request: fc.Arbitrary<InjectOptions>
}

const word = fc.oneof(
  fc.string({ unit: 'grapheme', maxLength: 12 }),
  fc.string({ unit: 'binary', maxLength: 12 })
)

export function operationsOf({ paths, components = {} }: OpenApi, fixed: Fixed): Operation[] {
  const fieldOf = (name: string, schema: Schema): fc.Arbitrary<unknown> => fixed[name] ?? typed(schema)
  const typed = (schema: Schema): fc.Arbitrary<unknown> => {
    const named = schema.$ref && components.schemas?.[schema.$ref.split('/').at(-1) as string]
    if (named) return typed(named)
    const known = [
      ...(schema.examples ?? []),
      ...(schema.enum ?? []),
      ...('const' in schema ? [schema.const] : [])
    ]
    const validValues = known.length > 0 ? [fc.constantFrom(...known)] : []
    if (schema.anyOf) return fc.oneof(...validValues, ...schema.anyOf.map(typed))
    if (schema.type === 'object') return objectOf(schema)
    if (schema.type === 'array')
      return fc.oneof(...validValues, fc.array(typed(schema.items ?? {}), { maxLength: 3 }))
    if (schema.type === 'boolean') return fc.boolean()
    const { minimum: min = 0, maximum: max = 2 ** 31 } = schema
    if (/^(integer|number)$/.test(schema.type ?? ''))
      return fc.oneof(...validValues, fc.constantFrom(min, max, min - 1, max + 1, 0.5))
    return fc.oneof(...validValues, word)
  }
  /**
   * Generates objects that have every required field. Optional fields may be missing, and a field sometimes
   * has the wrong type.
   */
  const objectOf = ({ properties = {}, required = [] }: Schema): fc.Arbitrary<unknown> => {
    const fields = Object.entries(properties).map(([name, schema]) => {
      const wrongType = name in fixed ? [] : [{ weight: 1, arbitrary: fc.jsonValue({ maxDepth: 1 }) }]
      const value = fc.oneof({ weight: 8, arbitrary: fieldOf(name, schema) }, ...wrongType)
      return [
        name,
        required.includes(name) || name in fixed ? value : fc.option(value, { nil: undefined })
      ] as const
    })
    return fc.record(Object.fromEntries(fields))
  }
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { parameters = [], requestBody }]) => {
      const given = fc.record(
        Object.fromEntries(
          parameters.map(({ name, schema, required }) => {
            const value = fieldOf(name, schema)
            return [name, required || name in fixed ? value : fc.option(value, { nil: undefined })]
          })
        )
      )
      const [type, content] = Object.entries(requestBody?.content ?? {})[0] ?? []
      const isJson = type === 'application/json'
      const body = isJson ? typed(content?.schema ?? {}).map(value => JSON.stringify(value)) : word
      const request = fc.record({ given, body }).map(({ given, body }): InjectOptions => {
        const query = new URLSearchParams()
        let url = path
        for (const { name, in: location } of parameters) {
          const value = (given as Record<string, unknown>)[name]
          if (location === 'path')
            url = url.replace(`{${name}}`, () => encodeURIComponent(String(value).toWellFormed()))
          else if (value !== undefined) query.set(name, String(value))
        }
        return {
          method: method.toUpperCase() as 'GET',
          url: query.size === 0 ? url : `${url}?${query}`,
          ...(type !== undefined && { headers: { 'content-type': type }, payload: body ?? '' })
        }
      })
      return { name: `${method.toUpperCase()} ${path}`, request }
    })
  )
}
