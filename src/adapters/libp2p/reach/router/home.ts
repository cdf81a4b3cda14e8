/**
 * The router of a home: where it is, and how a datagram is exchanged with it. Nobody else on the LAN is heard.
 */
import { execFile } from 'node:child_process'
import { createSocket, type RemoteInfo } from 'node:dgram'
import { readFile } from 'node:fs/promises'
import { BlockList } from 'node:net'
import { promisify } from 'node:util'
import { abortable } from '../../../../base/abort.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'

/** When a question is asked, ms: RFC 6886, 3.1, begins like this. Most routers answer at once, or never. */
const ASK_AT_MS = [0, 250, 750, 1_750]
const ANSWER_MS = 3_000

/** Networks of homes and offices (RFC 1918). Elsewhere, as in a data centre, nobody is asked for a port. */
const HOME_NETWORKS = new BlockList()
HOME_NETWORKS.addSubnet('10.0.0.0', 8)
HOME_NETWORKS.addSubnet('172.16.0.0', 12)
HOME_NETWORKS.addSubnet('192.168.0.0', 16)

export interface Home {
  /** IPv4 address of the router. */
  gateway: string
  /** IPv4 address and TCP port of this node on the router's LAN. */
  own: string
  port: number
}

/** A port of the router that leads to this node. */
export interface Mapping {
  ip: string
  port: number
  /** Gives the port back. */
  release(signal: AbortSignal): Promise<void>
}

/** Whether a gateway may be the router of a home. */
export function isHomeRouter(gateway: string): boolean {
  return HOME_NETWORKS.check(gateway)
}

/** IPv4 address of the router to which this machine sends what is for the Internet. */
export async function defaultGateway(): Promise<string | undefined> {
  const table =
    process.platform === 'linux'
      ? readFile('/proc/net/route', 'utf8')
      : promisify(execFile)('netstat', ['-rn'], { timeout: ANSWER_MS, windowsHide: true }).then(
          ({ stdout }) => stdout
        )
  return gatewayIn(await table.catch(() => ''))
}

/** @param table - as Linux keeps it, or as `netstat -rn` prints it on macOS and Windows */
export function gatewayIn(table: string): string | undefined {
  const hex = /^\S+\t00000000\t(?!00000000)([0-9A-F]{8})\t/m.exec(table)?.[1]
  // Its bytes stand in the order of this machine, and all that run Node have the lowest first.
  if (hex !== undefined) return Buffer.from(hex, 'hex').reverse().join('.')
  return /^\s*(?:default|0\.0\.0\.0\s+0\.0\.0\.0)\s+(\d+\.\d+\.\d+\.\d+)\s/m.exec(table)?.[1]
}

export interface Question<T> {
  request: Buffer
  port: number
  /** A multicast address that is asked besides. */
  group?: string
  /** Undefined: this is no answer. */
  read(message: Buffer): T | undefined
}

/** @throws when no answer came in time, or `read` does */
export async function askRouter<T>(
  { gateway, own }: Home,
  { request, port, group, read }: Question<T>,
  signal: AbortSignal
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const socket = createSocket('udp4', (message: Buffer, { address }: RemoteInfo) => {
    if (address !== gateway) return
    try {
      const answer = read(message)
      if (answer !== undefined) resolve(answer)
    } catch (error) {
      reject(error)
    }
  })
  socket.on('error', reject)
  const timers: NodeJS.Timeout[] = []
  using limit = timeLimit(ANSWER_MS, signal)
  const ask = (): void => {
    // What is not sent is not answered.
    const onSent = (): void => undefined
    socket.send(request, port, gateway, onSent)
    if (group !== undefined) socket.send(request, port, group, onSent)
  }
  socket.bind(0, own, () => {
    if (group !== undefined) socket.setMulticastInterface(own)
    for (const at of ASK_AT_MS) timers.push(setTimeout(ask, at))
  })
  try {
    return await abortable(promise, limit.signal)
  } finally {
    for (const timer of timers) clearTimeout(timer)
    socket.close()
  }
}
