/**
 * Lists the items that the ignore rules keep out of a hand-in.
 */

import { isLitter } from '../../../base/left-behind.ts'
import { type LeftOutItems, MAX_LISTED_LEFT_OUT } from '../../api/group-folder-shapes.ts'
import { excludedItemError } from '../../files/share/left-out.ts'
import type { GroupFolderPorts } from './folder-ports.ts'

/** A scan that takes less time is repeated for every request, in ms. The value is a guess. */
const QUICK_SCAN_MS = 100
/** How long the result of a slower scan is reused, as a multiple of the scan's duration. */
const REUSE_FACTOR = 10
/** Caps the reuse, in ms, because the machine may have slept during the scan. */
const MAX_REUSE_MS = 30_000

type Ports = Pick<GroupFolderPorts, 'scanner' | 'realPath' | 'clock'>

/** Scans on request, because the watch of a share does not report ignored files. */
export class LeftOutLists {
  readonly #ports: Ports
  /** The results of slow scans, by subfolder. `until` is an uptime. */
  readonly #recent = new Map<string, { leftOut: LeftOutItems | undefined; until: number }>()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /**
   * @param root - this device's subfolder
   * @returns undefined if nothing is left out
   */
  async list(root: string, signal: AbortSignal): Promise<LeftOutItems | undefined> {
    const { timers } = this.#ports.clock
    const startedAt = timers.uptime()
    const recent = this.#recent.get(root)
    if (recent !== undefined && startedAt < recent.until) return recent.leftOut

    const leftOut = await this.#scan(root, signal)

    const now = timers.uptime()
    const reuseMs = Math.min(REUSE_FACTOR * (now - startedAt), MAX_REUSE_MS)
    if (now - startedAt >= QUICK_SCAN_MS) this.#recent.set(root, { leftOut, until: now + reuseMs })
    return leftOut
  }

  async #scan(root: string, signal: AbortSignal): Promise<LeftOutItems | undefined> {
    const { scanner, realPath } = this.#ports
    const reasons = new Map<string, string>()
    const onDeadLink = (path: string): void => void reasons.set(path, 'a broken link')
    for await (const found of scanner.preview(await realPath(root), { signal, onDeadLink }))
      if (found.kind === 'ignored') reasons.set(found.path, found.reason)

    const all = [...reasons].filter(([path]) => !isLitter(path)).sort(([a], [b]) => (a < b ? -1 : 1))
    if (all.length === 0) return undefined

    const items = all
      .slice(0, MAX_LISTED_LEFT_OUT)
      .map(([path, reason]) => excludedItemError({ kind: 'ignored', path, reason }))
    return { items, total: all.length }
  }
}
