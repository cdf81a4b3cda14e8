/**
 * The transfer offers from other devices. An offer is held in memory for as long as its sender repeats it or
 * its download runs.
 */

import type { Clock, PeerKey, Random } from '../../../base/ports.ts'
import { reasonOf } from '../../../base/reasons.ts'
import { dhtTopicOf, formatCode, parseSendCode } from '../../../send/index.ts'
import { peersNamed } from '../../../typed/peer-name.ts'
import type { OfferMessage, OfferProposal, OfferReply } from '../../../wire/offer-message.ts'
import type { Download, GetEvent, Offer, OfferList, OfferSender, OffersApi } from '../../api/api.ts'
import { hasErrorCode, NodeError, notFoundError, stoppingError } from '../../api/errors.ts'
import type { Downloads } from '../../files/download/downloads.ts'
import type { AcceptedSenders } from './accepted-senders.ts'
import type { CodeReceiver } from './code-receiver.ts'
import { recipientNamed } from './recipient.ts'

/** A connection allows four streams of the send protocol, and each accepted transfer offer uses one. */
export const MAX_OFFERS_PER_DEVICE = 4
const MAX_OFFERS = 64
/** A transfer offer that its sender has not repeated for this long is dropped, ms. */
const OFFER_TTL_MS = 30_000

export interface IncomingOffersPorts {
  clock: Clock
  senders: AcceptedSenders
  receiving: Pick<CodeReceiver, 'downloadOffer'>
  downloads: Pick<Downloads, 'recordsWithSendCode' | 'watch' | 'cancel'>
  /** Whether the peer is a group member and is not blocked. */
  mayOffer(peer: PeerKey): boolean
  deviceOf(peer: PeerKey): OfferSender
  random: Random
  onChange(): void
  onFailure(error: unknown): void
  onError(error: unknown): void
}

interface Entry {
  id: string
  peer: PeerKey
  proposal: OfferProposal
  reply: OfferReply
  isOverLimit?: boolean
  /** Cancels the expiry timer. Undefined once the sender has withdrawn the offer or stopped repeating it. */
  cancelExpiry?: (() => void) | undefined
  download?: Promise<void> | undefined
}

export class IncomingOffers implements OffersApi {
  readonly #ports: IncomingOffersPorts
  readonly #entries = new Set<Entry>()
  readonly #stopping = new AbortController()
  #isRunning = false

  constructor(ports: IncomingOffersPorts) {
    this.#ports = ports
  }

