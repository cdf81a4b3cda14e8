import assert from 'node:assert/strict'
import { coverageLine } from '../../../src/cli/render/coverage.ts'
import { width } from '../../../src/cli/render/safe-text.ts'
import { type Results, terminalLines } from '../../../src/cli/render/search-results.ts'
import type { FolderResult, Hit } from '../../../src/node/api/api.ts'
import { aHit } from '../../support/api-samples.ts'
import { startCliNode } from '../../support/cli-node.ts'

const ANA = { peerId: 'peer-aaaa', nickname: 'ana' }

function hitAt(row: number, path: string, more: Partial<Hit> = {}, confirmed = true): Hit {
  const providers = [{ ...ANA, how: 'known' as const, confirmed, path }]
  return aHit({ row, path, name: path.replace(/.*\//, ''), providers, ...more })
}

function folderAt(row: number, path: string, rows: number[]): FolderResult {
  const totals = { path, files: 12, size: 50 * 2 ** 20 }
  const holders = [{ ...ANA, ...totals, isOwn: false, isReachable: true }]
  return { ...totals, row, name: '', target: '', holders, rows, bestRow: rows[0] ?? 1 }
}

const linesOf = (results: Results, view = {}) =>
  terminalLines(results, { columns: 80, isWhole: false, offline: new Set(), ...view })
const squeezed = (lines: string[]) => lines.map(line => line.trim().replace(/ +/g, ' '))

describe('Search results on a terminal', () => {
  it('stand under their folders, and mention reachability only if it is bad', () => {
    const hits = [
      hitAt(1, 'Music/Owls/Barn/01 Dawn.mp3', { duration: 247, bitrate: 320_000 }),
      hitAt(2, 'Music/Larks/Meadow/01 Dawn.mp3', {
        tags: { title: 'Dawn', artist: 'Larks; J. Wren', album: 'meadow' }
      }),
      hitAt(3, 'Music/Larks/Meadow/07 Dawn II.mp3')
    ]
    assert.deepEqual(squeezed(linesOf({ hits, folders: [folderAt(6, 'Music/Larks/Meadow', [2, 3])] })), [
      'Music/Owls/Barn/ ana~aaaa',
      '1 01 Dawn.mp3 4:07 320 kbit/s 12 B',
      '6 Music/Larks/Meadow/ 12 files, 50 MiB ana~aaaa',
      '2 01 Dawn.mp3 12 B',
      'J. Wren',
      '3 07 Dawn II.mp3 12 B'
    ])
    const away = { hits: [hitAt(1, 'Music/a.mp3', {}, false)], folders: [] }
    assert.match(linesOf(away)[0] ?? '', /ana~aaaa \(unconfirmed\)$/)
    assert.match(linesOf(away, { offline: new Set([ANA.peerId]) })[0] ?? '', /ana~aaaa \(offline\)$/)
  })

  it('say which are restricted', () => {
    const hits = [hitAt(1, 'Notes/a.txt', { restricted: true })]
    assert.match(linesOf({ hits, folders: [] })[0] ?? '', /ana~aaaa +restricted$/)
  })

  it('keep the ends of long and wide names within the screen', () => {
    const folder = `Music/${'東京'.repeat(40)}/\x1b[2JAlbum`
    const lines = linesOf({
      hits: [hitAt(1, `${folder}/${'long '.repeat(30)}end.mp3`)],
      folders: [folderAt(2, folder, [1])]
    })
    for (const line of lines) assert.ok(width(line) < 80 && !line.includes('\x1b'), line)
    assert.match(lines.join('\n'), /Album\/\n +12 files, 50 MiB +ana~aaaa\n.*end\.mp3 +12 B$/)
  })

  it('say how many matches of a folder are left out', () => {
    const hits = Array.from({ length: 80 }, (_, i) => hitAt(i + 1, `Music/${i}.mp3`))
    const results = {
      hits,
      folders: [
        folderAt(
          81,
          'Music',
          hits.map(({ row }) => row)
        )
      ]
    }
    assert.match(linesOf(results).at(-1) ?? '', /and 30 more matches/)
    assert.equal(linesOf(results, { isWhole: true }).length, 81)
  })

  it('are grouped by the node, and printed once even if they are taller than the window', async () => {
    await using cli = await startCliNode()
    cli.node.hits = Array.from({ length: 40 }, (_, i) => hitAt(i + 1, `Music/${i}/song${i}.mp3`))
    const { out } = await cli.command('search song', {}, { isTTY: true, columns: 80, rows: 24 })
    assert.equal(out.match(/song\d+\.mp3/g)?.length, 40)
    assert.deepEqual(cli.node.asked, [['search', { text: 'song', group: true }]])
  })

  it('end with the members that are offline', () => {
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
      coverageLine({ ...done, offlineMembers: [ANA] }, {}),
      'searched all 5 files on 1 node; offline: ana~aaaa'
    )
  })
})
