import assert from 'node:assert/strict'
import { rename } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { taggedMp3 } from '../support/tagged-mp3.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const TAGS = { artist: 'Björk', album: 'Homogenic', title: 'Jóga' }

/** Waits until a complete search returns exactly these paths and tags. */
async function waitForHits(
  node: LocalNode,
  text: string,
  expected: Record<string, object | undefined>
): Promise<void> {
  await eventually(async () => {
    const { hits, done } = await node.search(text)
    assert.deepEqual(Object.fromEntries(hits.map(({ path, tags }) => [path, tags])), expected)
    assert.deepEqual(done.gaps, [])
  }, WITHIN)
}

describe('Music tag indexing', function () {
  this.timeout(90_000)

  it('finds a track by its tags through an intermediate node, only while its share has `--tags`', async () => {
    await using net = await LocalNodes.onLoopback()
    const ana = await net.join('ana')
    const ben = await net.join('ben')
    const cy = await net.join('cy', {}, [ben])
    const music = net.path('Music')
    await net.write('Music/Track 03.mp3', taggedMp3(TAGS))
    for (const title of 'abcd') await net.write(`Music/${title}.mp3`, taggedMp3({ title }))
    assert.match((await ana.cli('share', '--wait', music)).out, /mostly music.*share --tags/)
    await waitForHits(cy, 'track', { 'Music/Track 03.mp3': undefined })
    assert.deepEqual((await ana.stats()).tags, {})
    await cy.addWant('joga')

    await ana.cli('share', '--tags', '--wait', music)
    assert.match((await ana.cli('search', 'joga')).out, /Track 03.mp3 .* Björk - Jóga \(Homogenic\)\n/)
    for (const text of ['track', 'bjork 03', 'album:homo*'])
      for (const node of [ben, cy]) await waitForHits(node, text, { 'Music/Track 03.mp3': TAGS })
    await waitForHits(cy, 'track -bjork', {})
    await eventually(
      async () =>
        assert.deepEqual(
          (await cy.wants())[0]?.gaps.map(({ reason }) => reason),
          ['withheld']
        ),
      WITHIN
    )
    assert.equal((await ben.addWant('title:a', { network: true })).count, 1)

    await ana.cli('share', '--tags', '--wait', await net.write('other.mp3', taggedMp3({ title: 'Other' })))
    assert.doesNotMatch((await ana.cli('share', '--no-tags', music)).out, /note/)
    await waitForHits(ben, 'bjork', {})
    await waitForHits(ben, 'track', { 'Music/Track 03.mp3': undefined })
  })

  it('shows the tags of a restricted share only to its audience, although a public share has the same file', async () => {
    await using net = await LocalNodes.onLoopback()
    const [ana, ben, cy] = [await net.join('ana'), await net.join('ben'), await net.join('cy')]
    await ben.addWant('homogenic')
    await ana.cli(
      'share',
      '--wait',
      '--tags',
      '--to',
      ben.peerId,
      await net.write('private.mp3', taggedMp3(TAGS))
    )
    await ana.cli('share', '--wait', await net.write('public.mp3', taggedMp3(TAGS)))
    await ana.cli('share', '--wait', '--tags', await net.write('other.mp3', taggedMp3({ title: 'Other' })))
    await waitForHits(ben, 'artist:bjork', { 'private.mp3': TAGS })
    await eventually(async () => (await ben.wants())[0]?.count === 1, WITHIN)
    await waitForHits(cy, 'other', { 'other.mp3': { title: 'Other' } })
    await waitForHits(cy, 'bjork', {})
    await waitForHits(cy, 'public', { 'public.mp3': undefined })
  })

  it('parses each file once, and shares a file with damaged or huge tags by name only', async () => {
    await using net = await LocalNodes.onLoopback()
    let ana = await net.join('ana')
    await net.write('Music/good.mp3', taggedMp3(TAGS))
    await net.write('Music/long.mp3', taggedMp3({ title: `\x1b[2J\n${'é'.repeat(500)}` }))
    await net.write('Music/cut.mp3', taggedMp3(TAGS).subarray(0, 30))
    await net.write('Music/huge.mp3', taggedMp3({ ...TAGS, title: 'x'.repeat(17_000_000) }))
    await ana.cli('share', '--tags', '--wait', net.path('Music'))
    await waitForHits(ana, 'mp3', {
      'Music/good.mp3': TAGS,
      'Music/long.mp3': { title: `[2J ${'é'.repeat(60)}…` },
      'Music/cut.mp3': undefined,
      'Music/huge.mp3': undefined
    })
    assert.deepEqual((await ana.stats()).tags, { parsed: 2, damaged: 2 })

    await ana.kill()
    await rename(net.path('Music/good.mp3'), net.path('Music/moved.mp3'))
    ana = await net.join('ana')
    await waitForHits(ana, 'bjork', { 'Music/moved.mp3': TAGS })
    assert.deepEqual((await ana.stats()).tags, {})

    await ana.kill()
    await net.write('ana/data/files.db', 'damaged'.repeat(1_000))
    ana = await net.join('ana')
    await waitForHits(ana, 'bjork', { 'Music/moved.mp3': TAGS })
    await net.write('Music/moved.mp3', taggedMp3({ artist: 'Cher' }))
    await waitForHits(ana, 'artist:bjork artist:cher', { 'Music/moved.mp3': { artist: 'Cher' } })
  })
})
