import assert from 'node:assert/strict'
import { DiskPause } from '../../../../src/node/download/disk-pause.ts'

const FULL = { id: 1, freeBytes: 99 }
const ROOMY = { id: 1, freeBytes: 100 }

function pause(disk: typeof FULL | undefined, faults = 1): DiskPause {
  return new DiskPause({ disk, bytes: 100, faults }, 0)
}

describe('DiskPause', () => {
  it('grows while a disk that has room ends one run after the other', () => {
    const lengths = [1, 2, 3, 4].map(faults => {
      let now = 0
      while (!pause(ROOMY, faults).isOver(ROOMY, now, false)) now += 1_000
      return now / 1_000
    })
    assert.deepEqual(lengths, [60, 300, 900, 900])
  })

  const cases = [
    { name: 'ends when there is room again', before: FULL, after: ROOMY, ends: true },
    { name: 'goes on while there is too little room', before: FULL, after: FULL, ends: false },
    { name: 'ends when another disk is in the place', before: ROOMY, after: { ...ROOMY, id: 2 }, ends: true },
    { name: 'ends when the disk answers again', before: undefined, after: ROOMY, ends: true },
    { name: 'goes on while the disk does not answer', before: ROOMY, after: undefined, ends: false }
  ]
  for (const { name, before, after, ends } of cases)
    it(name, () => assert.equal(pause(before, 3).isOver(after, 1, false), ends))

  it('ends when space is freed on the full disk of the data folder, if that is another one', () => {
    const isFreed = (id: number, before: number, after: number): boolean =>
      new DiskPause(
        { disk: ROOMY, dataDisk: { id, freeBytes: before }, bytes: 100, faults: 3 },
        0
      ).isDataDiskFreed({ id, freeBytes: after })
    assert.ok(isFreed(2, -16e6, -10e6))
    assert.ok(!isFreed(2, -16e6, -16e6 + 4_096), 'too little')
    assert.ok(!isFreed(2, 1e9, 2e9), 'it was not full')
    assert.ok(!isFreed(ROOMY.id, -16e6, -10e6), 'the download needs room on that disk too')
  })

  it('ends when the disk took another download, and has room for this one', () => {
    assert.ok(pause(ROOMY, 3).isOver(ROOMY, 1, true))
    assert.ok(!pause(ROOMY, 3).isOver(FULL, 1, true))
    assert.ok(!pause(ROOMY, 3).isOver({ ...ROOMY, id: 2 }, 1, true), 'it was another disk')
  })
})
