/**
 * What a provider's search inside documents matches, and in which order.
 */
import assert from 'node:assert/strict'
import { rename, rm } from 'node:fs/promises'
import * as fc from 'fast-check'
import { parseQuery } from '../../src/catalog/index.ts'
import { pptx } from '../support/documents.ts'
import { perTest } from '../support/per-test.ts'
import { cidOf, ShareFixture } from './share-fixture.ts'
import { shareDocuments } from './text-fixture.ts'

/** Returns every response that a peer gets while it pages through a query. */
function responsesOf(fixture: ShareFixture, text: string, limit = 200) {
  const [query, responses] = [parseQuery(text, 0), []] as [
    ReturnType<typeof parseQuery>,
    ReturnType<ShareFixture['library']['search']>[]
  ]
  do
    responses.push(
      fixture.library.search({ peer: 'ben' }, query, {
        limit,
        cursor: responses.at(-1)?.cursor,
        usesTags: true
      })
    )
  while (responses.at(-1)?.cursor !== undefined)
  return responses
}

const hitsOf = (fixture: ShareFixture, text: string) =>
  responsesOf(fixture, text).flatMap(({ matches }) =>
    matches.map(({ entry }) => entry as typeof entry & { passage: { text: string; page?: number } })
  )
const namesOf = (fixture: ShareFixture, text: string) => hitsOf(fixture, text).map(({ name }) => name)
const numbered = (count: number, file: (i: number) => [string, string | Uint8Array]) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => file(i)))

