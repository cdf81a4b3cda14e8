import assert from 'node:assert/strict'
import { cp, readdir, readFile, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { SendNodes } from './send-nodes.ts'

describe('An album whose member restores a backup', function () {
  this.timeout(90_000)
  let nodes: SendNodes
  let ana: RunningNode
  let ben: RunningNode
  const at = (path: string): string => join(nodes.folder, path)
  const [OWN, COPY] = ['ben/downloads/Trip/ben', 'ana/downloads/Trip/ben']
  const kept = () =>
    ana.node.follows
      .list()[0]
      ?.kept?.map(path => basename(path))
      .sort()
  const holds = (expected: Record<string, string>) =>
    eventually(async () => {
      const names = (await readdir(at(COPY))).filter(name => !name.startsWith('.'))
      const files = names.map(async name => [name, await readFile(at(`${COPY}/${name}`), 'utf8')])
      assert.deepEqual(Object.fromEntries(await Promise.all(files)), expected)
      assert.equal(ana.node.follows.list()[0]?.state, 'up-to-date')
    })
  const replace = async (from: string, to: string) => {
    await rm(at(to), { recursive: true, force: true })
    await cp(at(from), at(to), { recursive: true, preserveTimestamps: true })
  }
  const restore = async (name: string, other: RunningNode) => {
    await rm(at(`${name}/data`), { recursive: true })
    const laptop = await nodes.start(name, [], { dial: true })
    await laptop.node.group.restore(at('group.key'))
    await laptop.node.connect(other.node.status().addresses[0]!, new AbortController())
    return laptop
  }

  beforeEach(async () => {
    nodes = await SendNodes.create()
    ana = await nodes.start('ana')
    await ana.node.group.create('family')
    ben = await nodes.start('ben', [], { dial: true, join: (await ana.node.group.invite('ben')).link })
    await ana.node.groupFolders.create('Trip')
    await eventually(() => ben.node.groupFolders.join('Trip'))
    await writeTree(at(OWN), { may: 'may', diary: 'short' })
    await holds({ may: 'may', diary: 'short' })
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  for (const kind of ['group backup', 'copy of the data folder'])
    it(`keeps the newer files after a ${kind}, through later versions, until they are discarded`, async () => {
      await ben.node.group.backup(at('group.key'))
      await ben.stop()
      await replace('ben', 'stick')
      ben = await nodes.start('ben', [ana])
      await writeTree(at(OWN), { june: 'june', diary: 'long' })
      await holds({ may: 'may', june: 'june', diary: 'long' })
      await ben.stop()
      await replace('stick', 'ben')
      ben = kind === 'group backup' ? await restore('ben', ana) : await nodes.start('ben', [ana])
      await holds({ may: 'may', june: 'june', diary: 'short', 'diary (2)': 'long' })
      assert.deepEqual(kept(), ['diary (2)', 'june'])

      await rm(at(`${OWN}/may`))
      await writeTree(at(OWN), { june: 'another' })
      await holds({ june: 'another', 'june (2)': 'june', diary: 'short', 'diary (2)': 'long' })
      await eventually(() => assert.equal(ana.node.shares().find(({ path }) => path === at(COPY))?.files, 2))
      await ana.node.follows.resolve({ path: at(COPY), keep: 'theirs' })
      await holds({ june: 'another', diary: 'short' })
      assert.equal(kept(), undefined)
    })

  it('applies what another member changed since the backup, without conflicts', async () => {
    await ana.node.group.backup(at('group.key'))
    await ana.stop()
    await rm(at(`${OWN}/may`))
    await writeTree(at(OWN), { diary: 'long' })
    await ben.node.scan(undefined, new AbortController())
    ana = await restore('ana', ben)
    await holds({ diary: 'long' })
  })
})
