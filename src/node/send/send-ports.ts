/**
 * What sending with a code needs from outside.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { Problem } from '../../base/reasons.ts'
import type { SendMessage } from '../../wire/send-message.ts'
import type { Content } from '../api/api.ts'
import type {
  FoundError,
  Ignored,
  InventoryItem,
  ScanOptions,
  ShareNote,
  ShareScanner
} from '../share/share-ports.ts'
import type { ChangeSignal } from '../timing/change-signal.ts'

export interface SendScanner extends Pick<ShareScanner, 'inspect' | 'facts'> {
  /** The files and folders at and below a real path, and what is left out. */
  inventory(
    root: string,
    options: ScanOptions
  ): AsyncIterable<InventoryItem | FoundError | Ignored | ShareNote>
}

export interface SendStream {
  /** What comes next; undefined when the other side has ended. Rejects when it breaks off, or is silent for `timeoutMs`. */
  read(options: { signal: AbortSignal; timeoutMs?: number }): Promise<SendMessage | undefined>
  write(message: SendMessage): Promise<void>
  /** Ends our side; the other one then ends its own. Never rejects. */
  close(): Promise<void>
}

export interface SendLinks {
  /** Reaches a peer, and opens a stream to it. */
  open(peer: PeerKey, signal: AbortSignal): Promise<SendStream>
  /** Streams that others open. What `handler` rejects with ends the stream. */
  serve(handler: (peer: PeerKey, stream: SendStream) => Promise<void>): void
}

/** Where the sender of an Internet code is found. */
export interface CodeAnnouncer {
  /** Bootstrap nodes; empty for the public DHT. */
  nodes: string[]
  /** Keeps the topic announced until the node stops. @param onObstacle - why a receiver could not connect; undefined once one can */
  announce(topic: Uint8Array, onObstacle: (obstacle: Problem | undefined) => void): void
}

/** The receiver's way to the sender of one Internet code, under an identity that it uses for nothing else. */
export interface CodeRendezvous extends AsyncDisposable {
  self: PeerKey
  links: Pick<SendLinks, 'open'>
  /** Notified when a dial has ended. */
  changes: ChangeSignal
  /** @throws NodeError `unreachable` when the DHT does not answer */
  check(signal: AbortSignal): Promise<void>
  /** Peers that are announced under the code's address, once they are connected. */
  find(signal: AbortSignal): AsyncIterable<PeerKey>
  /** Why no sender is connected. */
  obstacle(): Problem | undefined
  /** From now on, downloads reach this peer only through the meeting. */
  route(peer: PeerKey): void
}

/** Bytes that are verified as they are read. */
export type WebSendContent = Pick<Content, 'cid' | 'name' | 'size' | 'read'>

/** A file or folder that goes to a browser. */
export interface WebSendItem extends Pick<InventoryItem, 'path' | 'mode' | 'modified'> {
  /** Absent for a folder. */
  content?: WebSendContent
}

/** What is for a browser that has no p2pnode behind it. */
export interface WebSend {
  /** Who sends. */
  nickname: string
  name: string
  /** Resolves when all is hashed. */
  items(): Promise<WebSendItem[]>
  /** Rejects when a file has changed, which also ends the send. */
  checkUnchanged(): Promise<void>
  /** Any request with the right path. */
  onRequest(): void
  /** A browser starts a download. Dispose of the result when the response ends. */
  onReceiver(address: string): Disposable
  /** @param fraction - from 0 to 1 */
  onProgress(address: string, fraction: number): void
  /** A response has ended, and the browser has been sent every byte. */
  onSent(address: string): void
}

export interface WebSendServer {
  /** Lets in whoever has the address that it gives, until that is disposed of. */
  open(offer: WebSend): Promise<{ url: string } & AsyncDisposable>
}
