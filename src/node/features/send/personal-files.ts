/**
 * Serves each receiver of one code a file of its own, such as its invitation to a group.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { SentItem } from '../../../wire/send-message.ts'
import { type SelectionPorts, selectSendItems } from './selection.ts'
import { SentFiles, type SentFilesPorts } from './sent-files.ts'

/**
 * Returns the path of the file for a peer that has proved the code, or undefined if the code has ended for
 * that peer.
 */
export type PersonalFileSource = (peer: PeerKey, nickname: string | undefined) => Promise<string | undefined>

export interface PersonalFilesPorts extends SelectionPorts, SentFilesPorts {
  /** Returns a connected peer's nickname, and asks the peer if it is not known. Never rejects. */
  findNickname(peer: PeerKey, signal: AbortSignal): Promise<string | undefined>
}

export class PersonalFiles {
  readonly #source: PersonalFileSource
  readonly #ports: PersonalFilesPorts
  readonly #items = new Map<string, Promise<SentItem>>()

  constructor(source: PersonalFileSource, ports: PersonalFilesPorts) {
    this.#source = source
    this.#ports = ports
  }

  /**
   * Serves the peer's file to that peer alone, until `ended` aborts. Undefined if the code has ended for the
   * peer.
   */
  async itemFor(peer: PeerKey, ended: AbortSignal): Promise<SentItem | undefined> {
    const path = await this.#source(peer, await this.#ports.findNickname(peer, ended))
    if (path === undefined) return undefined

    if (!this.#items.has(path)) this.#items.set(path, this.#serve(path, peer, ended))
    return await this.#items.get(path)
  }

  async #serve(path: string, peer: PeerKey, ended: AbortSignal): Promise<SentItem> {
    const selection = await selectSendItems({ paths: [path] }, this.#ports, ended)
    ended.throwIfAborted()

    const served = new AbortController()
    ended.addEventListener('abort', () => served.abort(ended.reason))
    return await new SentFiles(selection, this.#ports, served).serve(requester => requester === peer)
  }
}
