/** A plain word of three or more characters: no phrase, filter or exclusion. */
const WORD = /^[\p{L}\p{N}][\p{L}\p{N}\p{M}]{2,}$/u

/**
 * Turns the plain words of a query into prefixes: `holiday` becomes `holiday*`. Undefined if nothing would
 * change.
 */
export function asPrefixQuery(text: string): string | undefined {
  const prefixes = text.replace(/"[^"]*"?|[^\s"]+/g, part => (WORD.test(part) ? `${part}*` : part))
  return prefixes === text ? undefined : prefixes
}
