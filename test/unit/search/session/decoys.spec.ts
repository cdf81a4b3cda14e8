import assert from 'node:assert/strict'
import { seededRandom } from '../../../../src/base/random.ts'
import { matches, parseQuery } from '../../../../src/catalog/index.ts'
import { Decoys } from '../../../../src/search/index.ts'
import type { Entry } from '../../../../src/wire/entry.ts'
import { hitOf } from './session-fixture.ts'

const QUERY = parseQuery('linux kernel', 0)

function entry(name: string): Entry {
  return { ...hitOf('x').entry, name, path: `share/${name}` }
}

/** Of a node that knows these names. `draw` gives the text. */
function decoysOf(names = ['holiday beach.jpg', 'quiet evening.mp3', 'zebra quantum.pdf']) {
  let now = 1_000
  let readings = 0
  const decoys = new Decoys(
    {
      names: () => {
        readings++
        return names
      },
      isKnown: decoy => names.some(name => matches(decoy, entry(name))),
      random: seededRandom(7)
    },
    now
  )
  return {
    draw: (peer: string, found: Entry[] = []) => decoys.draw(peer, QUERY, found, now)?.text,
    readings: () => readings,
    pass: (ms: number) => {
      now += ms
    }
  }
}

describe('Decoys', () => {
  it('have words of known names, and none of the query', () => {
    const text = decoysOf().draw('ann') ?? ''
    assert.match(text, /^\w+ \w+ \w+$/)
    assert.doesNotMatch(text, /linux|kernel/)
  })

  it('cannot be drawn while nothing is known', () => {
    assert.equal(decoysOf([]).draw('ann', [entry('linux kernel.iso')]), undefined)
  })

  it('never fit what this search found', () => {
    const found = ['holiday zebra quiet.txt', 'linux holiday.txt', 'beach quantum evening.txt'].map(entry)
    const { draw } = decoysOf()
    const texts = Array.from({ length: 40 }, (_, i) => draw(`peer ${i}`, found) ?? '')
    assert.ok(texts.some(text => text !== ''))
    for (const text of texts) {
      assert.ok(text === '' || !found.some(each => matches(parseQuery(text, 0), each)), text)
    }
  })

  it('never fit a file that is known, though its words are in names that seem unrelated', () => {
    const known = ['holiday.jpg', 'zebra.pdf', 'quiet.mp3', 'blue.iso', 'zebra holiday quiet linux.txt']
    const { draw } = decoysOf(known)
    for (let i = 0; i < 60; i++) {
      const text = draw(`peer ${i}`) ?? ''
      assert.notEqual(text, '')
      assert.ok(!known.some(name => matches(parseQuery(text, 0), entry(name))), text)
    }
  })

  for (const names of [
    ['holiday.jpg', 'zebra.pdf'],
    ['holiday.jpg', 'zebra.pdf', 'quiet.mp3'],
    ['paris louvre.jpg', 'paris tower.jpg']
  ]) {
    it(`always include a word that the peer's previous decoy lacked, given ${names.join(', ')}`, () => {
      const { draw } = decoysOf(names)
      let previous: string[] = []
      for (let i = 0; i < 2_000; i++) {
        const words = draw('ann')?.split(' ') ?? []
        assert.ok(
          words.some(word => !previous.includes(word)),
          `[${words}] after [${previous}]`
        )
        previous = words
      }
    })
  }

  it('read the names that are known only now and then, once they are many', () => {
    const { draw, readings, pass } = decoysOf(Array.from({ length: 256 }, (_, i) => `name${i}.txt`))
    for (let i = 0; i < 5; i++) draw('ann')
    assert.equal(readings(), 1)
    pass(10 * 60_000)
    draw('ann')
    assert.equal(readings(), 2)
  })
})
