import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import {
  type SavedHistory,
  ShareHistoryLog
} from '../../../../../src/node/features/follow/share-history-log.ts'
import { continuesHistory, FIRST_RUN_ID } from '../../../../../src/node/files/versions/history.ts'
import type { FolderVersion, RunCheckpoint } from '../../../../../src/wire/follow-message.ts'

describe('ShareHistoryLog', () => {
  let saved: SavedHistory
  let path: string
  const store = {
    load: async () => saved,
    save: async (next: SavedHistory) => {
      saved = next
    }
  }
  const start = () =>
    new ShareHistoryLog({
      store,
      random: { next: Math.random, bytes: randomBytes },
      pathOf: () => path,
      isShared: () => true
    })
  const knows = (history: RunCheckpoint[], [earlier]: RunCheckpoint[]) =>
    continuesHistory({ history } as FolderVersion, earlier!)
  beforeEach(() => {
    saved = { firstRunSeq: 5, shares: [] }
    path = '/photos'
  })

  it("retains a folder's version history from an earlier program release, and across many restarts in which the folder does not change", async () => {
    const first = await start().record('s', 'a', 10)
    assert.deepEqual(
      [5, 6].map(seq => knows(first, [{ run: FIRST_RUN_ID, seq }])),
      [true, false]
    )
    for (let seq = 11; seq < 60; seq++) await start().record('s', 'a', seq)
    assert.ok(knows(await start().record('s', 'b', 60), first))
  })

  it('after the data folder is restored from a backup, does not claim to descend from folder versions signed since that backup', async () => {
    const run = start()
    await run.record('s', 'a', 10)
    const backup = saved
    const lost = await run.record('s', 'b', 11)
    saved = backup
    for (const state of ['a', 'c']) assert.ok(!knows(await start().record('s', state, 12), lost), state)
  })

  it('resets the history when the path of the share changes', async () => {
    const run = start()
    const before = await run.record('s', 'a', 10)
    path = '/elsewhere'
    assert.ok(!knows(await run.record('s', 'b', 11), before))
  })
})
