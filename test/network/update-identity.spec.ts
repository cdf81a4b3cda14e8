import assert from 'node:assert/strict'
import { readdir, readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import type { GetRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()
const [ALPHA, BETA] = ['Music/Alpha/Disc', 'Music/Beta/Disc']

describe('An update of an earlier download', function () {
  this.timeout(90_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  const at = (path: string): string => join(nodes.folder, 'own', path)
  const get = (target: string, more: Partial<GetRequest> = {}) =>
    Array.fromAsync(ben.node.get({ target, ...more }, { signal }))
  /**
   * Returns an explicit destination, without which different folders of the same name are saved separately.
   */
  const merging = () => ({ output: `${join(nodes.folder, 'ben/downloads')}/` })
  const link = async (path: string, by = ana): Promise<string> => (await by.node.link(at(path))).link
  const cid = async (path: string): Promise<string> => (await ana.node.link(at(path))).cid
  const peerPath = async (path: string): Promise<string> => `${ana.peerId}/${path}`
  async function row(path: string): Promise<string> {
    const entries = await Array.fromAsync(ben.node.browse(ana.peerId, { signal, terminal: '' }))
    return String(entries.findIndex(entry => entry.path === path) + 1)
  }
  async function publish(files: Record<string, string>, share?: string, { node } = ana): Promise<void> {
    await writeTree(at(''), files)
    if (share !== undefined) await node.share(at(share))
    await node.scan(undefined, { signal })
    for (const path of Object.keys(files))
      await eventually(async () => ben.node.entriesOf((await node.link(at(path))).cid).length > 0)
  }
  async function texts(folder = 'Disc'): Promise<string[]> {
    const root = join(nodes.folder, 'ben/downloads', folder)
    const names = (await readdir(root)).filter(name => !name.startsWith('.'))
    return (await Promise.all(names.map(name => readFile(join(root, name), 'utf8')))).sort()
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana])
    await publish(
      { [`${ALPHA}/a`]: 'a', [`${ALPHA}/list`]: 'a1', [`${BETA}/b`]: 'b', [`${BETA}/list`]: 'b1' },
      'Music'
    )
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  for (const [first, second] of [
    [peerPath, peerPath],
    [peerPath, link],
    [link, peerPath]
  ] as const)
    it(`changes only the requested one of two folders with the same name (download target: ${first.name}, update target: ${second.name})`, async () => {
      for (const path of [ALPHA, BETA]) await get(await first(path), merging())
      await publish({ [`${ALPHA}/list`]: 'a2' })
      await get(await second(ALPHA), { update: true })
      assert.deepEqual(await texts(), ['a', 'a2', 'b', 'b1'])
    })

  for (const target of [peerPath, link, cid, row])
    it(`changes only the requested one of two files with the same name (target: ${target.name})`, async () => {
      for (const path of [ALPHA, BETA]) await get(await target(`${path}/list`))
      await publish({ [`${ALPHA}/list`]: 'a2' })
      await get(await target(`${ALPHA}/list`), { update: true })
      assert.deepEqual(await texts(''), ['a2', 'b1'])
    })

  for (const target of [peerPath, link])
    it(`continues in the same directory after the owner renames the share (target: ${target.name})`, async () => {
      await publish({ 'Lab/main.py': 'v1', 'Lab/old.py': 'old' }, 'Lab')
      await get(await target('Lab'))

      await rename(at('Lab'), at('Lab 2027'))
      await ana.node.moveShare(at('Lab'), at('Lab 2027'))
      await publish({ 'Lab 2027/main.py': 'v2' })
      await get(await target('Lab 2027'), { update: true })

      assert.deepEqual(await texts('Lab'), ['old', 'v2'])
      await assert.rejects(texts('Lab 2027'), { code: 'ENOENT' })
    })

  it('identifies the download to replace by its files if the legacy download records have no remote path', async () => {
    for (const path of [ALPHA, BETA]) await get(await peerPath(path), merging())
    await ben.stop()
    const records = join(nodes.folder, 'ben/data/downloads')
    for (const name of (await readdir(records)).filter(name => name.endsWith('.json'))) {
      const { places: _, place: __, ...record } = JSON.parse(await readFile(join(records, name), 'utf8'))
      await writeFile(join(records, name), JSON.stringify(record))
    }
    ben = await nodes.start('ben', [ana])
    await publish({ [`${ALPHA}/list`]: 'a2' })
    await get(await peerPath(ALPHA), { update: true })
    assert.deepEqual(await texts(), ['a', 'a2', 'b', 'b1'])
  })

  it('never replaces a folder of the same name that came from another remote path or another peer', async () => {
    const cy = await nodes.start('cy', [ben])
    await publish({ 'Disc/c': 'c' }, 'Disc', cy)
    await get(await link(BETA))
    for (const target of [await link(ALPHA), await link('Disc', cy)])
      await get(target, { update: true, yes: true })
    assert.deepEqual(
      [await texts(), await texts('Disc (Alpha)'), await texts('Disc (cy)')],
      [['b', 'b1'], ['a', 'a1'], ['c']]
    )
  })

  it("replaces a folder from the peer's other share of the same name only after the user confirms with --yes", async () => {
    for (const name of ['x', 'y']) await publish({ [`${name}/Disc/${name}`]: name }, `${name}/Disc`)
    await get(await link('x/Disc'))
    await assert.rejects(get(await link('y/Disc'), { update: true }), /same name.*--yes/)
    assert.deepEqual(await texts(), ['x'])
    await get(await link('y/Disc'), { update: true, yes: true })
    assert.deepEqual(await texts(), ['y'])
  })
})

describe('A shared folder of which other nodes have copies', () => {
  for (const [author, follower] of [
    ['ana', 'cy'],
    ['cy', 'ana']
  ] as const)
    it(`is updated from its author by a row of a piped search (author: ${author})`, async () => {
      await using net = await LocalNodes.inMemory()
      const peers = { ana: await net.join('ana'), cy: await net.join('cy') }
      const ben = await net.join('ben')
      await net.write('Physics/date.txt', 'old')
      await peers[author].share(net.path('Physics'))
      await ben.get({ target: `${author}/Physics` })
      await peers[follower].follow({ target: `${author}/Physics` })

      await net.write('Physics/date.txt', 'corrected')
      await peers[author].scan()
      const lines = await eventually(async () => {
        const { out } = await ben.cli('search', 'physics')
        const found = [...out.matchAll(/^ *(\d+) +9 B +(\S+) +2 of 2 reachable +(\w+)/gm)]
        assert.equal(found.length, 2, out)
        return found.map(([, row, name, holder]) => ({ row, name, holder }))
      }, WITHIN)
      await ben.get({ target: lines.find(({ name }) => name === 'Physics')!.row!, update: true })

      assert.equal((await net.read('ben/downloads/Physics'))['date.txt'], 'corrected')
      assert.deepEqual(
        lines.map(({ holder }) => holder),
        [author, author]
      )
    })

  it("marks this node's outdated copy when a name is ambiguous", async () => {
    await using net = await LocalNodes.inMemory()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await net.write('Physics/date.txt', 'old')
    await ana.share(net.path('Physics'))
    await ben.get({ target: 'ana/Physics' })
    await net.write('Physics/date.txt', 'corrected')
    await ana.scan()

    await eventually(async () =>
      assert.match((await ben.cli('get', 'Physics')).err, /PEER\/PATH:.*Physics +this node$/ms)
    )
  })
})
