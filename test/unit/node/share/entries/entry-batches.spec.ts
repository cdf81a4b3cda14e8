import assert from 'node:assert/strict'
import { setImmediate as turn } from 'node:timers/promises'
import { DiskReader } from '../../../../../src/adapters/files/index.ts'
import { Holdings } from '../../../../../src/node/holdings/holdings.ts'
import { EntryBatches, type SharedEntry } from '../../../../../src/node/share/entries/entry-batches.ts'
import type { Entry } from '../../../../../src/wire/entry.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'
import { cidOf, entry } from '../../../catalog/fixtures.ts'

/** Batches, and what they announced: a list of paths for each. */
function batches() {
  const clock = new ManualClock()
  const told: string[][] = []
  const made = new EntryBatches({
    cache: {
      find: () => undefined,
      lastAt: () => undefined,
      digests: () => undefined,
      put: () => {},
      sharedAfter: () => [],
      forget: () => {}
    },
    holdings: new Holdings('me', new DiskReader(() => undefined)),
    sink: {
      changed: (added, removed) => {
        told.push([...removed.map(({ path }) => `-${path}`), ...added.map(({ path }) => path)])
      }
    },
    isOffered: () => false,
    updated: () => {},
    clock
  })
  return { batches: made, told, clock }
}

const shared = (about: Entry): SharedEntry => ({
  entry: about,
  file: undefined,
  terms: { audience: 'all' }
})

const some = (count: number): SharedEntry[] =>
  Array.from({ length: count }, (_, i) => shared(entry(`share/${String(i).padStart(4, '0')}`)))

describe('EntryBatches', () => {
  it('tells of many entries in batches of 100, a turn of the event loop apart', async () => {
    const { batches: made, told, clock } = batches()
    for (const each of some(350)) made.add(each)
    assert.equal(told.length, 0)
    const perTurn: number[] = []
    for (let before = 0; told.length < 3; before = told.length) {
      await clock.advance(10)
      perTurn.push(told.length - before)
    }
    assert.ok(
      perTurn.every(count => count <= 1),
      perTurn.join(' ')
    )
    assert.deepEqual(
      told.map(batch => batch.length),
      [100, 100, 100]
    )
    made.flush()
    assert.deepEqual(
      told.flat(),
      some(350).map(each => each.entry.path)
    )
  })

  it('tells all at once when it is told to, what is gone first, and nothing twice', async () => {
    const { batches: made, told } = batches()
    const [gone, ...others] = some(250) as [SharedEntry, ...SharedEntry[]]
    for (const each of [gone, ...others]) made.add(each)
    made.remove(gone)
    made.flush()
    assert.deepEqual(told.flat(), [`-${gone.entry.path}`, ...others.map(each => each.entry.path)])
    for (let i = 0; i < 5; i++) await turn()
    assert.equal(told.length, 3)
  })

  it('withdraws what has changed together with what takes its place', async () => {
    const { batches: made, told, clock } = batches()
    const [before, after] = ['old', 'new'].map(text => shared(entry('share/note', { cid: cidOf(text) }))) as [
      SharedEntry,
      SharedEntry
    ]
    made.add(before)
    made.flush()
    made.outdate(before)
    made.add(shared(entry('share/other')))
    await clock.advance(100)
    made.add(after)
    await clock.advance(100)
    assert.deepEqual(told, [['share/note'], ['share/other'], ['-share/note', 'share/note']])
  })

  it('withdraws what has changed after a while, when nothing takes its place', async () => {
    const { batches: made, told, clock } = batches()
    const [before] = some(1) as [SharedEntry]
    made.add(before)
    made.flush()
    made.outdate(before)
    await clock.advance(2_000)
    await clock.advance(100)
    assert.deepEqual(told[1], [`-${before.entry.path}`])
  })
})
