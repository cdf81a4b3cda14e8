import assert from 'node:assert/strict'
import { NewFolders } from '../../../../src/node/listings/new-folders.ts'
import type { FolderPage, FolderPageItem } from '../../../../src/wire/list-message.ts'
import { ManualClock } from '../../../support/manual-clock.ts'

const HOUR = 3_600_000

describe("The list of peers' newest folders", () => {
  for (const reportsTime of [true, false])
    it(`ranks a future-dated folder below folders added later, if the peer with the fast clock ${reportsTime ? 'reports' : 'omits'} its current time`, async () => {
      const clock = new ManualClock()
      await clock.advance(HOUR)
      const { signal } = new AbortController()
      const dates = new Map([['ahead', clock.now() + 24 * HOUR]])
      const item = (path: string, mime: string): FolderPageItem => ({
        path,
        mime,
        cid: path,
        share: 's',
        files: 1,
        size: 1,
        modified: 0,
        entries: []
      })
      const page = (items: FolderPageItem[]): FolderPage => ({ items, more: false, listing: 'whole' })
      const folders = new NewFolders({
        connectedPeers: () => [...dates.keys()],
        folders: {
          newestFolders: async peer => ({
            ...page([{ ...item(peer, 'inode/directory'), since: dates.get(peer) }]),
            now: reportsTime ? clock.now() + (peer === 'ahead' ? 24 * HOUR : 0) : undefined
          }),
          async *pages(peer) {
            yield page([item(`${peer}/1`, peer === 'ahead' ? 'audio/mpeg' : 'application/pdf')])
          }
        },
        contents: { list: async () => undefined },
        localCids: async () => new Set(),
        clock,
        stopped: signal,
        onError: assert.ifError
      })
      if (!reportsTime) await folders.news({ signal })
      await clock.advance(HOUR)
      dates.set('ana', clock.now() - 1_000)
      const news = await folders.news({ signal })
      assert.deepEqual(
        news.folders.map(({ path }) => path),
        ['ana', 'ahead']
      )
      assert.deepEqual(
        news.rows.map(({ hasAudio }) => hasAudio),
        [false, true]
      )
    })
})
