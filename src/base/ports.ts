/**
 * What pure code must be given: the time, chance, and the names of peers.
 */

/** A peer's PeerId as text (`12D3Koo…`). The domain knows peers by nothing else. */
export type PeerKey = string

/** Milliseconds since the epoch. Never assumed to be the same on two nodes. */
export interface Clock {
  now(): number
  /** Without them the system's timers are used. Timers that do not ask the clock always run in real time. */
  readonly timers?: Timers | undefined
}

/** Timers never keep the process alive. `after` and `every` return a function that cancels. */
export interface Timers {
  /** Milliseconds since some fixed moment. Setting the time of day does not change it. */
  uptime(): number
  after(ms: number, task: () => void): () => void
  every(ms: number, task: () => void): () => void
}

/** A source of chance; seeded in tests and in the simulator. */
export interface Random {
  /** A number in [0, 1). */
  next(): number
  /** `length` bytes. From the operating system's generator in the daemon. */
  bytes(length: number): Uint8Array
}

/** A list that outlasts a restart. */
export interface StoredList<Item> {
  load(): Promise<Item[]>
  /** Replaces the whole list, in the order of the calls. */
  save(items: readonly Item[]): Promise<void>
}
