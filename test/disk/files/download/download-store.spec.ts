import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { DiskDownloadStore } from '../../../../src/adapters/files/index.ts'
import type { DownloadRecord } from '../../../../src/node/files/download/download-record.ts'
import { newRecord } from '../../../../src/node/files/download/download-record.ts'
import { temporaryFolder } from '../temporary.ts'

function record(id: string, name: string): DownloadRecord {
  return newRecord(id, { target: { cid: 'bafy' } }, { name, target: `/files/${name}` }, 0)
}

describe('DiskDownloadStore', () => {
  it('loads the most recently saved records and data', async () => {
    await using folder = await temporaryFolder()
    const store = new DiskDownloadStore(folder.join('downloads'))
    assert.deepEqual(await store.load(), [])
    await Promise.all([store.save(record('a', '1')), store.save(record('a', '2'))])
    await store.save(record('b', '3'))
    await store.saveData('a', 'have', Uint8Array.from([5]))
    await store.saveData('a', 'have', Uint8Array.from([7, 1]))
    const loaded = await new DiskDownloadStore(folder.join('downloads')).load()
    loaded.sort((x, y) => (x.record.id < y.record.id ? -1 : 1))
    assert.deepEqual(
      loaded.map(({ record, have }) => [record.name, have == null ? null : [...have]]),
      [
        ['2', [7, 1]],
        ['3', null]
      ]
    )
  })

  it('deletes all files of a removed download', async () => {
    await using folder = await temporaryFolder()
    const store = new DiskDownloadStore(folder.path)
    await store.save(record('a', '1'))
    for (const kind of ['have', 'hashes'] as const) {
      await store.saveData('a', kind, Buffer.from(kind))
      assert.equal((await store.loadData('a', kind))?.toString(), kind)
    }
    await store.remove('a')
    assert.equal(await store.loadData('a', 'have'), undefined)
    await store.remove('never')
    assert.deepEqual(await readdir(folder.path), [])
  })

  it('sets damaged records aside and loads the valid records', async () => {
    await using folder = await temporaryFolder()
    await folder.write('cut.json', '{"id":"cut","na')
    await folder.write('other.json', JSON.stringify(record('somebody', 'x')))
    await folder.write('null.json', 'null')
    await folder.write('wrong.json', '{"id":"wrong"}')
    await folder.write('good.json', JSON.stringify(record('good', 'x')))
    await folder.write('lonely.have', 'x')
    await folder.write('lonely.hashes', 'x')
    await folder.write('good.json.tmp', '{')
    const corrupt: string[] = []
    const store = new DiskDownloadStore(folder.path, path => corrupt.push(path))
    assert.deepEqual(
      (await store.load()).map(({ record }) => record.id),
      ['good']
    )
    assert.equal(corrupt.length, 4)
    const names = ['cut', 'null', 'other', 'wrong'].map(name => `${name}.json.corrupt-1`)
    assert.deepEqual((await readdir(folder.path)).sort(), [...names, 'good.json'].sort())
  })

  it('rejects an id that would escape its folder', async () => {
    await using folder = await temporaryFolder()
    const store = new DiskDownloadStore(folder.path)
    await assert.rejects(store.save(record('../x', '')), TypeError)
  })
})
