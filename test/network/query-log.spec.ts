/** The debug log shows the path of each query, and never its text. */
import assert from 'node:assert/strict'
import { line, ring, Testnet } from '../../src/testnet/index.ts'

describe('the debug log of queries', () => {
  let lines: string[]
  const node = (index: number) => {
    const write = (...parts: unknown[]): void => void lines.push(`${index} ${parts.at(-1)}`)
    return { log: { debug: write, info: write, warn: write, error: write } }
  }
  const queryLines = (): string[] => lines.filter(text => /^\d search: (direct )?query /.test(text))

  beforeEach(() => {
    lines = []
  })
  afterEach(() => Testnet.stopAll())

  it('follows a flood until its ttl runs out', async () => {
    await using net = await Testnet.start({ nodes: 4, topology: line, time: 'virtual', node })
    await net.known((await net.shareFile(1, 'waltz.txt')).cid)
    await net.node(0).search({ text: 'waltz', strategy: 'flood', ttl: 2 })

    const id = queryLines()[0]?.match(/query ([0-9a-f]{4}) /)?.[1]
    assert.deepEqual(queryLines(), [
      `0 search: query ${id} from this node, ttl 2, sent to 1`,
      `1 search: query ${id} from node0, ttl 2, 1 hit, forwarded to 1`,
      `2 search: query ${id} from node1, ttl 1, 0 hits, ttl ran out`
    ])
  })

  it('has one line for each delivery, including duplicates', async () => {
    await using net = await Testnet.start({
      nodes: 3,
      topology: ring,
      link: { delayMs: 20 },
      time: 'virtual',
      node
    })
    await net.node(0).search({ text: 'waltz', strategy: 'flood', ttl: 3 })

    assert.equal(queryLines().length, 5)
    assert.equal(queryLines().filter(text => text.endsWith('ttl 2, dropped: duplicate')).length, 2)
  })

  it('shows a direct query at both ends', async () => {
    await using net = await Testnet.start({ nodes: 2, time: 'virtual', node })
    await net.known((await net.shareFile(1, 'waltz.txt')).cid)
    await net.node(0).search({ text: 'waltz', from: net.node(1).peerId })

    assert.deepEqual(queryLines(), [
      '1 search: direct query from node0, 1 hit',
      '0 search: direct query to node1, 1 hit'
    ])
  })
})
