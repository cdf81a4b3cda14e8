import assert from 'node:assert/strict'
import { searchCoverageLine } from '../../../src/cli/render/coverage.ts'
import { displayWidth } from '../../../src/cli/render/safe-text.ts'
import { terminalLines } from '../../../src/cli/render/search-results.ts'
import type { Hit, ResultRow } from '../../../src/node/api/api.ts'
import { aHit } from '../../support/api-samples.ts'
import { startCliNode } from '../../support/cli-node.ts'

const ANA = { peerId: 'peer-aaaa', nickname: 'ana' }

function hitAt(row: number, path: string, more: Partial<Hit> = {}, confirmed = true): Hit {
  const providers = [{ ...ANA, how: 'known' as const, confirmed, path }]
  return aHit({ row, path, name: path.replace(/.*\//, ''), providers, ...more })
}

function fileAt(row: number | undefined, path: string, more: Partial<ResultRow> = {}, isReachable = true) {
  const holders = [{ ...ANA, path, isOwn: false, isReachable }]
  return {
    kind: 'file',
    row,
    path,
    name: path.replace(/.*\//, ''),
    target: '',
    size: 12,
    holders,
    ...more
  } as ResultRow
}

function folderAt(row: number, path: string, matches: ResultRow[]): ResultRow {
  return fileAt(row, path, { kind: 'folder', files: 12, size: 50 * 2 ** 20, matches, showsMatches: true })
}

const linesOf = (rows: ResultRow[], view = {}) =>
  terminalLines(rows, { columns: 80, offline: new Set(), ...view })
const squeezed = (lines: string[]) => lines.map(line => line.trim().replace(/ +/g, ' '))

describe('Search results on a terminal', () => {
  it('are grouped by folder, and show reachability only for unconfirmed or offline providers', () => {
    const tags = { title: 'Dawn', artist: 'Larks; J. Wren', album: 'meadow' }
    const matches = [
      fileAt(3, 'Music/Larks/Meadow/01 Dawn.mp3', { tags }),
      fileAt(4, 'Music/Larks/Meadow/07 Dawn II.mp3')
    ]
    const rows = [
      fileAt(1, 'Music/Owls/Barn/01 Dawn.mp3', { duration: 247, bitrate: 320_000 }),
      { ...folderAt(2, 'Music/Larks/Meadow', matches), format: 'MP3', bitrate: 160_000 }
    ]
    assert.deepEqual(squeezed(linesOf(rows)), [
      'Music/Owls/Barn/ ana~aaaa',
      '1 01 Dawn.mp3 4:07 320 kbit/s 12 B',
      '2 Music/Larks/Meadow/ MP3 160 12 files, 50 MiB ana~aaaa',
      '3 01 Dawn.mp3 12 B',
      'J. Wren',
      '4 07 Dawn II.mp3 12 B'
    ])
    const unreachable = [fileAt(1, 'Music/a.mp3', {}, false)]
    assert.match(linesOf(unreachable)[0] ?? '', /ana~aaaa \(unconfirmed\)$/)
    assert.match(linesOf(unreachable, { offline: new Set([ANA.peerId]) })[0] ?? '', /ana~aaaa \(offline\)$/)
  })

  it('mention that an offline peer has a more complete copy of a listed folder', () => {
    const row = { ...folderAt(1, 'Music/Meadow', []), offlineFiles: 14 }
    assert.equal(squeezed(linesOf([row]))[1], 'a more complete copy is offline: 14 files')
  })

  it('label a non-public file as "restricted"', () => {
    assert.match(linesOf([fileAt(1, 'Notes/a.txt', { restricted: true })])[0] ?? '', /ana~aaaa +restricted$/)
  })

  it('fit the screen width, keeping the ends of long and wide names', () => {
    const folder = `Music/${'東京'.repeat(40)}/\x1b[2JAlbum`
    const lines = linesOf([folderAt(1, folder, [fileAt(2, `${folder}/${'long '.repeat(30)}end.mp3`)])])
    for (const line of lines) assert.ok(displayWidth(line) < 80 && !line.includes('\x1b'), line)
    assert.match(lines.join('\n'), /Album\/ +12 files, 50 MiB +ana~aaaa\n.*end\.mp3 +12 B$/)
  })

  it('show how many matches of a folder are omitted', () => {
    const matches = Array.from({ length: 80 }, (_, i) => fileAt(i < 50 ? i + 2 : undefined, `Music/${i}.mp3`))
    assert.match(linesOf([folderAt(1, 'Music', matches)]).at(-1) ?? '', /and 30 more matches/)
  })

  it('are printed once, one hit per line, if the node does not group them', async () => {
    await using cli = await startCliNode()
    cli.node.hits = Array.from({ length: 40 }, (_, i) => hitAt(i + 1, `Music/${i}/song${i}.mp3`))
    const { out } = await cli.command('search song', {}, { isTTY: true, columns: 80, rows: 24 })
    assert.equal(out.match(/song\d+\.mp3/g)?.length, 40)
    assert.deepEqual(cli.node.calls, [['search', { text: 'song', group: true, rows: true, offline: true }]])
  })

  it('end with the group members that are offline', () => {
    const coverage = { providers: 1, covered: 1, files: 5, filesCovered: 5 }
    const done = {
      type: 'done' as const,
      hits: 0,
      truncated: false,
      stages: [],
      elapsedMs: 0,
      coverage,
      gaps: []
    }
    assert.equal(
      searchCoverageLine({ ...done, offlineMembers: [ANA] }, {}),
      'searched all 5 files on 1 node; offline: ana~aaaa'
    )
  })
})
