import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { matches, parseQuery, similarEntries, suggestionsFrom } from '../../../src/catalog/index.ts'
import { editDistance, spellingVariantsOf } from '../../../src/catalog/spelling.ts'
import { MemoryEntryStore } from '../../support/memory-entry-store.ts'
import { entries, entry } from './fixtures.ts'

const LIBRARY = [
  ...[
    'Beatles/Help.mp3',
    'Queen/Bohemian Rhapsody.mp3',
    'Radiohead/Creep.mp3',
    'Кино/Звезда.mp3',
    'Lobo/1.mp3',
    'Lab3.pdf'
  ].map(path => entry(path)),
  ...entries(500, 'songs/about love')
]

describe('Search suggestions', () => {
  const store = new MemoryEntryStore()
  store.putPage('ana', 'page', LIBRARY)
  const suggested = (text: string) => {
    const query = parseQuery(text, 0)
    return suggestionsFrom(query, similarEntries(store, query, {}, 0), 0)
  }

  const cases: Record<string, string[]> = {
    beetles: ['beatles'],
    veatles: ['beatles'],
    radiohed: ['radiohead'],
    'radio head': ['radiohead'],
    'Bohemian rapsodie': ['Bohemian'],
    'Bohemian rapsodi': ['Bohemian rhapsody', 'Bohemian'],
    '"bohemian rapsody" ext:mp3 -live': ['"bohemian rhapsody" ext:mp3 -live'],
    'beatles help remastered': ['beatles help'],
    звизда: ['звезда'],
    lobe: ['lobo', 'love'],
    'lab 7': ['lab', '7'],
    'beetles ext:pdf': [],
    'beetles -help': [],
    zzzzz: []
  }
  for (const [text, expected] of Object.entries(cases))
    it(`for ${text} are ${expected.join(', ') || 'none'}, and each has a match`, () => {
      assert.deepEqual(suggested(text), expected)
      for (const each of expected) assert.ok(LIBRARY.some(one => matches(parseQuery(each, 0), one)))
    })

  it('ignore an entry that does not resemble the query', () => {
    assert.deepEqual(suggestionsFrom(parseQuery('beetles', 0), [entry('run this; rm -r.sh')], 0), [])
  })

  it('use as spelling variants exactly the words that are one edit away from the query word', async () => {
    const word = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), minLength: 3, maxLength: 5 })
    await fc.assert(
      fc.property(word, word, (a, b) => spellingVariantsOf(a).includes(b) === (editDistance(a, b, 1) === 1))
    )
  })
})
