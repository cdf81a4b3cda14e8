/**
 * Collects the newest folders of the connected peers. A slow peer delays nobody: its answer is kept for the next call.
 */
import { abortable } from '../../base/abort.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { type Item, needsUniquePath, uniquePath } from '../../wire/list-message.ts'
import type { AskOptions } from '../api/api.ts'
import type { News } from '../api/listing-shapes.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { ListingPorts } from './listings.ts'
import type { PeerFolders } from './peer-folders.ts'

const WAIT_MS = 1_000
/** No catalog reports a change of a restricted share, so an answer expires. */
const REUSE_MS = 30_000

export interface NewFoldersPorts extends Pick<ListingPorts, 'held'> {
  connected(): PeerKey[]
  folders: Pick<PeerFolders, 'newest'>
  clock: Clock
  stopped: AbortSignal
  onError(error: unknown): void
}

interface Answer {
  /** Undefined until the first answer, and after a failure. */
  items?: Item[] | undefined
  loading?: Promise<void> | undefined
  /** By `steadyNow`. */
  expiresAt: number
}

export class NewFolders {
  readonly #ports: NewFoldersPorts
  readonly #forOwner = new Map<PeerKey, Answer>()
  readonly #forAccounts = new Map<PeerKey, Answer>()

  constructor(ports: NewFoldersPorts) {
    this.#ports = ports
  }

  /** The entries of a peer have changed. */
  forget(peer: PeerKey): void {
    for (const answer of [this.#forOwner.get(peer), this.#forAccounts.get(peer)])
      if (answer !== undefined) answer.expiresAt = -Infinity
  }

  async news({ signal, publicOnly = false }: AskOptions): Promise<News> {
    const { connected, clock, held, onError } = this.#ports
    const answers = publicOnly ? this.#forAccounts : this.#forOwner
    const peers = new Set(connected())
    for (const peer of answers.keys()) if (!peers.has(peer)) answers.delete(peer)
    for (const peer of peers) {
      const answer = answers.get(peer) ?? { expiresAt: -Infinity }
      answers.set(peer, answer)
      if (answer.expiresAt <= clock.steadyNow()) answer.loading ??= this.#load(peer, answer, publicOnly)
    }
    using limit = timeLimit(clock, WAIT_MS, signal)
    await abortable(Promise.all(answers.values().map(({ loading }) => loading)), limit.signal).catch(onError)
    signal.throwIfAborted()
    const found = [...answers].flatMap(([peerId, { items = [] }]) => items.map(item => ({ peerId, item })))
    const own = held(
      found.flatMap(({ item }) => item.cid ?? []),
      publicOnly
    )
    const folders = found.map(({ peerId, item }) => {
      const { cid, files, size, since = 0, restricted } = item
      const path = needsUniquePath(item) ? uniquePath(item) : item.path
      const have = own.has(cid ?? '') || undefined
      return { peerId, path, cid, files, size, since: Math.min(since, clock.now()), restricted, have }
    })
    return {
      folders: folders.sort((a, b) => b.since - a.since),
      unanswered: [...answers].flatMap(([peer, { items, loading }]) => (items && !loading ? [] : peer))
    }
  }

  async #load(peer: PeerKey, answer: Answer, publicOnly: boolean): Promise<void> {
    const { folders, clock, stopped, onError } = this.#ports
    answer.expiresAt = clock.steadyNow() + REUSE_MS
    answer.items = await folders
      .newest(peer, { signal: stopped, publicOnly })
      .catch(error => void onError(error))
    answer.loading = undefined
  }
}
