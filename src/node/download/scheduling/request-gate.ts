/**
 * Applies `mayRequest` to the swarms of all downloads: tracks the load of each source, and wakes the swarms that wait for it.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { WantedBlock } from '../../../swarm/index.ts'
import { mayRequest, type SourceLoad } from './request-order.ts'

/** Time after which a received byte counts for 1/e in `recentBytes`, ms. */
const RECENT_MS = 2_000

/** What the scheduler allows one download. */
export interface Permissions {
  id: string
  /** Whether it may request anything now. */
  mayRun(): boolean
  hasTurn(peer: PeerKey): boolean
  /** Its readers have left, so its open requests are unwanted. */
  isAbandoned(): boolean
  /** It lacks at most one block. */
  isSmall(): boolean
  /** A swarm of it has requested its last missing block, so a source may be free. */
  onRequestedAll(): void
}

export interface Permit {
  isPrompt: boolean
  onBytes(bytes: number): void
  /** The request was answered, or has failed. */
  end(): void
}

/** One swarm's access to the gate. */
export interface Requester extends Pick<Permissions, 'hasTurn' | 'isAbandoned' | 'onRequestedAll'> {
  /**
   * Call it before each round of `permit` calls, and with nothing when the swarm ends.
   *
   * @param awaited - the sources from which a reader of the swarm lacks one of its next blocks
   */
  reset(awaited?: readonly PeerKey[]): void
  /** Undefined if the request has to wait. The swarm is then woken when it should try again. */
  permit(wanted: WantedBlock, bytes: number): Permit | undefined
}

interface Client {
  download: Permissions
  wake(): void
  /** Within a download, the oldest swarm is served first. */
  serial: number
}

class Line implements SourceLoad {
  openBytes = 0
  recentBytes = 0
  bulkAt = -Infinity
  /** The client of each open bulk request. */
  readonly open = new Map<Permit, Client>()
  readonly waiting = new Set<Client>()
  readonly readers = new Set<Client>()
  /** When each download was last served, as a count of requests. */
  readonly served = new WeakMap<Permissions, number>()
  #agedAt = -Infinity

  get isIdle(): boolean {
    return this.open.size + this.waiting.size + this.readers.size === 0 && this.recentBytes < 1
  }

  at(now: number): this {
    this.recentBytes *= Math.exp(Math.min(0, this.#agedAt - now) / RECENT_MS)
    this.#agedAt = now
    return this
  }

  allows(client: Client, isPrompt: boolean, now: number): boolean {
    const isBehindReader = this.readers.size > 0 && !this.readers.has(client)
    const isAlone = [...this.open.values(), ...this.waiting].every(other => other === client)
    return mayRequest({ isPrompt, isBehindReader, isAlone }, this.at(now), now)
  }
}

export class RequestGate {
  readonly #clock: Pick<Clock, 'steadyNow'>
  readonly #lines = new Map<PeerKey, Line>()
  /** Clients that wait for the scheduler. */
  readonly #unscheduled = new Set<Client>()
  #count = 0

  constructor(clock: Pick<Clock, 'steadyNow'>) {
    this.#clock = clock
  }

  /** @param wake - makes the swarm repeat its requests */
  requester(download: Permissions, wake: () => void): Requester {
    const client: Client = { download, wake, serial: this.#count++ }
    /** The lines at which it waits or reads. */
    const lines = new Set<Line>()
    return {
      hasTurn: download.hasTurn,
      isAbandoned: download.isAbandoned,
      onRequestedAll: download.onRequestedAll,
      reset: (awaited = []) => {
        this.#unscheduled.delete(client)
        for (const line of lines) {
          line.waiting.delete(client)
          if (line.readers.delete(client)) queueMicrotask(() => this.#serve(line))
        }
        lines.clear()
        for (const line of awaited.map(peer => this.#lineOf(peer))) {
          line.readers.add(client)
          lines.add(line)
        }
      },
      permit: ({ peer, isRead, isRepeated }, bytes) => {
        // A repeated request only replaces a slow one at the end of a download, so it needs no turn.
        if (!download.mayRun() || !(isRead || isRepeated || download.hasTurn(peer)))
          return void this.#unscheduled.add(client)
        const [line, isPrompt] = [this.#lineOf(peer), isRead || download.isSmall()]
        if (line.allows(client, isPrompt, this.#clock.steadyNow()))
          return this.#open(line, client, isPrompt, bytes)
        line.waiting.add(client)
        lines.add(line)
        return undefined
      }
    }
  }

  /** The scheduler has changed what downloads may do. */
  wake(): void {
    for (const client of [...this.#unscheduled]) client.wake()
  }

  /** The ids of the downloads that wait for the reader of another one, and have no open request. */
  behindReaders(): Set<string> {
    const lines = [...this.#lines.values()]
    const idsOf = (clients: Iterable<Client>): string[] => Array.from(clients, ({ download }) => download.id)
    const waiting = new Set(lines.flatMap(line => (line.readers.size > 0 ? idsOf(line.waiting) : [])))
    if (waiting.size === 0) return waiting
    return waiting.difference(new Set(lines.flatMap(line => idsOf([...line.open.values(), ...line.readers]))))
  }

  /** Forgets the sources that are no longer used. */
  prune(): void {
    for (const [peer, line] of this.#lines)
      if (line.at(this.#clock.steadyNow()).isIdle) this.#lines.delete(peer)
  }

  #open(line: Line, client: Client, isPrompt: boolean, bytes: number): Permit {
    let left = isPrompt ? 0 : bytes
    const settle = (count: number): void => {
      line.openBytes -= count
      left -= count
      this.#serve(line)
    }
    const permit: Permit = {
      isPrompt,
      onBytes: count => {
        line.at(this.#clock.steadyNow()).recentBytes += count
        settle(Math.min(left, count))
      },
      end: () => {
        line.open.delete(permit)
        settle(left)
      }
    }
    if (isPrompt) return permit
    line.openBytes += bytes
    line.open.set(permit, client)
    line.served.set(client.download, ++this.#count)
    if (!line.readers.has(client)) line.bulkAt = this.#clock.steadyNow()
    return permit
  }

  /** Downloads take turns. */
  #serve(line: Line): void {
    if (line.waiting.size === 0) return
    const servedAt = ({ download }: Client): number => line.served.get(download) ?? 0
    for (const client of [...line.waiting].sort((a, b) => servedAt(a) - servedAt(b) || a.serial - b.serial))
      if (line.allows(client, false, this.#clock.steadyNow())) client.wake()
  }

  #lineOf(peer: PeerKey): Line {
    const line = this.#lines.get(peer) ?? new Line()
    this.#lines.set(peer, line)
    return line
  }
}
