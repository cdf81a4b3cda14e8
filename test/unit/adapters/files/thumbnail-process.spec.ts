import assert from 'node:assert/strict'
import { ThumbnailProcess } from '../../../../src/adapters/files/thumbnails/thumbnail-process.ts'

describe('ThumbnailProcess', () => {
  it('reads only the first block of a picture whose format it cannot decode', async () => {
    const blocks: number[] = []
    const read = async (block: number) => {
      blocks.push(block)
      return Buffer.concat([Buffer.from('\0\0\0\x18ftypheic')], 2 ** 20)
    }
    await using stack = new AsyncDisposableStack()
    const decoder = stack.adopt(new ThumbnailProcess(() => {}), each => each.stop())

    const file = { cid: '', mime: 'image/jpeg', size: 2 ** 22, isPublic: true, read }
    const jpeg = await decoder.decode(file, 'large', AbortSignal.timeout(50_000))
    assert.deepEqual([jpeg.length, blocks], [0, [0]])
  })
})
