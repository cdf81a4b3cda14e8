import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { matches, parseQuery, similarQueryText } from '../../src/catalog/index.ts'
import { displayWidth } from '../../src/cli/render/safe-text.ts'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes } from './local-nodes.ts'

const similarOf = (text: string) => similarQueryText(parseQuery(text, 0))
const TERMINAL = { isTTY: true, columns: 80 }

describe('The query for similar words', () => {
  for (const [text, expected] of Object.entries({
    lecture: 'lecture*',
    Lectures: 'Lectur*',
    exámenes: 'exámen*',
    'notes gas': 'note* gas*',
    'labs lab2 "two words" -drafts ext:pdf': 'lab* lab2 "two words" -drafts ext:pdf',
    'holid* in 東京都': undefined
  }))
    it(`for ${text} is ${expected}`, () => assert.equal(similarOf(text), expected))

  it('matches every name that has the typed words, or their plurals', async () => {
    const word = fc.stringMatching(/^[aeésñlt]{3,7}$/)
    await fc.assert(
      fc.property(
        fc.array(word, { minLength: 1, maxLength: 3 }),
        fc.constantFrom('', 's', 'es'),
        (words, ending) => {
          const name = `${words.map(each => each + ending).join(' ')}.txt`
          const entry = { cid: '', name, path: name, size: 1, mime: 'text/plain', modified: 0 }
          return matches(parseQuery(similarOf(words.join(' ')) ?? '', 0), entry)
        }
      )
    )
  })
})

describe('A search in a terminal', () => {
  let net: LocalNodes
  let ben: LocalNode
  const search = (...words: string[]) => ben.terminal(TERMINAL, 'search', ...words)
  const rowsOf = (out: string) =>
    [...out.matchAll(/^ *(\d+) +(\S.*?)(?: {2}| \(|$)/gm)].map(([, row, name]) => `${row} ${name}`)

  before(async () => {
    net = await LocalNodes.inMemory()
    const ana = await net.join('ana')
    ben = await net.join('ben')
    const many = Array.from({ length: 25 }, (_, i) => `d/calculus ${i + 1}.pdf`)
    for (const name of [
      'a/lecture hall.png',
      'b/All lectures.pdf',
      'c/calc.py',
      'e/Examen final.pdf',
      ...many
    ])
      await net.write(`Term/${name}`)
    await ana.share(net.path('Term'))

    // After an exact hit, a search for similar words does not flood: it needs Ana's announcement.
    const similarCount = async (text: string) => {
      const { similar } = (await ben.search({ text, rows: true })).done
      return similar && (await ben.search({ similar, rows: true })).hits.length
    }
    for (const [text, count] of Object.entries({ calc: 25, lectures: 1, lecture: 1 }))
      await eventually(
        async () => (await ben.search(text)).hits.length === 1 && (await similarCount(text)) === count
      )
  })
  after(() => net[Symbol.asyncDispose]())

  it('lists other forms after the exact hits, under numbers that `get` accepts', async () => {
    const { code, out } = await search('lectures')
    assert.deepEqual([code, rowsOf(out)], [0, ['1 All lectures.pdf', '2 lecture hall.png']])
    assert.match(out, /^ # +NAME +IN +FROM +SIZE +DATE\n.*Term\/b +ana .*\nsimilar words \(lectur\*\):\n/)
    assert.match((await ben.terminal(TERMINAL, 'get', '2')).out, /lecture hall\.png/)
    assert.deepEqual(rowsOf((await search('lecture')).out), ['1 lecture hall.png', '2 All lectures.pdf'])
  })

  it('exits with 3 if only other forms match', async () => {
    const { code, out, err } = await search('exámenes')
    assert.match(err, /^no exact match/)
    assert.deepEqual([code, rowsOf(out)], [3, ['1 Examen final.pdf']])
  })

  it('shows ten similar rows before --more, and every file once', async () => {
    const first = await search('calc')
    assert.equal(rowsOf(first.out).length, 11)
    assert.match(first.err, /search\s+--more/)

    const rows = [...rowsOf(first.out), ...rowsOf((await search('--more')).out)]
    assert.deepEqual(
      rows.map(row => Number.parseInt(row, 10)),
      Array.from({ length: 27 }, (_, i) => i + 1)
    )
    assert.equal(new Set(rows.map(row => row.replace(/^\d+/, ''))).size, 27)
    for (const line of first.out.split('\n')) assert.ok(displayWidth(line) < 80, line)
  })

  it('leaves pipes and an explicit strategy as they were', async () => {
    assert.doesNotMatch((await ben.cli('search', 'lecture')).out, /All lectures/)
    assert.doesNotMatch((await search('lecture', '--strategy', 'auto')).out, /All lectures/)
  })

  it('does not follow a withheld query', async () => {
    const { done } = await ben.search({ text: 'apricot fox violin', rows: true })
    assert.deepEqual(
      [done.gaps.map(({ reason }) => reason).includes('withheld'), done.similar],
      [true, undefined]
    )
  })
})

describe('A search for similar words at providers whose catalogs are not cached', () => {
  it('asks only the connected one after an exact hit, and names the other', async () => {
    const node = { cachedEntries: 0 }
    await using net = await Testnet.start({ nodes: 3, topology: line, time: 'virtual', node })
    for (const [index, name] of [
      [1, 'lab.txt'],
      [1, 'labs near.txt'],
      [2, 'labs far.txt'],
      [2, 'quizzes.txt']
    ] as const)
      await net.shareFile(index, name)
    await net.sleep(10_000)
    const similarTo = async (text: string) => {
      const { similar } = (await net.node(0).search({ text, rows: true })).done
      await net.sleep(5_000)
      const since = performance.now()
      const { hits, done } = await net.node(0).search({ similar, rows: true })
      const floods = net.trace({ since }).filter(({ type }) => type === 'query').length
      return [
        hits.map(({ name }) => name),
        done.gaps.map(({ reason, peers }) => [reason, peers[0]?.nickname]),
        floods > 0
      ]
    }

    assert.deepEqual(await similarTo('lab'), [['labs near.txt'], [['horizon', 'node2']], false])
    assert.deepEqual(await similarTo('quiz'), [['quizzes.txt'], [], true])
  })
})
