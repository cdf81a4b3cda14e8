/**
 * A home router: what UPnP and NAT-PMP have in common, and how to exchange a datagram with it. Other LAN
 * hosts are ignored.
 */
import { createSocket, type RemoteInfo } from 'node:dgram'
import { isIPv4 } from 'node:net'
import { abortable } from '../../../../base/abort.ts'
import { inSubnets } from '../../../../node/network/peers/subnet.ts'
import { systemClock } from '../../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'

/**
 * Times at which a request is sent, in ms: the start of the schedule in RFC 6886, 3.1. Most routers respond
 * immediately or never.
 */
const SEND_AT_MS = [0, 250, 750, 1_750]
const RESPONSE_TIMEOUT_MS = 3_000

/**
 * Whether a gateway has a private (RFC 1918) address, as in a home or office, and so may be a home router. On
 * other networks, e.g. in a data centre, no port mapping is requested.
 */
export const isPrivateGateway = inSubnets(['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'])

export interface Gateway {
  /** IPv4 address of the router. */
  gateway: string
  /** IPv4 address and TCP port of this node on the router's LAN. */
  own: string
  port: number
}

/** The lease lifetime to request, in seconds. Its expiry frees the port of a node that was killed. */
export const LEASE_SECONDS = 60 * 60

export type MappedProtocol = 'TCP' | 'UDP'

/** The external port and lifetime that the router granted. */
export interface PortLease {
  port: number
  leaseS: number
}

export interface Router {
  /** The external address that the router reports; not validated. */
  ip: string
  /**
   * Whether the router identifies mappings by their internal port, so that a new mapping replaces the
   * previous one.
   */
  replacesMappings: boolean
  /** Maps an external port to the port of this node. @throws RouterRefusedError */
  addMapping(protocol: MappedProtocol, port: number, signal: AbortSignal): Promise<PortLease>
  removeMapping(protocol: MappedProtocol, port: number, signal: AbortSignal): Promise<void>
}

/** @throws when the router does not support the protocol */
export type FindRouter = (
  home: Gateway,
  signal: AbortSignal,
  onDebug: (error: unknown, what: string) => void
) => Promise<Router>

/** The router refused a request. The message is shown to the user, so it contains no text from the router. */
export class RouterRefusedError extends Error {}

export class PortTakenError extends RouterRefusedError {
  constructor() {
    super('the requested ports are mapped to other devices')
  }
}

/** The router is behind another NAT, or offline. */
export class NoPublicAddressError extends Error {
  /** The router's private external address, if it reports one. */
  readonly ip: string | undefined

  constructor(ip = '') {
    super('the router has no public address')
    this.ip = isIPv4(ip) && ip !== '0.0.0.0' ? ip : undefined
  }
}

export interface RouterRequest<T> {
  request: Buffer
  port: number
  /** A multicast address to which the request is also sent. */
  group?: string
  /** Parses a datagram from the router. Returns undefined if it is not a response to the request. */
  parseResponse(message: Buffer): T | undefined
}

/** @throws when no response arrives in time, or when `parseResponse` throws */
export async function requestFromRouter<T>(
  { gateway, own }: Gateway,
  { request, port, group, parseResponse }: RouterRequest<T>,
  signal: AbortSignal
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const socket = createSocket('udp4', (message: Buffer, { address }: RemoteInfo) => {
    if (address !== gateway) return
    try {
      const response = parseResponse(message)
      if (response !== undefined) resolve(response)
    } catch (error) {
      reject(error)
    }
  })
  socket.on('error', reject)
  const timers: NodeJS.Timeout[] = []
  using limit = timeLimit(systemClock, RESPONSE_TIMEOUT_MS, signal)
  const send = (): void => {
    // Send errors are ignored: the request then times out.
    const onSent = (): void => undefined
    socket.send(request, port, gateway, onSent)
    if (group !== undefined) socket.send(request, port, group, onSent)
  }
  socket.bind(0, own, () => {
    if (group !== undefined) socket.setMulticastInterface(own)
    for (const at of SEND_AT_MS) timers.push(setTimeout(send, at))
  })
  try {
    return await abortable(promise, limit.signal)
  } finally {
    for (const timer of timers) clearTimeout(timer)
    socket.close()
  }
}
