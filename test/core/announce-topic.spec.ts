/**
 * Tests the announcement topic on real hosts against the gossipsub specification.
 */
import assert from 'node:assert/strict'
import type { GossipSub } from '@chainsafe/libp2p-gossipsub'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { Multiaddr } from '@multiformats/multiaddr'
import { GossipAnnounceTopic } from '../../src/adapters/libp2p/announce/announce-topic.ts'
import type { TopicVerdict } from '../../src/catalog/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { startBareHost } from '../network/catalog-hosts.ts'

/** The score below which gossipsub ignores a peer (gossipsub 1.1, graylistThreshold). */
const GRAYLIST = -80

type Validator = (text: string, from: string) => TopicVerdict

interface Member {
  pubsub: GossipSub & { getScore(peer: string): number }
  id: string
  topic: GossipAnnounceTopic
  /** The received messages, each as its text and the sender's id, separated by a space. */
  received: string[]
}

/** Starts one host per validator, and connects them in a full mesh. */
async function startMembers(resources: AsyncDisposableStack, validators: Validator[]): Promise<Member[]> {
  const members: Member[] = []
  const addresses: Multiaddr[][] = []
  for (const validate of validators) {
    const host = await startBareHost(await generateKeyPair('Ed25519'))
    resources.defer(async () => await host.stop())
    const topic = new GossipAnnounceTopic(host.services.pubsub)
    const received: string[] = []
    topic.onAnnouncement(async (bytes, from) => {
      const text = Buffer.from(bytes).toString()
      received.push(`${text} ${from}`)
      return validate(text, from)
    })
    for (const address of addresses) await host.dial(address)
    addresses.push(host.getMultiaddrs())
    const pubsub = host.services.pubsub as Member['pubsub']
    members.push({ pubsub, id: host.peerId.toString(), topic, received })
  }
  const others = members.length - 1
  await eventually(() => members.every(({ topic }) => topic.mesh().length === others))
  return members
}

const accept: Validator = () => 'accept'

describe('the gossipsub topic for catalog announcements', () => {
  it('delivers a message again from a second neighbour if the validator skipped the first delivery by returning `unread`', async () => {
    await using resources = new AsyncDisposableStack()
    let deliveries = 0
    const validate: Validator = () => (++deliveries === 1 ? 'unread' : 'accept')
    const [ann, bob, cid] = await startMembers(resources, [accept, accept, validate])
    assert.ok(ann !== undefined && bob !== undefined && cid !== undefined)
    await ann.topic.publish(Buffer.from('news'))
    await eventually(() => assert.equal(cid.received.length, 2), { what: 'a second copy' })
    assert.deepEqual(cid.received.toSorted(), [`news ${ann.id}`, `news ${bob.id}`].toSorted())
  })

  it('penalises the sender of an invalid message whose first delivery was skipped', async () => {
    await using resources = new AsyncDisposableStack()
    const senders: string[] = []
    const validate: Validator = (_, from) => (senders.push(from) === 1 ? 'unread' : 'reject')
    const [ann, , cid] = await startMembers(resources, [accept, accept, validate])
    assert.ok(ann !== undefined && cid !== undefined)

    await ann.topic.publish(Buffer.from('bad'))

    await eventually(() => assert.ok(cid.pubsub.getScore(senders[1] ?? '') < 0))
    assert.equal(cid.pubsub.getScore(senders[0] ?? ''), 0)
  })

  it('graylists a peer that sent three invalid messages (gossipsub 1.1, P4)', async () => {
    await using resources = new AsyncDisposableStack()
    const validate: Validator = text => (text.startsWith('bad') ? 'reject' : 'accept')
    const [ann, bob] = await startMembers(resources, [accept, validate])
    assert.ok(ann !== undefined && bob !== undefined)
    assert.equal(bob.pubsub.getScore(ann.id), 0)
    for (let i = 1; i <= 3; i++) await ann.topic.publish(Buffer.from(`bad ${i}`))
    await eventually(() => assert.ok(bob.pubsub.getScore(ann.id) < GRAYLIST))
    await eventually(() => assert.deepEqual(bob.topic.mesh(), []))
  })
})
