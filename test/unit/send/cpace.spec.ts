import assert from 'node:assert/strict'
import {
  CpaceError,
  concatLengthPrefixed,
  generator,
  multiplyVerified,
  publicShareOf,
  sampleScalar,
  sessionKey
} from '../../../src/send/cpace.ts'

/** Test vectors of draft-irtf-cfrg-cpace-21, "CPace using group ristretto255 and hash SHA-512". */
const VECTORS = {
  prs: Buffer.from('Password'),
  ci: hex('0b415f696e69746961746f720b425f726573706f6e646572'),
  sid: hex('7e4b4791d6a8ef019b936c79fb7f2c57'),
  g: '222b6b195fe84b1652badb6f6a3ae3d24341e7306967f0b8115b40d5698c7e56',
  ya: hex('da3d23700a9e5699258aef94dc060dfda5ebb61f02a5ea77fad53f4ff0976d08'),
  Ya: 'd6bac480f2c386c394efc7c47adb9925dcd2630b64f240c50f8d0eec482b9157',
  yb: hex('d2316b454718c35362d83d69df6320f38578ed5984651435e2949762d900b80d'),
  Yb: '3ea7e0b19560d7c0b0f5734f63b955286dfa8232b5ebe63324e2d9e7433f7258',
  K: '80b69a8a76457ab6a4d7f887a4bf6b55a2f80ac19c333f917a05fc9887c8b40f',
  ISK: 'b69effbf61b51d56401c0f65601abe428de8206feaaf0e32198896dcae7b35cd2b38950a39dfd5d4a79164614c2984f7daa460b588c1e80c3fa2068af7900447'
}
const POINTS = {
  s: hex('7cd0e075fa7955ba52c02759a6c90dbbfc10e6d40aea8d283e407d88cf538a05'),
  X: hex('2c3c6b8c4f3800e7aef6864025b4ed79bd599117e427c41bd47d93d654b4a51c'),
  sX: '7c13645fe790a468f62c39beb7388e541d8405d1ade69d1778c5fe3e7f6b600e',
  invalid: hex('2b3c6b8c4f3800e7aef6864025b4ed79bd599117e427c41bd47d93d654b4a51c'),
  neutral: new Uint8Array(32)
}

describe('CPace matches the draft’s test vectors', () => {
  const { ya, yb, sid } = VECTORS
  const [Ya, Yb] = [hex(VECTORS.Ya), hex(VECTORS.Yb)]

  it('for length-prefixed concatenation', () => {
    const parts = ['1234', '5', '', '678'].map(part => Buffer.from(part))
    assert.equal(concatLengthPrefixed(...parts).toString('hex'), '043132333401350003363738')
    assert.equal(concatLengthPrefixed(new Uint8Array(128)).subarray(0, 3).toString('hex'), '800100')
  })

  it('for the generator and the key shares', () => {
    assert.equal(toHex(generator(VECTORS).toBytes()), VECTORS.g)
    assert.deepEqual([publicShareOf(ya, VECTORS), publicShareOf(yb, VECTORS)].map(toHex), [
      VECTORS.Ya,
      VECTORS.Yb
    ])
  })

  it('for the shared point and the session key, on both sides', () => {
    assert.deepEqual([multiplyVerified(ya, Yb), multiplyVerified(yb, Ya)].map(toHex), [VECTORS.K, VECTORS.K])
    const parties = [
      { share: Ya, data: Buffer.from('ADa') },
      { share: Yb, data: Buffer.from('ADb') }
    ] as const
    assert.equal(toHex(sessionKey(ya, Yb, sid, parties)), VECTORS.ISK)
    assert.equal(toHex(sessionKey(yb, Ya, sid, parties)), VECTORS.ISK)
  })

  it('for valid points, and for invalid points that must abort the exchange', () => {
    const { s, X, sX, invalid, neutral } = POINTS
    assert.equal(toHex(multiplyVerified(s, X)), sX)
    for (const point of [invalid, neutral, X.subarray(1)])
      assert.throws(() => multiplyVerified(s, point), CpaceError)
  })
})

describe('a sampled scalar', () => {
  it('is below 2^252, even if all random bits are set', () => {
    const scalar = sampleScalar({ next: () => 0, bytes: length => new Uint8Array(length).fill(0xff) })
    assert.equal(toHex(scalar), `${'ff'.repeat(31)}0f`)
  })
})

function hex(text: string): Uint8Array {
  return Buffer.from(text, 'hex')
}

function toHex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex')
}
