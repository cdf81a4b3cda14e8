/**
 * The receiver's side of a room: the other receivers that the sender of a code has introduced.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { KnownSource } from '../../../wire/file-message.ts'
import { MAX_INTRODUCED_PEERS } from '../../../wire/limits.ts'
import type { IntroducedPeers } from '../../files/download/download-ports.ts'
import type { DownloadRecord } from '../../files/download/download-record.ts'

/** Exists for as long as one stream to the sender is open. */
export interface Room extends Disposable {
  introduce(source: KnownSource): void
  withdraw(peer: PeerKey): void
}

export class Rooms {
  readonly #peers = new Map<string, IntroducedPeers>()
  readonly #onWithdrawn: () => void

  constructor(onWithdrawn: () => void) {
    this.#onWithdrawn = onWithdrawn
  }

  open(code: string, sender: PeerKey, cid: string): Room {
    const key = `${code} ${sender} ${cid}`
    const peers = new Map<PeerKey, KnownSource>()
    this.#peers.set(key, peers)

    return {
      introduce: source => {
        if (peers.size < MAX_INTRODUCED_PEERS && source.peer !== sender) peers.set(source.peer, source)
      },
      withdraw: peer => {
        if (peers.delete(peer)) this.#onWithdrawn()
      },
      [Symbol.dispose]: () => {
        if (this.#peers.get(key) === peers) this.#peers.delete(key)
        this.#onWithdrawn()
      }
    }
  }

  /** A sender can offer any cid, so only a download with its code, and from it alone, belongs to its room. */
  peersOf({ code, sourcePolicy, cid }: DownloadRecord): IntroducedPeers | undefined {
    if (code === undefined || sourcePolicy === undefined || !('only' in sourcePolicy)) return undefined
    return this.#peers.get(`${code} ${sourcePolicy.only} ${cid}`)
  }
}
