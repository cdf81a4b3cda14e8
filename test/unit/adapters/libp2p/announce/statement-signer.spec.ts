import assert from 'node:assert/strict'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { Ed25519Signer } from '../../../../../src/adapters/libp2p/announce/statement-signer.ts'

describe('Ed25519Signer', () => {
  it('verifies a signature only for the matching signer and data', async () => {
    const [key, other] = [await generateKeyPair('Ed25519'), await generateKeyPair('Ed25519')]
    const [peer, otherPeer] = [key, other].map(one => peerIdFromPrivateKey(one).toString()) as [
      string,
      string
    ]
    const signer = new Ed25519Signer(key)
    const bytes = Uint8Array.of(1, 2, 3)
    const signature = signer.sign(bytes)
    assert.equal(signature.length, 64)
    const verify = (signer: string, data: Uint8Array, sign: Uint8Array) =>
      new Ed25519Signer(other).verify(signer, data, sign)
    assert.equal(await verify(peer, bytes, signature), true)
    assert.equal(await verify(otherPeer, bytes, signature), false)
    assert.equal(await verify(peer, Uint8Array.of(1, 2), signature), false)
    assert.equal(await verify(peer, bytes, new Uint8Array(64)), false)
    assert.equal(await verify(peer, bytes, new Uint8Array(3)), false)
    assert.equal(await verify('QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N', bytes, signature), false)
    assert.equal(await verify('nonsense', bytes, signature), false)
  })
})
