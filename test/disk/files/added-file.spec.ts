import assert from 'node:assert/strict'
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative, sep } from 'node:path'
import { uploadedFileWriter } from '../../../src/adapters/files/index.ts'
import { NodeError } from '../../../src/node/api/errors.ts'
import { SmallDisk, smallDiskSkipReason } from '../../network/torture-disk.ts'
import { requires } from '../../support/platform.ts'

const SELF = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'

describe('a file added from a stream', () => {
  const { signal } = new AbortController()
  let downloads: string
  let folder: string

  beforeEach(async () => {
    downloads = await mkdtemp(join(tmpdir(), 'p2pnode-added-'))
    folder = join(downloads, 'shared')
  })

  afterEach(() => rm(downloads, { recursive: true }))

  const write = (names: readonly string[], parts: readonly string[], size?: number) => {
    async function* bytes() {
      for (const part of parts) {
        if (part === 'broken') throw new Error('the line broke')
        yield Buffer.from(part)
      }
    }
    return uploadedFileWriter(SELF).write({ folder, names, bytes: bytes(), size, signal })
  }
  const files = async (): Promise<string[]> => {
    const found = await readdir(downloads, { recursive: true, withFileTypes: true })
    return found
      .filter(entry => entry.isFile())
      .map(({ parentPath, name }) => relative(folder, join(parentPath, name)).replaceAll(sep, '/'))
      .sort()
  }

  it('is stored at the given path, under a numbered name if that path exists', async () => {
    await write(['Iceland', 'lake.txt'], ['one ', 'two'], 7)
    const { path } = await write(['Iceland', 'lake.txt'], ['other'])
    assert.deepEqual(await files(), ['Iceland/lake (2).txt', 'Iceland/lake.txt'])
    assert.equal(await readFile(path, 'utf8'), 'other')
  })

  it('stays inside the destination folder even if its path contains ".." or extra separators', async () => {
    await write(['..', '..', 'a/../b', 'c\\d'], ['x'])
    const found = await files()
    assert.equal(found.length, 1)
    assert.ok(!found[0]?.startsWith('..'), found[0])
  })

  it('leaves no partial file if the stream fails or is shorter than the declared size', async () => {
    await assert.rejects(write(['a.txt'], ['half', 'broken']), /the line broke/)
    await assert.rejects(write(['a.txt'], ['half'], 8), /received 4 of 8 bytes/)
    assert.deepEqual(await files(), [])
  })

  it('is refused before its first byte is read if the disk lacks space for it', async () => {
    await assert.rejects(write(['a.txt'], ['broken'], 1e18), error => {
      assert.ok(error instanceof NodeError)
      assert.match(error.message, /not enough space/)
      return true
    })
  })

  it('may use all of the available space', async function () {
    requires(this, 'Linux')
    if ((await smallDiskSkipReason()) !== undefined) this.skip()
    const mib = 1024 * 1024
    await using _disk = await SmallDisk.mount(downloads, 70 * mib)
    const { size } = await write(['a.bin'], Array(70).fill('x'.repeat(mib)), 70 * mib)
    assert.equal(size, 70 * mib)
  })
})
