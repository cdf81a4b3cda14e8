import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { errorBody } from '../../../src/adapters/http/errors.ts'
import { problemOf, REASONS, reasonOf } from '../../../src/base/reasons.ts'
import { CliError, errorReport } from '../../../src/client/errors.ts'
import { ContentError } from '../../../src/content/errors.ts'
import { badInputError, NodeError } from '../../../src/node/api/errors.ts'
import { parseHostPort, parseRate, parseSizeBytes } from '../../../src/node/api/typed-values.ts'
import { refuseSecrets } from '../../../src/node/secrets.ts'
import { EXAMPLE_CODE, parseSendCode } from '../../../src/send/index.ts'

const systemError = (code: string, syscall = 'open'): Error =>
  Object.assign(new Error(code), { code, syscall })

describe('error reason codes', () => {
  it('are all documented in errors.md, in the order of REASONS', async () => {
    const page = await readFile(new URL('../../../docs/reference/errors.md', import.meta.url), 'utf8')
    const table = page.slice(page.indexOf('## Reasons'))
    const documented = table.matchAll(/^\| `([a-z-]+)` \|/gm).map(([, reason]) => reason)
    assert.deepEqual([...documented], REASONS)
  })

  it("come with plain words instead of Node's message for a failing disk, in the API and the terminal", () => {
    const error = systemError('ENOSPC', 'write')
    error.message = "ENOSPC: no space left on device, write '/data/groups/x/format.json'"
    for (const { message } of [problemOf(error), errorBody(error), errorReport(error)])
      assert.equal(message, 'cannot use /data/groups/x/format.json: the disk is full')
  })

  it('are derived from the code of a system error, never from its message', () => {
    assert.equal(reasonOf(systemError('ENOSPC')), 'disk-full')
    assert.equal(reasonOf(new Error('ENOSPC: the disk is full')), undefined)
    assert.equal(reasonOf(systemError('ENOENT', 'spawn systemctl')), undefined)
  })

  it("are omitted by problemOf() if the error's `reason` is not listed in REASONS", () => {
    assert.deepEqual(problemOf({ message: 'text', reason: 'toString', code: 'constructor' }), {
      message: 'text'
    })
    assert.deepEqual([problemOf('text'), problemOf(null)], [{ message: 'text' }, { message: 'null' }])
  })

  it('are inherited from the cause by an error that has no reason code', () => {
    const cause = systemError('EACCES')
    assert.equal(reasonOf(new Error('cannot read', { cause })), 'permission-denied')
    assert.equal(errorReport(new CliError('disk', 'cannot read', { cause })).reason, 'permission-denied')
    assert.equal(
      badInputError('target', 'bad link', new ContentError({ code: 'missing-key' })).reason,
      'invalid-link'
    )
    const fault = { code: 'unreachable', reason: 'connection-failed', message: 'cannot connect' } as const
    assert.deepEqual(new NodeError(fault, { cause }).fault, fault)
  })

  it('are attached to the errors for an invalid transfer code, size, rate or address, and for a misplaced secret', () => {
    assert.throws(() => parseSendCode('4821-apricot'), { reason: 'incomplete-code' })
    assert.throws(() => parseSendCode('4821-apricot-fox-qqqqq'), { reason: 'misspelled-code' })
    assert.throws(() => refuseSecrets('text', EXAMPLE_CODE), { reason: 'misplaced-secret' })
    assert.throws(() => parseSizeBytes('size', 'big'), { reason: 'invalid-size' })
    assert.throws(() => parseRate('rate', '1'), { reason: 'invalid-rate' })
    assert.throws(() => parseHostPort('api', 'no way'), { reason: 'invalid-address' })
  })

  it('are derived from the first failure inside a SuppressedError, such as a full-disk error of LevelDB', () => {
    const message = 'Error: IO error: /data/datastore/000003.log: No space left on device'
    const first = Object.assign(new Error(message), { code: 'ERR_PUT_FAILED' })
    const error = new SuppressedError(new Error('third'), new SuppressedError(new Error('second'), first))
    assert.deepEqual(problemOf(error), { message, reason: 'disk-full' })
    for (const report of [errorReport, errorBody])
      assert.deepEqual(report(error), { type: 'error', code: 'disk', message, reason: 'disk-full' })
  })
})
