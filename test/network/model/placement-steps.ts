/**
 * The steps of the model-based test that save nearly equal folders, and follow a folder into a directory that
 * the user made.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { eventually } from '../../../src/testnet/index.ts'
import { writeTree } from '../../support/file-tree.ts'
import { RECEIVER, SOON, type World } from './world.ts'

export const COLLECTING = ['get', 'parents', 'part', 'update', 'cancel', 'kill'] as const
export const AUTHOR_CHANGES = ['rename', 'delete', 'replace', 'nothing'] as const

interface Action {
  student: number
  /** Whether the student first changes the project. */
  edits: boolean
  verb: (typeof COLLECTING)[number]
}

export class PlacementSteps {
  readonly #world: World
  #count = 0

  constructor(world: World) {
    this.#world = world
  }

  /**
   * Students start from one template, and the receiver collects their projects. No directory may hold two
   * students' work.
   */
  async collectProjects(actions: Action[]): Promise<void> {
    const name = `project ${this.#count++}`
    const receiver = () => this.#world.node(RECEIVER)
    const work = new Map<number, string>()
    const directories = new Set<string>()

    for (const [turn, { student, edits, verb }] of actions.entries()) {
      const main = edits ? `by ${student}, turn ${turn}` : (work.get(student) ?? 'template')
      work.set(student, main)
      const target = await this.#publish(student, name, {
        README: name,
        'data/a.csv': name,
        'src/main.py': main
      })

      if (verb === 'kill') await this.#world.offline(RECEIVER, 'kill')
      for (const { id, path } of verb === 'cancel' ? await receiver().downloads() : [])
        if (directories.has(path)) await receiver().cancel(id)

      const isPart = verb === 'part' && directories.size > 0
      const options = verb === 'update' ? { update: true } : { parents: isPart || verb === 'parents' }
      const { path } = await receiver().get({ target: isPart ? `${target}/src` : target, ...options })
      directories.add(isPart ? dirname(path) : path)
      assert.ok(Object.values(textsIn(path)).includes(main), `${path} lacks "${main}"`)

      for (const directory of directories) {
        const authors = new Set(Object.values(textsIn(directory)).flatMap(text => /^by \d+/.exec(text) ?? []))
        assert.ok(authors.size <= 1, `${directory} mixes work ${[...authors]}`)
      }
    }
  }

  /** The receiver follows a folder into a directory that has the originals of its files. */
  async adoptDirectory(
    author: number,
    hasMoreFiles: boolean,
    changes: Array<(typeof AUTHOR_CHANGES)[number]>
  ): Promise<void> {
    const name = `trip ${this.#count++}`
    const photos = Object.fromEntries(changes.map((_, i) => [`${i}.jpg`, `${name} ${i}`]))
    const others = Object.fromEntries(['a', 'b', 'c', 'd', 'e'].map(each => [each, name + each]))
    const own: Record<string, string> = hasMoreFiles ? { 'mine.jpg': 'mine' } : {}
    const output = join(this.#world.freshFolder(), name)
    await writeTree(output, { ...photos, ...own })

    const receiver = this.#world.node(RECEIVER)
    const { id } = await receiver.follow({
      target: await this.#publish(author, name, { ...photos, ...others }),
      output
    })
    const expect = (files: Record<string, string>) =>
      eventually(async () => {
        assert.deepEqual(textsIn(output), files)
        assert.equal((await receiver.follows()).find(each => each.id === id)?.state, 'up-to-date')
      }, SOON)
    const expected = { ...photos, ...others, ...own }
    await expect(expected)

    const written: Record<string, string> = { last: name }
    for (const [i, change] of changes.entries()) {
      const path = join(this.#shareOf(author), name, `${i}.jpg`)
      if (change === 'delete') rmSync(path)
      if (change === 'replace') written[`${i}.jpg`] = `edited ${i}`
      if (change === 'replace' && hasMoreFiles) expected[`${i} (2).jpg`] = `${name} ${i}`
      if (change !== 'rename') continue
      renameSync(path, `${path}.moved`)
      delete expected[`${i}.jpg`]
      expected[`${i}.jpg.moved`] = `${name} ${i}`
    }
    await this.#publish(author, name, written)
    await expect({ ...expected, ...written })
    await receiver.unfollow(id)
  }

  #shareOf(index: number): string {
    return join(this.#world.node(index).folder, `Class ${this.#count}`)
  }

  /** Writes files into a shared folder, and returns its `PEER/PATH`. */
  async #publish(index: number, name: string, files: Record<string, string>): Promise<string> {
    const node = this.#world.node(index)
    const root = this.#shareOf(index)
    await writeTree(join(root, name), files)
    if (!(await node.shares()).some(({ path }) => path === root)) await node.share(root)
    await (await this.#world.client(index)).request('POST /shares/scan')
    return `${node.peerId}/Class ${this.#count}/${name}`
  }
}

function textsIn(root: string): Record<string, string> {
  const files = readdirSync(root, { recursive: true, withFileTypes: true }).filter(entry => entry.isFile())
  const paths = files
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)))
    .filter(path => !/(^|\/)\./.test(path))
  return Object.fromEntries(paths.map(path => [path, readFileSync(join(root, path), 'utf8')]))
}
