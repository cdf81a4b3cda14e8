import { compareCatalogues } from './compare-catalogues.ts'

describe('the simulator’s precomputed steady state of the catalogs', () => {
  it('matches real catalogs that have exchanged heads and pages @slow', () => {
    compareCatalogues({ nodes: 100, topology: 'random', maxEntries: 800 })
  })

  it('matches real catalogs on a ring topology, where pages travel at most seven hops @slow', () => {
    compareCatalogues({ nodes: 60, topology: 'ring', maxEntries: 400 })
  })
})
