import assert from 'node:assert/strict'
import { aHit, hitsToOrder } from '../../support/api-samples.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'
import type { FakeNode } from '../../support/fake-node.ts'

describe('the command', () => {
  let cli: CliNode
  let node: FakeNode

  beforeEach(async () => {
    cli = await startCliNode()
    node = cli.node
  })

  afterEach(() => cli[Symbol.asyncDispose]())

  const command: CliNode['command'] = (...asked) => cli.command(...asked)

  it('search --json prints hits and done', async () => {
    const { code, objects } = await command([
      'search',
      'foo',
      '-bar',
      'exact phrase',
      '--limit',
      '3',
      '--json'
    ])
    assert.equal(code, 0)
    assert.deepEqual(
      objects().map(({ type }) => type),
      ['hit', 'done']
    )
    assert.deepEqual(node.asked, [['search', { text: 'foo -bar "exact phrase"', limit: 3 }]])
  })

  it('search ends with 3 when nothing is found, after done', async () => {
    node.hits = []
    const { code, objects } = await command('search nothing --json')
    assert.equal(code, 3)
    assert.deepEqual(
      objects().map(({ type }) => type),
      ['done']
    )
  })

  it('search shows those first that a provider confirmed, and those last that all deny, with their numbers', async () => {
    node.hits = hitsToOrder()
    const lines = (await command('search a')).out.trimEnd().split('\n')
    const expected = [
      /^ {2}3 .*1 of 2 reachable/,
      /^ {2}2 .*\d unconfirmed +ana/,
      /^ {2}1 .*0 of 1 reachable +not available/,
      /^ {2}4 +folder .* 3 hits/
    ]
    assert.equal(lines.length, expected.length)
    for (const [i, pattern] of expected.entries()) assert.match(lines[i] ?? '', pattern)
    const { objects } = await command('search a --json')
    assert.deepEqual(
      objects().map(({ row }) => row),
      [1, 2, 3, undefined]
    )
  })

  it('search shows names that could deceive as what they are', async () => {
    node.hits = [aHit({ name: 'a\x1b]0;x\u202e' })]
    const { out } = await command('search a --explain')
    assert.match(out, /a\\u\{1b\}\]0;x\\u\{202e\}/)
    assert.match(out, /STAGE/)
  })

  it('search --explain tells how far each stage went and what was dropped, with --trace of every hop', async () => {
    const costs = { messages: 131, bytes: 4_096, hits: 0, elapsedMs: 40, nodes: 3, duplicates: 1 }
    node.asking = [
      {
        ...costs,
        stage: 'flood',
        truncated: true,
        peersByHop: [1, 2],
        peersUntold: 1,
        droppedHits: { 'unasked-hits': 2 },
        droppedCopies: { 'no-report': 1 },
        visits: []
      }
    ]
    const { out } = await command('search a --explain --trace')
    assert.match(out, /^flood +peers by hop: 1: 1, 2: 2, hop unknown: 1$/m)
    assert.match(out, /^flood +hits dropped: 2 \(unasked-hits 2\)$/m)
    assert.match(out, /^flood +copies dropped: 1 \(no-report 1\), and possibly more at later hops$/m)
    assert.deepEqual(node.asked, [['search', { text: 'a', trace: true }]])
    const { objects } = await command('search a --json')
    assert.deepEqual(objects().at(-1)?.stages.at(-1), node.asking[0])
  })

  it('search says which letters could not be read', async () => {
    assert.match(
      (await command(['search', Buffer.from('caf\xe9', 'latin1').toString()])).err,
      /\ufffd stands for/
    )
    assert.doesNotMatch((await command('search café')).err, /stands for/)
  })

  it('search says that most of the network finds whole words only, when that can matter', async () => {
    const note = /^most nodes in this network match whole words only: type the complete words$/m
    node.said = { wholeWordsOnly: true }
    assert.match((await command('search holid* -sea')).err, note)
    assert.doesNotMatch((await command('search holiday ext:*.jpg')).err, note)
    const { objects } = await command('search holid* --json')
    assert.equal(objects().at(-1)?.wholeWordsOnly, true)
    node.hits = []
    assert.match((await command('search holiday')).err, note)
    node.said = {}
    assert.doesNotMatch((await command('search holid*')).err, note)
  })

  it('search says when too many may fit to look at them all, and what to do', async () => {
    node.asking = [{ stage: 'catalogue', messages: 0, bytes: 0, hits: 1, elapsedMs: 1, truncated: true }]
    const { err } = await command('search img')
    assert.match(err, /^too many files match to check them all: add a word, size: or newer:$/m)
    assert.doesNotMatch(err, /network/)
  })
})
