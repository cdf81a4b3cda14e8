/**
 * Streams of `/p2pnode/send/1.0.0`.
 */

import type { Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { PeerKey } from '../../../base/ports.ts'
import type { SendLinks, SendStream } from '../../../node/features/send/send-ports.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { MAX_SEND_FRAME_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { decodeSendMessage, encodeSendMessage, type SendMessage } from '../../../wire/send-message.ts'
import { HostService } from '../host-service.ts'
import type { Protocol, Protocols } from '../protocols.ts'
import { FrameStream } from '../streams.ts'

export const SEND_PROTOCOL = PROTOCOL_IDS.send

/** Limit on streams per connection. A peer that retries may have left an earlier stream open. */
const MAX_STREAMS = 4
const OPEN_TIMEOUT_MS = 5_000
const WRITE_TIMEOUT_MS = 5_000
const CLOSE_TIMEOUT_MS = 1_000

const SEND: Protocol = { id: SEND_PROTOCOL, maxStreams: MAX_STREAMS, maxFrameBytes: MAX_SEND_FRAME_BYTES }

export interface SendStreamsOptions {
  protocols: Protocols
  dialer: Pick<Libp2p, 'dialProtocol'>
}

export class SendStreams extends HostService<SendStreamsOptions> implements SendLinks {
  #handler: (peer: PeerKey, stream: SendStream) => Promise<void> = async () => {}

  serve(handler: (peer: PeerKey, stream: SendStream) => Promise<void>): void {
    this.#handler = handler
  }

  async start(): Promise<void> {
    await this.accept(this.options.protocols, SEND, (frames, { peer }) =>
      this.#serve(new MessageStream(frames), peer)
    )
  }

  open(peer: PeerKey, signal: AbortSignal): Promise<SendStream> {
    return openSendStream(this.options.dialer, peer, signal)
  }

  async #serve(messages: MessageStream, peer: PeerKey): Promise<void> {
    try {
      await this.#handler(peer, messages)
    } catch (error) {
      this.options.protocols.reportFailure(SEND, peer, error)
    } finally {
      await messages.close()
    }
  }
}

export async function openSendStream(
  dialer: SendStreamsOptions['dialer'],
  peer: PeerKey,
  signal: AbortSignal
): Promise<SendStream> {
  using limit = timeLimit(systemClock, OPEN_TIMEOUT_MS, signal)
  const stream = await dialer.dialProtocol(peerIdFromString(peer), SEND_PROTOCOL, {
    signal: limit.signal,
    runOnLimitedConnection: true
  })
  return new MessageStream(new FrameStream(stream, SEND))
}

class MessageStream implements SendStream {
  readonly #frames: FrameStream

  constructor(frames: FrameStream) {
    this.#frames = frames
  }

  async read(options: { signal: AbortSignal; timeoutMs?: number }): Promise<SendMessage | undefined> {
    const bytes = await this.#frames.read(options)
    return bytes && decodeSendMessage(bytes)
  }

  async write(message: SendMessage): Promise<void> {
    await this.#frames.write(encodeSendMessage(message), { timeoutMs: WRITE_TIMEOUT_MS })
  }

  async close(): Promise<void> {
    using limit = timeLimit(systemClock, CLOSE_TIMEOUT_MS)
    await this.#frames.close({ signal: limit.signal }).catch(() => this.#frames.abort('it cannot be closed'))
  }
}
