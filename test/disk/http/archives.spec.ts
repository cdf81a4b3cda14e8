import assert from 'node:assert/strict'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { zipOf } from '../../../src/adapters/http/web-send/zip.ts'
import { zipEntries } from '../../support/zip-entries.ts'

describe('a ZIP archive', () => {
  it('renames entries whose names would collide or be invalid on some operating system, so that extraction loses no file', async () => {
    const renamed = [
      ['a:b.txt', 'a_b (2).txt'],
      ['a_b.txt', 'a_b.txt'],
      ['a.txt', 'a (2).txt'],
      ['A.txt', 'A.txt'],
      ['con.txt', '_con.txt'],
      ['<b>x.txt', '_b_x.txt'],
      ['trail. ', 'trail'],
      ['..\\up', '.._up'],
      ['Docs/x', 'Docs/x'],
      ['docs/x', 'docs (2)/x'],
      ['docs/y?/z', 'docs (2)/y_/z'],
      ['both/x', 'both/x'],
      ['both', 'both (2)'],
      ['twice', 'twice'],
      ['twice', 'twice (2)']
    ] as const
    // The size identifies the file.
    const items = renamed.map(([path], size) => {
      const read = async function* (): AsyncGenerator<Uint8Array> {
        yield new Uint8Array(size)
      }
      return { path, mode: 0o644, modified: 0, content: { cid: path, name: path, size, read } }
    })
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-zip-'))
    const path = join(folder.path, 'a.zip')
    await writeFile(path, (await zipOf(items, 'a', Date.now())).read())
    assert.deepEqual(
      Object.entries(await zipEntries(path)).map(([name, { size }]) => [name, size]),
      renamed.map(([, name], size) => [name, size])
    )
  })
})
