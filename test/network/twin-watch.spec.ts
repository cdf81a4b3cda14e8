import assert from 'node:assert/strict'
import { randomBytes, randomUUID } from 'node:crypto'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { PrivateKey } from '@libp2p/interface'
import { memory } from '@libp2p/memory'
import { plaintext } from '@libp2p/plaintext'
import { yamux } from '@libp2p/yamux'
import { createLibp2p } from 'libp2p'
import { EnvelopeSigner } from '../../src/adapters/libp2p/announce/envelope.ts'
import {
  DUPLICATE_IDENTITY_PROOF_ENVELOPE,
  DUPLICATE_IDENTITY_PROTOCOL,
  DuplicateIdentityDetector
} from '../../src/adapters/libp2p/group/duplicate-identity-detector.ts'
import { Protocols } from '../../src/adapters/libp2p/protocols.ts'
import { eventually } from '../../src/testnet/index.ts'

async function hostWith(privateKey: PrivateKey) {
  const host = await createLibp2p({
    privateKey,
    addresses: { listen: [`/memory/${randomUUID()}`] },
    transports: [memory()],
    connectionEncrypters: [plaintext()],
    streamMuxers: [yamux()]
  })
  const protocols = new Protocols({ host, admits: () => true, onStrike: () => {}, onFailure: () => {} })
  return { host, protocols, [Symbol.asyncDispose]: async () => await host.stop() }
}

describe('the proof that another node has the same identity', () => {
  it('cannot be reflected, replayed or signed by another key', async () => {
    const [privateKey, otherKey] = await Promise.all([generateKeyPair('Ed25519'), generateKeyPair('Ed25519')])
    await using own = await hostWith(privateKey)
    await using peer = await hostWith(otherKey)
    let found = 0
    const watch = new DuplicateIdentityDetector({
      ...own,
      privateKey,
      onDuplicateDetected: () => found++,
      onDuplicateGone: () => undefined
    })
    await watch.start()
    const connection = await peer.host.dial(own.host.getMultiaddrs())
    const send = (message: Parameters<typeof DUPLICATE_IDENTITY_PROTOCOL.encode>[0]) =>
      peer.protocols.request(connection, DUPLICATE_IDENTITY_PROTOCOL, message, AbortSignal.timeout(30_000))
    const signedBy = (key: PrivateKey) => async (nonce: Uint8Array) => ({
      type: 'answer' as const,
      proof: await new EnvelopeSigner(key, DUPLICATE_IDENTITY_PROOF_ENVELOPE).sign(nonce)
    })
    const responses = [
      (nonce: Uint8Array) => send({ type: 'prove', nonce }),
      () => send({ type: 'prove', nonce: randomBytes(16) }),
      signedBy(otherKey),
      signedBy(privateKey)
    ]
    // Checks on one connection do not overlap, so each check sees the outcome of the earlier ones.
    const foundBefore: number[] = []
    await peer.protocols.serve(DUPLICATE_IDENTITY_PROTOCOL, async message => {
      foundBefore.push(found)
      return message.type === 'ask' ? await responses.shift()?.(message.nonce) : undefined
    })
    await eventually(async () => {
      if (responses.length > 0) await send({ type: 'notice' })
      return watch.hasDuplicate
    })
    await watch.stop()
    assert.deepEqual(foundBefore.slice(0, 4), [0, 0, 0, 0])
  })
})
