/**
 * Refuses deeply nested JSON bodies before they are parsed. Validation and error messages recurse into a
 * body.
 */
import { HttpError } from './errors.ts'
import type { Api } from './operations.ts'

const MAX_DEPTH = 32

export function limitJsonDepth(app: Api): void {
  const parse = app.getDefaultJsonParser('error', 'error')
  app.addContentTypeParser('application/json', { parseAs: 'string' }, (request, body: string, done) => {
    if (!isTooDeep(body)) return parse(request, body, done)
    done(new HttpError('bad-input', `the request body is nested more than ${MAX_DEPTH} levels deep`))
  })
}

function isTooDeep(json: string): boolean {
  let depth = 0
  let isInString = false
  for (let i = 0; i < json.length; i++) {
    const sign = json[i]
    if (sign === '"') isInString = !isInString
    else if (isInString) i += Number(sign === '\\')
    else if (sign === ']' || sign === '}') depth--
    else if ((sign === '[' || sign === '{') && ++depth > MAX_DEPTH) return true
  }
  return false
}
