import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'

const SOON = { within: 20_000 }
const { signal } = new AbortController()

describe('A folder subscription (follow) after a crash', () => {
  it('becomes up to date if all files were written but the download had not yet been recorded as finished', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ana = await nodes.start('ana')
    let ben = await nodes.start('ben', [ana])
    const folder = join(nodes.folder, 'Photos')
    await writeTree(folder, { beach: 'beach', hill: 'hill' })
    await ana.node.share(folder)
    await ana.node.scan(undefined, { signal })
    await ben.node.follows.add({ target: (await ana.node.link(folder)).plainLink })
    const isFinished = async () => {
      const states = [...ben.node.follows.list(), ...ben.node.downloads()].map(({ state }) => state)
      assert.deepEqual(states, ['up-to-date', 'done'])
    }
    await eventually(isFinished, SOON)
    const path = join(nodes.folder, 'ben/data/downloads', `${ben.node.downloads()[0]!.id}.json`)
    await ben.stop()
    const record = JSON.parse(await readFile(path, 'utf8'))
    const unfinished = { state: 'unfinished', path: null, finishedAt: null, updated: undefined }
    await writeFile(path, JSON.stringify({ ...record, ...unfinished }))
    ben = await nodes.start('ben', [ana])
    await eventually(isFinished, SOON)
  })
})
