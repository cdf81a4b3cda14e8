/**
 * A scenario for `explore`: six nodes share and download files, and two of them follow a folder of node 0.
 */
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, random, type Scenario, type World } from '../../src/testnet/index.ts'

interface Course {
  path: string
  copies: Array<{ node: number; path: string }>
  writeCount: number
}

const NAMES = ['a', 'b', 'c']
const WITHIN_MS = 300_000

/** How many expectations have been verified, so that a test can tell that none of the checks is idle. */
export const verified = { files: 0, downloads: 0, copies: 0 }

export const everyday: Scenario<Course> = {
  network: {
    nodes: 6,
    topology: random(2),
    link: { delayMs: 20, jitterMs: 20, rate: 300_000 },
    node: { dial: true }
  },
  within: 3 * WITHIN_MS,

  async setUp({ net }) {
    const { path, link } = await net.shareFolder(0, 'Course', { a: 'a', keep1: '1', keep2: '2', keep3: '3' })
    const copies: Course['copies'] = []
    for (const node of [1, 2])
      copies.push({ node, path: (await net.node(node).follow({ target: link })).path })

    return { path, copies, writeCount: 0 }
  },

  steps: {
    write: { draw: ({ pick }) => [pick(NAMES), pick([50, 50, 50, 1_100_000])], run: write },
    remove: {
      draw: ({ pick }) => [pick(NAMES)],
      run: ({ state }, name: string) => rmSync(join(state.path, name), { force: true })
    },
    rename: {
      draw: ({ pick }) => [pick(NAMES), pick(NAMES)],
      run({ state }, from: string, to: string) {
        if (existsSync(join(state.path, from))) renameSync(join(state.path, from), join(state.path, to))
      }
    },
    search: {
      draw: ({ nodes, pick }) => [pick(nodes), pick(['auto', 'flood'])],
      async run({ net, isUp }, index: number, strategy: 'auto' | 'flood') {
        if (isUp(index)) await net.node(index).search({ text: 'ext:bin', strategy })
      }
    }
  },
  weights: { remove: 1, rename: 1, search: 1 },

  async check(world) {
    // Connections that a cut has broken are replaced after about 40 s.
    await world.net.sleep(45_000)

    await assertFilesAreFound(world)
    await assertDownloadsFinish(world)
    await assertCopiesConverge(world)
    assert.deepEqual(world.net.strikes(), [])
  }
}

function write({ net, state }: World<Course>, name: string, size: number): void {
  const path = join(state.path, name)
  const modifiedAt = 1.6e9 + state.writeCount++

  writeFileSync(path, net.randomBytes(size))
  utimesSync(path, modifiedAt, modifiedAt)
}

async function assertFilesAreFound({ net, files }: World<Course>): Promise<void> {
  for (const { cid } of files) await net.known(cid, { within: WITHIN_MS })

  for (const node of net.nodes)
    for (const strategy of ['auto', 'flood'] as const) {
      const { hits, done } = await node.search({ text: 'ext:bin', strategy })
      for (const { cid, name, owner } of files) {
        const providers = hits.find(hit => hit.cid === cid)?.providers ?? []
        const isFound = providers.some(({ peerId }) => peerId === net.node(owner).peerId)
        assert.ok(isFound, `${strategy} search of node ${node.index} missed ${name}: ${JSON.stringify(done)}`)
        verified.files++
      }
    }
}

async function assertDownloadsFinish({ net, files, downloads }: World<Course>): Promise<void> {
  for (const { node, file, id, error } of downloads) {
    const wasEdited = !files.includes(file)
    const isSettled = async () => {
      const download = (await net.node(node).downloads()).find(each => each.id === id)
      assert.ok(download, `the download is gone; get threw ${error}`)
      assert.ok(download.state === 'done' || wasEdited, JSON.stringify(download))
      return download
    }

    const what = `node ${node} to download ${file.name} from node ${file.owner}`
    const { state, path } = await eventually(isSettled, { within: WITHIN_MS, what })
    if (state !== 'done') continue

    assert.ok(readFileSync(path).equals(file.content), `node ${node} saved wrong bytes for ${file.name}`)
    verified.downloads++
  }
}

async function assertCopiesConverge({ net, state }: World<Course>): Promise<void> {
  const expected = contentsOf(state.path)

  for (const { node, path } of state.copies) {
    const isEqual = async (): Promise<void> => {
      const follows = await net.node(node).follows()
      const actual = contentsOf(path)
      assert.deepEqual(actual, expected, JSON.stringify({ actual, expected, follows }))
    }
    await eventually(isEqual, { within: WITHIN_MS, what: `the copy of node ${node} to converge` })
    verified.copies++
  }
}

function contentsOf(folder: string): Record<string, string> {
  const names = readdirSync(folder).filter(name => !name.startsWith('.'))
  return Object.fromEntries(names.map(name => [name, hash('sha1', readFileSync(join(folder, name)))]))
}
