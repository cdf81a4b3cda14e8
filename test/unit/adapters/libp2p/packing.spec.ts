import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { compressResponses, decompressResponses } from '../../../../src/adapters/libp2p/transfer/packing.ts'

const noise = (bytes: number) =>
  hash('shake256', 'noise', { outputEncoding: 'buffer', outputLength: bytes }) as Buffer

describe('compression of responses', () => {
  it('is skipped for random bytes', async () => {
    assert.equal(await compressResponses(1, [noise(30), noise(500_000)]), undefined)
  })

  for (const [what, parts] of Object.entries({
    'base64 text': [Buffer.from(noise(300_000).toString('base64'))],
    'text that follows a photo': [noise(240_000), Buffer.from('word '.repeat(20_000))],
    'records that begin with a random byte': [noise(2 ** 20).map((byte, i) => (i % 256 === 0 ? byte : 0))],
    'many tiny files': Array.from({ length: 64 }, (_, i) => Buffer.from(`line ${i}\n`.repeat(50)))
  }))
    it(`is used for ${what}`, async () => {
      const original = Buffer.concat(parts)
      const packed = await compressResponses(1, parts)
      assert.ok(packed !== undefined)
      assert.ok(original.equals(await decompressResponses(packed[1]!, original.length)))
    })
})
