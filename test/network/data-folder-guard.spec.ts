import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import type { NodeOptions, RunningNode } from '../../src/daemon.ts'
import type { GetRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'

const { signal } = new AbortController()
const REFUSED = /inside the data folder/

describe('A download near the data folder', function () {
  this.timeout(60_000)
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  const at = (path: string): string => join(nodes.folder, path)
  const remote = (path: string): string => `${ana.node.status().peerId}/Work/${path}`

  async function startBen(options: Partial<NodeOptions> = {}): Promise<void> {
    ben = await nodes.start('ben', [ana], options)
  }

  async function get(path: string, request: Partial<GetRequest> = {}): Promise<void> {
    await Array.fromAsync(ben.node.get({ target: remote(path), ...request }, { signal }))
  }

  async function assertUntouched(): Promise<void> {
    const paths = await readdir(at('ben/data'), { recursive: true })
    assert.deepEqual(
      paths.filter(path => path.includes('foreign')),
      []
    )
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ana = await nodes.start('ana')
    await writeTree(at('Work/ben'), { notes: 'notes', 'data/foreign': 'one', 'data/replicas/foreign': 'two' })
    await mkdir(at('Work/ben/data/foreign-folder'))
    await ana.node.share(at('Work'))
    await ana.node.scan(undefined, { signal })
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('is refused if its own name leads into the data folder', async () => {
    await startBen()
    await assert.rejects(get('ben/data', { output: at('ben') }), REFUSED)
    await assertUntouched()
    assert.deepEqual(ben.node.downloads(), [])
  })

  for (const request of [{}, { parents: true }, { update: true }, { onExists: 'overwrite' as const }])
    it(`saves only the files outside the data folder, with ${JSON.stringify(request)}`, async () => {
      await startBen()
      await assert.rejects(get('ben', { output: at(''), ...request }), REFUSED)
      await assertUntouched()
      assert.equal(await readFile(at('ben/notes'), 'utf8'), 'notes')
    })

  it('follows no symlink into the data folder', async () => {
    await startBen()
    await mkdir(at('out/ben'), { recursive: true })
    await symlink(at('ben/data'), at('out/ben/data'), 'junction')

    await assert.rejects(get('ben', { output: at('out') }), REFUSED)
    await assert.rejects(get('ben/data/foreign', { output: at('out/ben/data') }), REFUSED)
    await assert.rejects(
      Array.fromAsync(ben.node.replicas.restore({ folder: at('out/ben/data') }, { signal })),
      REFUSED
    )
    await assertUntouched()
  })

  it('is checked again when it resumes', async () => {
    await startBen()
    await mkdir(at('out'))
    const target = ana.node.entries().find(({ name }) => name === 'foreign')!.cid
    await ana.stop()
    for await (const _ of ben.node.get({ target, output: at('out/foreign') }, { signal })) break
    await ben.stop()

    await rm(at('out'), { recursive: true })
    await symlink(at('ben/data'), at('out'), 'junction')
    ana = await nodes.start('ana')
    await startBen()

    await eventually(() => assert.equal(ben.node.downloads()[0]?.reason, 'data-folder'))
    await assertUntouched()
  })

  it('is refused if the downloads folder contains the data folder', async () => {
    await startBen({ downloads: at('ben') })
    await assert.rejects(get('ben/data/foreign', { output: at('ben/data') }), REFUSED)
    await assert.rejects(
      ben.node.follows.add({ target: remote('ben'), output: at('ben/data/foreign') }),
      /data folder/
    )
  })

  it("stays out of the main node's data folder", async () => {
    await mkdir(at('main/data'), { recursive: true })
    await startBen({ mainData: at('main/data') })
    await assert.rejects(get('ben/data', { output: at('main') }), REFUSED)
  })

  it('is saved in a downloads folder below the data folder', async () => {
    await startBen({ downloads: at('ben/data/got') })
    await get('ben')
    assert.ok(existsSync(at('ben/data/got/ben/data/foreign')))
  })
})
