import assert from 'node:assert/strict'
import { HeadVerifier, RemoteCatalogs } from '../../../../../src/catalog/index.ts'
import { AnnouncementReceiver } from '../../../../../src/node/network/announce/announcement-receiver.ts'
import { completeClock } from '../../../../../src/node/timing/system-clock.ts'
import { decodeAnnouncement, encodeAnnouncement } from '../../../../../src/wire/announcement.ts'
import { MemoryEntryStore } from '../../../../support/memory-entry-store.ts'
import { entries, fakeSigner, ownCatalog, peer, publishAll } from '../../../catalog/fixtures.ts'

const NOW = 1_750_000_000_000
const [SELF, ANA, BOB] = [peer('self'), peer('ana'), peer('bob')]

function receiver() {
  let now = NOW
  const clock = completeClock({ now: () => now })
  const known = new RemoteCatalogs({ self: SELF, store: new MemoryEntryStore(), now: NOW })
  const verdicts: string[] = []
  const hints: string[] = []
  const heads = new AnnouncementReceiver({
    topic: { mesh: () => [] },
    log: () => {},
    isBlocked: () => false,
    onVerified: () => true,
    known,
    opener: new HeadVerifier(fakeSigner(SELF)),
    clock,
    onVerdict: verdict => verdicts.push(verdict.kind),
    onHints: (_provider, added) => hints.push(...added.map(({ path }) => path))
  })
  return {
    known,
    verdicts,
    hints,
    heads,
    later(ms: number) {
      now += ms
    }
  }
}

