/**
 * Diagnoses why the DHT does not respond. Contacts only a bootstrap node that has just been tried.
 */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect } from 'node:net'
import { type NodeError, unreachableError } from '../../../node/api/errors.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import type { DhtEndpoint } from './hyperdht.ts'

const PROBE_MS = 1_000

/** @param dht - the name of the DHT in error messages */
export async function dhtUnreachableError(nodes: readonly DhtEndpoint[], dht: string): Promise<NodeError> {
  const [first = { host: '', port: 0 }] = nodes
  using limit = timeLimit(systemClock, PROBE_MS)
  const [udp, tcp] = await Promise.all([probeUdp(first, limit.signal), probeTcp(first, limit.signal)])
  const isBlocked = udp === 'EPERM' || (udp === 'ABORT_ERR' && (tcp === undefined || tcp === 'ECONNREFUSED'))
  if (isBlocked) {
    const message = `${dht} is not responding, probably because a firewall blocks UDP; allow outgoing UDP, or use another network`
    return unreachableError(message, 'udp-blocked')
  }
  const causes: Record<string, string> = {
    ECONNREFUSED: 'no DHT node is running there',
    ENOTFOUND: 'its host name cannot be resolved',
    EAI_AGAIN: 'its host name cannot be resolved',
    ENETUNREACH: 'this machine has no route to it; check the Internet connection',
    EHOSTUNREACH: 'this machine has no route to it; check the Internet connection'
  }
  const cause =
    causes[udp ?? ''] ?? 'check the Internet connection, and that this network allows outgoing UDP'
  const message = `${dht} cannot be reached: ${cause}`
  return unreachableError(message, 'rendezvous-unreachable')
}

/**
 * Sends one datagram and returns the code of the resulting error; ABORT_ERR if neither an error nor a reply
 * arrives.
 */
async function probeUdp({ host, port }: DhtEndpoint, signal: AbortSignal): Promise<string | undefined> {
  const socket = createSocket('udp4')
  try {
    socket.connect(port, host)
    await once(socket, 'connect', { signal })
    socket.send(Uint8Array.of(0), error => error && socket.emit('error', error))
    await once(socket, 'message', { signal })
    return undefined
  } catch (error) {
    return (error as NodeJS.ErrnoException).code
  } finally {
    // Ignores later socket errors, because a pending DNS lookup may still fail after the probe has timed out.
    socket.on('error', () => undefined).close()
  }
}

/** Tries a TCP connection and returns the error code, if any. A refusal shows that the host is up. */
async function probeTcp({ host, port }: DhtEndpoint, signal: AbortSignal): Promise<string | undefined> {
  const socket = connect({ host, port, family: 4 })
  try {
    await once(socket, 'connect', { signal })
    return undefined
  } catch (error) {
    return (error as NodeJS.ErrnoException).code
  } finally {
    socket.destroy()
  }
}
