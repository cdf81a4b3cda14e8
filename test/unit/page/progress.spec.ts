import assert from 'node:assert/strict'
import {
  awaitedOfflineSources,
  downloadProgressText,
  downloadSummary
} from '../../../src/page/transfers/progress.ts'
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

describe('the row of an unfinished download', () => {
  type Given = Parameters<typeof downloadSummary>[0]
  const sources = [{ peerId: 'bob', state: 'joined', bytes: 9e6, rate: 2e6 }]
  const running: Given = { state: 'downloading', size: 45e6, bytesDone: 9e6, etaS: 18, sources }
  const cases: Array<{ name: string; given: Partial<Given>; awaited?: string[]; expect: string[] }> = [
    {
      name: 'shows the rate and the remaining time',
      given: {},
      expect: ['busy', '2 MB/s', '9 MB of 45 MB, 18 seconds left']
    },
    {
      name: 'names its only offline source',
      given: {},
      awaited: ['bob'],
      expect: ['wait', 'Waiting for bob', '9 MB of 45 MB']
    },
    {
      name: 'keeps its progress while paused',
      given: { state: 'paused' },
      expect: ['plain', 'Paused', '9 MB of 45 MB']
    },
    {
      name: 'shows only the size while queued',
      given: { state: 'queued', bytesDone: 0, waitReason: 'limit' },
      expect: ['wait', 'Queued', '45 MB']
    },
    {
      name: 'reports a full disk, even if its source is offline',
      given: { state: 'queued', waitReason: 'disk', reason: 'disk-full' },
      awaited: ['bob'],
      expect: ['bad', 'Waiting', '9 MB of 45 MB · Paused until there is disk space.']
    }
  ]

  for (const { name, given, awaited, expect } of cases) {
    it(name, () => {
      const { tone, label, detail } = downloadSummary({ ...running, ...given }, en, awaited)
      assert.deepEqual([tone, label, detail], expect)
    })
  }
})