describe('The order of documents', () => {
  const test = perTest()

  it('puts the best document of any share first, and reaches every match once', async () => {
    const fixture = test.use(await ShareFixture.start())
    for (const share of ['a', 'b'])
      await shareDocuments(
        fixture,
        numbered(70, i => [`${share}${i}.txt`, `${share} ${i}: see quorum, gossip and leases.`]),
        share
      )
    await shareDocuments(
      fixture,
      {
        'scan.txt': 'A quorum is a majority, and each quorum meets any other. '.repeat(40),
        'long.md': `${'quorum '.repeat(5)} ${'other matters '.repeat(20_000)}`,
        'On gossip.txt': 'c 1: see quorum, gossip and leases.'
      },
      'c'
    )

    assert.equal(namesOf(fixture, 'text:gossip')[0], 'On gossip.txt')
    const names = namesOf(fixture, 'text:quorum')
    assert.deepEqual(
      [names[0], names.at(-1), names.length, new Set(names).size],
      ['scan.txt', 'long.md', 143, 143]
    )
    assert.equal(responsesOf(fixture, 'text:quorum ext:md')[0]?.matches[0]?.entry.name, 'long.md')
    assert.equal(responsesOf(fixture, 'long text:quorum')[0]?.matches[0]?.entry.name, 'long.md')
  })

  it('matches the documents with all the words and no excluded one, and those with them on one slide first', async () => {
    const words = ['gibbs', 'paradox', 'mixing', 'entropy']
    const deck = fc.array(fc.subarray(words, { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 4 })
    const decks = await fc.sample(deck, { seed: 1, numRuns: 40 })
    const fixture = test.use(await ShareFixture.start())
    await shareDocuments(
      fixture,
      numbered(decks.length, i => [`${i}.pptx`, pptx(decks[i]!.map(slide => `deck${i} ${slide.join(' ')}`))])
    )

    const query = fc.tuple(fc.shuffledSubarray(words, { minLength: 2 }), fc.nat(1))
    const property = fc.property(query, ([typed, exclusions]) => {
      const [excluded, wanted] = [typed.slice(0, exclusions), typed.slice(exclusions)]
      const hasAll = (text: string[]) => wanted.every(word => text.includes(word))
      const matches = (slides: string[][]) => hasAll(slides.flat()) && !slides.flat().includes(excluded[0]!)

      const hits = hitsOf(fixture, `text:${[...wanted, ...excluded.map(word => `-${word}`)].join(' ')}`)
      const found = hits.map(({ name }) => Number.parseInt(name, 10))
      assert.deepEqual(new Set(found), new Set(decks.flatMap((slides, i) => (matches(slides) ? i : []))))

      const isTogether = found.map(i => decks[i]!.some(hasAll))
      assert.deepEqual(isTogether, isTogether.toSorted().reverse())
      for (const { passage } of hits) assert.match(passage.text, new RegExp(wanted.join('|')))
    })
    await fc.assert(property, { seed: 1, numRuns: 60 })
  })

  it('puts another form of the words on one slide before the exact words on two', async () => {
    const fixture = test.use(await ShareFixture.start())
    await shareDocuments(fixture, {
      'finger table.pptx': pptx(['finger '.repeat(50), 'table '.repeat(50)]),
      'other.pptx': pptx([`tables, ${'and so on, '.repeat(500)} fingers`])
    })

    assert.deepEqual(namesOf(fixture, 'text:finger table'), ['other.pptx', 'finger table.pptx'])
    assert.deepEqual(namesOf(fixture, 'text:"finger table"'), [])
  })

  it('names the best slide, however many decks match', async () => {
    const fixture = test.use(await ShareFixture.start())
    const slides = (deck: number) =>
      Array.from({ length: 40 }, (_, i) =>
        i === 34 ? 'Paxos is safe, and Paxos is live' : `Deck ${deck}, after Paxos`
      )
    await shareDocuments(
      fixture,
      numbered(30, i => [`${i}.pptx`, pptx(slides(i))])
    )

    assert.deepEqual(
      hitsOf(fixture, 'text:paxos').map(({ passage }) => passage.page),
      Array(30).fill(35)
    )
  })

  it('never depends on a document that the requester may not read', async () => {
    const fixture = test.use(await ShareFixture.start())
    const WORDS = ['finger', 'fingers', 'table', 'tables', 'C++', 'c', 'e-mail', 'email', '分布式']
    const QUERIES = ['table', 'finger tables', '"finger table"', 'finge*', 'C++ -email', 'e-mail', '分 table']
    const text = fc
      .array(fc.constantFrom(...WORDS), { minLength: 1, maxLength: 12 })
      .map(words => words.join(' '))
    const responses = () => QUERIES.map(query => responsesOf(fixture, `text:${query}`, 2))

    await shareDocuments(
      fixture,
      Object.fromEntries(
        (await fc.sample(text, { seed: 1, numRuns: 40 })).map((each, i) => [`${i}.txt`, `${i} ${each}`])
      )
    )
    await fixture.folder.write('private/start.txt', 'table')
    await fixture.shares.share(fixture.folder.join('private'), { text: true, to: ['ann'] })
    await fixture.scan()
    const expected = responses()
    assert.ok(expected.every(pages => pages.length > 1))

    let serial = 0
    const hide = {
      restrict: (name: string, content: string) => fixture.folder.write(`private/${name}`, content),
      async block(name: string, content: string) {
        await fixture.folder.write(`docs/${name}`, content)
        await fixture.scan()
        for (const { cid } of hitsOf(fixture, `text:serial${serial}`)) fixture.blocked.add(cid)
        fixture.shares.onBlocklistChanged()
      },
      async withhold(name: string, content: string) {
        const arrived = await fixture.folder.write('upload.part', content.slice(0, 1_000))
        await fixture.ledger.markPrivate(arrived, cidOf(content.slice(0, 1_000)))
        await rename(arrived, fixture.folder.join(`docs/${name}`))
      },
      async delete(name: string, content: string) {
        const path = await fixture.folder.write(`docs/${name}`, content)
        await fixture.scan()
        await rm(path)
      }
    }
    const check = async (kind: keyof typeof hide, name: string, content: string) => {
      await hide[kind](name, `serial${++serial} ${content}`)
      await fixture.scan()
      assert.deepEqual(responses(), expected)
    }

    const kinds = Object.keys(hide) as Array<keyof typeof hide>
    const property = fc.property(
      fc.constantFrom(...kinds),
      fc.constantFrom('table.txt', 'x.txt'),
      text,
      check
    )
    await fc.assert(property, { seed: 1, numRuns: 16, endOnFailure: true })

    // These pages would make the word too common to be counted.
    await check('block', 'huge.txt', `table ${'filler '.repeat(400)}`.repeat(2_100))
  })
})

describe('The spellings that match a word', () => {
  let fixture: ShareFixture

  before(async () => {
    fixture = await ShareFixture.start()
    await shareDocuments(fixture, {
      'a.txt': 'Un nodo de la red. Each node keeps a finger table, but not a box.',
      'b.txt': 'Los nodos y las redes. Two finger tables.',
      'c.txt': 'A table for each finger. '.repeat(50),
      'd.txt': 'Send an email over WiFi, if you dont mind.',
      'e.txt': 'Check your e-mail.',
      'f.txt': `Choose (c). ${'Then wait. '.repeat(40)} Templates in C++ are resolved early.`,
      'g.txt': 'Choose (a), (b) or (c). Rows 3, 14 and 15. '.repeat(50),
      'h.txt': 'Events in C# are delegates. Pi is about 3.14 here.',
      'i.txt': '请见第3章节的B树。2027年期末考试。',
      'j.txt': '첫째로 각 노드는 테이블을 가진다',
      'k.txt': 'Nodes reach consensus¹² within 5 km².',
      'l.txt':
        'Engines³ spread in the 19ᵗʰ and 20ᵗʰ century¹² from the XIX^(ème) siècle, by 5 m² and 7 m² a day. So in 1848³ did Jonesᵈ write.'
    })
  })
  after(() => fixture[Symbol.asyncDispose]())

  for (const [query, expected] of Object.entries({
    nodos: 'b a',
    nodo: 'a b',
    redes: 'b a',
    boxes: 'a',
    notes: '',
    'finger tables': 'b a c',
    '"finger tables"': 'b',
    'nodos*': 'b',
    'finger -tables': 'c a',
    'e-mail': 'e d',
    'e-mails': 'e d',
    'Wi-Fi': 'd',
    "don't": 'd',
    '"Wi-Fi"': '',
    'C++': 'f g h',
    'C#': 'h g f',
    '3.14': 'h g',
    第3章: 'i',
    '"第3章"': 'i',
    '"第3节"': '',
    B树: 'i',
    '"2027年 期末考试"': 'i',
    '试 见': 'i',
    '期末 -树': '',
    '"각 노드는"': 'j',
    '"각 노드"': 'j',
    consensus: 'k',
    km2: 'k',
    '"reach consensus"': 'k',
    '"consensus within 5 km2"': 'k',
    '"19th and 20th century"': 'l',
    '"19 th and 20 th century 12"': 'l',
    '"engines spread in the 19th and 20th century"': 'l',
    '"century12 from"': 'l',
    '"XIXème siècle"': 'l',
    '"m2 and 7 m2"': 'l',
    '"in 1848 did Jones write"': 'l',
    '"19 century"': ''
  }))
    it(`for ${query} are in: ${expected || 'nothing'}`, () =>
      assert.equal(namesOf(fixture, `text:${query}`).join(' ').replaceAll('.txt', ''), expected))

  for (const [query, expected] of Object.entries({ 'C++': /C\+\+ are/, boxes: /a box/, 'Wi-Fi': /WiFi/ }))
    it(`for ${query} are shown in the passage`, () =>
      assert.match(hitsOf(fixture, `text:${query}`)[0]!.passage.text, expected))
})
