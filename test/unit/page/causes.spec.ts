import assert from 'node:assert/strict'
import { diskError } from '../../../src/adapters/files/common/disk-error.ts'
import { noSourceError } from '../../../src/node/api/errors.ts'
import { es } from '../../../src/page/words/es.ts'

describe('the Spanish explanation of an error', () => {
  it('describes the actual disk error, even if the file is named “the disk is full.txt”', () => {
    const causes = {
      ENOSPC: /lleno/,
      EDQUOT: /lleno/,
      EROFS: /solo lectura/,
      EACCES: /permiso/,
      ENOENT: /no existe/
    }
    for (const [code, cause] of Object.entries(causes)) {
      const error = diskError(Object.assign(new Error(), { code }), 'write', '/the disk is full.txt')
      assert.match(es.causeOf(error.reason ?? '') ?? '', cause)
    }
  })

  it('is different for each reason why a download can have no source', () => {
    const problems = [
      'lied',
      'refused',
      'not-dialled',
      'behind-router',
      'not-at-relay',
      'relay-used-up',
      'unreachable'
    ] as const
    const causes = problems.flatMap(problem => es.causeOf(noSourceError('a.txt', problem).reason ?? '') ?? [])
    assert.equal(new Set(causes).size, problems.length)
  })
})
