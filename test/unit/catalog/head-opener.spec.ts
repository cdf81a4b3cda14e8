import assert from 'node:assert/strict'
import { HeadVerifier, signHead } from '../../../src/catalog/signed-head.ts'
import { fakeSigner, peer } from './fixtures.ts'

const ANA = peer('ana')

async function envelope(seq: number, provider = ANA): Promise<Uint8Array> {
  const counts = { ttlS: 600, files: 0, bytes: 0, pledgeFree: 0, pageCount: 0 }
  const head = { provider, nickname: 'a', seq, ...counts, pagesRoot: new Uint8Array(32) }
  return (await signHead(fakeSigner(provider), head)).envelope
}

describe('HeadVerifier, which checks catalog heads (signed summaries),', () => {
  it('verifies the signature of a repeated head only once', async () => {
    let checks = 0
    const signer = fakeSigner(ANA)
    const open: typeof signer.open = async bytes => {
      checks++
      return await signer.open(bytes)
    }
    const opener = new HeadVerifier({ ...signer, open })
    const head = await envelope(1)
    for (let i = 0; i < 3; i++) assert.equal((await opener.verify(head)).kind, 'open')
    assert.deepEqual([checks, opener.isCached(head)], [1, true])
  })

  it('caches the last two heads of a provider, even if each is verified twice concurrently', async () => {
    const opener = new HeadVerifier(fakeSigner(ANA))
    const heads = await Promise.all([1, 2, 3].map(seq => envelope(seq)))
    const other = await envelope(1, peer('bob'))
    for (const head of [other, ...heads]) await Promise.all([opener.verify(head), opener.verify(head)])
    assert.deepEqual(
      [other, ...heads].map(head => opener.isCached(head)),
      [true, false, true, true]
    )
  })
})
