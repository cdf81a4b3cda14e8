import assert from 'node:assert/strict'
import { awaitedOfflineSources, downloadProgressText } from '../../../src/page/transfers/progress.ts'
import { en } from '../../../src/page/words/en.ts'

describe('the progress text of a stalled download', () => {
  const download = { state: 'downloading', size: 45e6, bytesDone: 9e6, etaS: null, error: null } as const
  const text = (states: Record<string, string>, online: string[]): string => {
    const sources = Object.entries(states).map(([peerId, state]) => ({ peerId, state, bytes: 0, rate: 0 }))
    return downloadProgressText(
      download,
      en,
      awaitedOfflineSources({ ...download, sources }, peer => online.includes(peer))
    )
  }

  it('names the offline source only while no other source can deliver', () => {
    assert.match(text({ bob: 'left: timeout' }, []), /^Waiting for bob, who is offline\. 20 %/)
    assert.match(text({ bob: 'left: timeout', eve: 'joined' }, ['eve']), /^Starting/)
    assert.match(text({ bob: 'left: not-found' }, ['bob']), /^Looking for/)
  })
})
