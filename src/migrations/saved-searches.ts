/**
 * Up to 0.8.0, `text:` was an ordinary word in a saved search. Early releases also saved codes and keys as
 * searches.
 */
import { JsonSavedSearchStore } from '../adapters/files/index.ts'
import { withoutTextFilter } from '../catalog/index.ts'
import type { SavedSearchRecord } from '../node/network/search/ports.ts'
import { withoutSecrets } from '../node/secrets.ts'
import { dataPath } from '../node/stored-state.ts'
import type { Migration } from './migration.ts'

export const SAVED_SEARCHES: Migration = {
  reads: ['wants.json'],
  async run({ data, onCorrupt }) {
    const store = new JsonSavedSearchStore(dataPath(data, 'wants.json'), { onCorrupt })
    await store.save((await store.load()).map(upgradeSavedSearch))
  }
}

export function upgradeSavedSearch(saved: SavedSearchRecord): SavedSearchRecord {
  return { ...saved, text: withoutSecrets(withoutTextFilter(saved.text)) }
}
