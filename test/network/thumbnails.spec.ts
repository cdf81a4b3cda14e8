import assert from 'node:assert/strict'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { jpegSize, readExif } from '../../src/base/exif.ts'
import type { ThumbnailQuery } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { cameraJpeg, jpeg, landscape } from '../support/camera-jpeg.ts'
import { picture, writeFiles } from '../support/page-samples.ts'
import { taggedMp3 } from '../support/tagged-mp3.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const options = { signal: new AbortController().signal }
type Requester = Pick<LocalNode['api'], 'thumbnail'>

describe('thumbnails', () => {
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode
  let cleo: LocalNode
  before(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana')
    ben = await net.join('ben')
    cleo = await net.join('cleo')
  })
  after(() => net[Symbol.asyncDispose]())

  /** @returns the target of each file directly in the shared folder, by name */
  async function share(name: string, files: Record<string, string | Buffer>, ...flags: string[]) {
    await ana.cli('share', '--wait', await writeFiles(net.path(name), files), ...flags)
    const { items } = await ana.api.list({ place: 'shares', path: name }, options)
    return Object.fromEntries(items.map(({ name, target }) => [name, target!]))
  }
  const requestThumbnail = (requester: Requester, query: Partial<ThumbnailQuery>) =>
    requester.thumbnail({ place: ana.peerId, ...query }, options)
  async function sizeOf(requester: Requester, query: Partial<ThumbnailQuery>) {
    const { jpeg } = await requestThumbnail(requester, query)
    return jpeg && Object.values(jpegSize(jpeg)!).join('x')
  }
  const cached = () =>
    existsSync(join(ana.data, 'thumbnails')) ? readdirSync(join(ana.data, 'thumbnails')) : []

  it('are generated only on request, rotated upright, stripped of EXIF data, and never larger than the original', async () => {
    const files = await share('Photos', {
      'turned.jpg': cameraJpeg(landscape(1), { orientation: 6, taken: '2024:07:01 12:00:00', bytes: 1.5e6 }),
      'wide.png': picture(1, 2_000, 1_000),
      'tiny.png': picture(2, 40, 30)
    })
    assert.deepEqual(cached(), [])
    const { jpeg } = await requestThumbnail(ben.api, { target: files['turned.jpg'] })
    assert.deepEqual([jpegSize(jpeg!), readExif(jpeg!)], [{ width: 240, height: 320 }, undefined])
    assert.equal(await sizeOf(ben.api, { target: files['wide.png'], size: 'large' }), '1280x640')
    assert.equal(await sizeOf(ana.api, { place: 'shares', target: files['tiny.png'] }), '40x30')
    assert.deepEqual([cached().length, ben.api.downloads(), ana.api.uploads()], [3, [], []])
  })

  it("show the cover art of a shared or downloaded folder, taken from an image file or from a track's tags", async () => {
    await share('Music', {
      'Embedded/1.mp3': taggedMp3(
        { cover: Buffer.concat([picture(3, 300, 100), Buffer.alloc(2.5e6)]) },
        5_000
      ),
      'Discs/CD1/1.mp3': taggedMp3({}),
      'Discs/Artwork/back.png': picture(4, 50, 50),
      'Discs/Artwork/front.png': picture(5, 200, 100),
      'Bare/1.mp3': taggedMp3({})
    })
    assert.equal(await sizeOf(ben.api, { path: 'Music/Embedded' }), '300x100')
    assert.equal(await sizeOf(ben.api, { path: 'Music/Discs/CD1' }), '200x100')
    assert.deepEqual(await requestThumbnail(ben.api, { path: 'Music/Bare' }), {
      jpeg: undefined,
      kind: 'audio'
    })
    const { id } = await ben.get({ target: 'ana/Music/Discs' })
    assert.equal(await sizeOf(ben.api, { place: `download:${id}` }), '200x100')
    await net.write('ben/downloads/Discs/Artwork/front.png', picture(5, 120, 60))
    await eventually(
      async () => assert.equal(await sizeOf(ben.api, { place: `download:${id}` }), '120x60'),
      WITHIN
    )
  })

  it('are generated for JPEGs with other picture extensions', async () => {
    const files = await share('Export', {
      'a.HEIC': jpeg(800, 600, landscape(8)),
      'b.jfif': jpeg(800, 600, landscape(9))
    })
    for (const target of Object.values(files)) assert.equal(await sizeOf(ben.api, { target }), '320x240')
  })

  it('are not generated for damaged, mislabelled or oversized pictures', async () => {
    const intact = jpeg(800, 600, landscape(2))
    const files = await share('Odd', {
      'cut.jpg': intact.subarray(0, intact.length / 2),
      'empty.jpg': '',
      'text.jpg': 'text',
      'pixmap.png': Buffer.concat([Buffer.from('P5 8 8 255\n'), Buffer.alloc(64)]),
      'bomb.png': picture(6, 20_000, 20_000),
      'picture.txt': picture(7),
      'whole.jpg': intact
    })
    for (const [name, target] of Object.entries(files))
      assert.equal(await sizeOf(ben.api, { target }), name === 'whole.jpg' ? '320x240' : undefined, name)
  })

  it('are served only to viewers who may read the file, even when cached or used as a folder cover', async () => {
    const { 'cover.png': target } = await share('Album', { 'cover.png': picture(8) })
    const viewers = {
      ben: ben.api,
      cleo: cleo.api,
      'account of ben': ben.api.asGuest('kim'),
      'account of ana': ana.api.asGuest('kim')
    }
    const seenBy = async (...names: string[]) => {
      for (const [name, viewer] of Object.entries(viewers))
        for (const query of [{ target }, { path: 'Album' }]) {
          const { jpeg, kind } = await requestThumbnail(viewer, query)
          assert.equal((jpeg ?? kind) !== undefined, names.includes(name), `${name}: ${Object.keys(query)}`)
        }
    }
    await seenBy(...Object.keys(viewers))
    await ana.cli('share', net.path('Album'), '--to', ben.peerId, '--yes')
    await seenBy('ben')
    await ana.cli('unshare', net.path('Album'))
    await seenBy()

    const before = cached()
    const { 'a.png': secret } = await share('Secret', { 'a.png': picture(9) }, '--to', ben.peerId)
    assert.equal(await sizeOf(ben.api, { target: secret }), '320x240')
    assert.deepEqual(cached(), before)
    const { id } = await ben.get({ target: 'ana/Secret' })
    await assert.rejects(requestThumbnail(ben.api.asGuest('kim'), { place: `download:${id}` }))
    await assert.rejects(
      requestThumbnail(ben.api.asGuest('kim'), { place: 'shares', target: `download:${id}/a.png` })
    )

    const { 'b.png': blocked } = await share('Blocked', { 'b.png': picture(10) })
    assert.equal(await sizeOf(cleo.api, { path: 'Blocked' }), '320x240')
    await ana.cli('block', blocked!)
    for (const query of [{ target: blocked }, { path: 'Blocked' }])
      assert.equal(await sizeOf(cleo.api, query), undefined)
  })

  it('do not block the listings of a peer that requests many thumbnails', async () => {
    const files = await share(
      'Many',
      Object.fromEntries(Array.from({ length: 40 }, (_, i) => [`${i}.png`, picture(100 + i, 4_000, 3_000)]))
    )
    const ended = new AbortController()
    let made = 0
    const requests = Promise.allSettled(
      Object.values(files).map(target =>
        ben.api.thumbnail({ place: ana.peerId, target }, ended).then(() => made++)
      )
    )
    await eventually(() => made > 0, WITHIN)
    const busy = async () => (await ana.stats()).search?.['list-busy']
    const before = await busy()
    assert.equal((await ben.api.list({ place: ana.peerId, path: 'Many' }, options)).total, 40)
    assert.equal(await sizeOf(cleo.api, { path: 'Music/Discs' }), '200x100')
    assert.ok(made < 40 && (await busy()) === before)
    ended.abort()
    await requests
  })
})
