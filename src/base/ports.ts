/**
 * The basic dependencies of pure code: time, randomness and peer identifiers.
 */

/** A peer's PeerId as text (`12D3Koo…`). Domain code identifies peers only by this key. */
export type PeerKey = string

/** A node's only source of time. */
export interface Clock {
  /** Returns the wall-clock time, in ms since the epoch. Never assumed to be the same on two nodes. */
  now(): number
  /**
   * Returns the monotonic time for timeouts, retries and rates, in integer ms. Setting the system clock does
   * not change it, so never store it or compare it with a date. It is far above 0, so 0 can mean "never".
   */
  steadyNow(): number
  readonly timers: Timers
}

/** The clock that a program passes to `createNode`. */
export interface PartialClock {
  /** Milliseconds since the epoch. */
  now(): number
  /**
   * Custom timers. A delay or timeout above the connection layer ends when these timers fire or when its time
   * has really elapsed, whichever is first.
   */
  readonly timers?: Timers | undefined
  /**
   * Ignore real time, so that hashing, searches and downloads wait until this clock advances. Default: false.
   */
  readonly exclusive?: boolean | undefined
}

export interface TimerOptions {
  /** Whether the pending timer keeps the process alive. Default: false. */
  keepAlive?: boolean
}

/** A timer source. `after` and `every` return a function that cancels the timer. */
export interface Timers {
  /** Milliseconds since some fixed moment. Setting the time of day does not change it. */
  uptime(): number
  after(ms: number, task: () => void, options?: TimerOptions): () => void
  every(ms: number, task: () => void, options?: TimerOptions): () => void
}

/** A source of randomness; seeded in tests and in the simulator. */
export interface Random {
  /** A number in [0, 1). */
  next(): number
  /** Returns `length` random bytes. The daemon uses the operating system's generator. */
  bytes(length: number): Uint8Array
}

/** A list that persists across restarts. */
export interface StoredList<Item> {
  load(): Promise<Item[]>
  /** Replaces the entire list. Saves are applied in call order. */
  save(items: readonly Item[]): Promise<void>
}

/**
 * Logs one debug line, `component: … peer, id, outcome`. The logger replaces PeerIds with names, and appends
 * the error.
 */
export type DebugLog = (message: string, error?: unknown) => void
