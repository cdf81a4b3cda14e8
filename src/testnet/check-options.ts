import { inspect } from 'node:util'

/**
 * Rejects unknown options, because a misspelt one would silently change what a test measures.
 * @throws RangeError
 */
export function checkOptions(subject: string, options: unknown, names: readonly string[]): void {
  if (
    typeof options === 'object' &&
    options !== null &&
    Object.keys(options).every(key => names.includes(key))
  )
    return
  throw new RangeError(`the valid options of ${subject} are { ${names.join(', ')} }; got ${inspect(options)}`)
}
