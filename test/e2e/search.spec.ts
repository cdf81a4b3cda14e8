/**
 * Tests the SVG diagram of a flood that `p2pnode search` draws, against running nodes.
 */
import assert from 'node:assert/strict'
import { access, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'

describe('p2pnode search --svg', function () {
  this.timeout(60_000)
  let net: Testnet
  let searcher: ProcessNode

  before(async () => {
    net = await Testnet.start({ nodes: 3, topology: line, isolation: 'process' }, async ({ nodes }) => {
      const [, , last] = nodes as ProcessNode[]
      const path = join(last?.folder ?? '', 'far poem.txt')
      await writeFile(path, 'roses are red')
      await last?.share(path)
    })
    searcher = net.nodes[0] as ProcessNode
    await net.caughtUp(1)
  })

  after(async () => await net[Symbol.asyncDispose]())

  it('draws every node and search link that a flood reached', async () => {
    const file = join(searcher.folder, 'flood.svg')
    const { code, objects, stderr } = await searcher.cli(
      'search',
      'poem',
      '--strategy',
      'flood',
      '--svg',
      file
    )
    assert.equal(code, 0, stderr)
    assert.deepEqual(
      objects.map(({ type }) => type),
      ['hit', 'done']
    )
    const svg = await readFile(file, 'utf8')
    assert.match(svg, /^<svg [\s\S]*<\/svg>\n$/)
    const [drawing = ''] = svg.split('<g class="foot"')
    const drawn = (name: string): number => drawing.split(`class="${name}"`).length - 1
    assert.deepEqual(
      ['asker', 'node', 'hit', 'copy', 'again', 'ring'].map(name => [name, drawn(name)]),
      Object.entries({ asker: 1, node: 1, hit: 1, copy: 2, again: 0, ring: 2 })
    )
    assert.ok(svg.includes('poem: 2 nodes, 2 copies'))
    const names = [...svg.matchAll(/>(\w+)~\w{4}<\/text>/g)].map(([, name]) => name)
    assert.deepEqual(names.sort(), ['node0', 'node1', 'node2'])
    // The SVG titles identify each node by its peer id.
    for (const { peerId } of net.nodes.slice(1) as ProcessNode[]) assert.ok(svg.includes(peerId), peerId)
  })

  it('exits with 2 and writes no SVG file if the local catalog answered the search, so that no query was flooded', async () => {
    const file = join(searcher.folder, 'nothing.svg')
    const { code, objects, stderr } = await searcher.cli('search', 'poem', '--svg', file)
    assert.equal(code, 2)
    assert.deepEqual(
      objects.slice(0, 2).map(({ type }) => type),
      ['hit', 'done']
    )
    assert.match(stderr, /did not use a flood/)
    await assert.rejects(access(file))
  })

  it('exits with 6 and names the file if it cannot be written', async () => {
    const file = join(searcher.folder, 'missing', 'flood.svg')
    const { code, stderr } = await searcher.cli('search', 'poem', '--strategy', 'flood', '--svg', file)
    assert.equal(code, 6)
    assert.ok(JSON.parse(stderr).message.includes(file))
  })
})
