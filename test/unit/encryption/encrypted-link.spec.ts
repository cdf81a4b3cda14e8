import assert from 'node:assert/strict'
import { ContentError, parsePastedLink } from '../../../src/content/index.ts'
import { formatEncryptedLink, parseEncryptedLink } from '../../../src/encryption/index.ts'
import { CID_TEXT } from '../wire/samples.ts'

const LINK = {
  cid: CID_TEXT,
  key: new Uint8Array(32).fill(251),
  name: 'holiday film.mp4',
  size: 300,
  addresses: ['/ip4/10.0.0.1/tcp/4801']
}

describe('links to encrypted files', () => {
  it('round-trip, and need no shell quoting', () => {
    const text = formatEncryptedLink(LINK)
    assert.match(text, /^p2pe:/)
    assert.deepEqual(parseEncryptedLink(` ${text}\n`), LINK)
    assert.match(text, /^p2pe:[\w:/.+=-]+$/)
  })

  it('are rejected if the key is truncated or missing', () => {
    const text = formatEncryptedLink(LINK)
    assert.throws(() => parseEncryptedLink(text.slice(0, text.indexOf('+p=') - 1)), ContentError)
    assert.throws(() => parseEncryptedLink(`p2pe:${CID_TEXT}`), {
      message: 'this p2pe: link is incomplete: its key is missing or truncated'
    })
  })

  it('fail their checksum if the key is mistyped, but still parse if the checksum field is absent', () => {
    const text = formatEncryptedLink(LINK)
    assert.throws(() => parseEncryptedLink(text.replace(/key=./, 'key=_')), /mistyped/)
    assert.deepEqual(parseEncryptedLink(text.replace(/\+check=\w+/, '')), LINK)
  })

  it('are rejected by the parser for unencrypted links', () => {
    assert.throws(() => parsePastedLink(formatEncryptedLink(LINK)), ContentError)
  })
})
