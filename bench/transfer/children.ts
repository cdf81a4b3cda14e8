/**
 * Helpers for child processes that are controlled over their IPC channel.
 */
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'

/**
 * Disconnects a child process and waits for it to exit by itself, so that a profiler in it can write its
 * output.
 */
export async function stopChild(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || !child.connected) return
  const exit = once(child, 'exit')
  child.disconnect()
  await exit
}

/** Resolves with the child's next IPC message. Rejects if the child exits first. */
export async function nextMessage<T>(child: ChildProcess): Promise<T> {
  const ended = new AbortController()
  const exit = once(child, 'exit', { signal: ended.signal }).then(([code]) => {
    throw new Error(`a process ended with ${code}`)
  })
  exit.catch(() => undefined)
  try {
    return (await Promise.race([once(child, 'message'), exit]))[0] as T
  } finally {
    ended.abort()
  }
}
