import assert from 'node:assert/strict'
import { formatLink, formatPlainLink, parsePastedLink } from '../../../src/content/index.ts'
import { CID } from '../../support/api-samples.ts'

describe('a link to a shared folder', () => {
  const folder = { share: '0123abcd', path: 'año 2026/p2p:a+b&c/Photos.' }
  const link = { cid: CID, name: 'Photos.', size: 7, folder, addresses: ['/ip4/127.0.0.1/tcp/1'] }

  it('parses back to the same share and path, even if line breaks were inserted into it', () => {
    const plain = formatPlainLink(link)
    for (const text of [formatLink(link), plain, plain.replaceAll('+', ' '), plain.replace(/.{60}/g, '$&\n')])
      assert.deepEqual(parsePastedLink(text), link)
  })

  it('never points to a different folder when truncated', () => {
    const plain = formatPlainLink(link)
    for (let end = plain.indexOf('path='); end < plain.length; end++)
      assert.deepEqual(parsePastedLink(plain.slice(0, end)).folder ?? folder, folder)
  })
})
