import assert from 'node:assert/strict'
import { type ReachFacts, reachView } from '../../../../src/node/reach/reach-view.ts'

const NOW = 10 * 60_000
const test = { by: 'ben', at: NOW - 5 * 60_000, succeeded: true }
const none: ReachFacts = { hasAddress: false, relays: [], findsPaths: true, isOnline: false }

const CASES: Array<[facts: Partial<ReachFacts>, by: string, detail: string, advice: RegExp | null]> = [
  [{}, 'lan', 'from this LAN only', /--bootstrap/],
  [{ isOnline: true }, 'lan', 'from this LAN only', /UPnP/],
  [{ hasAddress: true }, 'address', 'from anywhere (not tested yet)', null],
  [{ hasAddress: true, test }, 'address', 'from anywhere: BEN dialled it 5 minutes ago', null],
  [
    { relays: ['cy', 'di'] },
    'relay',
    'from anywhere, directly or over CY and DI, within a daily quota',
    /^turn on UPnP/
  ],
  [
    { relays: ['cy'], findsPaths: false },
    'relay',
    'from anywhere, over CY, within a daily quota',
    /^install the package node-datachannel.*UPnP/
  ],
  [
    { hasAddress: true, relays: ['cy'], test: { ...test, at: NOW, succeeded: false } },
    'relay',
    'from anywhere, directly or over CY, within a daily quota; BEN dialled its public address just now, and could not connect',
    /firewall/
  ]
]

describe('how a node is reached', () => {
  for (const [facts, by, detail, advice] of CASES) {
    it(`is said in one line: ${detail}`, () => {
      const view = reachView({ ...none, ...facts }, peer => peer.toUpperCase(), NOW)
      assert.deepEqual([view.by, view.detail], [by, detail])
      if (advice === null) assert.equal(view.advice, null)
      else assert.match(view.advice as string, advice)
    })
  }
})
