import assert from 'node:assert/strict'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { RecordEnvelope } from '@libp2p/peer-record'
import {
  EnvelopeSigner,
  HEAD_DOMAIN,
  HEAD_PAYLOAD_TYPE,
  SharedHeadSigner
} from '../../../src/adapters/libp2p/announce/envelope.ts'

describe('EnvelopeSigner', () => {
  const payload = new Uint8Array([1, 2, 3])

  it('opens an envelope that it sealed, and returns the signer', async () => {
    const key = await generateKeyPair('Ed25519')
    const signer = new EnvelopeSigner(key)
    const opened = await signer.open(await signer.sign(payload))
    assert.equal(opened?.signer, peerIdFromPrivateKey(key).toString())
    assert.deepEqual(new Uint8Array(opened?.payload ?? []), payload)
  })

  it('rejects an envelope in which any single byte was changed', async () => {
    const signer = new EnvelopeSigner(await generateKeyPair('Ed25519'))
    const envelope = await signer.sign(payload)
    for (let i = 0; i < envelope.length; i++) {
      const changed = envelope.slice()
      changed[i] = (changed[i] as number) ^ 1
      assert.equal(await signer.open(changed), undefined, `byte ${i}`)
    }
  })

  it('shares a verification between test nodes, only for an identical envelope', async () => {
    const ana = new SharedHeadSigner(await generateKeyPair('Ed25519'))
    const bob = new SharedHeadSigner(await generateKeyPair('Ed25519'))
    const envelope = await ana.sign(payload)
    const opened = await ana.open(envelope)

    assert.deepEqual(opened?.payload, payload)
    assert.equal(await bob.open(envelope), opened)
    assert.equal(await bob.open(envelope.with(-1, (envelope.at(-1) as number) ^ 1)), undefined)
  })

  it('rejects a non-canonical encoding of a valid envelope', async () => {
    const signer = new EnvelopeSigner(await generateKeyPair('Ed25519'))
    const envelope = await signer.sign(payload)
    const unknownField = Uint8Array.of(0xa0, 0x06, 0x01)
    assert.equal(await signer.open(Buffer.concat([envelope, unknownField])), undefined)
  })

  const foreignRecords = [
    { name: 'of another domain', domain: 'libp2p-peer-record', codec: HEAD_PAYLOAD_TYPE },
    { name: 'with another payload type', domain: HEAD_DOMAIN, codec: Uint8Array.of(3, 1) }
  ]
  for (const { name, domain, codec } of foreignRecords) {
    it(`rejects an envelope ${name}`, async () => {
      const key = await generateKeyPair('Ed25519')
      const record = { domain, codec, marshal: () => payload, equals: () => false }
      const envelope = (await RecordEnvelope.seal(record, key)).marshal()
      assert.equal(await new EnvelopeSigner(key).open(envelope), undefined)
    })
  }

  it('rejects empty and malformed input', async () => {
    const signer = new EnvelopeSigner(await generateKeyPair('Ed25519'))
    assert.equal(await signer.open(new Uint8Array()), undefined)
    assert.equal(await signer.open(new Uint8Array(100).fill(7)), undefined)
  })
})
