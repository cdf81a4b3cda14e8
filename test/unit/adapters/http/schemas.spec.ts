import assert from 'node:assert/strict'
import type { z } from 'zod'
import type * as api from '../../../../src/node/api/api.ts'
import * as requests from '../../../../src/node/api/requests.ts'
import type * as searches from '../../../../src/node/api/search-shapes.ts'
import type { ListedEntry } from '../../../../src/wire/entry.ts'

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : never
type Flat<T> = T extends object ? { [K in keyof T]: Flat<T[K]> } : T
type Fits<S extends z.ZodType, T> = Same<Flat<z.output<S>>, Flat<T>>

/** Compiles only if each search schema has exactly the fields of the corresponding API type. */
void ([true, true, true] satisfies [
  Fits<typeof searches.entrySchema, ListedEntry>,
  Fits<typeof searches.hitSchema, api.Hit>,
  Fits<typeof searches.searchEventSchema, api.SearchEvent>
])

describe('schemas', () => {
  it('have a valid example for every request field', () => {
    const bodies = [
      requests.searchQuerySchema,
      requests.getBodySchema,
      requests.shareBodySchema,
      requests.previewBodySchema,
      requests.linkQuerySchema,
      requests.wantBodySchema,
      requests.connectBodySchema,
      requests.valuesQuerySchema,
      requests.addValuesBodySchema,
      requests.removeValuesBodySchema,
      requests.aggregateQuerySchema,
      requests.eventsQuerySchema
    ]
    for (const body of bodies) {
      for (const [field, schema] of Object.entries(body.shape as Record<string, z.ZodType>)) {
        const example = (schema.meta()?.examples as unknown[] | undefined)?.[0]
        assert.ok(schema.safeParse(example).success && example !== undefined, `${field}: ${String(example)}`)
      }
    }
  })
})
