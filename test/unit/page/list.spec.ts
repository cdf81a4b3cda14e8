import assert from 'node:assert/strict'
import { namesOfDownload } from '../../../src/page/api/download-names.ts'
import {
  folderRow,
  foldersToList,
  linesOf,
  needsConfirmation,
  outermost,
  without
} from '../../../src/page/files/rows.ts'
import { NO_FILTER } from '../../../src/page/search/filter.ts'
import { resultRows } from '../../../src/page/search/result-rows.ts'
import { downloadGroups } from '../../../src/page/transfers/groups.ts'
import { aDownload, aHit } from '../../support/api-samples.ts'

const context = { self: 'me', connected: new Set(['ana']), filter: NO_FILTER, listedAt: 0 }
const hit = (row: number, path: string, peerId = 'ana', more = {}) =>
  aHit({
    row,
    cid: `cid${row}`,
    name: path.split('/').at(-1)!,
    path,
    providers: [{ peerId, nickname: peerId, how: 'known', confirmed: false, path, ...more }]
  })

describe('the rows of search results', () => {
  it('group the hits of one place, and put denied hits last', () => {
    const hits = [
      hit(1, 'M/gone', 'ana', { denied: true }),
      hit(2, 'M/A/2'),
      hit(3, 'M/A/3', 'ben'),
      hit(4, 'M/A/1')
    ]
    const rows = resultRows(hits, [], context)
    assert.deepEqual(
      rows.map(({ name, holders }) => `${name} ${holders[0]?.state}`),
      ['A here', '3 away', 'gone denied']
    )
    assert.partialDeepStrictEqual(rows[0], {
      target: 'ana/M/A',
      isUncounted: true,
      startsOpen: true,
      matches: [{ name: '1' }, { name: '2' }]
    })
  })

  it('join a folder that spans two pages, and distinguish a partial copy from a complete one', () => {
    const holder = (peerId: string, size: number) => ({
      peerId,
      nickname: '',
      path: 'M/A',
      size,
      isOwn: peerId === 'me',
      isReachable: true
    })
    const marks = (ownSize: number) => {
      const folders = [1, 2].map(row => ({
        row: 50 + row,
        name: 'A',
        path: 'M/A',
        target: 'ana/M/A',
        files: 10,
        size: 100,
        rows: [row],
        bestRow: row,
        holders: [holder('ana', 100), holder('me', ownSize)]
      }))
      return resultRows([hit(1, 'M/A/1'), hit(2, 'M/A/2')], folders, context).map(row => [
        row.matches?.length,
        row.have,
        row.hasPart
      ])
    }
    assert.deepEqual([marks(70), marks(100)], [[[2, undefined, true]], [[2, true, true]]])
  })
})

describe('the rows of a list', () => {
  const folder = (path: string, files = 1, size = 1, place = 'ana') =>
    folderRow(place, path, 0, { files, size })

  it('need a confirmation above 1,000 files or 5 GB together, or without a size', () => {
    assert.equal(needsConfirmation([folder('a', 1_000, 5e9)]), false)
    for (const rows of [
      [folder('a', 1_000), folder('b')],
      [folder('a', 1, 5e9), folder('b')],
      [folderRow('ana', 'a', 0, {})]
    ])
      assert.ok(needsConfirmation(rows))
  })

  it('count once if a selected folder contains them', () => {
    const rows = [folder('a/b/c'), folder('a'), folder('ab'), folder('a/b', 1, 1, 'ben')]
    assert.deepEqual(outermost(rows), rows.slice(1))
  })

  it('leave the selection with the folders above them, whose other rows stay', () => {
    const shown = ['a', 'a/b', 'a/b/1', 'a/b/2', 'a/c', 'd'].map(path => folder(path))
    assert.deepEqual(
      without([folder('a')], [folder('a/b/1')], shown).map(({ path }) => path),
      ['a/b/2', 'a/c']
    )
    assert.deepEqual(without(shown, [folder('a')], shown), [folder('d')])
  })

  it('need a listing to leave a selected folder that is shown only in part', () => {
    const rows = ['a/b/1', 'a/b/2'].map(path => folder(path, 1))
    const toList = (files: number, removed = rows.slice(1)) =>
      foldersToList([folder('a', files)], removed, [folder('a/b', files), ...rows]).map(({ path }) => path)
    assert.deepEqual([toList(2), toList(3), toList(3, [folder('a'), ...rows])], [[], ['a/b', 'a'], []])
  })

  it('keep their index when a folder above them expands', () => {
    const lines = linesOf([folder('a'), undefined, folder('a/b')], (_, { path }) =>
      path === 'a' ? { rows: [folder('a/b')], lack: { more: 3 } } : undefined
    )
    assert.deepEqual(
      lines.map(({ index, depth }) => `${index}.${depth}`),
      ['0.0', '0.1', '0.1', '1.0', '2.0']
    )
    assert.equal(new Set(lines.map(({ key }) => key)).size, 5)
  })
})

describe('the groups of downloads', () => {
  it('begin with the running ones, and follow the queue of each peer', () => {
    const downloads = (
      [
        ['done', 'ana', 'A/1', 0],
        ['queued', 'ana', 'A/2', 1],
        ['queued', 'ben', 'A/3', 2],
        ['queued', 'ana', 'B/4', -1],
        ['queued', 'ana', 'A/5', 4],
        ['downloading', 'ben', '6', 5]
      ] as const
    ).map(([state, peerId, path, position]) =>
      aDownload({
        id: path.at(-1)!,
        state,
        position,
        path: `/d/${path}`,
        place: { peerId, path, isFolder: false }
      })
    )
    assert.deepEqual(
      downloadGroups(downloads, '/d').map(({ key, items }) => `${key}: ${items.map(({ id }) => id)}`),
      ['running ben : 6', 'waiting ana B: 4', 'waiting ana A: 2,5', 'waiting ben A: 3', 'finished ana A: 1']
    )
  })
})

describe('the download of a selection', () => {
  it('stands for its files, and not for their folder', () => {
    const place = { peerId: 'ana', path: 'M/A', isFolder: true }
    assert.deepEqual(namesOfDownload(aDownload({ cid: 'c', place })), ['c', 'ana/M/A'])
    const selection = aDownload({ place, names: ['1', '2', 'gone'], unmatched: ['gone'], filtered: true })
    assert.deepEqual(namesOfDownload(selection), ['ana/M/A/1', 'ana/M/A/2'])
  })
})
