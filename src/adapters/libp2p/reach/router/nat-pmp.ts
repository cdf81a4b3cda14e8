/**
 * Asks a router for a port by NAT-PMP (RFC 6886): a datagram there, and one back. Routers that speak its successor PCP mostly
 * speak this, too.
 */
import { askRouter, type Home, type Mapping } from './home.ts'

const PORT = 5351
const ADDRESS = 0
const MAP_TCP = 2
/** An answer has the number of its question with this bit set. */
const ANSWER = 128
const HEADER_BYTES = 8
const RESULT_OFFSET = 2

export async function mapByNatPmp(home: Home, leaseS: number, signal: AbortSignal): Promise<Mapping> {
  const address = await ask(home, Buffer.from([0, ADDRESS]), 4, signal)
  const mapped = await ask(home, mapRequest(home.port, home.port, leaseS), 8, signal)
  return {
    ip: address.join('.'),
    port: mapped.readUInt16BE(2),
    release: async signal => {
      await ask(home, mapRequest(home.port, 0, 0), 8, signal)
    }
  }
}

function mapRequest(port: number, wanted: number, leaseS: number): Buffer {
  const request = Buffer.alloc(12)
  request.writeUInt8(MAP_TCP, 1)
  request.writeUInt16BE(port, 4)
  request.writeUInt16BE(wanted, 6)
  request.writeUInt32BE(leaseS, 8)
  return request
}

/** @returns what follows the header of the answer, `bytes` long */
async function ask(home: Home, request: Buffer, bytes: number, signal: AbortSignal): Promise<Buffer> {
  const read = (message: Buffer): Buffer | undefined => {
    if (message.length < HEADER_BYTES || message[0] !== 0 || message[1] !== (request[1] as number) + ANSWER)
      return undefined
    const result = message.readUInt16BE(RESULT_OFFSET)
    if (result !== 0) throw new Error(`the router refused the port mapping: NAT-PMP result ${result}`)
    return message.length < HEADER_BYTES + bytes ? undefined : message.subarray(HEADER_BYTES)
  }
  return await askRouter(home, { request, port: PORT, read }, signal)
}
