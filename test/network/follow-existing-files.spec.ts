import assert from 'node:assert/strict'
import { cp, readdir, readFile, rename, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import type { Follow } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'

type Files = Record<string, string>

const [OWN, COPY] = ['ana/Trip', 'ben/downloads/Trip']
const FILES: Files = { a: 'a', b: 'b', c: 'c' }
const { signal } = new AbortController()

describe('A follow', function () {
  this.timeout(120_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  const at = (path: string): string => join(nodes.folder, path)
  const target = (): string => `${ana.node.status().peerId}/Trip`
  const follow = (): Promise<Follow> => ben.node.follows.add({ target: target() })

  async function becomes(expected: Files, state: Follow['state'] = 'up-to-date'): Promise<void> {
    await ana.node.scan(undefined, { signal })
    await eventually(
      async () => {
        const names = (await readdir(at(COPY))).filter(name => !name.startsWith('.'))
        const files = names.map(async name => [name, await readFile(at(`${COPY}/${name}`), 'utf8')])
        assert.deepEqual(Object.fromEntries(await Promise.all(files)), expected)
        assert.equal(ben.node.follows.list()[0]?.state, state)
      },
      { within: 30_000 }
    )
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana])
    await writeTree(at(OWN), FILES)
    await ana.node.share(at(OWN))
    await ana.node.scan(undefined, { signal })
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  describe('whose author has moved to a new computer', () => {
    async function move(changes: Files = {}): Promise<void> {
      await follow()
      await becomes(FILES)
      await ana.stop()

      await rename(at('ana'), at('old'))
      await cp(at('old'), at('ana'), { recursive: true, preserveTimestamps: true })
      await writeTree(at(OWN), changes)
      ana = await nodes.start('ana', [ben])
      await ana.node.scan(undefined, { signal })
    }

    it('receives later changes, including those made while the node is stopped', async () => {
      await move()
      await writeTree(at(OWN), { a: 'edited' })
      await rm(at(`${OWN}/c`))
      await becomes({ a: 'edited', b: 'b' })

      await ana.stop()
      await writeTree(at(OWN), { b: 'offline', d: 'new' })
      ana = await nodes.start('ana', [ben])
      await becomes({ a: 'edited', b: 'offline', d: 'new' })
    })

    it('waits only for the withheld files, even if they are edited or moved over published files', async () => {
      await move({ a: 'unknown', other: 'unknown too' })
      await writeTree(at(OWN), { a: 'still unknown', d: 'new' })
      await rename(at(`${OWN}/other`), at(`${OWN}/b`))
      await rm(at(`${OWN}/c`))
      await becomes({ a: 'a', b: 'b', d: 'new' }, 'waiting')

      await ana.node.confirmShares()
      await becomes({ a: 'still unknown', b: 'unknown too', d: 'new' })
    })

    it('keeps the newer files that an outdated data folder withholds', async () => {
      await follow()
      await becomes(FILES)
      await ana.stop()
      await cp(at('ana/data'), at('backup'), { recursive: true, preserveTimestamps: true })

      const newer = { ...FILES, a: 'newer', d: 'd' }
      ana = await nodes.start('ana', [ben])
      await writeTree(at(OWN), newer)
      await becomes(newer)
      await ana.stop()

      await rm(at('ana/data'), { recursive: true })
      await rename(at('backup'), at('ana/data'))
      ana = await nodes.start('ana', [ben])
      await writeTree(at(OWN), { e: 'e' })
      await becomes({ ...newer, e: 'e' }, 'waiting')

      await ana.node.confirmShares()
      await becomes({ ...newer, e: 'e' })
      assert.equal(ben.node.follows.list()[0]?.kept, undefined)
    })

    it('is waiting if every file is withheld', async () => {
      await move({ a: 'one', b: 'two', c: 'three' })
      await becomes(FILES, 'waiting')
    })
  })

  describe('that adopts a directory', () => {
    async function adopt(files: Files): Promise<void> {
      await writeTree(at(COPY), files)
      const added = await follow()
      await becomes({ ...FILES, ...files })
      assert.partialDeepStrictEqual(added, { adopted: true })
    }

    it("moves the user's file with a rename, and keeps it after a deletion", async () => {
      await adopt({ a: 'a' })
      await rename(at(`${OWN}/a`), at(`${OWN}/moved`))
      await becomes({ moved: 'a', b: 'b', c: 'c' })

      await writeTree(at(OWN), { twin: 'a' })
      await becomes({ moved: 'a', twin: 'a', b: 'b', c: 'c' })
      await rm(at(`${OWN}/moved`))
      await becomes({ twin: 'a', b: 'b', c: 'c' })

      for (const name of ['twin', 'b']) await rm(at(`${OWN}/${name}`))
      await becomes({ twin: 'a', c: 'c' })
      assert.deepEqual(
        ben.node.follows.list()[0]?.extra?.map(path => basename(path)),
        ['twin']
      )
    })

    it('keeps a replaced original once, if the directory had other files', async () => {
      await adopt({ a: 'a', mine: 'mine' })
      for (const a of ['second', 'third']) {
        await writeTree(at(OWN), { a })
        await becomes({ ...FILES, a, 'a (2)': 'a', mine: 'mine' })
      }
    })

    it("replaces a file in a plain copy, and later removes the author's version", async () => {
      await adopt(FILES)
      await writeTree(at(OWN), { a: 'second' })
      await becomes({ ...FILES, a: 'second' })
      await rm(at(`${OWN}/a`))
      await becomes({ b: 'b', c: 'c' })
    })

    it('removes only the files that an earlier download wrote', async () => {
      await writeTree(at(COPY), { a: 'a' })
      await Array.fromAsync(ben.node.get({ target: target(), output: at('ben/downloads') }, { signal }))
      await adopt({})
      for (const name of ['a', 'b']) await rm(at(`${OWN}/${name}`))
      await becomes({ a: 'a', c: 'c' })
    })

    it("keeps the user's file after the index is lost", async () => {
      await adopt({ a: 'a' })
      await ben.stop()
      await rm(at('ben/data/placed.db'))
      await rm(at(`${OWN}/a`))
      await writeTree(at(OWN), { d: 'd' })
      ben = await nodes.start('ben', [ana])
      await becomes({ ...FILES, d: 'd' })
    })
  })
})
