import assert from 'node:assert/strict'
import { aHit, hitsToOrder } from '../../support/api-samples.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'
import type { FakeNode } from '../../support/fake-node.ts'

describe('the CLI', () => {
  let cli: CliNode
  let node: FakeNode

  beforeEach(async () => {
    cli = await startCliNode()
    node = cli.node
  })

  afterEach(() => cli[Symbol.asyncDispose]())

  const command: CliNode['command'] = (...asked) => cli.command(...asked)

  it('`search --json` prints hit events, then a `done` event', async () => {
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
    assert.deepEqual(node.calls, [['search', { text: 'foo -bar "exact phrase"', limit: 3 }]])
  })

  it('`search` prints a `done` event and exits with 3 if nothing is found', async () => {
    node.hits = []
    const { code, objects } = await command('search nothing --json')
    assert.equal(code, 3)
    assert.deepEqual(
      objects().map(({ type }) => type),
      ['done']
    )
  })

  it('`search` moves a hit to the end of the list, with its row number unchanged, if all its providers deny having the file', async () => {
    node.hits = hitsToOrder()
    const lines = (await command('search a')).out.trimEnd().split('\n')
    const expected = [
      /^ {2}2 .*\d unconfirmed +ana/,
      /^ {2}3 .*1 of 2 reachable/,
      /^ {2}1 .*0 of 1 reachable +not available/
    ]
    assert.equal(lines.length, expected.length)
    for (const [i, pattern] of expected.entries()) assert.match(lines[i] ?? '', pattern)
    const { objects } = await command('search a --json')
    assert.deepEqual(
      objects().map(({ row }) => row),
      [1, 2, 3, undefined]
    )
  })

  it('`search` escapes control and bidirectional characters in names', async () => {
    node.hits = [aHit({ name: 'a\x1b]0;x\u202e' })]
    const { out } = await command('search a --explain')
    assert.match(out, /a\\u\{1b\}\]0;x\\u\{202e\}/)
    assert.match(out, /STAGE/)
  })

  it('`search --explain --trace` prints how many peers the query reached at each hop, and how many hits and forwarded queries were dropped', async () => {
    const costs = { messages: 131, bytes: 4_096, hits: 0, elapsedMs: 40, nodes: 3, duplicates: 1 }
    node.networkStages = [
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
    assert.deepEqual(node.calls, [['search', { text: 'a', trace: true, folders: true }]])
    const { objects } = await command('search a --json')
    assert.deepEqual(objects().at(-1)?.stages.at(-1), node.networkStages[0])
  })

  it('`search` warns about undecodable characters in the query', async () => {
    assert.match(
      (await command(['search', Buffer.from('caf\xe9', 'latin1').toString()])).err,
      /\ufffd replaces characters/
    )
    assert.doesNotMatch((await command('search café')).err, /replaces characters/)
  })

  it('`search` warns after a prefix query or an empty result if most nodes in the network match only whole words', async () => {
    const note = /^most nodes in this network match whole words only: type the complete words$/m
    node.doneOverrides = { wholeWordsOnly: true }
    assert.match((await command('search holid* -sea')).err, note)
    assert.doesNotMatch((await command('search holiday ext:*.jpg')).err, note)
    const { objects } = await command('search holid* --json')
    assert.equal(objects().at(-1)?.wholeWordsOnly, true)
    node.hits = []
    assert.match((await command('search holiday')).err, note)
    node.doneOverrides = {}
    assert.doesNotMatch((await command('search holid*')).err, note)
  })

  it('`search` ends with one line that states how many files it searched and which peers were unreachable', async () => {
    const lastLine = async (line: string) => (await command(line)).err.trimEnd().split('\n').at(-1)
    assert.equal(await lastLine('search img'), 'searched all 1,204,511 files on 23 nodes')
    const peers = ['ben', 'eve', 'joe', 'kim'].map(nickname => ({ peerId: `12D3${nickname}1`, nickname }))
    node.doneOverrides = {
      coverage: { providers: 23, covered: 11, files: 61_000, filesCovered: 1_000 },
      gaps: [{ reason: 'unreachable', count: 12, peers }]
    }
    assert.equal(
      await lastLine('search img'),
      'searched 1,000 of 61,000 files; ben~ben1, eve~eve1, joe~joe1 and 9 more could not be reached: retry later, or add --wide'
    )
    assert.equal((await command('search img')).code, 0)
    node.doneOverrides = { gaps: [{ reason: 'more', count: 1, peers }], next: 'token' }
    assert.equal(
      await lastLine('search img'),
      'there may be more matches: run p2pnode search --more, or repeat the search with --all'
    )
  })

  it('`search` explains a total of zero public files: it searched only privately shared files, or the --from peer shares nothing publicly', async () => {
    node.doneOverrides = { coverage: { providers: 1, covered: 1, files: 0, filesCovered: 0 } }
    assert.match((await command('search img')).err, /searched all files that are shared with you\n$/)
    node.doneOverrides = { coverage: { providers: 0, covered: 0, files: 0, filesCovered: 0 } }
    assert.match((await command('search img --from ana')).err, /ana shares no public files\n$/)
  })

  it('`search` passes --more, --all and --from to the node, and needs no query with --more', async () => {
    await command('search --more')
    assert.match((await command('search img --from ana --all')).out, /^ {2}1 /)
    assert.deepEqual(node.calls, [
      ['search', { after: 'last', folders: true }],
      ['search', { text: 'img', all: true, from: 'ana', folders: true }]
    ])
    assert.equal((await command('search')).code, 2)
  })

  it('`search` notes that --ttl limits the hop count of results only with --strategy flood', async () => {
    assert.match((await command('search img --ttl 1')).err, /any distance.*--strategy flood/)
    assert.doesNotMatch((await command('search img --ttl 1 --strategy flood')).err, /any distance/)
  })

  it('`search` warns that a prefix is too short', async () => {
    assert.match((await command('search tr*')).err, /at least three letters/)
    assert.doesNotMatch((await command('search tra* ext:*.c')).err, /at least three letters/)
  })

  it('`search` suggests --network, and does not retry, if it found nothing and the node did not send the query to peers', async () => {
    node.hits = []
    node.doneOverrides = { gaps: [{ reason: 'withheld', count: 0, peers: [] }] }
    assert.match((await command('search banana-waffle')).err, /not sent to peers: add --network/)
    assert.equal(node.calls.length, 1)
  })
})
