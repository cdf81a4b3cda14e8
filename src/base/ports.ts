/**
 * What pure code must be given: the time, chance, and the names of peers.
 */

/** A peer's PeerId as text (`12D3Koo…`). The domain knows peers by nothing else. */
export type PeerKey = string

/** A node's only source of time. */
export interface Clock {
  /** The date, in ms since the epoch. Never assumed to be the same on two nodes. */
  now(): number
  /**
   * The time for timeouts, retries and rates, in whole ms. Setting the system clock does not change it, so never store it or compare
   * it with a date. It is far above 0, which can therefore mean "never".
   */
  steadyNow(): number
  readonly timers: Timers
}

/** The clock that a program passes to `createNode`. */
export interface PartialClock {
  /** Milliseconds since the epoch. */
  now(): number
  /** A delay or timeout above the connection layer ends when these timers fire, or when it has passed in real time. */
  readonly timers?: Timers | undefined
  /** Ignore real time, so that hashing, searches and downloads wait until this clock advances. Default: false. */
  readonly exclusive?: boolean | undefined
}

export interface TimerOptions {
  /** Whether the pending timer keeps the process alive. Default: false. */
  keepAlive?: boolean
}

/** `after` and `every` return a function that cancels. */
export interface Timers {
  /** Milliseconds since some fixed moment. Setting the time of day does not change it. */
  uptime(): number
  after(ms: number, task: () => void, options?: TimerOptions): () => void
  every(ms: number, task: () => void, options?: TimerOptions): () => void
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
