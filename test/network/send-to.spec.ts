import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { glob, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { NodeOptions, RunningNode } from '../../src/daemon.ts'
import type { Offer } from '../../src/node/api/api.ts'
import { MAX_OFFERS_PER_DEVICE } from '../../src/node/features/send/incoming-offers.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, type Sent, send } from './send-nodes.ts'
import { content, served, startGetter, startSeed } from './transfer-hosts.ts'

async function family(net: LocalNodes, options: Partial<NodeOptions> = {}) {
  const ana = await net.start('ana')
  await ana.node.group.create('family')
  const member = async (label: string, more: Partial<NodeOptions>): Promise<RunningNode> => {
    const joined = await net.start(label, [], { join: (await ana.node.group.invite(label)).link, ...more })
    const { peerId } = joined.node.status()
    await eventually(async () => ana.node.peers().some(peer => peer.peerId === peerId && peer.nickname))
    return joined
  }
  const ben = await member('ben', options)
  const file = await net.write('ticket.pdf', 'seat 12')
  const offer = (path = file, to = 'ben'): Promise<Sent> => send(ana, [path], false, { to })
  return { ana, ben, member, file, offer, downloads: join(net.folder, 'ben', 'downloads') }
}

async function waitForOffers({ node }: RunningNode, count = 1): Promise<Offer> {
  await eventually(async () => assert.equal(node.offers.list().offers.length, count))
  return node.offers.list().offers[0] as Offer
}

function waitForOfferState(sent: Sent, state: string): Promise<void> {
  return eventually(async () => assert.partialDeepStrictEqual(sent.last(), { offer: { state } }), {
    within: 30_000
  })
}

describe('a file transfer addressed to a device of the group', () => {
  it('writes nothing before it is accepted, and ends when the files are saved in a new folder', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, ben, offer, downloads } = await family(net)
    const film = randomBytes(5e6)
    await net.write('trip/film.mp4', film)
    const sent = await offer(dirname(await net.write('trip/notes.txt', 'hi')))
    const { id, ...shown } = await waitForOffers(ben)
    const from = { peerId: ana.node.status().peerId, nickname: 'ana' }
    assert.deepEqual(shown, { from, name: 'trip', size: 5e6 + 2, files: 2, names: ['film.mp4', 'notes.txt'] })
    await waitForOfferState(sent, 'pending')
    assert.deepEqual([ben.node.downloads(), await readdir(downloads).catch(() => [])], [[], []])
    await mkdir(join(downloads, 'trip'), { recursive: true })
    await ben.node.offers.accept(id)
    await sent.ended
    assert.ok(film.equals(await readFile(join(downloads, 'trip (2)', 'film.mp4'))))
  })

  it('ends if the receiver declines or cannot save the files, or if the sender cancels or restarts', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, ben, offer, downloads } = await family(net)
    const declined = await offer()
    await ben.node.offers.decline((await waitForOffers(ben)).id)
    await assert.rejects(declined.ended, { reason: 'offer-declined' })

    const stopped = await offer()
    const { id } = await waitForOffers(ben)
    stopped.stop()
    await waitForOffers(ben, 0)
    await assert.rejects(ben.node.offers.accept(id), { code: 'not-found' })

    await rm(downloads, { recursive: true, force: true })
    await writeFile(downloads, '')
    const unsaved = await offer()
    await Promise.allSettled([ben.node.offers.accept((await waitForOffers(ben)).id)])
    await assert.rejects(unsaved.ended, { code: 'incomplete', reason: 'recipient-failed' })

    const interrupted = await offer()
    await waitForOffers(ben)
    await ana.node.restart()
    await assert.rejects(interrupted.ended, { code: 'stopping' })
    await waitForOffers(ben, 0)
  })

  it('waits for an offline receiver and, once accepted, resumes without a second prompt after the receiver restarts', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, ben, offer } = await family(net)
    await ben.stop()
    const sent = await offer(await net.write('film.mp4', randomBytes(5e6)))
    await waitForOfferState(sent, 'offline')
    const slow = await net.start('ben', [ana], { rates: { download: 100_000 } })
    await slow.node.offers.accept((await waitForOffers(slow)).id)
    await slow.stop()
    await net.start('ben', [ana])
    await sent.ended
  })

  it('is accepted automatically, without overwriting files, until the receiver revokes its `always` choice or blocks the sender', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, ben, offer, downloads } = await family(net)
    const acceptAlways = async ({ node }: RunningNode): Promise<void> => {
      const sent = await offer()
      await waitForOfferState(sent, 'pending')
      await node.offers.accept(node.offers.list().offers[0]?.id ?? '', { always: true })
      await sent.ended
    }
    await acceptAlways(ben)
    await ben.stop()
    const restarted = await net.start('ben', [ana])
    await (await offer(await net.write('other/ticket.pdf', 'seat 13'))).ended
    assert.equal(await readFile(join(downloads, 'ticket.pdf'), 'utf8'), 'seat 12')
    assert.equal(await readFile(join(downloads, 'ticket (2).pdf'), 'utf8'), 'seat 13')
    await restarted.node.offers.askAgain('ana')
    await acceptAlways(restarted)
    await restarted.node.access.block(ana.node.status().peerId)
    assert.deepEqual(restarted.node.offers.list().alwaysAccepted, [])
  })

  it('is cancelled if the content is larger than the offer stated', async () => {
    const file = content(3e6, 1)
    await using seed = await startSeed([served(file)])
    await using getter = await startGetter([seed])
    const request = {
      target: { cid: file.manifest.root, name: 'small.txt' },
      offer: { from: seed.peer, size: 10 }
    }
    await assert.rejects(
      Array.fromAsync(getter.downloads.get(request, { signal: AbortSignal.timeout(30_000) })),
      /cancelled/
    )
    await eventually(async () =>
      assert.deepEqual(await Array.fromAsync(glob(join(getter.folder, 'files', '*'))), [])
    )
  })

  it('refuses an ambiguous, unknown or removed recipient, and reports `busy` if the recipient has too many pending offers', async () => {
    await using net = await LocalNodes.inMemory()
    const { ana, ben, member, file, offer } = await family(net)
    const namesake = await member('carla', { name: 'Ben' })
    await assert.rejects(offer(), { reason: 'ambiguous-name', message: /ben~\w{4}, Ben~\w{4}/ })
    await assert.rejects(offer(file, 'dan'), { reason: 'unknown-name' })
    await assert.rejects(send(ana, [file], false, { to: 'carla', web: true }), { field: 'web' })
    for (let i = 0; i < MAX_OFFERS_PER_DEVICE; i++) await offer(file, 'carla')
    await waitForOffers(namesake, MAX_OFFERS_PER_DEVICE)
    const extra = await offer(file, 'carla')
    await waitForOfferState(extra, 'busy')
    await assert.rejects(getSent(ben, extra.code, 500), { code: 'no-source' })

    const reply = await send(namesake, [file], false, { to: 'ana' })
    await ana.node.offers.accept((await waitForOffers(ana)).id, { always: true })
    await reply.ended
    await ana.node.group.remove('carla')
    assert.deepEqual(ana.node.offers.list().alwaysAccepted, [])
    await assert.rejects(extra.ended, /removed from the group/)
    await assert.rejects(offer(file, 'carla'), { reason: 'recipient-excluded' })
  })
})
