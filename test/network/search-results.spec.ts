import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import type { NodeOptions } from '../../src/daemon.ts'
import type { Audience, FolderResult, SearchQuery } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { collectSearch } from '../../src/testnet/test-node.ts'
import { taggedMp3 } from '../support/tagged-mp3.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

/** The searcher's cache, and whether it is in the audience, decide how a provider is searched. */
const SEARCH_MODES: Record<string, { searcher?: Partial<NodeOptions>; isRestricted?: true; tags?: true }> = {
  cached: {},
  uncached: { searcher: { cachedEntries: 0 } },
  tagged: { tags: true },
  restricted: { isRestricted: true }
}

const numbered = (count: number, name: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => name(i + 1))
const tracks = (count: number, folder: string, ending = 'txt') =>
  numbered(count, i => `${folder}/${i} tune.${ending}`)

/**
 * Writes and shares `paths`. By default, files with the same name have the same content; `contentOf`
 * overrides that.
 */
async function share(
  net: LocalNodes,
  node: LocalNode,
  root: string,
  paths: string[],
  {
    contentOf = path => path.replace(/.*\//, ''),
    ...options
  }: { to?: Audience; tags?: boolean; contentOf?: (path: string) => string | Buffer } = {}
) {
  for (const path of paths) await net.write(`${root}/${path}`, contentOf(path))
  await node.share(net.path(root), options)
  await eventually(async () => (await node.shares()).every(({ state }) => state === 'ready'), WITHIN)
}

/** Waits until a complete search returns `providerEntries` provider entries in total. */
function waitForResults(node: LocalNode, text: string, providerEntries: number) {
  return eventually(async () => {
    const { hits, done } = await node.search({ text, all: true })
    assert.deepEqual([hits.flatMap(({ providers }) => providers).length, done.gaps], [providerEntries, []])
    // A wide search also finds providers that have not announced themselves yet.
    const known = (await node.search({ text: 'size:>1GB', strategy: 'index' })).done
    assert.equal(known.coverage.files, done.coverage.files)
    // A wide search also finds files that are newer than their provider's last announcement.
    const files = hits.filter(({ mime, restricted }) => mime !== 'inode/directory' && !restricted)
    assert.ok(known.coverage.files >= files.flatMap(({ providers }) => providers).length)
  }, WITHIN)
}

async function foldersOf(node: LocalNode, text: string, more: SearchQuery = {}): Promise<FolderResult[]> {
  return (await node.search({ text, group: true, ...more })).done.folders ?? []
}

const described = ({ path, files, holders }: FolderResult) =>
  `${path} ${files} ${holders.map(({ nickname }) => nickname)}`

async function fetched(net: LocalNodes, node: LocalNode, { row }: FolderResult): Promise<string[]> {
  const { code, err } = await node.cli('get', String(row), '-o', `${net.path(`got${row}`)}/`)
  assert.equal(code, 0, err)
  const files = await readdir(net.path(`got${row}`), { recursive: true, withFileTypes: true })
  return files.flatMap(file => (file.isFile() ? file.name : [])).sort()
}

describe('Search results', function () {
  this.timeout(90_000)

  for (const [way, { searcher, isRestricted, tags }] of Object.entries(SEARCH_MODES))
    describe(`of a ${way} provider`, () => {
      let net: LocalNodes
      let ana: LocalNode
      let ben: LocalNode

      before(async () => {
        net = await LocalNodes.onLoopback()
        ana = await net.join('ana')
        ben = await net.join('ben', searcher)
        const options = {
          ...(isRestricted && { to: [ben.peerId] }),
          ...(tags && { tags }),
          contentOf: String
        }
        const best = [
          'Cure/Love Song.txt',
          'Cure/My Love Song Live.txt',
          ...tracks(3, 'Davis/The Love Song Mix'),
          'Course/Lab03.txt'
        ]
        await share(net, ana, 'Music', best, options)
        await share(
          net,
          ana,
          'Later',
          numbered(1_100, i => `song mix about love ${i}.txt`),
          options
        )
        await share(
          net,
          ben,
          'Mine',
          numbered(60, i => `song for my love ${i}.txt`)
        )
        await waitForResults(ben, 'love', 1_165)
      })

      after(() => net[Symbol.asyncDispose]())

      it('begin with the best-matching names, although newer matches fill many pages', async () => {
        for (const node of [ben, ana]) {
          const { hits } = await node.search('love song')
          assert.deepEqual(
            hits.slice(0, 2).map(({ name }) => name),
            ['Love Song.txt', 'My Love Song Live.txt']
          )
          const album = (await node.search('love song mix')).hits.slice(0, 3)
          assert.deepEqual(
            album.map(({ path }) => path),
            tracks(3, 'Music/Davis/The Love Song Mix')
          )
        }
      })

      it('list a folder as one row with its full file count, and that row downloads only that folder', async () => {
        const { hits, done } = await ben.search({ text: 'love song', group: true, limit: 3 })
        assert.deepEqual(done.folders?.map(described), [
          'Music/Cure 2 ana',
          'Music/Davis/The Love Song Mix 3 ana',
          'Later 1100 ana'
        ])
        assert.equal(hits.length, 105)
        assert.deepEqual(
          done.folders?.map(({ row }) => row),
          [106, 107, 108]
        )
        assert.match((await ben.cli('get', '109')).err, /there is no row 109/)
        assert.deepEqual(await fetched(net, ben, done.folders?.[0] as FolderResult), [
          'Love Song.txt',
          'My Love Song Live.txt'
        ])
      })

      it('include Lab03.txt for the queries "lab 3", "lab3" and "LAB 003"', async () => {
        for (const text of ['lab 3', 'lab3', 'LAB 003', 'lab -3'])
          assert.deepEqual(
            (await ben.search(text)).hits.map(({ name }) => name),
            ['Lab03.txt'],
            text
          )
      })

      it('are replaced by suggestions if a word is misspelt or superfluous', async () => {
        const cases = {
          cuer: 'cure',
          'davus tune ext:txt': 'davis tune ext:txt',
          'davis tune zebra': 'davis tune',
          lovesong: 'love song'
        }
        for (const [text, suggestion] of Object.entries(cases)) {
          const { hits, done } = await ben.search(text)
          assert.deepEqual([hits, done.suggestions?.[0]], [[], suggestion])
        }
        const { code, out, err } = await ben.cli('search', 'cuer')
        assert.deepEqual([code, out], [3, ''])
        assert.match(err, /did you mean: cure\n/)
      })
    })

  it('show a partial album in the row of the whole one, and separately once that is offline', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben, cleo] = [
      await net.join('ana'),
      await net.join('ben', { reshare: false }),
      await net.join('cleo')
    ]
    await share(net, ana, 'Music', [...tracks(7, 'Jazz/Meadow', 'mp3'), 'Jazz/Other/other.txt'])
    await share(net, cleo, 'Records', [
      ...tracks(10, '1959/Meadow', 'mp3'),
      ...numbered(20, i => `Mix/song ${i}.txt`)
    ])
    await waitForResults(ben, 'meadow', 17)
    assert.deepEqual((await foldersOf(ben, 'meadow')).map(described), ['Records/1959/Meadow 10 cleo,ana'])

    await cleo.kill()
    const partial = async () =>
      (await foldersOf(ben, 'meadow')).find(({ target }) => target === `${ana.peerId}/Music/Jazz/Meadow`)
    await eventually(async () => assert.ok(await partial()), WITHIN)
    assert.equal((await fetched(net, ben, (await partial()) as FolderResult)).length, 7)
  })

  for (const way of ['cached', 'uncached']) {
    it(`merge two providers' folders into one row based on all their files, not only the files that match the query (${way} catalogs)`, async () => {
      await using net = await LocalNodes.onLoopback()
      const ben = await net.join('ben', SEARCH_MODES[way]?.searcher)
      const [ana, cleo, dan] = [await net.join('ana'), await net.join('cleo'), await net.join('dan')]
      const both = (folder: string) => [`${folder}/rain 1.txt`, `${folder}/rain 2.txt`]
      await share(net, ana, 'A', [...both('Album'), ...tracks(5, 'Album', 'mp3')])
      await share(net, cleo, 'C', [...both('Album'), ...tracks(7, 'Album', 'mp3')])
      await share(net, dan, 'D', [...both('Party'), ...numbered(8, i => `Party/dance ${i}.txt`)])
      await waitForResults(ben, 'rain', 6)
      assert.deepEqual((await foldersOf(ben, 'rain')).map(described).sort(), [
        'C/Album 9 cleo,ana',
        'D/Party 10 dan'
      ])
    })

    it(`list a provider's two shares of the same name as separate rows (${way} catalog)`, async () => {
      await using net = await LocalNodes.onLoopback()
      const [ana, ben] = [
        await net.join('ana'),
        await net.join('ben', { ...SEARCH_MODES[way]?.searcher, reshare: false })
      ]
      await share(net, ana, 'one/Photos', ['Trip/beach 1.txt', 'Trip/beach 2.txt'])
      await share(net, ana, 'two/Photos', ['Trip/beach 3.txt', 'Trip/beach 4.txt', 'Trip/hill.txt'])
      await waitForResults(ben, 'photos', 7)
      const folders = await foldersOf(ben, 'beach')
      assert.deepEqual(
        folders.map(({ files }) => files),
        [2, 3]
      )
      assert.deepEqual(await fetched(net, ben, folders[0] as FolderResult), ['beach 1.txt', 'beach 2.txt'])
      assert.deepEqual(await fetched(net, ben, folders[1] as FolderResult), [
        'beach 3.txt',
        'beach 4.txt',
        'hill.txt'
      ])
      const shares = (await foldersOf(ben, 'photos')).filter(({ path }) => !path.includes('/'))
      assert.deepEqual(shares.map(({ files }) => files).sort(), [2, 3])
    })
  }

  it("show a folder's total file count and size in piped output, and omit parent folders that do not match the query", async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', [...tracks(3, 'Singer/Album'), 'Singer/Album/cover.txt', 'Band/other.txt'])
    await waitForResults(ben, 'tune', 3)
    const lines = (await ben.cli('search', 'tune')).out.trimEnd().split('\n')
    assert.equal(lines.length, 4)
    assert.match(lines[3] ?? '', /^ {2}6 +folder +Album\/ +4 files, 39 B +ana~\w+ +Music\/Singer$/)
    assert.deepEqual((await foldersOf(ben, 'singer')).map(described), [
      'Music/Singer 4 ana',
      'Music/Singer/Album 4 ana'
    ])
  })

  it('exclude parent folder rows that were never printed from a range such as `get 3-6`, unless the user also lists those rows individually', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'Music', [...tracks(3, 'Singer/Album'), 'Band/other.txt'])
    await waitForResults(ben, 'tune', 3)
    await ben.cli('search', 'tune')
    const folders = () =>
      ben.api
        .downloads()
        .flatMap(({ isFolder, name }) => (isFolder ? name : []))
        .sort()
    const { code, err } = await ben.cli('get', '3-6')
    assert.deepEqual([code, folders()], [0, ['Album']])
    assert.match(err, /did not show: 4, 5/)
    await assert.rejects(
      Array.fromAsync(ben.api.get({ target: '4', ifShown: true }, { signal: AbortSignal.timeout(30_000) })),
      { reason: 'row-not-shown' }
    )
    await ben.cli('get', '3-6,5')
    assert.deepEqual(folders(), ['Album', 'Singer'])
  })

  it('do not leak a restricted share through a suggestion or a count', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben, cleo] = [
      await net.join('ana'),
      await net.join('ben', { cachedEntries: 0 }),
      await net.join('cleo')
    ]
    await share(net, ana, 'public/Papers', tracks(2, 'Old'))
    await share(net, ana, 'secret/Papers', ['Old/divorce.txt', 'Old/9 tune.txt'], { to: [cleo.peerId] })
    await waitForResults(cleo, 'tune', 3)
    await waitForResults(ben, 'tune', 2)
    const signal = AbortSignal.timeout(30_000)
    const suggested = async (node: LocalNode, publicOnly = false) =>
      (await collectSearch(node.api.search({ text: 'divorse' }, { signal, publicOnly }))).done.suggestions
    for (const node of [ana, cleo]) {
      assert.deepEqual(await suggested(node), ['divorce'])
      assert.equal(await suggested(node, true), undefined)
    }
    assert.equal(await suggested(ben), undefined)
    assert.deepEqual((await foldersOf(ben, 'tune')).map(described), ['Papers/Old 2 ana'])
  })

  it('include the album artist, composer, duration and bitrate of a track', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    const track = taggedMp3({ artist: 'Marisol', albumArtist: 'Simon & Garfunkel', composer: 'Ravel' }, 2_000)
    await share(net, ana, 'Music', ['01.mp3'], { tags: true, contentOf: () => track })
    await waitForResults(ben, 'simon and garfunkel', 1)
    const [hit] = (await ben.search('ravel')).hits
    assert.deepEqual(
      [hit?.tags, hit?.duration, hit?.bitrate],
      [{ artist: 'Marisol; Simon & Garfunkel; Ravel' }, 52, 128_000]
    )
    const { items } = await ben.api.list(
      { place: ana.peerId, path: 'Music' },
      { signal: AbortSignal.timeout(30_000) }
    )
    assert.deepEqual([items[0]?.duration, items[0]?.bitrate], [52, 128_000])
  })

  it("exclude the node's own files and given media types before the limit is applied", async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    await share(net, ana, 'A', ['night.txt', 'night.jpg', 'a long night.bin'])
    await share(net, ben, 'B', ['night.txt'])
    await waitForResults(ben, 'night', 4)
    const { hits } = await ben.search({ text: 'night', without: 'own,image', limit: 1 })
    assert.deepEqual(
      hits.map(({ name }) => name),
      ['a long night.bin']
    )
  })
})
