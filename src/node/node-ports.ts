/**
 * What the node as a whole needs from outside, beyond the ports of its services.
 */

import type { PeerKey, StoredList } from '../base/ports.ts'
import type { DoctorCheck } from './api/api.ts'
import type { ConnectedPeer } from './peers/ports.ts'

/** An open connection, as it is shown. */
export interface ContactView extends ConnectedPeer {
  /** Multiaddr with PeerId. */
  address: string
  rttMs: number | null
}

/** How this node is placed in the network. */
export interface HostView {
  /** Multiaddrs with PeerId that others can dial. */
  addresses(): string[]
  contacts(): ContactView[]
  dht(): 'off' | 'client' | 'server'
  isPublic(): boolean
}

/** Links to neighbours, as they are shown. */
export interface NeighbourLinks {
  neighbours(): Array<{ peer: PeerKey; rttMs: number | null }>
}

/** A row of a search, as far as `get N` needs it. */
export interface SavedRow {
  /** For a subfolder, `PEER/PATH`. */
  cid: string
  name: string
  size: number
  restricted?: true | undefined
  /** The peer that was shown with it. */
  from?: PeerKey | undefined
  /** In that peer's list. */
  path?: string | undefined
  /** A folder that has a number, but is not among the results. */
  isHidden?: boolean | undefined
  /** The next rows are shown under it. */
  isHeading?: boolean | undefined
  /** `PEER/PATH` of its other copies. */
  copies?: string[] | undefined
  /** In which it was listed; none for a script. */
  terminal?: string | undefined
}

/** The rows that were listed last, across restarts. */
export type RowStore = StoredList<SavedRow>

/** Looks at the machine: disk, folders, limits. */
export interface MachineCheck {
  run(signal: AbortSignal): Promise<DoctorCheck[]>
}
