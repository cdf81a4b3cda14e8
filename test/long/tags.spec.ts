import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { TAG_FIELDS, type Tags } from '../../src/wire/tags.ts'
import { LocalNodes, WITHIN } from '../network/local-nodes.ts'
import { findChromium, launchChromium, openPage, searchFor } from '../support/chromium.ts'
import { writeFiles } from '../support/page-samples.ts'
import { taggedMp3 } from '../support/tagged-mp3.ts'
import { openDetails, pressInMenu } from '../support/transfers-page.ts'

const hasFfmpeg = ['ffmpeg', 'ffprobe'].every(tool => spawnSync(tool, ['-version']).status === 0)
const chromium = await findChromium()
const SAMPLES: Tags[] = [
  { artist: 'Björk Guðmundsdóttir', album: 'Años de café', title: 'Déjà vu' },
  { artist: 'AC/DC', album: 'Кино; 東京', title: 'Either/Or' },
  { artist: 'Simon / Garfunkel', album: '1999', title: 'Voilà' }
]
const FORMATS = {
  'v23.mp3': ['-id3v2_version', '3'],
  'v24.mp3': ['-id3v2_version', '4'],
  'a.flac': [],
  'a.ogg': [],
  'a.opus': [],
  'a.m4a': [],
  'misnamed.mp3': ['-f', 'ipod']
}

function encode(path: string, tags: Tags, options: string[]): void {
  // Without ID3v2, ffmpeg accepts the ID3v1 fields only under these names.
  const named = options.includes('-write_id3v1')
    ? { TPE1: tags.artist, TALB: tags.album, TIT2: tags.title }
    : tags
  const metadata = Object.entries(named).flatMap(([field, text]) => ['-metadata', `${field}=${text}`])
  execFileSync('ffmpeg', [
    '-v',
    'error',
    '-y',
    '-f',
    'lavfi',
    '-i',
    `sine=d=1:f=${path.length * 10}`,
    ...metadata,
    ...options,
    path
  ])
}

function probe(path: string): Tags {
  const { format, streams } = JSON.parse(
    String(execFileSync('ffprobe', ['-v', 'error', '-of', 'json', '-show_format', '-show_streams', path]))
  )
  const all = { ...streams[0].tags, ...format.tags }
  return Object.fromEntries(TAG_FIELDS.map(field => [field, all[field] ?? all[field.toUpperCase()]]))
}

describe('music tags', () => {
  it(`appear in search results with the values that ffprobe reads, and are not parsed again after a restart${hasFfmpeg ? '' : ' [skipped: needs ffmpeg and ffprobe]'}`, async function () {
    if (!hasFfmpeg) this.skip()
    await using net = await Testnet.start({ nodes: 2, topology: line, isolation: 'process' })
    const music = await writeFiles(join(net.node(0).folder, 'Music'), { 'notes.txt': 'no music' })
    const expected: Record<string, Tags> = {}
    for (const [i, tags] of SAMPLES.entries())
      for (const [format, options] of Object.entries(FORMATS)) {
        const name = `${i} ${format}`
        encode(join(music, name), tags, options)
        expected[name] = probe(join(music, name))
        assert.deepEqual(expected[name], tags, name)
      }
    // ID3v1 prescribes Latin-1, but ffmpeg writes UTF-8.
    expected['v1.mp3'] = { artist: 'AC/DC', album: 'Powerage', title: 'Sin City' }
    encode(join(music, 'v1.mp3'), expected['v1.mp3'], ['-id3v2_version', '0', '-write_id3v1', '1'])
    // In ID3v2.3 a slash separates artists, and the parser trims each.
    expected['2 v23.mp3'] = { ...SAMPLES[2], artist: 'Simon/Garfunkel' }
    const agrees = (): Promise<unknown> =>
      eventually(async () => {
        const { hits } = await net.node(1).search('artist:bjork artist:acdc artist:simon')
        assert.deepEqual(Object.fromEntries(hits.map(({ name, tags }) => [name, tags])), expected)
      }, WITHIN)
    await net.node(0).share(music, { tags: true })
    await agrees()
    assert.deepEqual((await net.node(0).stats()).tags, { parsed: Object.keys(expected).length })
    await net.restart(0)
    await agrees()
    assert.deepEqual((await net.node(0).stats()).tags, {})
  })

  it('stay shared after a group backup is restored', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, next] = [await net.join('ana'), await net.join('next', {}, [])]
    await ana.cli('group', 'create', 'home')
    await ana.cli('share', '--tags', '--wait', await net.write('1.mp3', taggedMp3({ artist: 'Nina' })))
    await ana.cli('group', 'backup', net.path('backup'))
    await ana.kill()
    const { code, err } = await next.cli('group', 'restore', net.path('backup'))
    assert.equal(code, 0, err)
    await eventually(async () => (await next.search('nina')).hits.length === 1, WITHIN)
  })

  it(`can be enabled in the web UI, and are rendered as plain text${chromium ? '' : ' [skipped: no chromium in PATH]'}`, async function () {
    if (chromium === undefined) this.skip()
    await using net = await Testnet.start({ nodes: 1, isolation: 'process' })
    await using browser = await launchChromium(chromium)
    const node = net.node(0) as ProcessNode
    const title = '<img src=x onerror=alert(1)>'
    const files = [...'ABCDE'].map(album => [
      `${album}/Track 03.mp3`,
      taggedMp3({ artist: 'Nina', album, title })
    ])
    await node.share(await writeFiles(join(node.folder, 'Music'), Object.fromEntries(files)))
    const faults: string[] = []
    const page = await openPage(browser, node, faults)
    await page
      .getByRole('link', { name: /^My shares/ })
      .first()
      .click()
    const share = page.locator('.share')
    await openDetails(share)
    await page.getByText('This folder contains mostly music.').waitFor()
    await pressInMenu(share, 'Share music tags')
    await share.locator('.menu-button').click()
    await page.getByRole('button', { name: 'Stop sharing music tags' }).waitFor()
    await page.keyboard.press('Escape')
    await eventually(async () => (await node.search('nina')).hits.length === 5, WITHIN)
    await page.getByRole('link', { name: 'Home', exact: true }).click()
    await searchFor(page, 'artist:nina')
    await page.getByText(`Nina - ${title} (E)`).waitFor()
    await page.locator('.hit').getByRole('link', { name: 'E', exact: true }).waitFor()
    assert.equal(await page.locator('.expand, .hit img').count(), 0)

    const peer = (await net.add([0])) as ProcessNode
    await net.caughtUp(6)
    await eventually(async () => (await peer.search('track')).hits[0]?.tags !== undefined, WITHIN)
    const other = await openPage(browser, peer, faults)
    await searchFor(other, 'artist:cher')
    await other.getByRole('button', { name: 'Notify me' }).click()
    await other.getByRole('button', { name: 'Keep searching other computers' }).click()
    await eventually(async () => (await peer.wants())[0]?.network === true, WITHIN)
    assert.deepEqual(faults, [])
  })
})
