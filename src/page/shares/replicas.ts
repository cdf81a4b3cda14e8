/**
 * The replicas that other nodes store for this node, and that this node stores for them.
 */
import { effect, signal } from '@preact/signals'
import type { LeftOut, Replicas } from '../../node/api/api.ts'
import { changeReader } from '../api/change-reader.ts'
import { callApi, streamEvents } from '../api/client.ts'
import { latestResponseSetter } from '../api/latest-response.ts'
import { replicasRevision } from '../api/live.ts'

export const replicas = signal<Replicas>({ replicas: [], pledge: null })
/** The files that were excluded from the replica orders made in this browser tab, by cid. */
export const excludedFilesByCid = signal<Readonly<Record<string, readonly LeftOut[]>>>({})
/** The warnings about those replica orders, by cid. */
export const warningsByCid = signal<Readonly<Record<string, readonly string[] | undefined>>>({})

const readChanges = changeReader(replicasRevision, refresh)

async function refresh(): Promise<void> {
  const set = latestResponseSetter()
  set(replicas, await callApi('GET /replicas'))
}

/** Reads the replica list now and after each change, until the returned function is called. */
export function watchReplicas(): () => void {
  return effect(readChanges)
}

/**
 * Requests replicas of a path. Resolves once the replica order exists; the node then continues even if the
 * browser tab is closed.
 */
export async function requestReplicas(path: string): Promise<void> {
  for await (const { data } of streamEvents('POST /replicas', { body: { path } })) {
    excludedFilesByCid.value = { ...excludedFilesByCid.value, [data.cid]: data.leftOut ?? [] }
    warningsByCid.value = { ...warningsByCid.value, [data.cid]: data.warnings }
    break
  }
  await refresh()
}

/** @param target - a cid, an author's peer id, or `all` for all replicas stored for other nodes */
export async function dropReplicas(target: string): Promise<void> {
  await callApi('DELETE /replicas/:target', { params: { target } })
  await refresh()
}
