import assert from 'node:assert/strict'
import { rmSync, statSync, writeFileSync } from 'node:fs'
import { mock } from 'node:test'
import { DiskReader } from '../../../../src/adapters/files/share/disk-reader.ts'
import { fileMetadataOf } from '../../../../src/adapters/files/share/file-metadata.ts'
import { sharedReadThread } from '../../../../src/adapters/files/share/read-thread.ts'
import { temporaryFolder } from '../temporary.ts'

describe('DiskReader', () => {
  it('combines concurrent reads of small files into one worker request, and rejects the reads of changed or deleted files', async () => {
    await using folder = await temporaryFolder()
    const paths = Array.from({ length: 20 }, (_, i) => folder.join(String(i)))
    for (const path of paths) writeFileSync(path, path)
    const held = paths.map(path => ({
      cid: '',
      file: fileMetadataOf(path, statSync(path, { bigint: true }))
    }))
    const reader = new DiskReader(() => undefined)
    const stale: string[] = []
    sharedReadThread.start()
    const requestSpy = mock.method(sharedReadThread, 'request')
    using _spy = { [Symbol.dispose]: () => mock.restoreAll() }

    writeFileSync(folder.join('0'), 'edited')
    const files = await Promise.all(held.map(file => reader.open(file, path => stale.push(path))))
    writeFileSync(folder.join('1'), `${folder.join('1')}, edited`)
    rmSync(folder.join('2'))
    const texts = await Promise.all(
      files.map(file =>
        file?.read(0).then(
          bytes => Buffer.from(bytes).toString(),
          error => error.fault.code
        )
      )
    )
    assert.deepEqual(texts, [undefined, 'changed', 'vanished', ...paths.slice(3)])
    assert.deepEqual(stale.sort(), paths.slice(0, 3))
    assert.equal(
      requestSpy.mock.calls.filter(({ arguments: [request] }) => request?.call === 'content').length,
      1
    )
  })
})
