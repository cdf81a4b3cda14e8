import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { RecordedLog } from '../support/recorded-log.ts'
import { LocalNodes } from './local-nodes.ts'
import { send } from './send-nodes.ts'

describe('The debug log', () => {
  let ana: RecordedLog
  let ben: RecordedLog
  let cleo: RecordedLog

  beforeEach(() => {
    ana = new RecordedLog()
    ben = new RecordedLog()
    cleo = new RecordedLog()
  })

  function startLine(): Promise<Testnet> {
    return Testnet.start({
      nodes: 3,
      topology: line,
      time: 'virtual',
      node: i => ({ name: ['ana', 'ben', 'cleo'][i]!, log: [ana, ben, cleo][i]!.log })
    })
  }

  function assertOmits(secrets: string[]): void {
    for (const record of [ana, ben, cleo].flatMap(({ records }) => records)) {
      for (const secret of secrets) assert.ok(!record.includes(secret), record)
    }
  }

  it('shows how three nodes met, where an announcement went, and who sent a file', async () => {
    await using net = await startLine()
    await net.sleep(5_000)
    const { cid } = await net.shareFile(0, 'waltz.bin', randomBytes(3_000_000))
    await net.known(cid)
    await net.node(1).get({ target: cid })

    assert.match(ben.text, /dial: \S+ \(bootstrap\), started.*neighbour: ana, joined \(bootstrap\)/s)
    assert.match(ana.text, /neighbour: ben, joined \(inbound\)/)

    const head = /announce: (catalog \w+ of ana \(1 file\)), published by gossip to ben/.exec(ana.text)?.[1]
    assert.ok(ben.text.includes(`${head} gossiped by ana, new, forwarded to cleo`), ben.text)
    assert.ok(
      cleo.text.includes(`${head} gossiped by ben, new, not forwarded: no other gossip peer`),
      cleo.text
    )

    assert.deepEqual(ana.text.match(/(?<=upload: \w+ of "waltz.bin" to ben, ).*/g), [
      'started',
      'sent 3000000 bytes'
    ])
    assert.match(
      ben.text,
      /download: (\w+), source ana joined.*\1 of "waltz.bin", done, 3000000 bytes from ana/s
    )
  })

  it('omits the names and cids of a restricted share, and the text of a query', async () => {
    await using net = await startLine()
    const [owner, friend, stranger] = [net.node(0), net.node(1), net.node(2)]
    const folder = join(owner.folder, 'diaries')
    await mkdir(folder)
    for (const name of ['january', 'february']) await writeFile(join(folder, name), randomBytes(600_000))
    await owner.share(folder, { to: [friend.peerId] })
    await net.sleep(5_000)
    const entries = await friend.browse(owner.peerId)
    const cidOf = (name: string): string => entries.find(({ path }) => path.endsWith(name))!.cid

    await friend.get({ target: cidOf('january') })
    await rm(join(folder, 'february'))
    await assert.rejects(friend.get({ target: cidOf('february'), timeoutMs: 5_000 }))
    await assert.rejects(stranger.get({ target: cidOf('january'), timeoutMs: 5_000 }))
    await stranger.search({ text: 'embarrassing', strategy: 'flood' })

    assert.match(ana.text, /upload: \w+ of unlisted content to ben, sent 600000 bytes/)
    assert.match(ben.text, /download: \w+ of unlisted content, done/)
    assertOmits(['diaries', 'january', 'february', ...entries.map(({ cid }) => cid.slice(-8))])
    assert.doesNotMatch([...ana.records, ...ben.records].join(), /embarrassing/)
  })

  it('omits a code, and the name and cid of its file', async () => {
    await using net = await LocalNodes.inMemory()
    const sender = await net.start('ana', [], { log: ana.log })
    const receiver = await net.start('ben', [sender], { log: ben.log })
    const { code } = await send(sender, [await net.write('passport.txt', 'a scan')])

    await Array.fromAsync(receiver.node.get({ target: code }, { signal: AbortSignal.timeout(30_000) }))
    const { cid } = sender.node.uploads()[0]!

    assert.match(ana.text, /upload: \w+ of unlisted content/)
    assertOmits([code.slice(5), 'passport', cid.slice(-8)])
  })

  it("warns once of an unsupported transport, and tries the peer's next address", async () => {
    await using net = await LocalNodes.inMemory()
    const { peerId, addresses } = (await net.start('ana')).node.status()
    const bootstrap = [`/ip4/127.0.0.1/udp/4801/quic-v1/p2p/${peerId}`, ...addresses]

    await net.start('ben', [], { log: ben.log, bootstrap })

    await eventually(() => ben.text.includes('neighbour: ana, joined'))
    assert.equal(ben.text.match(/warning: .*quic.*transport is not supported/g)?.length, 1)
  })
})
