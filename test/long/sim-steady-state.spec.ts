/**
 * Compares the steady state that the simulator constructs directly with one that is reached step by step, in
 * large networks.
 */

import assert from 'node:assert/strict'
import { MAX_PUBLISHED_KEYS } from '../../src/search/word-index/index.ts'
import { compareCatalogues } from '../unit/sim/compare-catalogues.ts'
import { comparePublished } from '../unit/sim/compare-published.ts'
import { compareRecords } from '../unit/sim/compare-records.ts'
import { IS_SOAK } from './soak.ts'

const CATALOG_NODES = IS_SOAK ? 1_000 : 300

describe('the steady state that the simulator constructs for a large network', () => {
  it('matches the catalogs that result from exchanging catalog summaries and pages, in a random topology', () => {
    compareCatalogues({ nodes: CATALOG_NODES, topology: 'random', maxEntries: IS_SOAK ? 1_600 : 800 })
  })

  it('matches the catalogs that result from exchanging catalog summaries and pages, in a power-law topology', () => {
    compareCatalogues({ nodes: CATALOG_NODES, topology: 'power-law', maxEntries: 4 * CATALOG_NODES })
  })

  it('matches the placement of word index records after hours of churn and republishing', () => {
    compareRecords({ nodes: 1_000, words: 100, records: 4_000, tolerance: 0.05 })
  })

  it('matches the words that real publishers select when they exceed the limit on word index keys', () => {
    const words = comparePublished({ nodes: 400, filesPerNode: 200, compared: 2 })
    assert.ok(words > MAX_PUBLISHED_KEYS, `${words}`)
  })
})
