import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { handInTimeOf } from '../../../../../src/node/features/group-folders/hand-in-times.ts'

type Stored = Parameters<typeof handInTimeOf>[0]
type Row = ReturnType<Parameters<typeof handInTimeOf>[2]>[number]

const rowOf = (cid: string): Row => ({
  wanted: { cid, size: 1 },
  written: { cid, size: 1, stamp: null, digests: null },
  state: null
})

describe('the time of a hand-in', () => {
  const step = fc.record({
    action: fc.constantFrom('hand in', 'conflict', 'rename', 'remove', 'fetch again', 'recover', 'restart'),
    file: fc.nat(2)
  })

  it("is that of the member's latest new content, whatever the creator does", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), history => {
        const rows = new Map<number, Row>()
        let stored: Stored = {}
        let [updatedAt, expected]: Array<number | undefined> = []

        for (const [now, { action, file }] of history.entries()) {
          const row = rows.get(file)
          const fetched = (each: Row): Row => rowOf(each.wanted!.cid)
          if (action === 'hand in' || action === 'conflict') {
            const next = rowOf(`cid ${now}`)
            rows.set(
              file,
              action === 'conflict' && row ? { ...row, wanted: next.wanted, state: 'conflict' } : next
            )
            expected = now
          } else if (action === 'rename' && row && !rows.has(file + 3)) {
            rows.delete(file)
            rows.set(file + 3, row)
          } else if (action === 'remove' && row) rows.set(file, { ...row, written: null, state: 'pending' })
          else if (action === 'fetch again' && row) rows.set(file, fetched(row))
          else if (action === 'recover') for (const [name, each] of rows) rows.set(name, fetched(each))

          if (action === 'restart') updatedAt = undefined
          else if (action !== 'rename' && action !== 'remove') updatedAt = now

          stored = handInTimeOf(stored, updatedAt, () => [...rows.values()])
          assert.equal(stored.arrivedAt, expected)
        }
      })
    )
  })

  it('is kept if an earlier release stored it without the content', () => {
    const upgraded = handInTimeOf({ arrivedAt: 5 }, undefined, () => [rowOf('essay')])
    assert.equal(handInTimeOf(upgraded, 9, () => [rowOf('essay')]).arrivedAt, 5)
    assert.equal(handInTimeOf(upgraded, 9, () => [rowOf('corrected')]).arrivedAt, 9)
  })
})
