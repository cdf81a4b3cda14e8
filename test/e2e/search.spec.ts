/**
 * Tests the commands that show a flood and its network, against a line of running nodes.
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { access, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'

const BIN = join(import.meta.dirname, '../../bin/p2pnode')

describe('watching a network', function () {
  this.timeout(60_000)
  let net: Testnet
  let searcher: ProcessNode

  before(async () => {
    net = await Testnet.start(
      { nodes: 3, topology: line, isolation: 'process', node: { dht: true } },
      async ({ nodes }) => {
        const [, , last] = nodes as ProcessNode[]
        const path = join(last?.folder ?? '', 'far poem.txt')
        await writeFile(path, 'roses are red')
        await last?.share(path)
      }
    )
    searcher = net.nodes[0] as ProcessNode
    await net.caughtUp(1)
  })

  after(async () => await net[Symbol.asyncDispose]())

  /** Runs a command in a pseudo-terminal. */
  function inTerminal({ data }: ProcessNode, command: string) {
    const child = spawn('script', [
      '-qec',
      `stty cols 100; "${BIN}" --data "${data}" ${command}`,
      '/dev/null'
    ])
    const run = {
      output: '',
      ended: once(child, 'close'),
      [Symbol.dispose]: () => void child.stdin.end('\x03')
    }
    child.stdout.on('data', chunk => (run.output += String(chunk).replaceAll('\r', '')))
    return run
  }

  it('draws the hops in a terminal, and shows them at a forwarding node without the text', async function () {
    requires(this, 'script of util-linux')
    const [, middle, last] = net.nodes as ProcessNode[]
    using watching = inTerminal(middle!, 'events')
    const ended = new AbortController()
    const released = Array.fromAsync(middle!.events({ signal: ended.signal }))

    await eventually(async () => {
      const search = inTerminal(searcher, 'search poem --trace --ttl 3')
      await search.ended
      assert.match(
        search.output,
        /^node0 searches for "poem" with TTL 3.*\n└─ node1: no hits; forwards with TTL 2\n {3}└─ node2: 1 hit; no further hop$/m
      )
      assert.match(
        watching.output,
        /query \w{4} from node0~\w{4} with TTL 3: 0 hits; forwarded to 1 neighbour/
      )
    })
    await net.shareFolder(2, 'Songs', { 'a.txt': 'a', 'b.txt': 'b' })
    await eventually(() =>
      assert.match(watching.output, new RegExp(`announcement from node2~${last!.peerId.slice(-4)}: 3 files`))
    )

    ended.abort()
    assert.doesNotMatch(watching.output, /poem/)
    assert.deepEqual(
      (await released).filter(({ event }) => event.type.endsWith(':received')),
      []
    )
  })

  it('lists the shares of connected and distant peers, in rows that can be downloaded', async () => {
    await net.shareFolder(1, 'Notes', { 'week/1.txt': 'first' })
    await net.shareFolder(2, 'Maps', { 'a.txt': 'map' })

    await eventually(async () => {
      const [{ entries }] = (await searcher.cli('browse')).objects as [
        { entries: Array<{ path: string; provider: { nickname: string } }> }
      ]
      const listed = entries.map(({ provider, path }) => `${provider.nickname}/${path}`)
      assert.deepEqual(
        listed.filter(each => each !== 'node2/Songs'),
        ['node1/Notes', 'node2/far poem.txt', 'node2/Maps']
      )
    })
    const { objects } = await searcher.cli('get', '1')
    assert.equal(await readFile(join(String(objects.at(-1)?.path), 'week/1.txt'), 'utf8'), 'first')
  })

  it('shows counters with their units, and those that are zero only on request', async function () {
    requires(this, 'script of util-linux')
    const [short, long] = ['stats', 'stats --verbose'].map(command => inTerminal(searcher, command))
    await Promise.all([short!.ended, long!.ended])

    assert.match(short!.output, /^traffic +sent wire +[\d.]+ KiB$/m)
    assert.deepEqual(
      [short, long].map(each => /liar +0 peers/.test(each!.output)),
      [false, true]
    )
  })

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

  it('omits a node that has left from the ring', async () => {
    const ring = async () => ((await searcher.cli('ring')).objects[0]!.peers as unknown[]).length
    await eventually(async () => (await ring()) > 0)
    await Promise.all(net.nodes.slice(1).map(node => node.stop()))
    assert.equal(await ring(), 0)
  })
})
