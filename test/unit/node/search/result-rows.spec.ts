import assert from 'node:assert/strict'
import { albumOf, baseNameOf } from '../../../../src/base/hit-folders.ts'
import { parseQuery } from '../../../../src/catalog/index.ts'
import type { Hit } from '../../../../src/node/api/api.ts'
import { foldersForRows, type RowNumbering, resultRows } from '../../../../src/node/search/result-rows.ts'
import { withFlushMarks } from '../../../../src/node/timing/with-flush-marks.ts'
import { aHit } from '../../../support/api-samples.ts'
import { ManualClock } from '../../../support/manual-clock.ts'

const tracks = (folder: string, count: number, name = 'song') =>
  Array.from({ length: count }, (_, i) => `${folder}/${name}${i + 1}.mp3`)

/** Builds the result rows for `libraries`. Every file matches, and its name is its cid. The peer `away` is offline. */
function search(
  text: string,
  libraries: Record<string, string[]>,
  own: string[] = [],
  earlier?: RowNumbering
) {
  const files = Object.entries(libraries).flatMap(([peerId, paths]) => paths.map(path => ({ peerId, path })))
  const hits = [...Map.groupBy(files, ({ path }) => baseNameOf(path))].map(
    ([cid, locations], i): Hit =>
      aHit({
        row: i + 1,
        cid,
        name: cid,
        path: locations[0]?.path ?? '',
        mime: cid.endsWith('.mp3') ? 'audio/mpeg' : 'image/jpeg',
        providers: locations.map(each => ({
          ...each,
          nickname: '',
          how: 'known',
          confirmed: each.peerId !== 'away'
        }))
      })
  )
  const query = parseQuery(text, 0)
  const places = foldersForRows(hits, query).map(folder => {
    const count = libraries[folder.provider.peerId]?.filter(path => path.startsWith(`${folder.path}/`)).length
    return { ...folder, files: count, size: count, isReachable: folder.provider.confirmed }
  })
  const { rows, numbering } = resultRows(hits, places, {
    query,
    localPathOf: cid => own.find(path => baseNameOf(path) === cid),
    isConnected: () => false,
    numbersAllMatches: false,
    earlier: earlier ?? { last: 0, folders: new Map() }
  })
  const lines = rows.map(({ row, kind, holders, path, have }) =>
    [row, kind, holders.map(({ peerId }) => peerId), path, have].filter(Boolean).join(' ')
  )
  return { rows, numbering, lines }
}

