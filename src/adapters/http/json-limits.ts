/**
 * Refuses JSON bodies that are deeply nested, or have too many values, before they are parsed. Validation and
 * error messages recurse into a body, and a parsed value can take twenty times the memory of its text.
 */
import { MAX_BODY_VALUES, MAX_SENT_PATHS } from '../../node/api/limits.ts'
import { HttpError } from './errors.ts'
import type { Api } from './operations.ts'

const MAX_DEPTH = 32
/** The maximum number of items in one list or object: the most that any operation takes. */
const MAX_ITEMS = MAX_SENT_PATHS

export function limitJsonBodies(app: Api): void {
  const parse = app.getDefaultJsonParser('error', 'error')
  app.addContentTypeParser('application/json', { parseAs: 'string' }, (request, body: string, done) => {
    const refusal = refusalOf(body)
    return refusal === undefined ? parse(request, body, done) : done(refusal)
  })
}

function refusalOf(json: string): HttpError | undefined {
  // The number of items so far in each open list or object.
  const counts: number[] = []
  let values = 1
  for (let i = 0; i < json.length; i++) {
    const sign = json[i]
    if (sign === '"') i = endOfString(json, i)
    else if (sign === ']' || sign === '}') counts.pop()
    else if (sign === ',' || sign === '[' || sign === '{') {
      const count = sign === ',' ? (counts.pop() ?? 0) + 1 : 1
      if (counts.push(count) > MAX_DEPTH)
        return new HttpError('bad-input', `the request body is nested more than ${MAX_DEPTH} levels deep`)
      if (count > MAX_ITEMS)
        return new HttpError('too-large', `the request body has a list of more than ${MAX_ITEMS} items`)
      if (++values > MAX_BODY_VALUES)
        return new HttpError('too-large', `the request body has more than ${MAX_BODY_VALUES} values`)
    }
  }
  return undefined
}

/** Returns the index of the quote that closes the string which starts at `start`. */
function endOfString(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); end >= 0; end = json.indexOf('"', end + 1)) {
    let backslashes = 0
    while (json[end - 1 - backslashes] === '\\') backslashes++
    if (backslashes % 2 === 0) return end
  }
  return json.length
}
