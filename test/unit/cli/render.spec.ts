import assert from 'node:assert/strict'
import { Writable } from 'node:stream'
import { stripVTControlCharacters } from 'node:util'
import * as fc from 'fast-check'
import { formatBytes } from '../../../src/base/format-bytes.ts'
import { logLine } from '../../../src/cli/render/log-line.ts'
import { openProgress, progressText } from '../../../src/cli/render/progress.ts'
import { displayWidth, escapeForTerminal, jsonLine, shorten } from '../../../src/cli/render/safe-text.ts'
import { hitLine } from '../../../src/cli/render/search-results.ts'
import { searchStageNotes, searchStageTable } from '../../../src/cli/render/search-stages.ts'
import { textNotes } from '../../../src/cli/render/share-text.ts'
import { table } from '../../../src/cli/render/table.ts'
import { formatDuration, formatPercent } from '../../../src/cli/render/units.ts'
import type { Download, Share, StageReport } from '../../../src/node/api/api.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { peerName } from '../../../src/typed/peer-name.ts'
import { aDownload, aHit, PEER } from '../../support/api-samples.ts'

const text = fc.string({ unit: 'binary', maxLength: 30 })
const UNSAFE_CHARACTER = /[\p{Cc}\p{Zl}\p{Zp}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/u

describe('terminal-safe text formatting', () => {
  it('escapes control and bidirectional characters', () => {
    assert.equal(
      escapeForTerminal('a\x1b[2Jb\u202ecod.exe\nc\u009b'),
      'a\\u{1b}[2Jb\\u{202e}cod.exe\\nc\\u{9b}'
    )
    assert.equal(escapeForTerminal('canción 写真 👨‍👩‍👧'), 'canción 写真 👨‍👩‍👧')
  })

  const widths: [string, number][] = [
    ['canción', 7],
    ['写真 ｶﾅ', 7],
    ['ㄅ￥', 4],
    ['スーパーマーケット', 18],
    ['👨‍👩‍👧🇪🇸❤️', 6],
    ['e\u0301', 1]
  ]
  for (const [text, columns] of widths)
    it(`counts ${columns} columns for ${text}`, () => assert.equal(displayWidth(text), columns))

  it('leaves no control or bidirectional character in any input', async () => {
    await fc.assert(fc.property(text, name => !UNSAFE_CHARACTER.test(escapeForTerminal(name))))
  })

  it('produces JSON that parses to the same value and has no raw control characters', async () => {
    await fc.assert(
      fc.property(text, name => {
        const line = jsonLine({ name })
        assert.deepEqual(JSON.parse(line), { name })
        assert.ok(!UNSAFE_CHARACTER.test(line.slice(0, -1)))
      })
    )
  })

  it('never lets shortened text exceed the given width', async () => {
    await fc.assert(
      fc.property(
        text,
        fc.nat({ max: 20 }),
        (name, n) => displayWidth(shorten(escapeForTerminal(name), n + 1)) <= n + 1
      )
    )
  })
})

describe('rendering', () => {
  it('aligns columns by display width, and escapes cells', () => {
    const rows = [
      { name: '写真', n: 7 },
      { name: 'a\nb', n: 1_200 }
    ]
    const lines = table(rows, [
      { title: 'NAME', cellText: row => row.name },
      { title: 'N', cellText: row => String(row.n), right: true }
    ])
    assert.equal(lines, 'NAME     N\n写真     7\na\\nb  1200\n')
    assert.equal(table([], []), '')
  })

  describe('a table on a terminal', () => {
    const path = '/home/ana/音楽/Blue Danube.mp3'
    const lines = (columns: number, rate = '') =>
      table(
        [{ id: 'd1', name: 'Blue Danube.mp3', path }],
        [
          { title: 'ID', cellText: row => row.id },
          { title: 'RATE', cellText: () => rate },
          { title: 'NAME', cellText: row => row.name, spare: true },
          { title: 'PATH', cellText: row => row.path, cut: 'middle' }
        ],
        { isTTY: true, columns }
      ).split('\n')

    it('is printed in full if it fits', () => {
      assert.deepEqual(lines(58, '1 B/s'), [
        'ID  RATE   NAME             PATH',
        `d1  1 B/s  Blue Danube.mp3  ${path}`,
        ''
      ])
    })

    it('drops empty columns, then redundant columns, then shortens paths in the middle', () => {
      assert.equal(lines(51)[1], `d1  Blue Danube.mp3  ${path}`)
      assert.equal(lines(41, '1 B/s')[1], `d1  1 B/s  ${path}`)
      assert.equal(lines(30)[1], 'd1  /home/an…/Blue Danube.mp3')
      for (let columns = 16; columns < 60; columns++)
        for (const line of lines(columns)) assert.ok(displayWidth(line) <= columns, line)
    })
  })

  const bytes: [number, string][] = [
    [0, '0 B'],
    [1_023, '1023 B'],
    [1_024, '1.0 KiB'],
    [10_240, '10 KiB'],
    [1_048_575, '1.0 MiB'],
    [1.5 * 1024 ** 3, '1.5 GiB']
  ]
  for (const [n, expected] of bytes)
    it(`formats ${n} bytes as ${expected}`, () => assert.equal(formatBytes(n), expected))

  const durations: [number, string][] = [
    [4, '4 ms'],
    [1_500, '1.5 s'],
    [59_600, '1m 00s'],
    [7_260_000, '2h 01m'],
    [90_000_000, '1d 1h']
  ]
  for (const [ms, expected] of durations) {
    it(`formats ${ms} ms as ${expected}`, () => assert.equal(formatDuration(ms), expected))
  }

  it('never rounds an incomplete transfer up to 100%', () => {
    assert.equal(formatPercent(999, 1_000), '99%')
    assert.equal(formatPercent(0, 0), '100%')
    assert.equal(formatPercent(5, null), '?')
  })

  it('names a peer by nickname and the end of its id', () => {
    assert.equal(peerName({ peerId: PEER, nickname: 'ana' }), `ana~${PEER.slice(-4)}`)
    assert.equal(peerName({ peerId: PEER, nickname: null }), `~${PEER.slice(-4)}`)
  })

  it('shows a hit with how many of its providers are reachable', () => {
    const unconfirmed = { peerId: PEER, nickname: 'bob', how: 'index', confirmed: false } as const
    const line = hitLine(aHit({ row: 3, name: 'a\u202e.txt', providers: [unconfirmed, ...aHit().providers] }))
    assert.match(line, /^ {2}3 .*12 B {2}a\\u\{202e\}\.txt .*1 of 2 reachable .*ana~.* docs$/)
  })

  it('marks a hit as not available if all its providers deny having the file', () => {
    const denied = (nickname: string) =>
      ({ peerId: PEER, nickname, how: 'index', confirmed: false, denied: true }) as const
    const unsure = { peerId: PEER, nickname: 'cid', how: 'index', confirmed: false } as const
    assert.match(
      hitLine(aHit({ providers: [denied('ana'), denied('bob')] })),
      /0 of 2 reachable +not available +docs$/
    )
    assert.match(hitLine(aHit({ providers: [unsure, denied('bob')] })), / 1 unconfirmed +cid~.* docs$/)
  })

  it('formats a log record as a sentence, with a stack trace only on request', () => {
    const err = { message: 'disk\x1b full', stack: 'Error: disk full\n    at x' }
    const line = JSON.stringify({ level: 40, time: 0, pid: 1, err, msg: 'not saved' })
    assert.match(logLine(line, false), /^\d\d:\d\d:\d\d warning: not saved: disk\\u\{1b\} full\n$/)
    assert.match(logLine(line, true), / full\nError: disk full\n {4}at x\n$/)
    const bare = JSON.stringify({ level: 50, time: 0, err, msg: err.message })
    assert.match(logLine(bare, false), / error: disk\\u\{1b\} full\n$/)
  })

  it('shows the messages, bytes and time that each search stage used', () => {
    const stages = [
      { stage: 'flood', messages: 1_234, bytes: 2_048, hits: 1, elapsedMs: 40, nodes: 9 }
    ] as const
    assert.match(searchStageTable(stages), /STAGE.*\nflood +1 +1,234 +2\.0 KiB +9 +40 ms\n/)
  })

  const bare = { messages: 0, bytes: 0, hits: 0, elapsedMs: 0 }
  const notes: Array<{ name: string; report: StageReport; expect: string[] }> = [
    { name: 'nothing if there are no details', report: { ...bare, stage: 'catalogue' }, expect: [] },
    {
      name: 'the neighbours of a probe',
      report: { ...bare, stage: 'neighbours', peersByHop: [8], droppedHits: { repeated: 1, late: 1_002 } },
      expect: ['neighbours  peers by hop: 1: 8', 'neighbours  hits dropped: 1,003 (late 1,002, repeated 1)']
    },
    {
      name: 'a hint to use --trace if it was not traced',
      report: { ...bare, stage: 'flood', peersByHop: [8], peersUntold: 53 },
      expect: ['flood       peers by hop: 1: 8, later hops: 53 (use --trace for per-hop counts)']
    },
    {
      name: 'the number of peers at each hop count, and the number of peers whose hop count is unknown',
      report: { ...bare, stage: 'flood', peersByHop: [8, 21, 40], peersUntold: 1_500, visits: [] },
      expect: ['flood       peers by hop: 1: 8, 2: 21, 3: 40, hop unknown: 1,500']
    },
    {
      name: 'the number of queries that this node dropped, and a note that other nodes may have dropped more',
      report: { ...bare, stage: 'flood', droppedCopies: { 'no-budget': 4, 'no-report': 1 }, truncated: true },
      expect: ['flood       copies dropped: 5 (no-budget 4, no-report 1), and possibly more at later hops']
    },
    {
      name: 'a note that other nodes dropped forwarded queries',
      report: { ...bare, stage: 'flood', truncated: true },
      expect: ['flood       some copies of the query were dropped at later hops']
    },
    {
      name: 'a note that the result limit was reached',
      report: { ...bare, stage: 'catalogue', truncated: true },
      expect: ['catalogue   stopped at the result limit']
    }
  ]
  for (const { name, report, expect } of notes) {
    it(`annotates a search stage with ${name}`, () => {
      assert.equal(searchStageNotes([report]), expect.map(line => `${line}\n`).join(''))
    })
  }

  it('describes the progress of a download', () => {
    const running = aDownload({ state: 'downloading', size: 2_048, bytesDone: 1_024, rate: 512, etaS: 2 })
    assert.equal(progressText(running), '50%, 1.0 KiB of 2.0 KiB, 512 B/s, 2.0 s left, 0 sources')
    assert.equal(progressText(aDownload()), 'finding, 0 B of 12 B')
    assert.equal(progressText(aDownload({ size: null })), 'finding')
    const slow = aDownload({ state: 'downloading', size: 4_096, bytesPending: 2_048, rate: 16_384, etaS: 1 })
    assert.match(progressText(slow), /^50%, 2.0 KiB of 4.0 KiB, 16 KiB\/s/)
    assert.match(progressText({ ...slow, size: null }), /^2.0 KiB, 16 KiB\/s/)
    assert.match(progressText({ ...slow, rate: 3, etaS: 1e6 }), /KiB, waiting for data, 0 sources$/)
    const sources = [{ peerId: 'ann', bytes: 0, rate: 0, state: 'left: timeout' }]
    assert.match(
      progressText(aDownload({ waitReason: 'no-source', sources })),
      /^looking for sources, .*: the source is not responding; retrying$/
    )
    // A run that has just started still lists the sources of the previous run.
    assert.equal(progressText(aDownload({ sources })), 'finding, 0 B of 12 B')
    const lacking = { ...sources[0]!, peerId: 'bob', state: 'left: not-found' }
    assert.match(
      progressText(aDownload({ waitReason: 'no-source', sources: [lacking] })),
      /the source no longer offers it/
    )
    assert.match(
      progressText(aDownload({ waitReason: 'no-source', sources: [...sources, lacking] })),
      /no reachable source has/
    )
    const relayed = sources.map(source => ({ ...source, state: 'left: relay-used-up' }))
    assert.match(
      progressText(aDownload({ waitReason: 'no-source', sources: relayed })),
      /: the relay has used up its daily quota$/
    )
    assert.equal(progressText(aDownload({ size: null, state: 'downloading' })), 'downloading, 0 sources')
  })

  describe('the download progress bar', () => {
    let shown: string
    const screen = (isTTY: boolean) => {
      shown = ''
      const write = (chunk: unknown, _: unknown, done: () => void): void => {
        shown += chunk
        done()
      }
      return Object.assign(new Writable({ write }), { isTTY, columns: 100, rows: 24 })
    }
    /** Returns the current text of the line, as a terminal would show it. */
    const line = (): string => {
      return stripVTControlCharacters(shown.split('\x1b[1G').at(-1) ?? '')
    }
    const running = (fields: Partial<Download>) =>
      aDownload({ state: 'downloading', name: '\x1b[31mfilm.mp4', size: 2_048, rate: 512, ...fields })

    it('updates in place, and clears its line and restores the cursor when stopped', async () => {
      const progress = await openProgress(screen(true), progressText)
      progress.show(aDownload({ name: 'film.mp4', size: null }))
      assert.equal(line(), `film.mp4 [${' '.repeat(24)}] finding`)
      progress.show(running({ bytesDone: 512, etaS: 3 }))
      const text = '25%, 512 B of 2.0 KiB, 512 B/s, 3.0 s left, 0 sources'
      await eventually(() =>
        assert.equal(line(), `\\u{1b}[31mfilm.mp4 [${'■'.repeat(6)}${' '.repeat(18)}] ${text}`)
      )
      assert.ok(shown.includes('\x1b[?25l'), 'the cursor is hidden')
      progress.stop()
      progress.stop()
      assert.equal(line(), '')
      assert.ok(shown.lastIndexOf('\x1b[?25h') > shown.lastIndexOf('\x1b[?25l'), 'and shown again')
      assert.equal(shown.split('\x1b[?25h').length, 2)
      assert.ok(!shown.includes('\n') && !shown.includes('\x1b[31m'))
    })

    it('fits a narrow terminal by shortening the file name and omitting the bar, but shows the statistics in full', async () => {
      const sources = aDownload().sources
      const fields = {
        name: '映画'.repeat(40),
        size: 20 * 1024 ** 3,
        bytesDone: 512 * 1024 ** 2,
        etaS: 3_725,
        sources
      }
      const text = progressText(running(fields))
      for (const columns of [80, 60]) {
        const progress = await openProgress(Object.assign(screen(true), { columns }), progressText)
        progress.show(running(fields))
        const shown = line()
        progress.stop()
        assert.ok(displayWidth(shown) < columns, shown)
        assert.ok(shown.startsWith('映') && shown.endsWith(text), shown)
        assert.equal(shown.includes('['), columns === 80, shown)
      }
    })

    it('truncates a long name to leave space for the statistics', async () => {
      const progress = await openProgress(screen(true), progressText)
      progress.show(running({ name: '映画'.repeat(40), bytesDone: 2_048 }))
      const name = line().slice(0, line().indexOf(' ['))
      progress.stop()
      assert.ok(displayWidth(name) <= 24 && name.endsWith('…'), name)
    })

    it('prints nothing before the first progress update, and prints plain lines if the output is not a terminal', async () => {
      const silent = await openProgress(screen(true), progressText)
      silent.stop()
      assert.equal(shown, '')
      const progress = await openProgress(screen(false), progressText)
      progress.show(aDownload({ name: 'film.mp4' }))
      for (const bytesDone of [512, 1_024]) progress.show(running({ bytesDone, etaS: 3 }))
      progress.stop()
      assert.deepEqual(shown.split('\n'), [
        'film.mp4: finding, 0 B of 12 B',
        '\\u{1b}[31mfilm.mp4: 25%, 512 B of 2.0 KiB, 512 B/s, 3.0 s left, 0 sources',
        ''
      ])
    })
  })
})

describe('the note on a document that is searchable only in part', () => {
  it('gives its causes as examples, including a filter', () => {
    const documents = { indexed: 1, unread: [{ path: 'a.xlsx', reason: 'cut' }] }
    const share = { path: '/docs', state: 'ready', text: true, documents } as Share

    assert.match(
      textNotes(share, path => path, false).join(''),
      /a\.xlsx: for example, .* a filter hides rows/
    )
  })
})
