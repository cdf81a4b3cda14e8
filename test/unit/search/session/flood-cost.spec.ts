import assert from 'node:assert/strict'
import { peersByHop, recordFloodExtent } from '../../../../src/search/session/flood-cost.ts'
import type { StageReport } from '../../../../src/search/session/search-stage-tracker.ts'
import type { FloodReport, Visit } from '../../../../src/wire/search-message.ts'

const visit = (peer: string, hops: number, again = false): Visit => ({
  peer,
  from: 'x',
  hops,
  hits: 0,
  again
})

/** Returns the stage report of a flood that was sent to `queried` neighbours. */
function charged(given: Partial<FloodReport>, queried: number): StageReport {
  const flood: StageReport = {
    stage: 'flood',
    messages: 0,
    bytes: 0,
    hits: 0,
    elapsedMs: 0,
    peersByHop: [queried]
  }
  const report = { nodes: 0, queries: 0, answers: 0, bytes: 0, duplicates: 0, truncated: false, ...given }
  recordFloodExtent(flood, report)
  return flood
}

describe('peersByHop', () => {
  const cases: Array<{ name: string; visits: Visit[]; expect: number[] }> = [
    { name: 'no peers if the search trace is empty', visits: [], expect: [] },
    { name: 'each peer once', visits: [visit('a', 1), visit('b', 2), visit('c', 2)], expect: [1, 2] },
    {
      name: 'a peer at its lowest hop count, even if the query reached it by a longer route first',
      visits: [visit('a', 3), visit('a', 1, true)],
      expect: [1]
    },
    {
      name: 'zero for a hop with no reported visits',
      visits: [visit('a', 1), visit('b', 3)],
      expect: [1, 0, 1]
    }
  ]
  for (const { name, visits, expect } of cases) {
    it(`counts ${name}`, () => assert.deepEqual(peersByHop(visits), expect))
  }
})

describe('the cost summary of a flood', () => {
  it('lists the neighbours as the first hop, and all other reached peers as one total, if the flood has no trace', () => {
    const { peersByHop, peersUntold } = charged({ nodes: 61 }, 8)
    assert.deepEqual([peersByHop, peersUntold], [[8], 53])
  })

  it('counts traced peers by hop, and gives a total for the untraced peers', () => {
    const visits = [visit('a', 1), visit('b', 2), visit('c', 2), visit('c', 3, true)]
    const { peersByHop, peersUntold } = charged({ nodes: 5, visits }, 1)
    assert.deepEqual([peersByHop, peersUntold], [[1, 2], 2])
  })

  const queryCases = [
    {
      name: 'no lost queries if the report accounts for every query sent',
      report: { queries: 7, nodes: 5, duplicates: 2 },
      expect: undefined
    },
    {
      name: 'two lost queries if the report accounts for seven of nine queries sent',
      report: { queries: 9, nodes: 5, duplicates: 2 },
      expect: { 'no-report': 2 }
    },
    {
      name: 'no lost queries if the report claims more queries received than sent',
      report: { queries: 3, nodes: 5, duplicates: 2 },
      expect: undefined
    }
  ]
  for (const { name, report, expect } of queryCases) {
    it(`counts ${name}`, () => {
      assert.deepEqual(charged(report, 1).droppedCopies, expect)
    })
  }
})
