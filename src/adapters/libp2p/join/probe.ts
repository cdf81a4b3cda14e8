/**
 * Tests a group membership ticket before the data folder is switched to that group, using a host that serves
 * no protocols and does not listen.
 */

import type { PrivateKey } from '@libp2p/interface'
import { memory } from '@libp2p/memory'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import type { Multiaddr } from '@multiformats/multiaddr'
import { abortable } from '../../../base/abort.ts'
import type { Membership } from '../../../node/network/group/membership.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { GroupAdmission } from '../group/admission.ts'
import { createDialOnlyHost, type DialOnlyHost } from '../host/host.ts'
import { webSocketTransport } from '../host/websocket-transport.ts'
import { Rendezvous } from '../rendezvous/rendezvous.ts'

const PROBE_TIMEOUT_MS = 5_000
const DHT_PROBE_TIMEOUT_MS = 15_000
const MAX_DHT_DIALS = 8

export interface ProbeOptions {
  privateKey: PrivateKey
  membership: Membership
  addresses: readonly Multiaddr[]
  /** The DHT in which to look up more group members. */
  dht?: { nodes: readonly string[]; topic: Uint8Array } | undefined
  onFailure(error: unknown): void
}

/**
 * Returns whether a group member accepted the membership ticket. Member removals that members report are
 * merged into `membership`.
 */
export async function probeGroup(options: ProbeOptions): Promise<boolean> {
  const { privateKey, membership, addresses, onFailure } = options
  const host = await createDialOnlyHost({
    privateKey,
    transports: [memory(), tcp(), webSocketTransport({ isUserSpecified: () => true })],
    encrypter: new GroupAdmission(membership).wrap(noise())
  })
  const settled = new AbortController()
  membership.onChange(() => membership.view().isRemoved && settled.abort())
  using limit = timeLimit(systemClock, PROBE_TIMEOUT_MS, settled.signal)
  const throughDht = probeDht(host, options, settled.signal)
  try {
    // Avoids `host.dial`, which tries the addresses of one peer sequentially.
    const { transportManager } = host.services.upgrading
    const direct = addresses.map(address => transportManager.dial(address, { signal: limit.signal }))
    await Promise.any([...direct, throughDht])
    return true
  } catch (error) {
    onFailure(error)
    return false
  } finally {
    settled.abort()
    await throughDht.catch(onFailure)
    await host.stop()
  }
}

/** Rejects unless a group member found through the DHT accepts the membership ticket. */
async function probeDht(
  host: DialOnlyHost,
  { dht, onFailure }: ProbeOptions,
  signal: AbortSignal
): Promise<void> {
  if (dht === undefined) throw new Error('the invitation does not specify a DHT')
  const admitted = new AbortController()
  using limit = timeLimit(systemClock, DHT_PROBE_TIMEOUT_MS, signal, admitted.signal)
  await using rendezvous = new Rendezvous({
    nodes: dht.nodes,
    upgrading: host.services.upgrading,
    onDebug: onFailure
  })
  const dials: Promise<void>[] = []
  const dial = async (key: string): Promise<void> => {
    const connection = await rendezvous.dial(key, { maxBackoffMs: 0 })
    // Closes gracefully, because the member admits this node only after it has received the last admission
    // message.
    await connection.close({ signal: limit.signal })
    admitted.abort()
  }
  try {
    for await (const key of rendezvous.dht.lookup(dht.topic, limit.signal))
      if (dials.length < MAX_DHT_DIALS) dials.push(dial(key).catch(onFailure))
    await abortable(Promise.all(dials), limit.signal)
  } catch (error) {
    if (!admitted.signal.aborted) throw error
  }
  if (!admitted.signal.aborted) throw new Error('no member was reached through the DHT')
}
