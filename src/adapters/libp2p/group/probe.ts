/**
 * Tries a ticket before the data folder moves into its group, from a host that has no protocols and does not listen.
 */
import type { PrivateKey } from '@libp2p/interface'
import type { TransportManager } from '@libp2p/interface-internal'
import { memory } from '@libp2p/memory'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import type { Multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import type { Membership } from '../../../node/group/membership.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { Admission } from './admission.ts'

const PROBE_MS = 5_000

/** True if a member admitted the ticket. Removals that members report are merged into `membership`. */
export async function probeGroup(
  privateKey: PrivateKey,
  membership: Membership,
  addresses: readonly Multiaddr[],
  onFailure: (error: unknown) => void
): Promise<boolean> {
  const host = await createLibp2p({
    privateKey,
    transports: [memory(), tcp()],
    connectionEncrypters: [new Admission(membership).wrap(noise())],
    streamMuxers: [yamux()],
    connectionMonitor: { enabled: false },
    services: {
      transports: ({ transportManager }: { transportManager: TransportManager }) => ({ transportManager })
    }
  })
  const settled = new AbortController()
  membership.onChange(() => membership.view().isRemoved && settled.abort())
  using limit = timeLimit(PROBE_MS, settled.signal)
  try {
    // Not `host.dial`, which tries the addresses of one peer in turn.
    const { transportManager } = host.services.transports
    await Promise.any(addresses.map(address => transportManager.dial(address, { signal: limit.signal })))
    return true
  } catch (error) {
    onFailure(error)
    return false
  } finally {
    settled.abort()
    await host.stop()
  }
}
