/**
 * Decides whether commas separate paths or are part of one path. Wrongly splitting "Photos, public" would
 * share "Photos".
 */
import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { badInputError } from '../../node/api/errors.ts'
import { type PathContext, parsePathInput } from './paths.ts'

/** @throws NodeError `bad-input` if only some of the parts exist, which makes the text ambiguous */
export function splitPaths(field: string, text: string, pathContext: PathContext): string[] {
  const exists = (path: string): boolean => existsSync(parsePathInput(field, path, pathContext))
  const parts = text
    .split(',')
    .map(part => part.trim())
    .filter(part => part !== '')
  if (parts.length === 0) return []
  if (!text.includes(',') || exists(text.trim())) return [text.trim()]
  const missing = parts.find(part => !isAbsolute(part) && !/^(~|\.\.?)[/\\]/.test(part) && !exists(part))
  if (parts.length === 1 || missing === undefined || !parts.some(exists)) return parts
  throw badInputError(
    field,
    `${field}: neither ${JSON.stringify(text)} nor ${JSON.stringify(missing)} exists, so it is unclear whether the comma separates two paths; to specify two paths, start each path with ./ or /`
  )
}
