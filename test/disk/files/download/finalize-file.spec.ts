import assert from 'node:assert/strict'
import fs from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'
import { finalizeFile } from '../../../../src/adapters/files/download/finalize-file.ts'
import { temporaryFolder } from '../temporary.ts'

describe('finalizeFile on a disk without hard links', () => {
  afterEach(() => {
    mock.restoreAll()
    syncBuiltinESMExports()
  })

  // Linux on FAT; Windows on exFAT, where ERROR_INVALID_FUNCTION becomes EISDIR (libuv, src/win/error.c).
  for (const code of ['EPERM', 'EISDIR'])
    it(`finalizes a file without overwriting an existing file (${code})`, async () => {
      await using folder = await temporaryFolder()
      mock.method(fs.promises, 'link', async () => {
        throw Object.assign(new Error(code), { code })
      })
      syncBuiltinESMExports()
      for (const text of ['first', 'second']) {
        fs.writeFileSync(folder.join('part'), text)
        await finalizeFile(folder.join('part'), folder.join('a.txt'), 'rename')
      }
      assert.deepEqual((await readdir(folder.path)).sort(), ['a (2).txt', 'a.txt'])
      assert.equal(await readFile(folder.join('a.txt'), 'utf8'), 'first')
      assert.equal(await readFile(folder.join('a (2).txt'), 'utf8'), 'second')
    })
})
