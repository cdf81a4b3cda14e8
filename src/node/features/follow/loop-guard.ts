/**
 * Decides whether one follow is paused as part of a loop. A loop that cannot be traced, e.g. through a
 * restricted folder, is detected by an echo: content that this node created reappears in the author's version.
 */
import type { Clock } from '../../../base/ports.ts'
import { type DownloadedFileIndex, isFolderRow } from '../../files/downloaded-files/downloaded-file-index.ts'
import type { SignedVersion } from '../../files/versions/version-rules.ts'
import { LONG_POLL_MS } from './folder-version-server.ts'
import { FOLLOWER_POLL_MS, type LoopDetector, type LoopTrace } from './loop-detector.ts'
import type { SavedFollow } from './ports.ts'

/**
 * The interval at which a followed folder that is paused in a sync loop checks whether the loop still exists,
 * in ms.
 */
export const LOOP_CHECK_MS = 2_000
const SAMPLED_CONFLICTS = 100
const NUMBER = / \(\d+\)/g

export interface LoopGuardPorts {
  loops: Pick<LoopDetector, 'trace' | 'servedRootsContaining'>
  downloadedFiles: DownloadedFileIndex
  clock: Clock
  /** Saves the followed folder's state, and resolves once it is durable. */
  save(): Promise<void>
}

export class LoopGuard {
  readonly #saved: SavedFollow
  readonly #ports: LoopGuardPorts
  #checked: { root: string; at: number } | undefined
  /**
   * The author's paths at which the last check found content that this node created. They may be left over
   * from a loop that has ended.
   */
  #echoes: Set<string> | undefined
  /** When the author was last unreachable, or this guard was created. */
  #unreachableAt: number

  constructor(saved: SavedFollow, ports: LoopGuardPorts) {
    this.#saved = saved
    this.#ports = ports
    this.#unreachableAt = ports.clock.steadyNow()
  }

  /** Updates `saved.loop`. Must be called before a version is applied. */
  async check({ root, signer, share, path }: SignedVersion, signal: AbortSignal): Promise<void> {
    const { loops, clock, save } = this.#ports
    const saved = this.#saved
    // Group folders are never paused: a sync loop through one also includes an ordinary followed folder,
    // which is paused instead.
    if (saved.groupFolder !== undefined) return
    const validMs = saved.loop === undefined ? LONG_POLL_MS : LOOP_CHECK_MS
    if (this.#checked?.root === root && clock.steadyNow() - this.#checked.at < validMs) return
    const at = clock.steadyNow()
    const loop = await this.#classify(
      await loops.trace({ from: { author: signer, share, path }, into: saved.path }, signal)
    )
    this.#checked = { root, at }
    if (loop === saved.loop) return
    saved.loop = loop
    await save()
  }

  async #classify(trace: LoopTrace): Promise<SavedFollow['loop']> {
    const { loop, path, restricted } = this.#saved
    const now = this.#ports.clock.steadyNow()
    if (trace === 'loop') return 'traced'
    if (trace === 'unreachable') {
      this.#unreachableAt = now
      return loop
    }
    // Peers reveal a restricted folder that they follow only to its author, so finding no loop is conclusive
    // only for a public folder.
    if (trace === 'none' && !restricted) return undefined
    const roots = await this.#ports.loops.servedRootsContaining(path)
    const before = this.#echoes
    this.#echoes = new Set(this.#findEchoes(roots ?? []))
    if (loop === 'echo')
      return roots !== undefined || now - this.#unreachableAt < FOLLOWER_POLL_MS ? loop : undefined
    return roots !== undefined && before !== undefined && !this.#echoes.isSubsetOf(before)
      ? 'echo'
      : undefined
  }

  /**
   * Yields the author's paths that contain a version of a parent folder of this local copy, or a numbered
   * duplicate of one of its conflicts.
   */
  *#findEchoes(roots: readonly string[]): Iterable<string> {
    const { downloadedFiles } = this.#ports
    const { id, path } = this.#saved
    const copy = downloadedFiles.copies({ target: path }).find(({ follow }) => follow?.id === id)
    if (copy === undefined) return
    for (const root of roots)
      for (const row of downloadedFiles.rowsWithCid(copy.id, root))
        if (isFolderRow(row)) yield `${root} ${row.source}`
    for (const { source, wanted } of downloadedFiles.rowsWithState(copy.id, ['conflict'], SAMPLED_CONFLICTS))
      for (const row of wanted === null ? [] : downloadedFiles.rowsWithCid(copy.id, wanted.cid))
        if (row.source !== source && row.source.replace(NUMBER, '') === source.replace(NUMBER, ''))
          yield row.source
  }
}
