import assert from 'node:assert/strict'
import { diff } from '../../../../../src/node/download/update/diff.ts'
import { expired, MAX_TRASH_BYTES } from '../../../../../src/node/download/update/trash-rules.ts'

describe('diff', () => {
  const names = (count: number) => Array.from({ length: count }, (_, i) => `f${i}`)
  const isMassDeletion = (count: number, next: Array<[string, string]>) =>
    diff(
      new Set(names(count)),
      new Map(next),
      new Map(names(count).map(cid => [cid, { cid, isUnedited: true }])),
      () => false
    ).isMassDeletion

  it('asks before it deletes more than half of more than 20 files', () => {
    const keeping = (count: number) => names(count).map((name): [string, string] => [name, name])
    assert.deepEqual(
      [isMassDeletion(20, []), isMassDeletion(22, keeping(11)), isMassDeletion(22, keeping(10))],
      [false, false, true]
    )
  })

  it('does not count a renamed file as deleted', () => {
    assert.equal(
      isMassDeletion(
        30,
        names(30).map(name => [`moved/${name}`, name])
      ),
      false
    )
  })

  it('leaves a file alone that the new version has but that is not wanted', () => {
    const disk = new Map([['a', { cid: 'old', isUnedited: true }]])
    const { changes, removed } = diff(new Set(['a']), new Map([['a', undefined]]), disk, () => false)
    assert.deepEqual([changes.size, removed], [0, []])
  })
})

describe('the trash', () => {
  const DAY = 86_400_000
  const file = (path: string, day: number, size = 1) => ({ path, size, at: day * DAY })

  it('keeps a file for 30 days', () => {
    assert.deepEqual(expired([file('a', 1), file('b', 3)], 32 * DAY, 32 * DAY), [file('a', 1)])
  })

  it('keeps the newest three versions of a path', () => {
    const files = [1, 2, 3, 4].map(day => file('a', day))
    assert.deepEqual(expired([...files, file('b', 1)], 4 * DAY, 4 * DAY), [file('a', 1)])
  })

  it('makes room by deleting the oldest, and never a file of the current update', () => {
    assert.deepEqual(expired([file('a', 1), file('b', 2, 2 * MAX_TRASH_BYTES)], 2 * DAY, 2 * DAY), [
      file('a', 1)
    ])
  })
})
