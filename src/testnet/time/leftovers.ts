/**
 * Marks the work that a stopped network leaves behind, such as libp2p's last timers. It runs at a random
 * moment, so it must not draw from the seeded random numbers of the next network.
 */
import { AsyncLocalStorage } from 'node:async_hooks'

const leftover = new AsyncLocalStorage<true>()

export function runAsLeftover<T>(task: () => T): T {
  return leftover.run(true, task)
}

export function isLeftover(): boolean {
  return leftover.getStore() === true
}
