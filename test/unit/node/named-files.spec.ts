import assert from 'node:assert/strict'
import { isFileName } from '../../../src/node/named-files.ts'

const CID = 'bafkreidgvpkjawlxz6sffxzwgooowe5yt7i6wsyg236mfoks77nywkptdq'

describe('a target of get', () => {
  it('is a file name', () => {
    for (const name of [
      'big_file.txt',
      'Makefile',
      '01 intro song.mp3',
      'p2p-notes.pdf',
      'baffle.png',
      'Night Ferry (2019)',
      'docs/api.md'
    ])
      assert.ok(isFileName(name), name)
  })

  it('is never searched for when it may be a damaged code, cid or link', () => {
    const codes = [
      '4821-apricot-fox-violin',
      '4821-apricot-fox-violin.txt',
      'apricot-fox-violin',
      '482l apricot fox violin'
    ]
    for (const text of [
      ...codes,
      '12',
      CID,
      CID.slice(0, 12),
      `${CID}/a.txt`,
      'p2pe:bafk+k=secret+name=a.txt',
      'https://ipfs.io/a.txt'
    ])
      assert.ok(!isFileName(text), text)
  })
})
