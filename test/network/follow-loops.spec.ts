import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import type { Follow } from '../../src/node/api/api.ts'
import { LoopDetector } from '../../src/node/features/follow/loop-detector.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'

const SOON = { within: 30_000 }
const LOOP = { reason: 'follow-loop', message: /group folder/ }
const { signal } = new AbortController()

describe('Loop detection for folder subscriptions (follows)', function () {
  this.timeout(90_000)
  let nodes: LocalNodes
  let all: Map<string, RunningNode>
  /** Returns the absolute form of a path that begins with the name of its node. */
  const at = (path: string): string => join(nodes.folder, path)
  const owner = (path: string): RunningNode['node'] => all.get(path.split('/')[0]!)!.node
  const link = async (path: string): Promise<string> =>
    (await eventually(() => owner(path).link(at(path)), SOON)).link
  const arrives = (path: string): Promise<unknown> => eventually(() => existsSync(at(path)), SOON)
  const becomes = (name: string, state: Follow['state']): Promise<unknown> =>
    eventually(() => owner(name).follows.list()[0]?.state === state, SOON)
  async function follow(from: string, into: string): Promise<void> {
    await owner(into).follows.add({ target: await link(from), output: at(into) })
    await becomes(into, 'up-to-date')
  }
  async function start(...names: string[]): Promise<void> {
    for (const name of names) {
      all.set(name, await nodes.start(name, [...all.values()]))
      await writeTree(at(`${name}/Docs`), { [`out/${name}`]: name })
      await owner(name).share(at(`${name}/Docs`))
      await owner(name).scan(undefined, { signal })
    }
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inVirtualTime()
    all = new Map()
    await start('ana', 'ben')
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  for (const into of ['Docs', 'Docs/in'])
    it(`refuses to let two nodes each follow the other's Docs into ${into}`, async () => {
      await follow('ana/Docs', `ben/${into}`)
      await assert.rejects(follow('ben/Docs', `ana/${into}`), LOOP)
      await follow('ben/Docs', 'ana/elsewhere')
    })

  it('refuses a loop between restricted shares', async () => {
    for (const name of all.keys())
      await owner(name).setAudience(
        at(`${name}/Docs`),
        [...all.values()].map(({ node }) => node.status().peerId)
      )
    await follow('ana/Docs', 'ben/Docs')
    await assert.rejects(follow('ben/Docs', 'ana/Docs'), LOOP)
  })

  it('refuses a loop that runs through a third node, but allows a chain of subscriptions that forms no loop', async () => {
    await start('cy')
    await follow('ana/Docs', 'ben/Docs')
    await follow('ben/Docs', 'cy/Docs')
    await arrives('cy/Docs/out/ana')
    await assert.rejects(follow('cy/Docs', 'ana/Docs'), LOOP)
  })

  it('lets two nodes follow each other when the chosen subfolders cannot pass a file around endlessly', async () => {
    await follow('ana/Docs', 'ben/Docs')
    await follow('ben/Docs/out', 'ana/Docs/in')
    await arrives('ben/Docs/in/ben')
  })

  for (const into of ['Docs', 'Docs/in'])
    it(`pauses a subscription when a node's own files come back into ${into} through a peer that ignores loop checks`, async () => {
      using undo = new DisposableStack()
      const { respond } = LoopDetector.prototype
      undo.defer(() => void Object.assign(LoopDetector.prototype, { respond }))
      LoopDetector.prototype.respond = async () => ({ type: 'no-newer', reason: 'current' })
      if (into === 'Docs')
        for (const name of all.keys()) await writeTree(at(`${name}/Docs`), { notes: `by ${name}` })
      await follow('ana/Docs', `ben/${into}`)
      await owner('ana').follows.add({ target: await link('ben/Docs'), output: at(`ana/${into}`) })
      await eventually(
        () => all.values().some(({ node }) => node.follows.list()[0]?.reason === LOOP.reason),
        SOON
      )
    })

  it("pauses a subscription whose loop formed while a folder's owner was offline, and resumes the subscription when the loop is broken", async () => {
    await follow('ana/Docs', 'ben/Docs')
    const target = await link('ben/Docs')
    await all.get('ben')!.stop()
    await owner('ana').follows.add({ target, output: at('ana/Docs') })
    all.set('ben', await nodes.start('ben', [all.get('ana')!]))
    await writeTree(at('ana/Docs'), { later: 'later' })
    for (const name of all.keys()) {
      await becomes(name, 'paused')
      assert.equal(owner(name).follows.list()[0]?.reason, 'follow-loop')
    }
    assert.ok(!existsSync(at('ana/Docs/out/ben')))
    await owner('ben').follows.remove('Docs')
    await arrives('ana/Docs/out/ben')
  })
})
