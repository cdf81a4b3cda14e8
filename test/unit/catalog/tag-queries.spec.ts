import assert from 'node:assert/strict'
import { matches, parseQuery } from '../../../src/catalog/index.ts'
import { queryText } from '../../../src/cli/input/argv.ts'
import { entriesDigest } from '../../../src/wire/receipt.ts'

const FILE = { cid: '', name: 'Title: 03.mp3', path: 'Music/Title: 03.mp3', size: 1, mime: '', modified: 0 }
const TRACK = { ...FILE, tags: { artist: 'Björk', album: 'Post Live', title: 'Army of Me' } }

describe('Searching by music tags', () => {
  it('matches plain words in any field, and a tag filter only in its tag', () => {
    const matching = [
      'bjork 03',
      'ARTIST:bjö*',
      'title:"army of"',
      'artist:cher artist:bjork',
      'army -title:live',
      'Title: 03'
    ]
    const nonMatching = [
      'album:bjork',
      'title:"of army"',
      '"bjork post"',
      '03 -live',
      'army -album:live',
      'artist:bjork album:debut'
    ]
    assert.deepEqual(
      [...matching, ...nonMatching].filter(text => matches(parseQuery(text, 0), TRACK)),
      matching
    )
    assert.throws(() => parseQuery('-artist:cher', 0), /nothing to search for/)
  })

  it('restores the quotes that a shell has removed', () => {
    assert.equal(queryText(['album:post live']), 'album:"post live"')
    assert.equal(queryText(['army', '-album:post live']), 'army -album:"post live"')
    assert.equal(queryText(['artist:bjork ext:mp3']), 'artist:bjork ext:mp3')
  })

  it('includes tags in the digest of entries that a provider signs for its search response', () => {
    assert.notEqual(entriesDigest([TRACK]), entriesDigest([FILE]))
  })
})
