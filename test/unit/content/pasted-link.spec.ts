import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  ContentError,
  formatLink,
  formatPlainLink,
  type Link,
  parsePastedLink
} from '../../../src/content/index.ts'

const CID = 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'
const ADDRESS = '/ip4/10.0.0.1/tcp/4801/p2p/12D3KooWBtp1AcgwQyaJ7ZWyKQ3HRDUYdKdUqYjzJNqRj5nXXRYL'
const LINK: Link = { cid: CID, name: 'café (2009) & co.txt', size: 7, addresses: [ADDRESS] }
const PLAIN = `p2p:${CID}+p=${ADDRESS.slice(1)}+size=7+name=caf:C3:A9:20:282009:29:20:26:20co.txt`

describe('a pasted share link', () => {
  it('puts the cid, the restricted flag and the peer address first, and contains no shell metacharacters', () => {
    assert.equal(formatPlainLink(LINK), PLAIN)
    assert.equal(formatPlainLink({ cid: CID, addresses: [] }), `p2p:${CID}`)
    const restricted = { ...LINK, restricted: true } as const
    assert.ok(formatPlainLink(restricted).startsWith(`p2p:${CID}+restricted=1+p=`))
    assert.deepEqual(parsePastedLink(formatPlainLink(restricted)), restricted)
  })

  it('round-trips with any file name', async () => {
    const links = fc.record(
      {
        cid: fc.constant(CID),
        name: fc.string({ unit: 'grapheme', minLength: 1, maxLength: 20 }),
        size: fc.maxSafeNat()
      },
      { requiredKeys: ['cid'] }
    )
    await fc.assert(
      fc.property(links, given => {
        const link: Link = { ...given, addresses: [ADDRESS, '/ip6/fe80::1/tcp/1'] }
        const text = formatPlainLink(link)
        assert.match(text, /^[\w:/.+=-]+$/)
        assert.deepEqual(parsePastedLink(text), link)
      })
    )
  })

  it('is parsed without the sentence that follows it on the next line', () => {
    for (const link of [PLAIN, `${PLAIN.slice(0, -20)}\n${PLAIN.slice(-20)}`, formatLink(LINK)])
      assert.deepEqual(parsePastedLink(`${link}\nthe terminal is too small for a QR code`), LINK)
    assert.equal(parsePastedLink(`p2p:${CID}?name=my own tax papers&restricted=1`).restricted, true)
  })

  it('still yields the cid and any complete address when truncated', () => {
    for (let end = `p2p:${CID}`.length; end < PLAIN.length; end++) {
      const { cid, addresses } = parsePastedLink(PLAIN.slice(0, end))
      assert.equal(cid, CID)
      if (end >= PLAIN.indexOf('+size')) assert.deepEqual(addresses, [ADDRESS])
    }
  })

  for (const link of [PLAIN, formatLink(LINK)]) {
    const [half, rest] = [link.slice(0, 72), link.slice(72)]
    const pasted = [
      link,
      ` ${link}\r\n`,
      `\ufeff${link}\u200b`,
      `\ufffd\ufffd${link}\n`,
      `${link}.`,
      `${link},`,
      `(${link})`,
      `"${link}"`,
      `'${link}'`,
      `“${link}”`,
      `<${link}>`,
      link.replaceAll('&', '&amp;'),
      encodeURIComponent(link),
      `${half}\n${rest}`,
      `> ${half}\r\n> ${rest}`
    ]
    for (const text of pasted)
      it(`is parsed from ${JSON.stringify(text)}`, () => assert.deepEqual(parsePastedLink(text), LINK))
  }

  const cids = [
    CID,
    CID.toUpperCase(),
    `P2P:${CID.toUpperCase()}`,
    ` ${CID}.`,
    `/ipfs/${CID}`,
    `ipfs://${CID}`,
    `ipfs://${CID}/`,
    `https://ipfs.example/ipfs/${CID}?filename=a.txt`,
    `https://${CID}.ipfs.example/`
  ]
  for (const text of cids)
    it(`may be a bare cid or an IPFS URL: ${text}`, () =>
      assert.deepEqual(parsePastedLink(text), { cid: CID, addresses: [] }))

  const wrong: Array<[text: string, why: RegExp]> = [
    ['p2p:', /link|content id/],
    ['banana', /"banana" is not a content id/],
    [`p2p:${CID.slice(0, 40)}`, /not a content id/],
    [`p2p:${CID}%zz`, /contains invalid percent-encoding/],
    [`/ipfs/${CID}/docs/a.txt`, /inside a folder/],
    [`https://example.org/${CID}`, /not a content id/]
  ]
  for (const [text, message] of wrong)
    it(`is rejected if invalid: ${text}`, () =>
      assert.throws(
        () => parsePastedLink(text),
        (error: Error) => error instanceof ContentError && message.test(error.message)
      ))
})
