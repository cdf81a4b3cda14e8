/**
 * One run's network, with the files and downloads of its steps.
 */
import type { SharedFile } from '../shared-files.ts'
import type { MemoryNode } from '../test-node.ts'
import type { Testnet } from '../testnet.ts'

/** A file of a `share` step, as of its last `edit` step. */
export interface ExploredFile extends SharedFile {
  owner: number
  content: Uint8Array
}

/** A download that a `download` step has started. */
export interface StartedDownload {
  node: number
  /** The file as it was then. After an edit, that version may have no source. */
  file: ExploredFile
  /** Its id in the node's `downloads()`; undefined if the node refused it. */
  id?: string
  /** Why `get` rejected, as it does when its node stops. The download may still finish. */
  error?: unknown
}

/** What steps and the check receive. */
export interface World<State = undefined> {
  readonly net: Testnet<MemoryNode>
  readonly seed: number
  readonly files: ExploredFile[]
  readonly downloads: StartedDownload[]
  /** The result of `setUp`. */
  readonly state: State
  /** Disposed of before the check. Add the faults of your own steps, such as an `intercept`. */
  readonly faults: DisposableStack
  /** Aborts when the run ends. */
  readonly signal: AbortSignal
  /** Whether a node is neither stopped nor paused. */
  isUp(index: number): boolean
}

/** The world as the built-in steps see it. */
export interface OwnWorld extends World<unknown> {
  readonly nodes: readonly number[]
  readonly pauses: Map<number, Disposable>
}
