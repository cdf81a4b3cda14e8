/**
 * What the queue and the list see of a running download, whatever it fetches.
 */

import type { NodeError } from '../../api/errors.ts'
import type { SourcePool } from '../sources/source-pool.ts'
import type { SourceView } from '../sources/source-state.ts'

export interface Job {
  readonly pool: SourcePool
  readonly state: 'finding' | 'verifying' | 'downloading'
  readonly sources: SourceView[]
  /** When it last had a source, or began, by `steadyNow`. */
  readonly fedAt: number
  /** Why nothing arrives. */
  readonly trouble: NodeError
  readonly bytesDone?: number
  readonly bytesPending?: number
  readonly rate?: number
  /** The verified blocks of a single file. */
  readonly flags?: Uint8Array | undefined
  /** How it ends is decided. */
  readonly isEnding?: boolean
}
