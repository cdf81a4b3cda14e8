/**
 * Lets a command exit as soon as its node has stopped. While libp2p stops, it starts debounce timers of one
 * second, which it never clears and does not expose.
 */
import { createHook } from 'node:async_hooks'

/** Runs `stop`. Afterwards, no timer that was started in the meantime keeps the process alive. */
export async function unrefTimersOf(stop: () => Promise<unknown>): Promise<void> {
  const timers: NodeJS.Timeout[] = []
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type === 'Timeout') timers.push(resource as NodeJS.Timeout)
    }
  }).enable()

  try {
    await stop()
  } finally {
    hook.disable()
    for (const timer of timers) timer.unref()
  }
}
