/**
 * Helpers that wait for the outcome of a download.
 */

import assert from 'node:assert/strict'
import { parsePastedLink } from '../../src/content/index.ts'
import type { Download, GetEvent, GetRequest } from '../../src/node/api/api.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import { eventually } from '../../src/testnet/index.ts'
import type { Getter } from './transfer-hosts.ts'

export const MIB = 1024 * 1024
/** A download rate at which at most two blocks arrive, and the next only after the test's timeout. */
export const TWO_BLOCKS = '8KiB'

/** Runs a `get` to its end and returns the last event. */
export async function get(
  { downloads }: Getter,
  request: GetRequest,
  onEvent?: (event: GetEvent) => void | Promise<void>
): Promise<Download> {
  let last: GetEvent | undefined
  for await (const event of downloads.get(
    { ...request, target: parsePastedLink(request.target) },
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

/** Resolves when the first download has verified at least `bytes`. */
export async function received({ downloads }: Getter, bytes = 1): Promise<void> {
  await eventually(() => (downloads.list()[0]?.bytesDone ?? 0) >= bytes, { what: `${bytes} bytes` })
}

/**
 * Retries a `get` with a short timeout until it fails with `error`. The error depends on the responses
 * received so far, and the download continues after each timeout.
 */
export async function failsWith(attempt: () => Promise<unknown>, error: RegExp | object): Promise<void> {
  await eventually(() => assert.rejects(attempt(), error))
}
