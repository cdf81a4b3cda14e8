/**
 * Validates requests. Zod describes every invalid item of a list, which takes seconds for a long list, although
 * the response names only the first problem.
 */
import { validatorCompiler } from 'fastify-type-provider-zod'
import * as z from 'zod'

export const compileValidator: typeof validatorCompiler = route => {
  const validate = validatorCompiler(route)
  return data => validate(upToFirstInvalidItem(route.schema, data))
}

/** Cuts each list in `value` after its first invalid item, so the result is valid only if `value` is. */
function upToFirstInvalidItem(schema: unknown, value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable)
    return upToFirstInvalidItem(schema.unwrap(), value)
  if (schema instanceof z.ZodArray) return Array.isArray(value) ? cutList(schema, value) : value
  if (!(schema instanceof z.ZodObject)) return value

  let result = value
  for (const [key, inner] of Object.entries(schema.shape)) {
    const field: unknown = Reflect.get(value, key)
    const cut = upToFirstInvalidItem(inner, field)
    if (cut !== field) result = { ...result, [key]: cut }
  }
  return result
}

function cutList({ element, def }: z.ZodArray, items: unknown[]): unknown[] {
  // Zod refuses a list that is too long without looking at its items.
  const isTooLong = def.checks?.some(
    check => check instanceof z.core.$ZodCheckMaxLength && items.length > check._zod.def.maximum
  )
  if (isTooLong) return items

  for (const [i, item] of items.entries()) {
    const cut = upToFirstInvalidItem(element, item)
    if (!z.safeParse(element, cut).success) return [...items.slice(0, i), cut]
  }
  return items
}
