/**
 * Reads a `multipart/form-data` body, as `curl -F`, Postman and HTML forms send it.
 */
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { Busboy, type BusboyHeaders } from '@fastify/busboy'
import type { FastifyRequest } from 'fastify'
import type { FileToAdd } from '../../../node/api/api.ts'
import { NodeError } from '../../../node/api/errors.ts'
import { MAX_BODY_BYTES } from '../../../node/api/limits.ts'
import { HttpError } from '../errors.ts'
import { withIdleTimeout } from '../page/file-routes.ts'

const LIMITS = { fieldSize: MAX_BODY_BYTES, fields: 64, parts: 1_000 }

/**
 * @param onFile - consumes each file, one at a time. Without it, files are discarded and returned as fields
 * with their names
 * @returns the text fields
 */
export async function readMultipart(
  request: FastifyRequest,
  onFile?: (file: FileToAdd) => Promise<unknown>
): Promise<Record<string, string>> {
  const fields = new Map<string, string>()
  const failure = new AbortController()
  const fail = (error: unknown): void => failure.abort(error)
  const tooLarge = (what: string) => (): void =>
    fail(new HttpError('too-large', `the form is too large: it has ${what}`))
  let saved: Promise<unknown> = Promise.resolve()
  try {
    const form = new Busboy({ headers: request.headers as BusboyHeaders, limits: LIMITS })
    form.on('partsLimit', tooLarge(`more than ${LIMITS.parts} parts`))
    form.on('fieldsLimit', tooLarge(`more than ${LIMITS.fields} fields`))
    form.on('field', (name, value, _, isTruncated) => {
      if (isTruncated) tooLarge(`a text field of more than ${LIMITS.fieldSize} bytes`)()
      fields.set(name, value)
    })
    form.on('file', (name, bytes, path = '') => {
      bytes.on('error', fail)
      failure.signal.addEventListener('abort', () => bytes.destroy(failure.signal.reason))
      // A browser sends a nameless file for a file input that was left empty.
      if (onFile !== undefined && path !== '')
        saved = saved.then(() => onFile({ path: path.replaceAll('%22', '"'), bytes })).catch(fail)
      else if (bytes.resume() && path !== '') fields.set(name, path)
    })
    await pipeline(Readable.from(withIdleTimeout(request.body as Readable)), form, { signal: failure.signal })
  } catch (error) {
    fail(error)
  }
  await saved
  if (!failure.signal.aborted) return Object.fromEntries(fields)
  const cause: Error = failure.signal.reason
  if (cause instanceof NodeError || cause instanceof HttpError) throw cause
  throw new HttpError('bad-input', `the multipart form is incomplete or malformed: ${cause.message}`, {
    cause
  })
}
