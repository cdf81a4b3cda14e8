import assert from 'node:assert/strict'
import { blockLength, buildManifest, sha256, verifyBlock } from '../../../src/content/index.ts'
import { BLOCK_BYTES as MIB } from '../../../src/wire/limits.ts'
import { vectorBytes, zeroManifest, zeros } from './files.ts'
import { importFile } from './importer.ts'

describe('manifest', () => {
  const golden: Array<[size: number, cid: string]> = [
    [0, 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'],
    [1, 'bafkreidogqfzz75tpkmjzjke425xqcrmpcib2p5tg44hnbirumdbpl5adu'],
    [MIB - 1, 'bafkreigkp3imjkhgps64iyoezmgsq3jpvo6z6dcbu72cwzs7olv2vcxmky'],
    [MIB, 'bafkreibq4fevl27rgurgnxbp7adh42aqiyd6ouflxhj3gzmcxcxzbh6lla'],
    [MIB + 1, 'bafybeihd4yzq7n5umhjngdum4r6k2to7egxfkf2jz6thvwzf6djus22cmq'],
    [3 * MIB + 5, 'bafybeiayxwb54rnxpofwvtqrlwuuy45oxvliezr7ryekoimjfagbs6p5gi']
  ]
  for (const [size, cid] of golden) {
    it(`matches the reference importer's nodes and cid for ${size} zero bytes (${cid.slice(0, 16)}…)`, async () => {
      const manifest = zeroManifest(size)
      const imported = await importFile(size === 0 ? [new Uint8Array(0)] : zeros(size))
      assert.equal(manifest.root, cid)
      assert.equal(manifest.root, imported.cid)
      assert.deepEqual(manifest.innerNodes, imported.innerNodes)
    })
  }

  // IPIP-499, Test Vectors, profile unixfs-v1-2025.
  for (const { bytes, cid } of [
    { bytes: Buffer.from('hello world'), cid: 'bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e' },
    {
      bytes: vectorBytes('chunk-v1-seed', MIB),
      cid: 'bafkreiacndfy443ter6qr2tmbbdhadvxxheowwf75s6zehscklu6ezxmta'
    },
    {
      bytes: vectorBytes('chunk-v1-seed', MIB + 1),
      cid: 'bafybeigmix7t42i6jacydtquhet7srwvgpizfg7gjbq7627d35mjomtu64'
    }
  ]) {
    it(`matches the IPIP-499 cid for ${bytes.length} bytes`, () => {
      const blocks = bytes.length > MIB ? [bytes.subarray(0, MIB), bytes.subarray(MIB)] : [bytes]
      assert.equal(buildManifest(blocks.map(sha256), bytes.length).root, cid)
    })
  }

  it('matches the reference importer at the size that needs a second level of inner nodes @slow @long', async function () {
    this.timeout(60_000)
    const manifest = zeroManifest(1_025 * MIB)
    const imported = await importFile(zeros(1_025 * MIB))
    assert.equal(manifest.root, imported.cid)
    assert.equal(manifest.innerNodes.length, 3)
    assert.deepEqual(manifest.innerNodes, imported.innerNodes)
  })

  it('accepts digests as an array or packed in one buffer', () => {
    const packed = zeroManifest(3 * MIB + 5)
    const digests = [0, 1, 2, 3].map(i => packed.digest(i))
    assert.equal(buildManifest(digests, 3 * MIB + 5).root, packed.root)
  })

  it('rejects a size that is invalid or does not match the digest count', () => {
    const { digests } = zeroManifest(3 * MIB)
    for (const size of [2 * MIB, 3 * MIB + 1, -1, 1.5, Number.NaN, 2 ** 50]) {
      assert.throws(() => buildManifest(digests, size), RangeError)
    }
  })

  it('computes the length of each block', () => {
    const lengths = [0, 1, 2, 3].map(i => blockLength(3 * MIB + 5, i))
    assert.deepEqual(lengths, [MIB, MIB, MIB, 5])
    assert.equal(blockLength({ size: 0 }, 0), 0)
    assert.throws(() => blockLength(3 * MIB, 3), RangeError)
  })

  it('verifies a block given as one buffer or as chunks, and rejects wrong length or content', () => {
    const manifest = zeroManifest(2 * MIB + 5)
    const block = new Uint8Array(MIB)
    assert.equal(verifyBlock(manifest, 1, block), true)
    assert.equal(verifyBlock(manifest, 1, [block.subarray(0, 7), block.subarray(7)]), true)
    assert.equal(verifyBlock(manifest, 2, block.subarray(0, 5)), true)
    assert.equal(verifyBlock(manifest, 2, block), false)
    assert.equal(verifyBlock(manifest, 1, block.subarray(1)), false)
    assert.equal(verifyBlock(manifest, 1, block.with(9, 1)), false)
  })

  it('verifies a single-block file by hash only, because its size is untrusted', () => {
    const { digests } = zeroManifest(300)
    assert.equal(verifyBlock(buildManifest(digests, 500), 0, new Uint8Array(300)), true)
    assert.equal(verifyBlock(buildManifest(digests, 500), 0, new Uint8Array(500)), false)
  })
})
