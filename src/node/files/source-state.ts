/**
 * The state of one source of a download, and its text form in JSON and stored records. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { SourceActivity } from '../../swarm/index.ts'
import type { DownloadSource } from '../api/api.ts'

/** A source that has `left` may be retried. One that is `banned` sent invalid data. */
export interface SourceEndState {
  status: 'left' | 'banned'
  reason: string
}

export type SourceState = SourceActivity | SourceEndState

export interface SourceView {
  peer: PeerKey
  /** The verified bytes that the source has delivered. */
  bytes: number
  /** The recent download rate, in bytes/s. */
  rate: number
  state: SourceState
}

const REFUSALS = ['changed', 'not-found', 'refused']

export function hasEnded(state: SourceState): state is SourceEndState {
  return state.status === 'left' || state.status === 'banned'
}

export function hasLeftWithReason(state: SourceState, reasons: readonly string[]): boolean {
  return state.status === 'left' && reasons.includes(state.reason)
}

/** Whether the source was reached, and does not have the content. */
export function isRefusal(state: SourceState): boolean {
  return hasLeftWithReason(state, REFUSALS)
}

/** Returns the text form of a state, e.g. `active` or `banned: bad-block`. */
export function stateText(state: SourceState): string {
  return hasEnded(state) ? `${state.status}: ${state.reason}` : state.status
}

export function toDownloadSource({ peer, bytes, rate, state }: SourceView): DownloadSource {
  const position = state.status === 'busy' ? state.position : undefined
  const listed = { peerId: peer, bytes, rate: Math.round(rate), state: stateText(state) }
  return position === undefined ? listed : { ...listed, position }
}

/** Parses the text form. A source that had not ended counts as `waiting`. */
export function stateOf({ state }: Pick<DownloadSource, 'state'>): SourceState {
  const [, status, reason = ''] = /^(left|banned)(?:: )?(.*)/s.exec(state) ?? []
  return status === 'left' || status === 'banned' ? { status, reason } : { status: 'waiting' }
}

export function isBanned(source: Pick<DownloadSource, 'state'>): boolean {
  return stateOf(source).status === 'banned'
}
