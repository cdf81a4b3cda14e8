/**
 * Named styles, as far as they decide what a reader sees.
 */
import type { Look } from './notation.ts'

/** The limit ends circular inheritance. */
const MAX_ANCESTORS = 32

export interface Style extends Look {
  parent?: string
  isHidden?: boolean
}

/** Returns a style with the properties that it inherits. */
export function inheritedStyle<Own extends Style>(
  styles: ReadonlyMap<string, Own>,
  name: string | undefined
): Partial<Own> {
  let merged: Partial<Own> = {}

  for (let i = 0; name !== undefined && i < MAX_ANCESTORS; i++) {
    const style = styles.get(name)
    merged = { ...style, ...merged }
    name = style?.parent
  }
  return merged
}
