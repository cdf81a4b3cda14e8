/**
 * The sender's side of a room: introduces the receivers of one code to each other. Rules: ../../wire/SPEC.md,
 * "Introductions".
 */
import type { PeerKey } from '../../../base/ports.ts'
import { MAX_INTRODUCED_PEERS } from '../../../wire/limits.ts'
import { introduction, type SendMessage } from '../../../wire/send-message.ts'
import type { SendStream } from './send-ports.ts'

export interface IntroducerPorts {
  /** Returns the addresses of `peer` that may be disclosed to `receiver`. */
  addressesFor(receiver: PeerKey, peer: PeerKey): Promise<string[]>
  onError(error: unknown): void
}

interface Member {
  peer: PeerKey
  stream: Pick<SendStream, 'write' | 'close'>
  partners: Set<Member>
  /** The last queued message. A withdrawal must not overtake its introduction. */
  sending: Promise<void>
}

export class Introducer {
  readonly #ports: IntroducerPorts
  readonly #members = new Map<PeerKey, Member>()

  constructor(ports: IntroducerPorts) {
    this.#ports = ports
  }

  /**
   * Introduces a receiver to the latest others, and them to it, until the result is disposed or the receiver
   * joins again.
   */
  join(peer: PeerKey, stream: Member['stream']): Disposable {
    const earlier = this.#members.get(peer)
    if (earlier !== undefined) this.#withdraw(earlier)

    // The other half of a receiver's limit is for those that join after it.
    const partners = new Set([...this.#members.values()].slice(-MAX_INTRODUCED_PEERS / 2))
    const member: Member = { peer, stream, partners, sending: Promise.resolve() }
    this.#members.set(peer, member)

    for (const partner of partners) {
      partner.partners.add(member)
      this.#introduce(peer, partner)
      this.#introduce(partner.peer, member)
    }
    return { [Symbol.dispose]: () => this.#withdraw(member) }
  }

  #introduce(peer: PeerKey, to: Member): void {
    this.#send(to, async () => introduction(peer, await this.#ports.addressesFor(to.peer, peer)))
  }

  #withdraw(member: Member): void {
    if (this.#members.get(member.peer) !== member) return

    this.#members.delete(member.peer)
    for (const partner of member.partners) {
      partner.partners.delete(member)
      this.#send(partner, async () => ({ type: 'withdraw', peer: member.peer }))
    }
  }

  #send(to: Member, message: () => Promise<SendMessage>): void {
    to.sending = to.sending.then(async () => {
      try {
        if (this.#members.get(to.peer) === to) await to.stream.write(await message())
      } catch (error) {
        // A receiver that misses a withdrawal must forget all its peers, which it does when its stream ends.
        this.#ports.onError(error)
        this.#withdraw(to)
        await to.stream.close()
      }
    })
  }
}
