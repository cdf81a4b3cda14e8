import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { createCtrCipher } from '../../../src/encryption/index.ts'

const bytesOf = (hex: string) => new Uint8Array(Buffer.from(hex, 'hex'))

describe('AES-256 in counter mode', () => {
  it('matches the NIST SP 800-38A F.5.5 test vector from every byte offset', () => {
    const key = bytesOf('603deb1015ca71be2b73aef0857d77811f352c073b6108d72d9810a30914dff4')
    const plain = bytesOf(
      '6bc1bee22e409f96e93d7e117393172aae2d8a571e03ac9c9eb76fac45af8e5130c81c46a35ce411e5fbc1191a0a52eff69f2445df4f9b17ad2b417be66c3710'
    )
    const encrypted = bytesOf(
      '601ec313775789a5b7a7f504bbf3d228f443e3ca4d62b59aca84e990cacaf5c52b0930daa23de94ce87017ba2d84988ddfc9c58db67aada613c2dd08457941a6'
    )
    const first = 0xf0f1f2f3f4f5f6f7f8f9fafbfcfdfeffn
    for (let at = 0; at < plain.length; at++)
      assert.deepEqual(
        new Uint8Array(createCtrCipher(key, at, first)(plain.subarray(at))),
        encrypted.subarray(at),
        `from byte ${at} on`
      )
  })

  it('decrypts from any offset independently', async () => {
    const anyBytes = fc.uint8Array({ maxLength: 200 })
    const anyKey = fc.uint8Array({ minLength: 32, maxLength: 32 })
    await fc.assert(
      fc.property(anyKey, anyBytes, fc.nat(200), (key, plain, at) => {
        const part = createCtrCipher(key)(plain).subarray(at)
        assert.deepEqual(new Uint8Array(createCtrCipher(key, at)(part)), plain.subarray(at))
      })
    )
  })
})
