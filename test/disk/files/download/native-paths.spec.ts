import assert from 'node:assert/strict'
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join, parse, sep } from 'node:path'
import { mock } from 'node:test'
import { ensureFolderDurably } from '../../../../src/adapters/files/common/sync-folder.ts'
import { diskPartFiles } from '../../../../src/adapters/files/index.ts'
import { destinationOf } from '../../../../src/node/files/download/destination.ts'
import { CID } from '../../../support/api-samples.ts'

const { root } = parse(tmpdir())

describe('the destination of a download', () => {
  it("uses only the system's separator", async () => {
    const options = { folder: join(root, 'downloads'), files: diskPartFiles() }
    const targetFor = async (output?: string): Promise<string> => {
      const request = { target: { cid: CID, name: 'a.txt' }, output } as Parameters<typeof destinationOf>[0]
      return (await destinationOf(request, options)).target
    }
    assert.equal(await targetFor(), join(root, 'downloads', 'a.txt'))
    assert.equal(await targetFor(root), `${root}a.txt`)
    assert.equal(await targetFor(`${root}new/b.txt`), `${root}new${sep}b.txt`)
  })

  it('may be the root of a drive, for which mkdir fails on Windows', async () => {
    const mkdir = mock.method(fs, 'mkdir', () => Promise.reject(new Error('EPERM')))
    syncBuiltinESMExports()
    try {
      assert.equal(await ensureFolderDurably(root), undefined)
    } finally {
      mkdir.mock.restore()
      syncBuiltinESMExports()
    }
  })
})
