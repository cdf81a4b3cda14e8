import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { cp, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Download, GetRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'
import { SmallDisk, smallDiskSkipReason } from './torture-disk.ts'

const { signal } = new AbortController()
const uploading = (upload: number) => ({ rates: { upload, peerUpload: null, download: null } })
/** A track size that spans two blocks, in bytes. */
const TRACK = 1_100_000
/** A file size too large to finish downloading from a slow peer during any test. */
const ENDLESS = 40_000_000

async function share(net: LocalNodes, node: LocalNode, root: string, sizes: Record<string, number> = {}) {
  for (const [path, size] of Object.entries(sizes)) await net.write(`${root}/${path}`, randomBytes(size))
  await node.share(net.path(root))
  await node.api.scan(undefined, { signal })
}

const album = (name: string, tracks: number, size: number) =>
  Object.fromEntries(Array.from({ length: tracks }, (_, i) => [`${name}/${i + 1}.mp3`, size]))

async function queue(
  node: LocalNode,
  target: string,
  more: Partial<GetRequest> = {}
): Promise<() => Download> {
  for await (const { id } of node.api.get({ target, ...more }, { signal }))
    return () => node.api.downloads().find(each => each.id === id) as Download
  throw new Error('no event')
}

const becomes = (row: () => Download, expected: object) =>
  eventually(() => assert.partialDeepStrictEqual(row(), expected), WITHIN)
const BUSY = { state: 'queued', waitReason: 'source-busy', waitingFor: [{ nickname: 'ana' }] }
const DONE = { state: 'done' }
const hasListed = (node: LocalNode, words: string, providers: number) =>
  eventually(async () => (await node.search(words)).hits[0]?.providers.length === providers, WITHIN)

describe('The download scheduler, with real nodes', function () {
  this.timeout(90_000)

  it('finishes the album downloads from a slow peer one after the other', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(2_000_000)), await net.join('ben')]
    await share(net, ana, 'Music', {
      ...album('A', 4, TRACK),
      ...album('B', 16, 300_000),
      ...album('C', 4, TRACK)
    })
    const [a, b, c] = [
      await queue(ben, 'ana/Music/A'),
      await queue(ben, 'ana/Music/B'),
      await queue(ben, 'ana/Music/C')
    ]
    await becomes(a, DONE)
    assert.ok(b().bytesDone < 2_400_000, `${b().bytesDone} bytes of the second`)
    assert.partialDeepStrictEqual(c(), { ...BUSY, bytesDone: 0, size: 4 * TRACK })
    await becomes(c, DONE)
    assert.equal(b().state, 'done')
  })

  it('lets a small file, a small folder, a followed folder and a folder moved to the front overtake a running folder download', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(600_000)), await net.join('ben')]
    await share(net, ana, 'Music', {
      'Long/1.mp3': ENDLESS,
      'list.txt': 99,
      ...album('Notes', 3, 99),
      ...album('Short', 2, TRACK),
      'Followed/1.mp3': TRACK
    })
    const long = await queue(ben, 'ana/Music/Long')
    await becomes(long, { state: 'downloading' })
    const short = await queue(ben, 'ana/Music/Short')
    const waiting = ben.get({ target: 'ana/Music/Short', timeoutMs: 4_000 })
    for (const path of ['list.txt', 'Notes']) await ben.get({ target: `ana/Music/${path}` })
    await ben.follow({ target: 'ana/Music/Followed' })
    await eventually(async () => (await ben.follows())[0]?.state === 'up-to-date', WITHIN)
    // This takes longer than the timeout, but time spent queued does not count towards it.
    await eventually(() => long().bytesDone >= 3 * BLOCK_BYTES, WITHIN)
    assert.partialDeepStrictEqual(short(), BUSY)

    await ben.api.resume(short().id, { first: true })
    await waiting
    const { bytesDone } = long()
    await eventually(() => long().bytesDone > bytesDone, WITHIN)
  })

  it('fetches at most four small files from a peer concurrently', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(20_000)), await net.join('ben')]
    await share(net, ana, 'Photos', album('.', 5, 900_000))
    for (const n of [1, 2, 3, 4])
      await becomes(await queue(ben, `ana/Photos/${n}.mp3`), { sources: [{ state: 'active' }] })
    assert.partialDeepStrictEqual((await queue(ben, 'ana/Photos/5.mp3'))(), BUSY)
  })

  it('fetches the album files that an idle peer also has from that peer, and fetches the remaining files once the busy owner is free @long', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben, cleo] = [
      await net.join('ana', uploading(600_000)),
      await net.join('ben'),
      await net.join('cleo')
    ]
    const equal = { ...album('Equal', 2, TRACK), 'Equal/cover.jpg': 500 }
    await share(net, ana, 'Music', {
      'Long/1.mp3': ENDLESS,
      ...equal,
      ...album('Deluxe', 12, TRACK),
      'Deluxe/lyrics.txt': 500
    })
    for (const name of ['Equal', 'Deluxe'])
      await cp(net.path(`Music/${name}`), net.path(`Records/Other ${name}`), { recursive: true })
    for (const path of ['Equal/cover.jpg', 'Deluxe/1.mp3']) await rm(net.path(`Records/Other ${path}`))
    await share(net, cleo, 'Records')
    await hasListed(ben, 'lyrics', 2)
    const long = await queue(ben, 'ana/Music/Long')
    const deluxe = await queue(ben, 'ana/Music/Deluxe')
    await ben.get({ target: 'ana/Music/Equal' })
    await becomes(deluxe, { ...BUSY, bytesDone: 11 * TRACK + 500 })
    await ben.cancel(long().id)
    await becomes(deluxe, DONE)
    for (const name of ['Equal', 'Deluxe'])
      assert.deepEqual(await net.read(`ben/downloads/${name}`), await net.read(`Music/${name}`))
  })

  it('finishes a queued album download from a peer that comes online after the original source has left', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(200_000)), await net.join('ben')]
    await share(net, ana, 'Music', {
      'Long/1.mp3': ENDLESS,
      ...album('Meadow', 2, TRACK),
      'Meadow/cover.jpg': 500
    })
    await queue(ben, 'ana/Music/Long')
    const meadow = await queue(ben, 'ana/Music/Meadow')
    await becomes(meadow, { ...BUSY, isFolder: true, size: 2 * TRACK + 500 })
    await ana.kill()
    await becomes(meadow, { state: 'finding', waitReason: 'no-source', waitingFor: [{ peerId: ana.peerId }] })
    await cp(net.path('Music/Meadow'), net.path('Records/Meadow'), { recursive: true })
    await share(net, await net.join('cleo'), 'Records', { 'Meadow/notes.txt': 9 })
    await becomes(meadow, DONE)
  })

  it('adds a source to a running album download when a peer with some of the files comes online', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(20_000)), await net.join('ben')]
    await share(net, ana, 'Music', album('Meadow', 8, 500_000))
    const meadow = await queue(ben, 'ana/Music/Meadow')
    await becomes(meadow, { state: 'downloading' })
    await cp(net.path('Music/Meadow'), net.path('Records/Meadow'), { recursive: true })
    await share(net, await net.join('cleo'), 'Records', { 'Meadow/notes.txt': 9 })
    await becomes(meadow, DONE)
  })

  it('requests the files of a restricted album from no other peer', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben, cleo] = [
      await net.join('ana', uploading(2_000_000)),
      await net.join('ben'),
      await net.join('cleo')
    ]
    await share(net, cleo, 'Records', album('Demo', 6, 300_000))
    await cp(net.path('Records/Demo'), net.path('Private/Demo'), { recursive: true })
    assert.equal((await ana.cli('share', '--wait', net.path('Private'), '--to', 'ben')).code, 0)
    await share(net, ana, 'Music', album('First', 4, TRACK))
    await hasListed(ben, 'records', 1)
    await queue(ben, 'ana/Music/First')
    await ben.get({ target: 'ana/Private/Demo' })
    assert.deepEqual(await cleo.uploads(), [])
  })

  it('saves each track once when an artist folder, one of its albums and a track are queued together', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(1_000_000)), await net.join('ben')]
    await share(net, ana, 'Music', { ...album('Larks/Meadow', 6, 300_000), 'Larks/Harbour/1.mp3': TRACK })
    const paths = ['Larks/Meadow', 'Larks', 'Larks/Meadow/1.mp3', 'Larks/Harbour/1.mp3']
    const reasons = new Set<unknown>()
    const onProgress = ({ waitReason }: Download) => reasons.add(waitReason)
    await Promise.all(
      paths.map(path => ben.get({ target: `ana/Music/${path}`, parents: true }, { onProgress }))
    )
    assert.deepEqual(await net.read('ben/downloads'), await net.read('Music'))
    assert.ok(reasons.has('same-path'))
    for (const path of ['Larks', 'Larks/Harbour'])
      assert.equal((await ben.get({ target: `ana/Music/${path}`, parents: true })).alreadySaved, true)
  })

  it('starts only the film downloads that fit on the disk together, and the rest when space is freed', async function () {
    const why = await smallDiskSkipReason()
    if (why !== undefined) {
      ;(this.test as Mocha.Test).title += ` [skipped: ${why}]`
      this.skip()
    }
    await using net = await LocalNodes.onLoopback()
    await using _disk = await SmallDisk.mount(net.path('disk'), 16_000_000)
    const [ana, ben] = [
      await net.join('ana', uploading(8_000_000)),
      await net.join('ben', { downloads: net.path('disk') })
    ]
    await share(net, ana, 'Films', {
      ...album('.', 4, 5_000_000),
      ...album('Series', 2, 2_500_000),
      'clip.mp3': TRACK
    })
    const rows = []
    for (const name of ['1.mp3', '2.mp3', '3.mp3', '4.mp3', 'Series', 'clip.mp3']) {
      const row = await queue(ben, `ana/Films/${name}`)
      await eventually(() => row().state !== 'finding', WITHIN)
      rows.push(row)
    }
    const FULL = { state: 'paused', reason: 'disk-full', waitReason: 'disk', bytesDone: 0 }
    for (const [i, row] of rows.entries()) await becomes(row, i === 3 || i === 4 ? FULL : DONE)
    for (const name of ['1.mp3', '2.mp3']) await rm(net.path(`disk/${name}`))
    for (const row of rows) await becomes(row, DONE)
    await ben.kill()
    assert.ok(!(await readdir(net.path('disk'))).some(name => name.endsWith('.part')))
  })

  it("reports an error when the user moves a partly downloaded album's folder, and fetches the whole album again on resume", async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(3_000_000)), await net.join('ben')]
    await share(net, ana, 'Music', album('Cave', 8, TRACK))
    const cave = await queue(ben, 'ana/Music/Cave')
    await eventually(() => cave().bytesDone > 0, WITHIN)
    await rename(net.path('ben/downloads/Cave'), net.path('moved'))
    await eventually(() => assert.match(cave().error ?? '', /Cave was moved or deleted/), WITHIN)
    await ben.resume(cave().id)
    await becomes(cave, DONE)
    assert.deepEqual(await net.read('ben/downloads'), await net.read('Music'))
  })

  it('tells the user to pass one path at a time when `get` is given several', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', { 'A/1.mp3': 9, 'B/1.mp3': 9 })
    assert.match((await ben.cli('get', 'ana/Music/A', 'ana/Music/B')).err, /get one path at a time/)
  })

  it('delays other downloads while a streaming reader lacks its next blocks', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(2_000_000)), await net.join('ben')]
    await share(net, ana, 'Media', { ...album('Films', 4, ENDLESS / 4), 'track.flac': 8 * BLOCK_BYTES })
    const films: Array<() => Download> = []
    for (const name of Object.keys(album('Films', 4, 0))) films.push(await queue(ben, `ana/Media/${name}`))
    const filmBytes = () => films.reduce((sum, film) => sum + film().bytesDone, 0)
    await eventually(() => filmBytes() > 0, WITHIN)
    const content = await ben.api.openContent({ target: 'ana/Media/track.flac', preview: true }, { signal })
    const seen: number[] = []
    const reasons = new Set<unknown>()
    for await (const _ of content.read()) {
      seen.push(filmBytes())
      for (const film of films) reasons.add(film().waitReason)
    }
    assert.ok(reasons.has('playback'))
    content.close()
    // With equal shares, the four films would get four times as much as the track.
    assert.ok((seen[7] as number) - (seen[0] as number) <= 5 * BLOCK_BYTES, `${seen}`)
    await eventually(() => filmBytes() > (seen[7] as number), WITHIN)
  })

  it('does not delay a running download for a track that the player is only prefetching', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(4_000_000)), await net.join('ben')]
    await share(net, ana, 'Media', { 'next.flac': 6 * BLOCK_BYTES, 'film.mkv': 20 * BLOCK_BYTES })
    const film = await queue(ben, 'ana/Media/film.mkv')
    await eventually(() => film().bytesDone > 0, WITHIN)
    const request = { target: 'ana/Media/next.flac', preview: true, ahead: true }
    const content = await ben.api.openContent(request, { signal })
    const before = film().bytesDone
    for await (const _ of content.read()) assert.equal(film().waitReason, undefined)
    content.close()
    assert.ok(film().bytesDone - before >= 3 * BLOCK_BYTES, `${film().bytesDone - before}`)
  })

  it('keeps the buffered blocks of the last three tracks through a long pause', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(4_000_000)), await net.join('ben')]
    await share(net, ana, 'Media', { 'long.flac': 8 * BLOCK_BYTES, '1.mp3': 1, '2.mp3': 2, '3.mp3': 3 })
    const play = async (name: string, end?: number) => {
      const content = await ben.api.openContent({ target: `ana/Media/${name}`, preview: true }, { signal })
      await Array.fromAsync(content.read({ end }))
      content.close()
    }
    await play('long.flac', 4 * BLOCK_BYTES)
    await sleep(20_000)
    await play('long.flac')
    const [{ bytes = 0 } = {}] = await ana.uploads()
    assert.ok(bytes < 12 * BLOCK_BYTES, `${bytes} bytes`)
    for (const name of ['1.mp3', '2.mp3', '3.mp3']) await play(name)
    await sleep(20_000)
    await eventually(
      async () =>
        assert.deepEqual((await readdir(join(ben.data, 'previews'))).sort(), ['1.mp3', '2.mp3', '3.mp3']),
      WITHIN
    )
  })

  it('stops fetching a track when its reader closes, and resumes from the buffer for the next reader', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const [ana, ben] = [await net.join('ana', uploading(2_000_000)), await net.join('ben')]
    await share(net, ana, 'Media', { 'skipped.flac': 10 * BLOCK_BYTES, 'film.mkv': 8 * BLOCK_BYTES })
    const play = async (end?: number) => {
      const content = await ben.api.openContent(
        { target: 'ana/Media/skipped.flac', preview: true },
        { signal }
      )
      await Array.fromAsync(content.read({ end }))
      content.close()
    }
    const sent = async () =>
      (await ana.uploads()).find(({ name }) => name === 'skipped.flac')?.bytes as number
    await play(BLOCK_BYTES)
    await ben.get({ target: 'ana/Media/film.mkv' })
    assert.ok((await sent()) <= 5 * BLOCK_BYTES, `${await sent()} bytes`)
    await play()
    assert.ok((await sent()) <= 13 * BLOCK_BYTES, `${await sent()} bytes`)
  })
})
