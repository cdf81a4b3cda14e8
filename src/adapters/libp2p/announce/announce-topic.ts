/**
 * The announcement topic on gossipsub. The topic validator processes each message, then decides whether it is
 * forwarded.
 */

import { hash } from 'node:crypto'
import {
  type GossipSub,
  type GossipsubOpts,
  type Message,
  type PublishResult,
  StrictNoSign,
  TopicValidatorResult
} from '@chainsafe/libp2p-gossipsub'
import { createTopicScoreParams, type PeerScore } from '@chainsafe/libp2p-gossipsub/score'
import type { PeerId } from '@libp2p/interface'
import type { PeerKey } from '../../../base/ports.ts'
import type { AnnounceTopic, TopicVerdict } from '../../../catalog/index.ts'
import { MAX_ANNOUNCEMENT_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'

export const ANNOUNCE_TOPIC = PROTOCOL_IDS.announce

/** The length of a message id, in bytes. */
const MESSAGE_ID_BYTES = 20
/** Gossipsub's `DeliveryRecordStatus.unknown`, which it does not export. */
const NOT_VALIDATED = 0
/**
 * With at most this many subscribers, which is the neighbour limit, this node flood-publishes its
 * announcements. With more, it sends them only to mesh peers.
 */
const MAX_FLOOD_PUBLISH_PEERS = 44

/**
 * The penalty for delivering invalid announcements (gossipsub 1.1, P4). One invalid message removes the
 * sender from the mesh, and three graylist it, until the penalty decays after some minutes. An honest node
 * forwards none, because it validates them first. Delivery rate and speed say nothing about a peer on this
 * topic, so all other weights are zero.
 */
const ANNOUNCE_SCORE = createTopicScoreParams({
  topicWeight: 1,
  invalidMessageDeliveriesWeight: -20,
  // Applied every second. Gossipsub rounds counters below 0.1 to 0, so the penalty for one invalid message
  // expires after 8 minutes, and for ten after 15 minutes.
  invalidMessageDeliveriesDecay: 0.995,
  timeInMeshWeight: 0,
  firstMessageDeliveriesWeight: 0,
  meshMessageDeliveriesWeight: 0,
  meshFailurePenaltyWeight: 0
})

/**
 * The gossipsub options that all hosts must share, and the peer scoring. An announcement contains its
 * author's signature, so gossipsub signing is disabled: gossipsub would verify its signature on every
 * duplicate before checking the seen cache. As a result, a host with gossipsub's default options cannot use
 * this topic.
 */
export const ANNOUNCE_GOSSIP: Partial<GossipsubOpts> = {
  // Scoring uses a topic as the key of a plain object, so `__proto__` would alter Object.prototype. This
  // option filters messages and subscriptions; GRAFT, PRUNE and IHAVE are ignored unless we have joined their
  // topic.
  allowedTopics: [ANNOUNCE_TOPIC],
  globalSignaturePolicy: StrictNoSign,
  msgIdFn: ({ data }) => messageId(data),
  msgIdToStrFn: idText,
  // Disables IDONTWANT, because if the validator skips a message (verdict `unread`), other peers must still
  // be able to deliver the same message.
  idontwantMinDataSize: MAX_ANNOUNCEMENT_BYTES + 1,
  scoreParams: {
    // Gossipsub permanently penalises more than 10 peers on one IP address, which is normal behind a NAT, in
    // a classroom or in a test.
    IPColocationFactorWeight: 0,
    topics: { [ANNOUNCE_TOPIC]: ANNOUNCE_SCORE }
  }
}

/** GossipSub with the members that exist at run time but are missing from its type. */
type MeshedPubsub = GossipSub & {
  getMeshPeers(topic: string): string[]
  publish(topic: string, data: Uint8Array, options: { floodPublish: boolean }): Promise<PublishResult>
  score: PeerScore
  seenCache: { entries: Map<string, unknown> }
}

const RESULTS: Readonly<Record<TopicVerdict, TopicValidatorResult>> = {
  accept: TopicValidatorResult.Accept,
  ignore: TopicValidatorResult.Ignore,
  unread: TopicValidatorResult.Ignore,
  reject: TopicValidatorResult.Reject
}

function messageId(data: Uint8Array): Uint8Array {
  return hash('sha256', data, 'buffer').subarray(0, MESSAGE_ID_BYTES)
}

function idText(id: Uint8Array): string {
  return Buffer.from(id).toString('base64')
}

export class GossipAnnounceTopic implements AnnounceTopic {
  readonly #pubsub: MeshedPubsub

  constructor(pubsub: GossipSub) {
    this.#pubsub = pubsub as MeshedPubsub
  }

  /**
   * @throws RangeError if the announcement exceeds MAX_ANNOUNCEMENT_BYTES, because gossipsub would send it
   *   and the receivers would drop this node
   */
  async publish(announcement: Uint8Array): Promise<PeerKey[]> {
    if (announcement.length > MAX_ANNOUNCEMENT_BYTES) {
      throw new RangeError(
        `an announcement of ${announcement.length} bytes is over ${MAX_ANNOUNCEMENT_BYTES}`
      )
    }

    const floodPublish = this.#pubsub.getSubscribers(ANNOUNCE_TOPIC).length <= MAX_FLOOD_PUBLISH_PEERS
    const { recipients } = await this.#pubsub.publish(ANNOUNCE_TOPIC, announcement, { floodPublish })
    return recipients.map(String)
  }

  mesh(): PeerKey[] {
    return this.#pubsub.getMeshPeers(ANNOUNCE_TOPIC)
  }

  onAnnouncement(
    handler: ((announcement: Uint8Array, from: PeerKey) => Promise<TopicVerdict>) | undefined
  ): void {
    if (handler == null) {
      this.#pubsub.unsubscribe(ANNOUNCE_TOPIC)
      this.#pubsub.topicValidators.delete(ANNOUNCE_TOPIC)
      return
    }

    this.#pubsub.topicValidators.set(ANNOUNCE_TOPIC, async (from: PeerId, { data }: Message) => {
      const verdict = await handler(data, from.toString())

      // Removes a skipped message from gossipsub's seen cache, which would discard other peers' deliveries of
      // it for two minutes.
      if (verdict === 'unread') this.#pubsub.seenCache.entries.delete(idText(messageId(data)))
      if (verdict === 'reject') this.#forgetEarlierVerdict(data)
      return RESULTS[verdict]
    })

    this.#pubsub.subscribe(ANNOUNCE_TOPIC)
  }

  /** Gossipsub scores only a message's first verdict, so it would not penalise one that was skipped before. */
  #forgetEarlierVerdict(data: Uint8Array): void {
    const record = this.#pubsub.score.deliveryRecords.getRecord(idText(messageId(data)))
    if (record !== undefined) record.status = NOT_VALIDATED
  }
}
