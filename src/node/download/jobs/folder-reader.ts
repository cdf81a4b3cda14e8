/**
 * Reads folders from whoever has them: nodes verified from the cid down, one peer after the other until one gives them.
 */

import type { Clock } from '../../../base/ports.ts'
import { ContentError, cidText, type DirectoryLink, DirectoryVerifier } from '../../../content/index.ts'
import { type ServedFile, SourceError } from '../../../swarm/index.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { KEEP_ALIVE } from '../../timing/timers.ts'
import type { BlockSession } from '../download-ports.ts'
import { localSession } from '../sources/local-session.ts'
import type { SourcePool } from '../sources/source-pool.ts'
import { SourceRefused } from '../sources/source-requests.ts'
import { changedShards, type NodeAt, slotsBelow } from './changed-links.ts'

/** Another peer is asked when this time passes without a node, and with fewer bytes than the slowest line delivers. */
const NODE_TIMEOUT_MS = 15_000
const MIN_PROGRESS_BYTES = 16 * 1024
/** Limits of asking for changed shards one by one. A million names need three levels. */
const MAX_SINGLE_SHARDS = 256
const MAX_SHARD_LEVELS = 6
const CONCURRENT_SHARDS = 8

/** What a cid of dag-pb turned out to be. */
export type FolderOrFile =
  | { kind: 'folder'; entries: readonly DirectoryLink[]; nodes: Uint8Array[]; isPrivate?: boolean }
  /** The root node and the shards that differ from an earlier version, as for `NodeAt`. */
  | { kind: 'shards'; shards: Map<string, Uint8Array>; isPrivate?: boolean }
  /** `root`: its first node, verified. */
  | { kind: 'file'; root: Uint8Array }

/**
 * @param own - finds a folder of ours with this cid
 * @param options.isOptional - return undefined when the connected sources do not have it, instead of waiting for another one
 * @param options.old - the version that is here
 * @throws the reason of `signal`
 */
export async function readFolder(
  cid: string,
  pool: SourcePool,
  own: (root: string) => Promise<ServedFile | undefined>,
  { signal, isOptional, old }: { signal: AbortSignal; isOptional: boolean; old?: NodeAt | undefined }
): Promise<FolderOrFile | undefined> {
  const { clock } = pool
  const ours = await own(cid)
  let found = ours && (await ask(clock, cid, localSession(ours), signal).catch(() => undefined))
  let isMissing = false
  while (found === undefined && !isMissing) {
    const isFound = await pool.askInTurn(async (session, onGiven) => {
      try {
        found =
          (old && (await askChanged(clock, cid, session, old, signal))) ??
          (await ask(clock, cid, session, signal))
      } catch (error) {
        if (!isOptional || !(error instanceof SourceRefused) || error.reason === 'busy') throw error
        isMissing = true
        return false
      }
      onGiven(0)
      return true
    }, signal)
    if (!isFound && !isMissing) await pool.more(signal)
  }
  return found
}

/** Undefined when so much has changed that the whole folder is quicker. @throws as `ask` */
async function askChanged(
  clock: Clock,
  cid: string,
  session: BlockSession,
  old: NodeAt,
  signal: AbortSignal
): Promise<FolderOrFile | undefined> {
  const found = await ask(clock, cid, session, signal, [])
  // A released peer sends all shards at once.
  if (found.kind !== 'shards') return found
  const { shards } = found
  for (let level = ['']; level.length > 0; ) {
    const wanted = level.flatMap(above =>
      changedShards(shards.get(above) as Uint8Array, old(above)).map(link => ({
        ...link,
        slots: slotsBelow(above, link)
      }))
    )
    if (shards.size + wanted.length > MAX_SINGLE_SHARDS) return undefined
    await forEachLimit(wanted, CONCURRENT_SHARDS, async ({ slots, digest }) => {
      const numbers = slots.split('/').map(slot => Number.parseInt(slot, 16))
      const shard = await ask(clock, cid, session, signal, numbers, cidText('dag-pb', digest))
      if (shard.kind === 'file') throw new SourceError({ code: 'protocol', reason: 'short-manifest' })
      shards.set(slots, (shard.kind === 'folder' ? shard.nodes[0] : shard.shards.get('')) as Uint8Array)
    })
    level = wanted.map(({ slots }) => slots)
    if (level.some(slots => slots.split('/').length >= MAX_SHARD_LEVELS)) return undefined
  }
  return found
}

/**
 * @param slots - ask for this shard alone, whose cid is `expected`
 * @throws SourceError or SourceRefused, or ContentError when what came is wrong
 */
async function ask(
  clock: Clock,
  cid: string,
  session: BlockSession,
  signal: AbortSignal,
  slots?: number[],
  expected = cid
): Promise<FolderOrFile> {
  const verifier = new DirectoryVerifier(expected)
  const enough = new AbortController()
  let bytesRead = session.bytesRead()
  const checkProgress = (): void => {
    const before = bytesRead
    bytesRead = session.bytesRead()
    if (bytesRead - before >= MIN_PROGRESS_BYTES) restartTimer()
    else enough.abort(new SourceError({ code: 'timeout', afterMs: NODE_TIMEOUT_MS }))
  }
  let cancelTimer: (() => void) | undefined
  const restartTimer = (): void => {
    cancelTimer?.()
    cancelTimer = clock.timers.after(NODE_TIMEOUT_MS, checkProgress, KEEP_ALIVE)
  }
  restartTimer()
  const nodes: Uint8Array[] = []
  let isPrivate = false
  let file: Uint8Array | undefined
  const onNode = (bytes: Uint8Array): void => {
    restartTimer()
    if (file !== undefined) return
    try {
      verifier.add(bytes)
      nodes.push(bytes)
    } catch (error) {
      if (!isNoFolder(error) || verifier.entries.length > 0) throw error
      file = bytes
      enough.abort(new Error('it is a file'))
    }
  }
  try {
    const either = AbortSignal.any([signal, enough.signal])
    const answer = await session.manifest(cid, onNode, { signal: either, slots })
    if (answer.kind === 'refused') throw new SourceRefused(answer)
    isPrivate = answer.private === true
    if (!verifier.done && slots !== undefined && nodes.length === 1)
      return { kind: 'shards', shards: new Map([['', nodes[0] as Uint8Array]]), isPrivate }
    if (!verifier.done && file === undefined) throw new Error('the source sent an incomplete folder listing')
  } catch (error) {
    if (file === undefined) throw error
  } finally {
    cancelTimer?.()
  }
  return file === undefined
    ? { kind: 'folder', entries: verifier.entries, nodes, isPrivate }
    : { kind: 'file', root: file }
}

function isNoFolder(error: unknown): boolean {
  return (
    error instanceof ContentError && error.fault.code === 'bad-node' && error.fault.flaw === 'not-a-folder'
  )
}
