/**
 * What the scheduler and the list see of a running download, whatever it fetches.
 */

import type { PeerKey } from '../../../base/ports.ts'
import type { NodeError } from '../../api/errors.ts'
import type { SourcePool } from '../sources/source-pool.ts'
import type { SourceView } from '../sources/source-state.ts'

export interface Job {
  readonly pool: SourcePool
  readonly state: 'finding' | 'verifying' | 'downloading'
  readonly sources: SourceView[]
  /** When it last had a source, or began, by `steadyNow`. */
  readonly fedAt: number
  /** A source that has answered has something that it lacks. */
  readonly hasSource: boolean
  /** It has work that needs no turn: open requests, a reader, or work on the disk. */
  readonly isBusy: boolean
  /** The peers from which it has something left to request. @param expected - peers that may have it, but may not have answered yet */
  usefulPeers(expected: readonly PeerKey[]): PeerKey[]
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
