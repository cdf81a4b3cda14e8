/**
 * Tests transfer codes against peers that impersonate the sender, eavesdrop or relay the handshake.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { Random } from '../../src/base/ports.ts'
import { parseCid } from '../../src/content/index.ts'
import type { RunningNode } from '../../src/daemon.ts'
import {
  addressCid,
  ExchangeInitiator,
  ExchangeResponder,
  MAX_WRONG_CODE_ATTEMPTS,
  parseSendCode
} from '../../src/send/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { decodeSearchMessage, encodeSearchMessage } from '../../src/wire/search-message.ts'
import { decodeSendMessage, encodeSendMessage } from '../../src/wire/send-message.ts'
import { HostileHost, type RawStream, varint } from '../support/hostile-host.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

const SEARCH = '/p2pnode/search/1.0.0'
const SEND = '/p2pnode/send/1.0.0'
const TCP = { listen: ['/ip4/127.0.0.1/tcp/0'] }
const random: Random = { next: Math.random, bytes: length => new Uint8Array(randomBytes(length)) }

describe('a transfer code among hostile peers', function () {
  this.timeout(60_000)

  /** Makes the hostile host a neighbour of a node, and calls `onFrame` for each received frame. */
  async function becomeNeighbour(
    host: HostileHost,
    { node }: RunningNode,
    onFrame: (frame: Uint8Array, link: RawStream) => void
  ): Promise<void> {
    const connection = await host.connect(node.status().addresses[0] as string)
    const link = await host.open(SEARCH, connection)
    link.sendFrame(encodeSearchMessage({ type: 'hello', nickname: 'mallory' }))
    assert.equal(decodeSearchMessage((await link.frame()) as Uint8Array).type, 'welcome')
    void (async () => {
      for (;;) {
        const frame = await link.frame().catch(() => new Uint8Array())
        if (frame === undefined) return
        if (frame.length > 0) onFrame(frame, link)
      }
    })()
  }

  /** Returns a frame handler that claims to provide every cid that is queried. */
  function claim(host: HostileHost): (frame: Uint8Array, link: RawStream) => void {
    return (frame, link) => {
      const message = decodeSearchMessage(frame)
      if (message.type !== 'query' || !message.text.startsWith('cid:')) return
      const cid = message.text.slice(4)
      const entry = { cid, name: cid, path: cid, size: 0, mime: '', modified: 0 }
      const providers = [{ peer: host.peerId, nickname: 'mallory', how: 'own' as const }]
      link.sendFrame(encodeSearchMessage({ type: 'hits', id: message.id, hits: [{ entry, providers }] }))
    }
  }

  it('reaches the real sender although an impostor without the code responds first', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann', [], TCP)
    const bob = await nodes.start('bob', [], TCP)
    const sent = await send(ann, [await nodes.write('letter.txt', 'dear bob')])
    await using mallory = await HostileHost.start()
    let tags = 0
    await mallory.serve(SEND, async stream => {
      const guard = new ExchangeResponder(
        { secret: 'fox-fox', self: mallory.peerId, keep: true, endsAt: Number.MAX_VALUE, random },
        0
      )
      const ask = decodeSendMessage((await stream.frame()) as Uint8Array)
      assert.ok(ask.type === 'ask')
      const share = guard.onRequest(bob.peerId, ask, 0) as Uint8Array
      stream.sendFrame(encodeSendMessage({ type: 'share', share }))
      const proof = decodeSendMessage((await stream.frame()) as Uint8Array)
      assert.ok(proof.type === 'tag')
      assert.equal(guard.onTag(bob.peerId, proof.tag), 'wrong')
      tags++
      stream.sendFrame(encodeSendMessage({ type: 'tag', tag: new Uint8Array(64) }))
    })
    await becomeNeighbour(mallory, bob, claim(mallory))
    const getting = getSent(bob, sent.code)
    await eventually(async () => tags > 0, { what: 'a tag for mallory' })
    const address = ann.node.status().addresses[0] as string
    await bob.node.connect(address, { signal: AbortSignal.timeout(30_000) })
    assert.equal(await readFile((await getting).path, 'utf8'), 'dear bob')
    assert.equal(tags, 1)
  })

  it("fails with code-busy for the real receiver while attackers' unfinished handshakes occupy all the attempts that the sender allows", async () => {
    await using nodes = await LocalNodes.inMemory()
    await using hosts = new AsyncDisposableStack()
    const ann = await nodes.start('ann', [], TCP)
    const bob = await nodes.start('bob', [ann], TCP)
    const { code } = await send(ann, [await nodes.write('letter.txt', 'dear bob')])
    const initiators = await Promise.all(
      Array.from({ length: MAX_WRONG_CODE_ATTEMPTS }, async () => {
        const host = hosts.use(await HostileHost.start())
        return { host, connection: await host.connect(ann.node.status().addresses[0] as string) }
      })
    )
    for (const { host, connection } of initiators) {
      const stream = await host.open(SEND, connection)
      const { request } = new ExchangeInitiator(
        'fox-fox',
        { initiator: host.peerId, sender: ann.peerId },
        random
      )
      stream.sendFrame(
        encodeSendMessage({ type: 'ask', address: addressCid(parseSendCode(code)), ...request })
      )
      await stream.frame()
    }
    await eventually(() => assert.rejects(getSent(bob, code, 1_000), { reason: 'code-busy' }))
  })

  it('cannot be used by a man in the middle that relays the handshake', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann', [], TCP)
    const bob = await nodes.start('bob', [], TCP)
    const sent = await send(ann, [await nodes.write('letter.txt', 'dear bob')])
    await using mallory = await HostileHost.start()
    const toAnn = await mallory.connect(ann.node.status().addresses[0] as string)
    const relayed: string[] = []
    await mallory.serve(SEND, async fromBob => {
      const ofAnn = await mallory.open(SEND, toAnn)
      for (const [from, to] of [
        [fromBob, ofAnn],
        [ofAnn, fromBob],
        [fromBob, ofAnn],
        [ofAnn, fromBob]
      ] as const) {
        const frame = (await from.frame()) as Uint8Array
        const message = decodeSendMessage(frame)
        relayed.push(message.type === 'refused' ? message.reason : message.type)
        to.sendFrame(frame)
      }
    })
    await becomeNeighbour(mallory, bob, claim(mallory))
    await assert.rejects(getSent(bob, sent.code), /the code is wrong/)
    assert.deepEqual(relayed, ['ask', 'share', 'tag', 'wrong'])
    const lastEvent = sent.last()
    assert.ok(lastEvent.type === 'progress')
    assert.deepEqual([lastEvent.wrongCodes, lastEvent.receivers], [1, []])
    await bob.node.connect(ann.node.status().addresses[0] as string, { signal: AbortSignal.timeout(30_000) })
    assert.equal((await getSent(bob, sent.code)).type, 'done')
  })

  it('reveals no file name, cid or size to a neighbour of both nodes', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann', [], TCP)
    const bob = await nodes.start('bob', [ann], TCP)
    await using eve = await HostileHost.start()
    const recorded: Uint8Array[] = []
    for (const protocol of ['catalog', 'file', 'aggregate', 'index', 'send']) {
      await eve.serve(`/p2pnode/${protocol}/1.0.0`, async stream => {
        for (let frame = await stream.frame(); frame !== undefined; frame = await stream.frame())
          recorded.push(frame)
      })
    }
    for (const node of [ann, bob]) await becomeNeighbour(eve, node, frame => recorded.push(frame))
    const size = 1_234_567
    const sent = await send(ann, [await nodes.write('plans for dawn.txt', Buffer.alloc(size, 'x'))])
    const done = await getSent(bob, sent.code)
    await sent.ended
    const all = Buffer.concat(recorded)
    // The eavesdropper does receive the query for the code's address.
    const address = addressCid(parseSendCode(sent.code))
    await eventually(async () => Buffer.concat(recorded).includes(address), { what: 'the query' })
    // A shorter word can appear in a PeerId or a cid by chance.
    const words = sent.code.split('-').slice(2)
    const codeSecrets = [words.join('-'), ...words.filter(word => word.length >= 5)]
    const secrets = [
      ...['plans', 'dawn', done.cid, String(size), ...codeSecrets].map(text => Buffer.from(text)),
      parseCid(done.cid).digest,
      varint(size)
    ]
    for (const secret of secrets)
      assert.equal(all.includes(Buffer.from(secret)), false, Buffer.from(secret).toString())
  })
})
