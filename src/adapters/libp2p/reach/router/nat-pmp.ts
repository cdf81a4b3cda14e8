/**
 * Requests a port mapping by NAT-PMP (RFC 6886), with one datagram in each direction. Most routers that
 * support its successor, PCP, also support NAT-PMP.
 */
import {
  type Gateway,
  LEASE_SECONDS,
  type MappedProtocol,
  NoPublicAddressError,
  type Router,
  RouterRefusedError,
  requestFromRouter
} from './gateway.ts'

const PORT = 5351
const ADDRESS = 0
const MAP: Record<MappedProtocol, number> = { UDP: 1, TCP: 2 }
/** Result codes (RFC 6886, 3.5). */
const NETWORK_FAILURE = 3
const REASONS: Record<number, string> = {
  2: 'port mapping is disabled, or not permitted for this device',
  4: 'its port mapping table is full'
}
/** A response has the opcode of its request with this bit set. */
const RESPONSE_BIT = 128
const HEADER_BYTES = 8
const RESULT_OFFSET = 2

export async function findNatPmpRouter(home: Gateway, signal: AbortSignal): Promise<Router> {
  const address = await sendRequest(home, Buffer.from([0, ADDRESS]), 4, signal)
  return {
    ip: address.subarray(0, 4).join('.'),
    replacesMappings: true,
    addMapping: async (protocol, port, signal) => {
      const granted = await sendRequest(home, mapRequest(protocol, home.port, port, LEASE_SECONDS), 8, signal)
      const lease = { port: granted.readUInt16BE(2), leaseS: granted.readUInt32BE(4) }
      if (lease.port === 0 || lease.leaseS === 0)
        throw new RouterRefusedError('NAT-PMP returned a mapping with a port or lifetime of 0')
      return lease
    },
    removeMapping: async (protocol, _, signal) => {
      await sendRequest(home, mapRequest(protocol, home.port, 0, 0), 8, signal)
    }
  }
}

function mapRequest(protocol: MappedProtocol, port: number, wanted: number, leaseS: number): Buffer {
  const request = Buffer.alloc(12)
  request.writeUInt8(MAP[protocol], 1)
  request.writeUInt16BE(port, 4)
  request.writeUInt16BE(wanted, 6)
  request.writeUInt32BE(leaseS, 8)
  return request
}

/** @returns the body of the response, at least `bytes` long */
async function sendRequest(
  home: Gateway,
  request: Buffer,
  bytes: number,
  signal: AbortSignal
): Promise<Buffer> {
  const parseResponse = (message: Buffer): Buffer | undefined => {
    if (
      message.length < HEADER_BYTES ||
      message[0] !== 0 ||
      message[1] !== (request[1] as number) + RESPONSE_BIT
    )
      return undefined
    const result = message.readUInt16BE(RESULT_OFFSET)
    if (result === NETWORK_FAILURE && request[1] === ADDRESS) throw new NoPublicAddressError()
    if (result !== 0) {
      const code = `NAT-PMP error ${result}`
      throw new RouterRefusedError(result in REASONS ? `${code}: ${REASONS[result]}` : code)
    }
    return message.length < HEADER_BYTES + bytes ? undefined : message.subarray(HEADER_BYTES)
  }
  return await requestFromRouter(home, { request, port: PORT, parseResponse }, signal)
}
