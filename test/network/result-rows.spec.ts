import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { basename } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const tracks = (folder: string, name: string, count: number, ending = 'mp3') =>
  Array.from({ length: count }, (_, i) => `${folder}/${name}${i + 1}.${ending}`)

const LIBRARIES = {
  ana: [
    ...tracks('Larks/Meadow', 'meadow', 6),
    ...tracks('Larks/Barn', 'barn', 4),
    ...tracks('Larks/Live/CD1', 'rain', 2),
    ...tracks('Larks/Live/CD2', 'snow', 2),
    'Larks/Live/cover.jpg',
    'Larks/Live/Scans/back.jpg'
  ],
  cleo: [
    ...tracks('Larks (1999)/Meadow', 'meadow', 2),
    ...tracks('Larks - Barn', 'barn', 4),
    ...tracks('Larks - Meadow (FLAC)', 'meadow', 6, 'flac')
  ],
  ben: [...tracks('Unsorted/b', 'barn', 4), 'Unsorted/rain1.mp3']
}

describe('Search results from peers with overlapping files', function () {
  this.timeout(90_000)
  let net: LocalNodes
  let ben: LocalNode

  before(async () => {
    net = await LocalNodes.onLoopback()
    for (const [name, paths] of Object.entries(LIBRARIES)) {
      ben = await net.join(name, { reshare: false })
      for (const path of paths) await net.write(`${name}/Music/${path}`, basename(path))
      await ben.cli('share', '--wait', net.path(`${name}/Music`))
    }
    await eventually(async () => {
      const { hits } = await ben.search({ text: 'larks', strategy: 'index' })
      assert.equal(hits.flatMap(({ providers }) => providers).length, 28)
    }, WITHIN)
  })
  after(() => net[Symbol.asyncDispose]())

  /** Returns the rows that a search prints in a terminal of 120 columns, without their sizes and dates. */
  async function terminal(...words: string[]): Promise<string[]> {
    const { code, out, err } = await ben.terminal({ isTTY: true, columns: 120 }, 'search', ...words)
    assert.equal(code, 0, err)
    const [, ...lines] = out.split('\n').filter(Boolean)
    return lines.map(line =>
      line
        .replace(/\d{4}-\d\d-\d\d|\d+ files, |\d+ B/g, '')
        .trim()
        .replace(/ +/g, ' ')
    )
  }

  async function saved(rows: string, folder: string): Promise<string[]> {
    const { code, err } = await ben.cli('get', rows, '-o', `${net.path(folder)}/`)
    assert.equal(code, 0, err)
    const files = await readdir(net.path(folder), { recursive: true, withFileTypes: true })
    return files.flatMap(file => (file.isFile() ? file.name : [])).sort()
  }

  it('show one line per album and audio format, and mark albums whose files the user already has, even under other names', async () => {
    const lines = await terminal('larks')
    assert.deepEqual(
      lines.map(line => Number.parseInt(line, 10)),
      [1, 2, 3, 4, 5]
    )
    assert.deepEqual(lines.map(line => line.slice(2).replace(/.*Barn\/ (\(.*\)).*/, 'Barn $1')).sort(), [
      'Barn (MP3, you have it)',
      'Larks - Meadow (FLAC)/ (FLAC) Music cleo',
      'Larks/ (you have some) Music ana',
      'Live/ (MP3, you have some) Music/Larks ana',
      'Meadow/ (MP3, cleo has part of it) Music/Larks ana'
    ])
  })

  it('list each album once on the Home page', async () => {
    await eventually(async () => {
      const { folders, rows } = await ben.api.news({ signal: AbortSignal.timeout(30_000) })
      const shown = rows.map(
        ({ copies, have }) => `${folders[copies[0] ?? 0]?.files} ${copies.length} ${have}`
      )
      assert.deepEqual(shown.sort(), ['4 2 all', '6 1 some', '6 1 undefined', '6 2 undefined'])
    }, WITHIN)
  })

  it('suggest the matching folders if no file has the requested name', async () => {
    const { code, err } = await ben.cli('get', 'Live')
    assert.notEqual(code, 0)
    assert.match(
      err,
      /no file named Live was found.*\nthese folders match.*\n +ana~\w+\/Music\/Larks\/Live +\(\d+ B\)\n$/
    )
  })

  it('keep row number 1 for the first result after the next result page is shown', async () => {
    const [first] = await terminal('meadow', 'ext:mp3,flac', '--limit', '1')
    assert.match(first ?? '', /^1 /)
    assert.match((await terminal('--more'))[0] ?? '', /^2 /)
    assert.equal((await saved('1', 'first')).length, 6)
  })

  it('save no file twice when a range of rows is downloaded', async () => {
    await terminal('larks')
    const names = await saved('1-5', 'albums')
    assert.deepEqual([names.length, new Set(names).size], [22, 22])
    await terminal('barn', '--all', '--from', 'ana')
    assert.equal((await saved('1-5', 'listed')).length, 4)
  })
})
