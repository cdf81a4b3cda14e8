/**
 * The step of the model-based test in which the user saves a file while an update changes it.
 */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../../../src/testnet/index.ts'
import { type Save, save } from '../../support/saves.ts'
import { EDITOR, type FollowSteps, type Kind } from './follow-steps.ts'
import { SOON } from './world.ts'

export const UPDATES = ['replace', 'replace with a large file', 'move', 'remove'] as const
export const MOMENTS = ['published', 'writing', 'trashing', 'applied'] as const

export class SaveSteps {
  readonly #follows: FollowSteps
  #count = 0

  constructor(follows: FollowSteps) {
    this.#follows = follows
  }

  async saveDuringUpdate(
    kind: Kind,
    update: (typeof UPDATES)[number],
    moment: (typeof MOMENTS)[number],
    how: Save
  ): Promise<void> {
    const follows = this.#follows
    const name = `draft ${this.#count++} of the editor`
    await follows.publish(kind, [follows.uniqueWrite(name)])
    const feed = await follows.follow(kind)
    const copy = (await follows.stateOf(feed, EDITOR)).path
    const [path, original, trash] = [join(copy, name), join(feed.root, name), join(copy, '.p2pnode-trash')]
    const { ino, size } = statSync(path)
    const trashed = namesIn(trash)
    const isMoment = {
      published: () => true,
      writing: () => namesIn(copy).some(each => each.endsWith('.part')),
      trashing: () => namesIn(trash).some(each => !trashed.includes(each)),
      applied: () => statSync(path, { throwIfNoEntry: false })?.ino !== ino
    }

    if (update === 'move') renameSync(original, `${original}, moved`)
    else if (update === 'remove') rmSync(original)
    else follows.apply(feed, follows.uniqueWrite(name, update === 'replace' ? size : 3e6))
    const publishing = follows.change(feed, [])
    const signal = AbortSignal.timeout(SOON.within)
    while (!isMoment[moment]() && !isMoment.applied()) await wait(1, undefined, { signal })
    const text = `saved as ${name}`.padEnd(size)
    save(path, text, how)
    await publishing

    const drafts = (): string[] => namesIn(copy).flatMap(each => (each.startsWith(name) ? each : []))
    // A later version arrives only after this update has ended.
    await follows.change(feed, [follows.uniqueWrite(`after ${name}`)])
    await eventually(
      async () =>
        existsSync(join(copy, `after ${name}`)) &&
        (await follows.stateOf(feed, EDITOR)).state === 'up-to-date',
      SOON
    )
    const kept = drafts().find(each => readFileSync(join(copy, each), 'utf8') === text)
    assert.ok(kept, `the text saved as ${name} is lost`)
    feed.edited.add(name).add(kept)
    feed.unnoticed = kept
    await follows.converge(feed)
    feed.unnoticed = undefined
  }
}

function namesIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder) : []
}
