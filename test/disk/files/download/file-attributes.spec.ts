import assert from 'node:assert/strict'
import { stat } from 'node:fs/promises'
import { diskPartFiles } from '../../../../src/adapters/files/index.ts'
import { sha256 } from '../../../../src/content/index.ts'
import type { FileAttributes } from '../../../../src/wire/file-message.ts'
import { requires } from '../../../support/platform.ts'
import { temporaryFolder } from '../temporary.ts'

const ID = '0123456789abcdef'
const SUMMER = Date.UTC(2009, 7, 11, 14, 13, 20)
const TOMORROW = Date.now() + 86_400_000

describe('File attributes of downloads', () => {
  const files = diskPartFiles()
  after(() => files.stop())

  const writers: Array<
    [name: string, save: (target: string, bytes: Buffer, attributes: FileAttributes) => Promise<unknown>]
  > = [
    [
      'a small file',
      (target, bytes, attributes) =>
        files.finalizeSmallFiles([{ id: ID, target, onExists: 'rename', bytes, attributes }])
    ],
    [
      'a file written in blocks',
      async (target, bytes, attributes) => {
        const part = await files.open({ id: ID, target, size: bytes.length })
        await part.write(0, new Uint8Array(bytes), sha256(bytes))
        await part.finish(bytes.length, 'rename', attributes)
      }
    ]
  ]
  const cases: Array<
    [what: string, content: string, attributes: FileAttributes, isOld: boolean, isProgram: boolean]
  > = [
    [
      'keeps its modification time and executable bit',
      '#!/bin/sh\n',
      { modified: SUMMER, executable: true },
      true,
      true
    ],
    [
      'is not executable if it is not executable at the source',
      '#!/bin/sh\n',
      { modified: SUMMER },
      true,
      false
    ],
    [
      'is not executable if its content is not a program',
      '[Desktop Entry]\n',
      { modified: SUMMER, executable: true },
      true,
      false
    ],
    [
      'gets the current time if its modification time is in the future',
      'a',
      { modified: TOMORROW },
      false,
      false
    ],
    ['gets the current time if no modification time is given', '', {}, false, false]
  ]
  for (const [name, save] of writers)
    for (const [what, content, attributes, isOld, isProgram] of cases)
      it(`${name} ${what}`, async () => {
        await using folder = await temporaryFolder()
        await save(folder.join('a'), Buffer.from(content), attributes)
        const { mtimeMs, mode } = await stat(folder.join('a'))
        assert.equal(mtimeMs === SUMMER, isOld)
        assert.ok(isOld || Math.abs(mtimeMs - Date.now()) < 60_000)
        if (process.platform !== 'win32') assert.equal((mode & 0o111) !== 0, isProgram)
        assert.equal(mode & 0o7000, 0)
      })

  it('a downloaded file has no permissions that the local umask forbids', async function () {
    requires(this, 'POSIX file modes')
    await using folder = await temporaryFolder()
    const before = process.umask(0o077)
    try {
      await writers[1]?.[1](folder.join('a'), Buffer.from('#!'), { executable: true })
    } finally {
      process.umask(before)
    }
    assert.equal((await stat(folder.join('a'))).mode & 0o777, 0o700)
  })
})