describe('The grouping of search hits into rows', () => {
  it('assigns disc folders such as CD1 to their album, but does not mistake "Disco 2000" for a disc folder', () => {
    for (const disc of ['CD1', 'Disc 2 - Encore', '1-CD', 'Live CD1', 'Live (Disc Two)'])
      assert.equal(albumOf(`Larks/Live/${disc}`), 'Larks/Live')
    for (const album of ['Larks/Disco 2000', 'Larks/Live CD1', 'Larks/ACD 1'])
      assert.equal(albumOf(album), album)
  })

  it('lists a folder of tracks even if it is named "Covers", and omits the picture artist.jpg', () => {
    const ana = [
      'M/Larks/artist.jpg',
      'M/Larks/single.mp3',
      ...tracks('M/Larks/Covers', 2),
      'M/Larks/One/a.mp3'
    ]
    assert.deepEqual(search('larks', { ana }).lines, [
      '1 heading ana M/Larks',
      '2 file ana M/Larks/single.mp3',
      '3 folder ana M/Larks/Covers',
      '4 folder ana M/Larks/One'
    ])
  })

  it("lists an album under an artist's heading only if a download of the heading includes the whole album", () => {
    const { rows } = search('larks', {
      ana: [
        ...tracks('M/Larks/Meadow', 2),
        ...tracks('M/Larks/Barn', 9, 'b'),
        ...tracks('M/Larks/Live', 2, 'l')
      ],
      cleo: [
        ...tracks('M/Larks/Meadow', 2),
        ...tracks('M/Larks/Hits', 2, 'h'),
        ...tracks('M/Larks/Live', 3, 'l')
      ]
    })
    assert.deepEqual(
      rows.map(({ target, parent }) => [target, parent]),
      [
        ['ana/M/Larks', undefined],
        ['ana/M/Larks/Meadow', 1],
        ['ana/M/Larks/Barn', 1],
        ['cleo/M/Larks/Live', undefined],
        ['cleo/M/Larks/Hits', undefined]
      ]
    )
  })

  it("keeps two albums without a common track in separate rows, even if one peer's folder mixes them", () => {
    const { rows } = search('hits', {
      ana: tracks('M/Larks/Hits', 4, 'lark'),
      ben: tracks('M/Owls/Hits', 4, 'owl'),
      cleo: [...tracks('Hits', 4, 'lark'), ...tracks('Hits', 4, 'owl')]
    })
    assert.deepEqual(rows.map(({ target }) => target).sort(), [
      'ana/M/Larks/Hits',
      'ben/M/Owls/Hits',
      'cleo/Hits'
    ])
  })

  it('prefers, among equal copies of an album, the path that includes the artist', () => {
    const { lines } = search('meadow', { ana: tracks('Meadow', 3), ben: tracks('M/Larks/Meadow', 3) })
    assert.deepEqual(lines, ['1 folder ben,ana M/Larks/Meadow'])
  })

  it('does not merge two album rips that share only their cover scans', () => {
    const rip = (name: string) => [
      ...tracks('M/Meadow', 2, name),
      ...[1, 2, 3].map(i => `M/Meadow/Scans/${i}.jpg`)
    ]
    assert.deepEqual(search('meadow', { ana: rip('a'), ben: rip('b') }, ['Mine/1.jpg']).lines, [
      '1 folder ana M/Meadow',
      '2 folder ben M/Meadow'
    ])
  })

  it("shows one peer's partial album and another peer's full album as one row, but lists a compilation containing those tracks separately", () => {
    const { lines } = search('music', {
      ana: tracks('Music/Meadow', 6),
      ben: tracks('Music/1999 Meadow', 2),
      cleo: [...tracks('Music/Party', 6), ...tracks('Music/Party', 9, 'other')]
    })
    assert.deepEqual(
      lines
        .filter(line => line.includes('folder'))
        .map(line => line.slice(9))
        .sort(),
      ['ana,ben Music/Meadow', 'cleo Music/Party']
    )
  })

  it("lists an offline peer's fuller copy of an album first only if this node already has every track that online peers offer", () => {
    const libraries = { away: tracks('M/Meadow', 5), ana: tracks('M/Meadow', 4) }
    assert.deepEqual(
      [0, 4, 5].flatMap(count => search('meadow', libraries, tracks('Mine', count)).lines),
      ['1 folder ana,away M/Meadow', '1 folder away,ana M/Meadow some', '1 folder away,ana M/Meadow all']
    )
    assert.equal(search('meadow', libraries).rows[0]?.offlineFiles, 5)
  })

  it('does not mark an album as fully owned if another provider has a track that this node lacks', () => {
    const edition = (bonus: string) => [...tracks('M/Meadow', 3), `M/Meadow/${bonus}.mp3`]
    const { lines } = search('meadow', { ana: edition('live'), ben: edition('demo') }, edition('live'))
    assert.deepEqual(lines, ['1 folder ben,ana M/Meadow some'])
  })

  it('numbers each matching file listed under a folder row, and continues the numbering on the next result page', () => {
    const first = search('rain', { ana: ['M/A/rain1.mp3', 'M/A/rain2.mp3'] })
    assert.partialDeepStrictEqual(first.rows, [{ row: 1, matches: [{ row: 2 }, { row: 3 }] }])
    const ana = ['M/A/rain3.mp3', 'M/A/rain4.mp3', 'M/B/rain5.mp3']
    assert.partialDeepStrictEqual(search('rain', { ana }, [], first.numbering).rows, [
      { row: 1, isRepeated: true, matches: [{ row: 4 }, { row: 5 }] },
      { row: 6, kind: 'file' }
    ])
  })

  it('receives a signal to emit its buffered rows a fixed delay after a hit, even if the search is still waiting for a peer', async () => {
    const clock = new ManualClock()
    const { promise, resolve } = Promise.withResolvers<string>()
    async function* events() {
      yield 'hit'
      yield await promise
    }
    const paused = withFlushMarks(events(), clock, 400)
    assert.equal((await paused.next()).value, 'hit')
    const next = paused.next()
    await clock.advance(400)
    assert.deepEqual(await next, { done: false, value: undefined })
    resolve('done')
    assert.deepEqual(await Array.fromAsync(paused), ['done'])
  })
})
