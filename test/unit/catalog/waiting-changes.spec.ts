import assert from 'node:assert/strict'
import fc from 'fast-check'
import { keyedChanges, PageTree } from '../../../src/catalog/page-tree.ts'
import { admit, type Waiting, WaitingChanges } from '../../../src/catalog/waiting-changes.ts'
import type { Entry } from '../../../src/wire/entry.ts'
import { cidOf, entries } from './fixtures.ts'

/** Puts all that waits into `tree`; the steps that it took. */
function settle(waiting: WaitingChanges, tree: PageTree): number {
  let steps = 0
  for (; waiting.size > 0; steps++) tree.apply(waiting.takeStep(tree))
  return steps
}

const changesOf = (all: readonly Entry[]) => admit(all, [], all.length).waiting

describe('WaitingChanges', () => {
  it('takes as few steps for files with the same content as for others @slow', () => {
    const others = entries(3_000)
    const equal = others.map(each => ({ ...each, cid: cidOf('empty') }))
    const [steps, stepsOfEqual] = [others, equal].map(all => {
      const waiting = new WaitingChanges()
      waiting.add(changesOf(all))
      const tree = new PageTree()
      const taken = settle(waiting, tree)
      assert.equal(tree.files, all.length)
      return taken
    }) as [number, number]
    assert.ok(stepsOfEqual <= 2 * steps, `${stepsOfEqual} steps, ${steps} for files that differ`)
  })

  it('takes no longer for each file when twice as many with the same content wait @slow', () => {
    const all = entries(8_000).map(each => ({ ...each, cid: cidOf('empty') }))
    // How often the order of two changes is looked at says it without a clock.
    const [looks, looksAtTwice] = [4_000, 8_000].map(count => {
      const waiting = new WaitingChanges()
      let looks = 0
      const look = (rank: number): number => {
        looks++
        return rank
      }
      const watched = (change: Waiting): Waiting => {
        const { rank } = change
        return Object.defineProperty(change, 'rank', { get: () => look(rank) })
      }
      for (let at = 0; at < count; at += 100) {
        waiting.add(changesOf(all.slice(at, at + 100)).map(watched))
        if (at % 400 === 0) waiting.takeStep(new PageTree())
      }
      while (waiting.size > 0) waiting.takeStep(new PageTree())
      return looks
    }) as [number, number]
    assert.ok(looksAtTwice < 2.5 * looks, `${looksAtTwice} looks, ${looks} for half of the files`)
  })

  it('puts what came last into pages, in whatever order it comes and is taken @slow', () => {
    const all = entries(40).map((each, i) => (i % 2 === 0 ? each : { ...each, cid: cidOf('same') }))
    const change = fc.record({
      at: fc.nat({ max: all.length - 1 }),
      modified: fc.nat({ max: 5 }),
      takes: fc.boolean()
    })
    fc.assert(
      fc.property(fc.array(change, { maxLength: 120 }), changes => {
        const waiting = new WaitingChanges()
        const tree = new PageTree()
        const wanted = new Map<string, Entry>()
        for (const { at, modified, takes } of changes) {
          const one = { ...(all[at] as Entry), modified }
          wanted.set(one.path, one)
          waiting.add(changesOf([one]))
          if (takes) tree.apply(waiting.takeStep(tree))
        }
        settle(waiting, tree)
        const expected = new PageTree()
        expected.apply(keyedChanges([...wanted.values()], []))
        assert.deepEqual(tree.hashes(), expected.hashes())
      })
    )
  })
})

describe('The growth of waiting changes', () => {
  it('counts removals as room, and a change that undoes another as nothing', () => {
    const all = entries(5)
    const changes = new WaitingChanges()
    changes.add(admit(all.slice(0, 1), all.slice(1), 5).waiting)
    assert.equal(changes.growth, -3)
    changes.add(admit(all.slice(1), all.slice(0, 1), 5).waiting)
    assert.equal(changes.growth, 0)
  })
})
