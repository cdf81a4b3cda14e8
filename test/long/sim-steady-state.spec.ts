/**
 * The steady state that the simulator constructs, against one that comes about step by step, in large networks.
 */

import assert from 'node:assert/strict'
import { MAX_PUBLISHED_KEYS } from '../../src/search/word-index/index.ts'
import { compareCatalogues } from '../unit/sim/compare-catalogues.ts'
import { comparePublished } from '../unit/sim/compare-published.ts'
import { compareRecords } from '../unit/sim/compare-records.ts'
import { IS_SOAK } from './soak.ts'

const CATALOG_NODES = IS_SOAK ? 1_000 : 300

describe('the constructed steady state of a large network', () => {
  it('has the catalogues that real ones come to when they exchange heads and pages', () => {
    compareCatalogues({ nodes: CATALOG_NODES, topology: 'random', maxEntries: IS_SOAK ? 1_600 : 800 })
  })

  it('has them among hubs, too', () => {
    compareCatalogues({ nodes: CATALOG_NODES, topology: 'power-law', maxEntries: 4 * CATALOG_NODES })
  })

  it('has records of the index where they are after hours of coming, going and publishing again', () => {
    compareRecords({ nodes: 1_000, words: 100, records: 4_000, tolerance: 0.05 })
  })

  it('has published what real publishers choose when they have too many words', () => {
    const words = comparePublished({ nodes: 400, filesPerNode: 200, compared: 2 })
    assert.ok(words > MAX_PUBLISHED_KEYS, `${words}`)
  })
})
