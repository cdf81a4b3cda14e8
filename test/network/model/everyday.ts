/**
 * The everyday mode of the model-based test. Nothing is restored or damaged, so no safeguard may withhold a
 * file or ask for confirmation.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { chmodSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { debuglog } from 'node:util'
import * as fc from 'fast-check'
import { eventually } from '../../../src/testnet/index.ts'
import { SmallDisk, smallDiskSkipReason } from '../torture-disk.ts'
import { sharedPart, snapshot } from './trees.ts'
import { AUTHOR, HOLDERS, SOON, World } from './world.ts'

const STEPS = [
  'add',
  'edit',
  'rename',
  'sort',
  'delete',
  'chmod',
  'restart',
  'renameShare',
  'renameCopy',
  'handBack',
  'remount'
] as const
const NODES = [AUTHOR, ...HOLDERS]
/** Enough files for the deletion guard to apply. */
const FILES = 30
const debug = debuglog('model')

function pick<T>(all: readonly T[], which: number): T {
  return all[which % all.length]!
}

class EverydaySteps {
  readonly #world: World
  #root: string
  #count = 0

  constructor(world: World) {
    this.#world = world
    this.#root = join(downloadsOf(world, AUTHOR), 'Photos')
  }

  async start(isRestricted: boolean): Promise<void> {
    for (let i = 0; i < FILES; i++) this.add(i)
    const [author, followers] = [this.#world.node(AUTHOR), HOLDERS.map(index => this.#world.node(index))]
    await author.share(this.#root, isRestricted ? { to: followers.map(({ peerId }) => peerId) } : {})
    const { link } = await eventually(() => author.link(this.#root), SOON)
    for (const follower of followers) await follower.follow({ target: link })
  }

  add(which: number): void {
    writeFileSync(this.#newPath(which), `photo ${this.#count}`)
  }

  edit(which: number): void {
    writeFileSync(pick(this.#files(), which), `edit ${this.#count++}`)
  }

  rename(which: number): void {
    renameSync(pick(this.#files(), which), this.#newPath(which))
  }

  /** Copies all files but one, and then deletes the originals. */
  async sort(): Promise<void> {
    const originals = this.#files()
    for (const [i, path] of originals.slice(1).entries()) execFileSync('cp', [path, this.#newPath(i)])
    await this.check()
    for (const path of originals) rmSync(path)
    this.add(0)
  }

  delete(which: number): void {
    const files = this.#files()
    if (files.length > FILES - 5) rmSync(pick(files, which))
  }

  async chmod(which: number): Promise<void> {
    const index = pick(NODES, which)
    await this.#world.offline(index, 'stop', async () => {
      const { folder } = this.#world.node(index)
      for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
        chmodSync(join(folder, name), statSync(join(folder, name)).mode & 0o700)
      this.add(which)
    })
    chmodSync(pick(this.#files(), which), 0o664)
  }

  async restart(which: number): Promise<void> {
    await this.#world.offline(pick(NODES, which), pick(['kill', 'stop'], which), async () => this.edit(which))
  }

  async renameShare(which: number): Promise<void> {
    const id = this.#root
    this.#root = join(dirname(id), `Photos ${this.#count++}`)
    renameSync(id, this.#root)
    this.edit(which)
    this.delete(which + 1)
    await (await this.#world.client(AUTHOR)).request('POST /shares/:id/move', {
      params: { id },
      body: { path: this.#root }
    })
  }

  async renameCopy(which: number): Promise<void> {
    const node = this.#world.node(pick(HOLDERS, which))
    const { path } = (await node.follows())[0]!
    const renamed = join(dirname(path), `Copy ${this.#count++}`)
    renameSync(path, renamed)
    this.add(which)
    await this.check()
    assert.equal((await node.follows())[0]!.path, renamed)
  }

  /**
   * The author receives a copy of an unshared file privately, and then moves the original's folder into the
   * share.
   */
  async handBack(which: number): Promise<void> {
    const [author, pupil] = [this.#world.node(AUTHOR), this.#world.node(pick(HOLDERS, which))]
    const name = `sheet ${this.#count++}`
    const [drafts, copy] = [join(dirname(this.#root), 'drafts'), join(pupil.folder, name)]
    mkdirSync(drafts)
    for (const path of [join(drafts, name), copy]) writeFileSync(path, name)
    await pupil.share(copy, { to: [author.peerId] })
    await author.get({ target: (await eventually(() => pupil.link(copy), SOON)).link })
    renameSync(drafts, join(this.#root, name))
  }

  async remount(which: number): Promise<void> {
    const index = pick(NODES, which)
    const [disk, aside] = [downloadsOf(this.#world, index), this.#world.freshFolder()]
    mkdirSync(aside)
    const mount = (from: string, to: string): void => {
      execFileSync('mount', ['--bind', from, to])
      execFileSync('umount', ['-l', from])
    }
    mount(disk, aside)
    try {
      if (index !== AUTHOR) this.add(which)
      if (which % 2 === 0) await this.#world.offline(index, 'stop')
      await (await this.#world.client(index)).request('POST /shares/scan', { body: {} })
    } finally {
      mount(aside, disk)
    }
    this.add(which)
  }

  async check(): Promise<void> {
    const author = await this.#world.client(AUTHOR)
    const { shares } = await author.request('POST /shares/scan', { body: {} })
    assert.deepEqual(
      shares.map(({ errors, warning, kept }) => [errors, warning, kept]),
      [[[], null, undefined]]
    )
    for (const index of HOLDERS) {
      let question: string | null = null
      await eventually(async () => {
        const { state, error, path, conflicts } = (await this.#world.node(index).follows())[0]!
        if (state === 'needs-confirmation') question = error
        if (question !== null) return
        assert.deepEqual([state, error, conflicts], ['up-to-date', null, []])
        assert.deepEqual(sharedPart(snapshot(path)), sharedPart(snapshot(this.#root)))
      }, SOON)
      assert.equal(question, null)
    }
  }

  #files(): string[] {
    return [...sharedPart(snapshot(this.#root)).keys()].sort().map(path => join(this.#root, path))
  }

  #newPath(which: number): string {
    const folder = join(this.#root, pick(['', 'best', 'trip/day 1'], which))
    mkdirSync(folder, { recursive: true })
    return join(folder, `${this.#count++}.jpg`)
  }
}

function downloadsOf(world: World, index: number): string {
  return join(world.node(index).folder, 'downloads')
}

/**
 * Runs every kind of step `rounds` times, in a random order. Remounting needs root.
 * @returns the number of steps
 */
export async function runEverydaySequence(seed: number, rounds: number): Promise<number> {
  const hasDisks = (await smallDiskSkipReason()) === undefined
  const names = STEPS.flatMap(name =>
    Array.from({ length: hasDisks || name !== 'remount' ? rounds : 0 }, () => name)
  )
  const [order] = await fc.sample(fc.shuffledSubarray(names, { minLength: names.length }), {
    seed,
    numRuns: 1
  })
  const numbers = await fc.sample(fc.noBias(fc.nat(999)), { seed, numRuns: names.length })
  await using world = await World.start({ isGroup: seed % 3 === 0, hasClocks: false, hasDisks: false })
  await using disks = new AsyncDisposableStack()
  for (const index of hasDisks ? NODES : []) disks.use(await SmallDisk.mount(downloadsOf(world, index), 20e6))
  const steps = new EverydaySteps(world)
  await steps.start(seed % 2 === 0)
  await steps.check()
  for (const [i, name] of order!.entries()) {
    debug('seed %d: %s %d', seed, name, numbers[i])
    await steps[name](numbers[i]!)
    await steps.check()
  }
  return names.length
}
