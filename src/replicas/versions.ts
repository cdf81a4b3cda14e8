/**
 * The versions of a path that was replicated with the `put` command. They are derived from the signed replica
 * orders alone, so the holders agree with an author that has recovered its list of orders.
 */
import { MAX_PUT_ORIGINS, MAX_PUT_ORIGINS_BYTES } from '../wire/limits.ts'
import type { PutOrigin } from '../wire/replica-order.ts'
import type { ReplicatedFile } from './replicated-file.ts'

/** The maximum encoded size of a `PutOrigin`, excluding its name. */
const ORIGIN_BYTES = 25

export interface PutVersion {
  name: string
  /** The time of the `put` command, in ms since the epoch. */
  putAt: number
  /** Whether a later `put` command replicated different content from the same path. */
  isOld: boolean
}

/**
 * Returns one version for each path from which the `put` command replicated a file.
 *
 * @param newest - returns the latest `putAt` of a path among the replica orders of the same author
 */
export function versionsOf(
  { order, copy, authorHeardAt }: ReplicatedFile,
  newest: (pathId: string) => number
): PutVersion[] {
  // On the author's node, `authorHeardAt` keeps the time of the first `put` command.
  if (order.origins === undefined)
    return [{ name: order.name, putAt: copy?.since ?? authorHeardAt, isOld: false }]
  return order.origins.map(({ pathId, name, putAt }) => ({ name, putAt, isOld: putAt < newest(pathId) }))
}

/**
 * Adds or renews an origin (a source path). Returns undefined if the origins would exceed the limits of a
 * replica order.
 */
export function withPutOrigin(origins: readonly PutOrigin[], origin: PutOrigin): PutOrigin[] | undefined {
  const all = [...origins.filter(({ pathId }) => pathId !== origin.pathId), origin]
  const bytes = all.reduce((sum, { name }) => sum + ORIGIN_BYTES + Buffer.byteLength(name), 0)
  return all.length <= MAX_PUT_ORIGINS && bytes <= MAX_PUT_ORIGINS_BYTES ? all : undefined
}