describe('AnnouncementReceiver (handles gossiped catalog changes)', () => {
  it('stores a new announcement and accepts it for forwarding', async () => {
    const { heads, verdicts } = receiver()
    const { announcement } = await publishAll(ownCatalog('ana'), NOW)
    assert.equal(await heads.onAnnouncement(announcement, BOB), 'accept')
    assert.deepEqual(verdicts, ['learned'])
  })

  it('stores a small catalog from its first announcement', async () => {
    const { known, heads } = receiver()
    const ana = ownCatalog('ana')
    ana.change(entries(16), [])

    assert.equal(await heads.onAnnouncement((await publishAll(ana, NOW)).announcement, BOB), 'accept')
    assert.deepEqual([known.stats().entries, known.hasAllPagesOf(ANA)], [16, true])
  })

  it('stores no entries of a first announcement that do not match its signed head', async () => {
    const { known, heads } = receiver()
    const ana = ownCatalog('ana')
    ana.change(entries(2), [])
    const genuine = decodeAnnouncement((await publishAll(ana, NOW)).announcement)

    await heads.onAnnouncement(encodeAnnouncement({ ...genuine, added: entries(2, 'forged') }), BOB)
    assert.deepEqual([known.stats().entries, known.hasAllPagesOf(ANA)], [0, false])
  })

  it('forwards a change to a catalog that this node has not cached, and reports the added entries without storing them', async () => {
    const { known, heads, hints } = receiver()
    const [ana, cleo] = [ownCatalog('ana'), ownCatalog('cleo')]
    ana.change(entries(17), [])
    for (const own of [ana, cleo]) {
      await heads.onAnnouncement((await publishAll(own, NOW)).announcement, BOB)
      own.change(entries(1, own === ana ? 'uncached' : 'cached'), [])
      assert.equal(await heads.onAnnouncement((await publishAll(own, NOW + 1)).announcement, BOB), 'accept')
    }
    assert.deepEqual([hints, known.stats().entries], [['uncached 0.txt'], 1])
  })

  it('stores an announcement that exceeds the forwarding budget, but does not forward it @slow', async () => {
    const { known, heads } = receiver()
    const ana = ownCatalog('ana')
    await publishAll(ana, NOW)
    const verdicts: string[] = []
    for (let i = 1; i <= 3; i++) {
      ana.change(
        entries(500, 'ana/file').map(each => ({ ...each, modified: i })),
        []
      )
      verdicts.push(await heads.onAnnouncement((await publishAll(ana, NOW + i)).announcement, BOB))
      assert.equal(known.head(ANA)?.head.seq, NOW + i)
    }
    for (let i = 4; i <= 9; i++) {
      ana.change(
        entries(500, 'ana/file').map(each => ({ ...each, modified: i })),
        []
      )
      verdicts.push(await heads.onAnnouncement((await publishAll(ana, NOW + i)).announcement, BOB))
    }
    assert.equal(verdicts[0], 'accept')
    assert.equal(verdicts.at(-1), 'ignore')
    assert.equal(known.head(ANA)?.head.seq, NOW + 9)
    assert.ok((heads.counts.get('announcement-over-neighbour-share') ?? 0) > 0)
  })

  it('rejects malformed messages and bad signatures, and ignores superseded announcements', async () => {
    const { heads } = receiver()
    const ana = ownCatalog('ana')
    const [older, newer] = [await publishAll(ana, NOW), await publishAll(ana, NOW + 1)]
    const forged = older.announcement.slice()
    // The first byte of the envelope follows the tag and the two bytes of its length.
    forged[3] = 0
    assert.equal(await heads.onAnnouncement(Uint8Array.of(1, 2, 3), BOB), 'reject')
    assert.equal(await heads.onAnnouncement(forged, BOB), 'reject')
    assert.equal(await heads.onAnnouncement(newer.announcement, BOB), 'accept')
    assert.equal(await heads.onAnnouncement(older.announcement, BOB), 'ignore')
    assert.deepEqual(heads.counts.toJSON(), {
      'announcement-malformed': 1,
      'announcement-bad-signature': 1,
      forwarded: 1,
      'forwarded-bytes': newer.announcement.length
    })
  })

  it('ignores an announcement dated in the future without penalising the forwarding peer', async () => {
    const { heads } = receiver()
    const { announcement } = await publishAll(ownCatalog('ana'), NOW + 11 * 60_000)
    assert.equal(await heads.onAnnouncement(announcement, BOB), 'ignore')
  })

  it('does not process further announcements from a neighbour that has exceeded the rate limit', async () => {
    const { heads } = receiver()
    const { announcement } = await publishAll(ownCatalog('ana'), NOW)
    for (let i = 0; i < 500; i++) await heads.onAnnouncement(announcement, BOB)
    assert.equal(await heads.onAnnouncement(announcement, BOB), 'unread')
    assert.equal(heads.counts.get('announcement-over-rate'), 1)
  })

  it('applies a burst of deltas from one neighbour, but skips deltas that exceed its rate limit @slow', async () => {
    const { known, heads, later: advance } = receiver()
    const ana = ownCatalog('ana')
    ana.change(entries(3_000), [])
    const { signed } = await publishAll(ana, NOW)
    known.onHead(signed, 0, ANA, NOW)
    const list = ana.pageList()?.hashes ?? []
    known.onPageList(ANA, NOW, list)
    for (const hash of list) known.onPage(ANA, ana.pageBytes(hash) as Uint8Array)

    let changes = 0
    const change = async (from: string): Promise<void> => {
      changes++
      ana.change(entries(40, 'new', 40 * changes), [])
      await heads.onAnnouncement((await publishAll(ana, NOW + changes)).announcement, from)
    }
    for (let i = 0; i < 8; i++) await change(BOB)
    assert.equal(known.isComplete(), true)

    // Deltas that do not match their head cost as much to check, and a peer can send any number of them.
    ana.change(entries(1, 'last'), [])
    const { announcement } = await publishAll(ana, NOW + ++changes)
    const honest = decodeAnnouncement(announcement)
    const forged = (i: number) => encodeAnnouncement({ ...honest, added: entries(40, `forged ${i}`) })
    for (let i = 0; i < 20; i++) await heads.onAnnouncement(forged(i), BOB)
    const { 'delta-misfit': misfits = 0, 'delta-over-rate': skipped = 0 } = known.stats().counts
    assert.ok(misfits < 5 && skipped > 15, `${misfits} ${skipped}`)
    assert.equal(known.head(ANA)?.head.seq, NOW + changes)

    await heads.onAnnouncement(announcement, peer('cleo'))
    assert.equal(known.isComplete(), true)
    advance(60_000)
    await change(BOB)
    assert.equal(known.isComplete(), true)
  })

  it('discards the remaining catalog summaries in a message once it finds a summary with an invalid signature', async () => {
    const { known, heads } = receiver()
    const ana = (await publishAll(ownCatalog('ana'), NOW)).signed.envelope
    const cleo = (await publishAll(ownCatalog('cleo'), NOW)).signed.envelope
    const bad = cleo.slice()
    bad[0] = 0
    await heads.onHeads(
      BOB,
      [ana, bad, cleo].map(envelope => ({ envelope, hops: 1 }))
    )
    assert.deepEqual([known.stats().heads, known.hops(ANA)], [1, 2])
    assert.equal(heads.counts.get('head-bad-signature'), 1)
  })
})
