import assert from 'node:assert/strict'
import type { DeletionSeries } from '../../../../../src/node/files/downloaded-files/downloaded-file-index.ts'
import { accumulateDeletions } from '../../../../../src/node/files/saving/decide.ts'

const MINUTE_MS = 60_000

const update = (total: number, lost: number) => ({
  recorded: total,
  present: total,
  removed: Math.max(0, lost),
  added: Math.max(0, -lost),
  keepsDeleted: false
})

/** Returns the index of the first update that needs confirmation, or -1. The folder starts with 100 files. */
function firstConfirmation(losses: number[], gapMs: number): number {
  let series: DeletionSeries | undefined
  let total = 100
  return losses.findIndex((lost, i) => {
    series = accumulateDeletions(series, update(total, lost), i * gapMs)
    total -= lost
    return series?.until === null
  })
}

describe('a series of deletions that the author of a subscribed folder makes', () => {
  it('needs the user’s confirmation before more than half of the files are deleted', () => {
    assert.equal(firstConfirmation([20, 20, 10, 1], 9 * MINUTE_MS), 3)
    assert.equal(firstConfirmation([30, 0, -1, 30], MINUTE_MS), 3)
  })

  it('ends after ten minutes without a deletion', () => {
    assert.equal(firstConfirmation([20, 20, 10, 1], 11 * MINUTE_MS), -1)
    assert.equal(firstConfirmation([30, 0, 0, 30], 4 * MINUTE_MS), -1)
  })

  it('needs no confirmation from the user if the author adds as many files as were deleted before deleting more', () => {
    assert.equal(firstConfirmation([30, -30, 30, -30, 30], MINUTE_MS), -1)
  })

  it('does not expire while it awaits the user’s confirmation', () => {
    const pending = { from: 100, until: null, lost: 40 }
    assert.deepEqual(accumulateDeletions(pending, update(60, 20), 1e12), pending)
  })

  it("continues to await the user's confirmation even if the author then adds other files", () => {
    const pending = { from: 100, until: null, lost: 40 }
    assert.deepEqual(accumulateDeletions(pending, { ...update(60, 20), added: 30 }, 0), pending)
    assert.deepEqual(accumulateDeletions(pending, update(200, 20), 0), pending)
  })

  it('needs confirmation even for one file if the user declined other deletions within the last ten minutes', () => {
    const declined = accumulateDeletions(
      { from: 100, until: null },
      { ...update(100, 0), keepsDeleted: true },
      0
    )
    assert.equal(accumulateDeletions(declined, update(100, 1), 9 * MINUTE_MS)?.until, null)
    assert.equal(accumulateDeletions(declined, update(100, 1), 11 * MINUTE_MS)?.until, 21 * MINUTE_MS)
  })
})
