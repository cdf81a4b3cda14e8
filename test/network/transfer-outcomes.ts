/**
 * Waits for the outcome of a download.
 */

import assert from 'node:assert/strict'
import { readPasted } from '../../src/content/index.ts'
import type { Download, GetEvent, GetRequest } from '../../src/node/api/api.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import type { Getter } from './transfer-hosts.ts'

export const MIB = 1024 * 1024

/** Runs a `get` to its end and returns the last event. */
export async function get(
  { downloads }: Getter,
  request: GetRequest,
  onEvent?: (event: GetEvent) => void | Promise<void>
): Promise<Download> {
  let last: GetEvent | undefined
  for await (const event of downloads.get(
    { ...request, target: readPasted(request.target) },
    { signal: AbortSignal.timeout(30_000) }
  )) {
    last = event
    await onEvent?.(event)
  }
  assert.equal(last?.type, 'done')
  return last
}

export async function fault(promise: Promise<unknown>): Promise<string | undefined> {
  try {
    await promise
  } catch (error) {
    assert.ok(error instanceof NodeError, String(error))
    return error.fault.code
  }
  return undefined
}
