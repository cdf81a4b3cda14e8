import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { deriveCopy, hasDerivedKey, recoverCopy, SALT_BYTES } from '../../../src/encryption/index.ts'

const [NODE_KEY, OTHER_KEY] = [1, 2].map(byte => new Uint8Array(64).fill(byte)) as [Uint8Array, Uint8Array]
const salts = fc.uint8Array({ minLength: SALT_BYTES, maxLength: SALT_BYTES })
const stems = fc
  .string({ unit: 'grapheme', minLength: 1, maxLength: 100, size: 'max' })
  .filter(text => !/[\0/]/.test(text))

describe('the key of an encrypted copy', () => {
  it("is recovered with the node's key alone, with the name shortened by whole characters", async () => {
    await fc.assert(
      fc.property(salts, stems, (salt, stem) => {
        const { copyName, key } = deriveCopy(NODE_KEY, salt, `${stem}.pdf`)
        const recovered = recoverCopy(NODE_KEY, copyName)

        assert.ok(hasDerivedKey(copyName))
        assert.deepEqual(recovered.key, key)
        assert.ok(recovered.name.endsWith('.pdf') && stem.startsWith(recovered.name.slice(0, -4)))
        if (Buffer.byteLength(stem) <= 76) assert.equal(recovered.name, `${stem}.pdf`)
        assert.throws(() => recoverCopy(OTHER_KEY, copyName))
      })
    )
  })

  it('differs for every salt, and is never derived for a copy with a random key', () => {
    const [one, other] = [1, 2].map(
      byte => deriveCopy(NODE_KEY, new Uint8Array(SALT_BYTES).fill(byte), 'a.txt').key
    )

    assert.notDeepEqual(one, other)
    assert.equal(hasDerivedKey('0123456789abcdef.p2pe'), false)
  })
})
