/**
 * Tests the node features behind the picture grid: reading the start of a peer's file, and listing a group
 * folder.
 */
import assert from 'node:assert/strict'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import type { ContentRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { cameraJpeg, landscape } from '../support/camera-jpeg.ts'
import { writeFiles } from '../support/page-samples.ts'
import { LocalNodes } from './local-nodes.ts'

const never = { signal: new AbortController().signal }
const within = { within: 30_000 }

async function read(
  node: Pick<RunningNode['node'], 'openContent'>,
  request: ContentRequest,
  end?: number
): Promise<Buffer> {
  const content = await node.openContent(request, never)
  try {
    return Buffer.concat(await Array.fromAsync(content.read(end === undefined ? {} : { end })))
  } finally {
    content.close()
  }
}

describe('a photo album', function () {
  this.timeout(90_000)

  it("fetches only the first block of a peer's photo when its start is read with the `sparse` option", async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await net.start('ana')
    const ben = await net.start('ben', [ana], { dial: true })
    const photos = [cameraJpeg(landscape(1), { bytes: 4e6 }), cameraJpeg(landscape(2))]
    for (const [i, photo] of photos.entries()) await net.write(`files/${i}.jpg`, photo)
    await ana.node.share(join(net.folder, 'files'))
    await ana.node.scan(undefined, never)
    const { items } = await eventually(async () => {
      const listing = await ben.node.list({ place: ana.peerId, path: 'files' }, never)
      assert.equal(listing.total, photos.length)
      return listing
    }, within)
    const [large, small] = items.map(({ target }) => ({ target: target!, preview: true, sparse: true }))
    assert.deepEqual(await read(ben.node, large!, 1_000), photos[0]!.subarray(0, 1_000))
    assert.deepEqual(await read(ben.node, small!), photos[1])
    const sent = (): number | undefined => ana.node.uploads().find(({ name }) => name === '0.jpg')?.bytes
    await eventually(() => assert.equal(sent(), BLOCK_BYTES))
    assert.deepEqual(ben.node.downloads(), [])
    assert.ok((await read(ben.node.asGuest('guest'), large!)).equals(photos[0]!))
  })

  it("lists all group members' photos by date, still lists a removed member's photos, and denies access to non-administrator accounts", async () => {
    await using net = await LocalNodes.inMemory()
    const ana = await net.start('ana', [], { reshare: false })
    await ana.node.group.create('family')
    const ben = await net.start('ben', [], { dial: true, join: (await ana.node.group.invite('ben')).link })
    const { id, own, path } = await ana.node.groupFolders.create('Holiday')
    const atBen = await eventually(() => ben.node.groupFolders.join(id), within)
    const photo = (day: number): Buffer => cameraJpeg(landscape(day), { taken: `2024:07:0${day} 12:00:00` })
    await writeFiles(own!.path, { 'a.jpg': photo(2), 'plan.txt': 'plan', '.hidden.jpg': 'hidden' })
    await writeFiles(atBen.own!.path, { 'a.jpg': photo(3), 'day 1/b.jpg': photo(1) })
    const place = `group-folder:${id}`
    const album = async (): Promise<string[]> => {
      const { items } = await ana.node.list({ place, album: true, sort: 'modified' }, never)
      return items.map(({ path, author }) => `${path} by ${author?.name}`)
    }
    const all = ['ben/day 1/b.jpg by ben', 'ana/a.jpg by ana', 'ben/a.jpg by ben']
    await eventually(async () => assert.deepEqual(await album(), all), within)

    const { size } = await ana.node.list({ place, album: true }, never)
    await writeFiles(own!.path, { 'copy.jpg': photo(1) })
    await eventually(async () => {
      const listing = await ana.node.list({ place, album: true, sort: 'modified' }, never)
      assert.deepEqual([listing.total, listing.size, listing.items[0]?.alsoBy], [3, size, ['ben']])
    }, within)
    await rm(join(own!.path, 'copy.jpg'))
    await eventually(async () => assert.deepEqual(await album(), all), within)

    await mkdir(join(path!, 'other'))
    for (const stray of ['other/x.jpg', 'ben/not his.jpg']) await writeFile(join(path!, stray), 'stray')
    await eventually(async () => (await ana.node.groupFolders.list())[0]?.strays.length === 2, within)
    assert.deepEqual(await album(), all)
    await ben.stop()
    await ana.node.group.remove('ben')
    await eventually(() => ana.node.follows.list().length === 0, within)
    assert.ok((await album()).includes('ben/a.jpg by ben'))
    assert.deepEqual(await read(ana.node, { target: `${place}/ben/day 1/b.jpg` }), photo(1))
    const selected = await ana.node.selectFiles({ place, names: ['ana'] }, never)
    assert.deepEqual(selected.map(({ path }) => path).sort(), ['ana/a.jpg', 'ana/plan.txt'])

    for (const outside of ['ana/../other/x.jpg', 'other/x.jpg', 'ana/.hidden.jpg', 'ana', 'ben/day 1'])
      await assert.rejects(read(ana.node, { target: `${place}/${outside}` }), { code: 'not-found' })
    await assert.rejects(ana.node.list({ place: 'group-folder:other' }, never), /has not joined/)
    const guest = ana.node.asGuest('guest')
    await assert.rejects(guest.list({ place }, never))
    await assert.rejects(guest.selectFiles({ place }, never))
    await assert.rejects(read(guest, { target: `${place}/ana/a.jpg` }))
  })
})
