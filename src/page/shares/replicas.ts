/**
 * Copies that others keep for this node, and this node for others.
 */
import { signal } from '@preact/signals'
import type { PutEvent, Replicas } from '../../node/api/api.ts'
import { ask, stream } from '../api/client.ts'

/** No event reports copies, so the list is read again while it is shown, ms. */
const COPYING_MS = 1_000
const RESTING_MS = 15_000

export const replicas = signal<Replicas>({ replicas: [], pledge: null })

async function refresh(): Promise<void> {
  replicas.value = await ask<Replicas>('GET', '/replicas')
}

/** Keeps the list current. @returns what ends that */
export function followReplicas(isCopying: boolean): () => void {
  const look = (): void => {
    // The page says elsewhere when the node is gone.
    if (!document.hidden) refresh().catch(() => undefined)
  }
  look()
  const timer = setInterval(look, isCopying ? COPYING_MS : RESTING_MS)
  return () => clearInterval(timer)
}

/** Resolves when the copies are ordered; the node goes on without the page. */
export async function orderCopies(path: string): Promise<void> {
  for await (const _ of stream<PutEvent>('POST', '/replicas', { body: { path } })) break
  await refresh()
}

/** @param target - a cid, an author, or `all` that is kept for others */
export async function dropCopies(target: string): Promise<void> {
  await ask('DELETE', `/replicas/${target}`)
  await refresh()
}
