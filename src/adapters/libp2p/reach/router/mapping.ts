/**
 * Maps one external port for both TCP and UDP. The two must be equal, because peers send STUN requests (UDP)
 * to the port number of a relay's TCP address.
 */
import { randomInt } from 'node:crypto'
import { type MappedProtocol, type PortLease, PortTakenError, type Router } from './gateway.ts'

/** The maximum number of external ports to try if ports are already taken. */
const MAX_PORTS = 3
const FIRST_UNPRIVILEGED_PORT = 1_024

export interface Mapping extends PortLease {
  router: Router
  /** False if the router mapped TCP only. */
  hasUdp: boolean
}

export interface MappingRequest {
  /** The preferred external port. */
  port: number
  /**
   * Whether an existing mapping is renewed. Peers already know its port, so the port is retained even without
   * UDP.
   */
  isRenewal: boolean
  onDebug(error: unknown, what: string): void
}

/** @throws when the router maps no TCP port */
export async function mapPort(
  router: Router,
  request: MappingRequest,
  signal: AbortSignal
): Promise<Mapping> {
  for (let attempt = 1, port = request.port; ; attempt++, port = randomInt(FIRST_UNPRIVILEGED_PORT, 65_536)) {
    const isLast = attempt === MAX_PORTS
    const tcp = await router.addMapping('TCP', port, signal).catch((error: unknown) => {
      if (isLast || !(error instanceof PortTakenError)) throw error
      request.onDebug(error, 'TCP port mapping')
    })
    if (tcp === undefined) continue
    try {
      const udp = await addUdp(router, tcp.port, signal)
      return { router, port: tcp.port, leaseS: Math.min(tcp.leaseS, udp.leaseS), hasUdp: true }
    } catch (error) {
      request.onDebug(error, 'UDP port mapping')
      const isKnown = request.isRenewal && tcp.port === request.port
      if (isLast || isKnown || !(error instanceof PortTakenError)) return { ...tcp, router, hasUdp: false }
      await router.removeMapping('TCP', tcp.port, signal)
    }
  }
}

/**
 * Removes the TCP and UDP mappings. UDP is removed even without `hasUdp`, because an earlier request may have
 * mapped it.
 */
export async function releaseMapping({ router, port }: Mapping, signal: AbortSignal): Promise<void> {
  const protocols: MappedProtocol[] = ['TCP', 'UDP']
  const results = await Promise.allSettled(
    protocols.map(protocol => router.removeMapping(protocol, port, signal))
  )
  for (const result of results) if (result.status === 'rejected') throw result.reason
}

async function addUdp(router: Router, port: number, signal: AbortSignal): Promise<PortLease> {
  const lease = await router.addMapping('UDP', port, signal)
  if (lease.port === port) return lease
  await router.removeMapping('UDP', lease.port, signal)
  throw new PortTakenError()
}
