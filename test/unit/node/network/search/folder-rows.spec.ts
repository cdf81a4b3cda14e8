import assert from 'node:assert/strict'
import { matchingFolderOf, parseQuery } from '../../../../../src/catalog/index.ts'
import type { Hit } from '../../../../../src/node/api/api.ts'
import {
  candidateFolders,
  describedByHits,
  locateHits
} from '../../../../../src/node/files/results/candidate-folders.ts'
import { folderResults } from '../../../../../src/node/files/results/folder-results.ts'
import { hitFolderRows } from '../../../../../src/node/network/search/folder-rows.ts'

function foldersShown(text: string, paths: string[]): string[] {
  const hits = paths.map(
    (path, i): Hit => ({
      row: i + 1,
      cid: path,
      name: path,
      path,
      size: 1,
      mime: '',
      matchingFolder: matchingFolderOf(parseQuery(text, 0), path),
      providers: [{ peerId: 'ana', nickname: '', how: 'known', confirmed: true, path }],
      stage: 'catalogue',
      elapsedMs: 0
    })
  )
  const folders = candidateFolders(locateHits(hits), parseQuery(text, 0)).map(folder => ({
    ...describedByHits(folder),
    isReachable: true
  }))
  const shown = folderResults(folders).map(({ path }) => path)
  return hitFolderRows(hits).flatMap(({ row, path }) => (shown.includes(path) ? `${row} ${path}` : []))
}

describe('The grouping of search hits by folder', () => {
  it('adds no row for a non-matching folder that contains only one hit, or for its non-matching parent folders', () => {
    const paths = Array.from({ length: 20 }, (_, i) => `Music/Band ${i}/Album/rain.mp3`)
    assert.deepEqual(foldersShown('rain', paths), [])
  })

  it('adds a row for a folder that directly contains several hits or whose name matches the query', () => {
    const paths = ['M/A/rain 1.mp3', 'M/A/rain 2.mp3', 'M/B/Rain/1.mp3', 'M/Rain/C/1.mp3']
    assert.deepEqual(foldersShown('rain', paths), ['6 M/A', '8 M/B/Rain', '9 M/Rain'])
  })
})
