/**
 * Idle worker threads that wait for their next user. A process that starts hundreds of short-lived nodes, as
 * a test suite does, would otherwise spend a third of its CPU time on starting threads. A running node keeps
 * none, because each takes 20 MB.
 */
import type { Worker } from 'node:worker_threads'

const spares = new Map<Worker, string>()
let maxSpares = 0

export function allowSpareWorkers(count: number): void {
  maxSpares = count
}

/** Returns false if the caller must end the worker. */
export function keepSpareWorker(script: URL, worker: Worker): boolean {
  if (spares.size >= maxSpares) return false

  spares.set(worker, script.href)
  worker.once('exit', () => spares.delete(worker))
  return true
}

export function takeSpareWorker(script: URL): Worker | undefined {
  const [worker] = spares.entries().find(([, href]) => href === script.href) ?? []
  if (worker === undefined) return undefined

  spares.delete(worker)
  for (const event of ['message', 'error', 'exit']) worker.removeAllListeners(event)
  return worker
}