  start(): void {
    this.#isRunning = true
    this.dropExcludedDevices()
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    this.#stopping.abort(stoppingError())
    for (const entry of this.#entries) this.#drop(entry)
    await Promise.all([...this.#entries].map(({ download }) => download))
  }

  list(): OfferList {
    const { senders, deviceOf } = this.#ports
    return {
      offers: this.#pendingOffers().map(entry => this.#view(entry)),
      alwaysAccepted: senders.list().map(deviceOf)
    }
  }

  async accept(id: string, options?: { always?: boolean | undefined }): Promise<Download> {
    if (options?.always) await this.#ports.senders.add(this.#find(id).peer)
    return await this.#receive(this.#find(id))
  }

  async decline(id: string): Promise<Offer> {
    const entry = this.#find(id)
    entry.reply = { state: 'declined' }
    this.#ports.onChange()
    return this.#view(entry)
  }

  async askAgain(device: string): Promise<OfferSender> {
    const { alwaysAccepted } = this.list()
    if (peersNamed(device, alwaysAccepted).length === 0)
      throw notFoundError(
        `offers from ${device} are not accepted automatically; see: p2pnode offers`,
        'unknown-name'
      )
    const sender = recipientNamed(device, alwaysAccepted)
    await this.#ports.senders.remove(sender.peerId).finally(this.#ports.onChange)
    return sender
  }

  respond(peer: PeerKey, message: OfferMessage): OfferReply {
    if (!this.#isRunning) return { state: 'busy' }
    if (message.type === 'reply' || !this.#ports.mayOffer(peer)) return { state: 'declined' }
    const peerEntries = [...this.#entries].filter(entry => entry.peer === peer)
    const known = peerEntries.find(({ proposal }) => proposal.code === message.code)
    if (message.type === 'withdraw') {
      if (known !== undefined) this.#drop(known)
      return { state: 'declined' }
    }
    if (
      known === undefined &&
      (peerEntries.length >= MAX_OFFERS_PER_DEVICE || this.#entries.size >= MAX_OFFERS)
    )
      return { state: 'busy' }
    const entry = known ?? this.#add(peer, message)
    entry.cancelExpiry?.()
    entry.cancelExpiry = this.#ports.clock.timers.after(OFFER_TTL_MS, () => this.#drop(entry))
    return entry.reply
  }

  /**
   * Drops the offers, unfinished downloads and "always accept" setting of devices that were removed or
   * blocked.
   */
  dropExcludedDevices(): void {
    if (!this.#isRunning) return
    const { senders, downloads, mayOffer, onChange, onError } = this.#ports
    for (const entry of this.#entries) if (!mayOffer(entry.peer)) this.#drop(entry)
    for (const peer of senders.list())
      if (!mayOffer(peer)) senders.remove(peer).finally(onChange).catch(onError)
    for (const { id, state, offer } of downloads.recordsWithSendCode())
      if (offer !== undefined && state !== 'done' && !mayOffer(offer.from))
        downloads.cancel(id).catch(onError)
  }

  #add(peer: PeerKey, proposal: OfferProposal): Entry {
    const { senders, downloads, random, onChange, onError } = this.#ports
    const code = parseSendCode(proposal.code)
    // Reject an Internet code, which would make this node contact a DHT.
    if (dhtTopicOf(code) !== undefined) throw new Error('an offer cannot have an Internet code')
    const entry: Entry = {
      id: Buffer.from(random.bytes(4)).toString('hex'),
      peer,
      proposal,
      reply: { state: 'pending' }
    }
    this.#entries.add(entry)
    const resumed = downloads
      .recordsWithSendCode()
      .find(each => each.code === formatCode(code) && each.offer?.from === peer)
    const verdict = resumed ? 'accept' : senders.admit(peer, proposal.size)
    entry.isOverLimit = verdict === 'over-limit'
    if (verdict === 'accept') this.#receive(entry, resumed?.id).catch(onError)
    else onChange()
    return entry
  }

  /**
   * Downloads an offer, and resolves when the download has begun.
   * @param resumed - the id of a download from before a restart
   */
  #receive(entry: Entry, resumed?: string): Promise<Download> {
    const { receiving, downloads, onChange, onFailure } = this.#ports
    const { signal } = this.#stopping
    const begun = Promise.withResolvers<Download>()
    const events = resumed
      ? downloads.watch(resumed, signal)
      : receiving.downloadOffer(entry.peer, entry.proposal, signal)
    entry.reply = { state: 'accepted' }
    entry.download = untilSaved(events, begun.resolve)
      .catch(error => {
        begun.reject(error)
        if (hasErrorCode(error, 'stopping')) return
        entry.reply = { state: 'failed', reason: reasonOf(error) }
        onFailure(error)
      })
      .finally(() => {
        entry.download = undefined
        if (entry.cancelExpiry === undefined) this.#drop(entry)
      })
    onChange()
    return begun.promise
  }

  #drop(entry: Entry): void {
    entry.cancelExpiry?.()
    entry.cancelExpiry = undefined
    if (entry.download === undefined) this.#entries.delete(entry)
    if (entry.reply.state === 'pending') this.#ports.onChange()
  }

  #pendingOffers(): Entry[] {
    return [...this.#entries].filter(({ reply }) => reply.state === 'pending')
  }

  #find(id: string): Entry {
    const entry = this.#pendingOffers().find(each => each.id === id)
    if (entry !== undefined) return entry
    throw notFoundError(
      `offer ${id} is not pending: it may have been answered or withdrawn; see: p2pnode offers`
    )
  }

  #view({ id, peer, proposal: { name, size, files, names }, isOverLimit }: Entry): Offer {
    return {
      id,
      from: this.#ports.deviceOf(peer),
      name,
      size,
      files,
      names,
      ...(isOverLimit && { isOverLimit })
    }
  }
}

/**
 * Waits until a download is saved. Throws if it pauses with an error, so that the sender does not wait
 * indefinitely for this node's disk to recover.
 */
async function untilSaved(
  events: AsyncIterable<GetEvent>,
  onProgress: (download: Download) => void
): Promise<void> {
  for await (const { type: _, ...download } of events) {
    if (download.state === 'paused' && download.error !== null)
      throw new NodeError({ code: 'disk', message: download.error, reason: download.reason })
    onProgress(download)
  }
}
