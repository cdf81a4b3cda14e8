import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { searchCoverageLine } from '../../../src/cli/render/coverage.ts'
import { terminalLines } from '../../../src/cli/render/result-table.ts'
import { displayWidth } from '../../../src/cli/render/safe-text.ts'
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

/** Returns the lines below the header. */
const linesOf = (rows: ResultRow[], view = {}) =>
  terminalLines(rows, { columns: 80, offline: new Set(), ...view }).slice(1)
const squeezed = (lines: string[]) => lines.map(line => line.trim().replace(/ +/g, ' '))

describe('Search results on a terminal', () => {
  it("show a signed copy under its offline owner, with the version's date and its holder", () => {
    const owner = {
      peerId: 'peer-eeee',
      nickname: 'eva',
      asOf: new Date(2027, 0, 2).getTime(),
      isReachable: false
    }
    const row = { ...folderAt(1, 'Course', []), isCopy: true as const, owner }
    row.holders.push({
      ...row.holders[0]!,
      peerId: 'ben',
      nickname: 'ben',
      isPartial: true,
      isOtherVersion: true
    })

    assert.deepEqual(squeezed(linesOf([row], { columns: 120 })), [
      '1 Course/ (12 files, eva is offline, as of 2027-01-02, from ana) eva +1 50 MiB'
    ])
  })

  it('form one table, and show reachability only for unconfirmed or offline providers', () => {
    const tags = { title: 'Dawn', artist: 'Larks; J. Wren', album: 'meadow' }
    const matches = [
      fileAt(3, 'Music/Larks/Meadow/01 Dawn.mp3', { tags }),
      fileAt(4, 'Music/Larks/Meadow/07 Dawn II.mp3')
    ]
    const rows = [
      fileAt(1, 'Music/Owls/Barn/02 Dawn.mp3', { duration: 247, bitrate: 320_000 }),
      { ...folderAt(2, 'Music/Larks/Meadow', matches), format: 'MP3', bitrate: 160_000 }
    ]
    assert.deepEqual(squeezed(linesOf(rows)), [
      '1 02 Dawn.mp3 (4:07 320 kbit/s) Music/Owls/Barn ana 12 B',
      '2 Meadow/ (12 files) Music/Larks ana 50 MiB',
      '3 01 Dawn.mp3 Music/Larks/Meadow ana 12 B',
      'J. Wren',
      '4 07 Dawn II.mp3 Music/Larks/Meadow ana 12 B'
    ])
    const unreachable = [fileAt(1, 'Music/a.mp3', {}, false)]
    assert.match(linesOf(unreachable)[0] ?? '', /a\.mp3 \(unconfirmed\)/)
    assert.match(linesOf(unreachable, { offline: new Set([ANA.peerId]) })[0] ?? '', /a\.mp3 \(offline\)/)
  })

  it('label a non-public file as "restricted"', () => {
    assert.match(linesOf([fileAt(1, 'Notes/a.txt', { restricted: true })])[0] ?? '', /a\.txt \(restricted\)/)
  })

  it('fit the screen width, keeping the ends of long and wide names', () => {
    const folder = `Music/${'東京'.repeat(40)}/\x1b[2JAlbum`
    const lines = linesOf([folderAt(1, folder, [fileAt(2, `${folder}/${'long '.repeat(30)}end.mp3`)])])
    for (const line of lines) assert.ok(displayWidth(line) < 80 && !line.includes('\x1b'), line)
    assert.match(lines.join('\n'), /Album\/ \(12 files\) .* ana +50 MiB\n.*end\.mp3 .* 12 B$/)
  })

  describe('of a course, at 80 columns,', () => {
    const lecture = (row: number, name: string, more: Partial<ResultRow> = {}): ResultRow => {
      const path = `Systems Programming 2027/Lectures/${name}`
      const holders = ['Marta Ruiz', 'Ben', 'Carla'].map((nickname, i) => ({
        peerId: `peer-${i}`,
        nickname,
        path,
        isOwn: false,
        isReachable: true
      }))
      return fileAt(row, path, { holders, modified: new Date(2027, 0, 2).getTime(), ...more })
    }

    it('lose leading folders and the date before a name or a person is cut', () => {
      assert.deepEqual(squeezed(linesOf([lecture(1, 'Lecture 07 - Compression methods.pdf')])), [
        '1 Lecture 07 - Compression methods.pdf …/Lectures Marta Ruiz +2 12 B'
      ])
    })

    it('keep both ends of a long name, and the start of a person with the number of other holders', () => {
      const row = lecture(1, 'Lecture 07 - Compression, entropy and the coding of long texts.pdf')
      row.holders[0]!.nickname = 'María del Carmen Ruiz'
      assert.match(
        squeezed(linesOf([row])).join('\n'),
        /^1 Lecture 07 - Com.*….*texts\.pdf …\/Lectures María del.*… \+2 12 B$/
      )
    })

    it('spend one line for the whole table on "you have it"', () => {
      const rows = [1, 2, 3].map(n =>
        lecture(n, `Lecture 0${n} - Compression.pdf`, n < 3 ? { have: 'all' } : {})
      )
      assert.deepEqual(
        squeezed(linesOf(rows)).map(line => line.replace(/ - .*/, '')),
        ['* 1 Lecture 01', '* 2 Lecture 02', '3 Lecture 03', '* you have it']
      )
    })

    it('suggest `update` for a changed folder, and do not say that you have it', () => {
      const update = { path: '/home/ben/My course', target: 'p2p:x', parents: false, output: '/home/ben' }
      const text = linesOf([{ ...folderAt(1, 'Course', []), have: 'all', update }]).join('\n')
      assert.match(text, /changed since you saved it; to update:\s+p2pnode update "\/home\/ben\/My course"$/)
      assert.doesNotMatch(text, /you have/)
    })
  })

  it('have one line for each row number, and no line that wraps', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'ab 東é-'), minLength: 1, maxLength: 90 })
    const results = fc.array(
      fc.record({ name: text, folder: text, nickname: text, isFolder: fc.boolean() }),
      { maxLength: 6 }
    )
    await fc.assert(
      fc.property(results, fc.integer({ min: 50, max: 130 }), (given, columns) => {
        const rows = given.map(({ name, folder, nickname, isFolder }, i) => {
          const path = `${folder}/${name}`
          const holders = [{ peerId: `peer-${i}`, nickname, path, isOwn: false, isReachable: false }]
          return fileAt(i + 1, path, {
            holders,
            kind: isFolder ? 'folder' : 'file',
            modified: 1e12,
            have: 'some'
          })
        })
        const lines = linesOf(rows, { columns })
        assert.deepEqual(
          lines.flatMap(line => /^ (\d) /.exec(line)?.[1] ?? []),
          rows.map(({ row }) => String(row))
        )
        for (const line of lines) assert.ok(displayWidth(line) < columns, line)
      })
    )
  })

  it('add the end of the PeerId to a nickname that two holders share', () => {
    const holders = [{ peerId: 'peer-bbbb', nickname: 'Ana', path: 'b', isOwn: false, isReachable: true }]
    assert.deepEqual(squeezed(linesOf([fileAt(1, 'a'), fileAt(2, 'b', { holders })])), [
      '1 a ana~aaaa 12 B',
      '2 b Ana~bbbb 12 B'
    ])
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

  it('are counted by row, and are a success even if a later page has no new hits', async () => {
    await using cli = await startCliNode()
    const rows = [folderAt(3, 'A', [fileAt(4, 'A/a'), fileAt(undefined, 'A/b')]), folderAt(5, 'B', [])]
    cli.node.hits = []
    cli.node.doneOverrides = { rows: [{ ...folderAt(1, 'C', []), isRepeated: true }, ...rows] }

    const { code, err } = await cli.command('search --more', {}, { isTTY: true, columns: 80 })
    assert.equal(code, 0)
    assert.match(err, /^2 folders and 1 file in /)
  })

  it('report that holders were cut', async () => {
    await using cli = await startCliNode()
    cli.node.doneOverrides = { areHoldersCut: true }
    assert.match((await cli.command('search lab')).err, /not shown; add --from PEER/)
  })

  it('give one state for an absent member', async () => {
    await using cli = await startCliNode()
    cli.node.doneOverrides = {
      coverage: { providers: 3, covered: 1, files: 9, filesCovered: 5 },
      gaps: [{ reason: 'unreachable', count: 2, peers: [ANA, { peerId: 'bbbb', nickname: 'ben' }] }],
      offlineMembers: [{ ...ANA, list: 'partial' }]
    }

    const { err } = await cli.command('search lab', {}, { isTTY: true, columns: 80 })
    assert.match(err, /5 of 9 files; ben~bbbb could not be reached: [^;]*; offline: ana~aaaa \(part of/)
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

describe('The facts that tell search rows apart', () => {
  type Holder = ResultRow['holders'][number]
  const at = (hour: number): number => new Date(2026, 4, 12, hour).getTime()
  const holder = (nickname: string, path: string, more: Partial<Holder> = {}): Holder => ({
    peerId: `${nickname}-0000`,
    nickname,
    path,
    isOwn: false,
    isReachable: true,
    ...more
  })
  const folder = (row: number, path: string, more: Partial<ResultRow> = {}): ResultRow => ({
    ...folderAt(row, path, []),
    modified: at(9),
    ...more
  })

  for (const columns of [40, 80, 120])
    for (const kind of ['heading', 'folder', 'file'] as const)
      it(`are complete for ${kind}s of one name at ${columns} columns`, () => {
        const path = (year: number): string =>
          `${'Faculty/'.repeat(9)}${year}/${'Autumn/'.repeat(9)}CS101/Week 3`
        const files = kind === 'file' ? undefined : 12
        const copy = { isCopy: true, have: 'some', modified: at(14) } as const
        const rows = [folder(1, path(2026), { kind, files }), folder(2, path(2027), { kind, files, ...copy })]
        const lines = linesOf(rows, { columns })

        const [first = '', second = ''] = squeezed(lines)
          .join(' ')
          .split(/ (?=2 Week)/)
        assert.match(first, /\/2026\/.* 09:00/)
        for (const fact of ['/2027/', '14:00', 'copy', 'you have some'])
          assert.ok(second.includes(fact), second)
        for (const line of lines) assert.ok(displayWidth(line) < columns, line)
      })

  it('include a difference in the middle of a folder name that is wider than the screen', () => {
    const paths = [1, 2].map(n => `${'東'.repeat(30)}${n}${'京'.repeat(30)}/Lab`)
    const text = squeezed(
      linesOf(
        paths.map((path, i) => folder(i + 1, path)),
        { columns: 40 }
      )
    ).join('')
    for (const path of paths) assert.ok(text.includes(path), text)
  })

  it('are shown for different matches of one name', () => {
    const rows = ['ana', 'ben'].map((name, i) => {
      const path = `${name}/main.py`
      const { kind: _, ...match } = fileAt(2 * i + 2, path, {
        cid: name,
        modified: at(9),
        holders: [holder(name, path)]
      })
      return folder(2 * i + 1, name, { matches: [match] })
    })
    assert.equal(squeezed(linesOf(rows))[3], '4 main.py ben ben 12 B 2026-05-12')
  })

  it('leave an album on one line, and give other folders a date if it is valid', () => {
    const album = folder(1, 'Music/Larks/Meadow', { hasAudio: true, format: 'MP3', bitrate: 320_000 })
    assert.deepEqual(squeezed(linesOf([album])), [
      '1 Meadow/ (12 files, MP3 320) Music/Larks ana 50 MiB 2026-05-12'
    ])

    const rows = [at(9), undefined, -1e15, 8e15, 1e300, NaN].map((modified, i) =>
      folder(i + 1, `Lab ${i}`, { modified })
    )
    assert.deepEqual(
      linesOf(rows).map(line => /MiB(.*)/.exec(line)?.[1]?.trim()),
      ['2026-05-12', '', '', '', '', '']
    )
  })

  it('name the owner and its path, even if the target is a copy', () => {
    const holders = [
      holder('ben', 'Exam', { isCopy: true }),
      holder('ana', 'CS101/Exam', { isCopy: false, isReachable: false })
    ]
    const lines = linesOf([folder(1, 'Exam', { holders })], { offline: new Set(['ana-0000']) })
    assert.match(lines.join(), /Exam\/ \(12 files, ana is offline\) +CS101 +ana \+1 /)
  })

  it('do not present a partial holder as a source of the whole folder', () => {
    const holders = [
      holder('ana', 'Exam', { isReachable: false }),
      holder('ben', 'Exam', { isPartial: true })
    ]
    const rows = [folder(1, 'Exam', { holders, offlineFiles: 12 })]
    const offline = new Set(['ana-0000'])

    assert.match(
      linesOf(rows, { offline }).join('\n'),
      /offline, ben has part of it\) +ana .*\n +only partial copies are online/
    )
  })
})
