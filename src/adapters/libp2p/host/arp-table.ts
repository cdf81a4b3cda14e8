/**
 * Reads the operating system's ARP table.
 */

import { createSocket } from 'node:dgram'
import { readFile } from 'node:fs/promises'
import { setTimeout as wait } from 'node:timers/promises'
import { run } from '../../os/programs.ts'

const COMMAND_TIMEOUT_MS = 3_000
const REPLY_MS = 100
/** Most routers reply within this time, in ms, and a new node waits for the reply at its start. */
const QUICK_REPLY_MS = 5
/** The port of the Discard Protocol (RFC 863). */
const DISCARD_PORT = 9
/** Matches the dummy values that some systems report in order to hide hardware addresses. */
const PLACEHOLDER = /^0?[02]([:-]00?){5}$/
const ROW = /(\d+(?:\.\d+){3}).*?\s((?:[\da-f]{1,2}[:-]){5}[\da-f]{1,2})\b/gi

/** Hardware addresses by IPv4 address. */
export type ArpTable = Map<string, string>

export async function readArpTable(): Promise<ArpTable> {
  if (process.platform === 'linux') return parseArpTable(await readFile('/proc/net/arp', 'utf8'))
  const flags = process.platform === 'win32' ? ['-a'] : ['-an']
  const { stdout } = await run('arp', flags, {
    timeout: COMMAND_TIMEOUT_MS,
    windowsHide: true
  })
  return parseArpTable(stdout)
}

/** Parses an ARP table in the format of Linux, macOS or Windows. Unresolved entries are left out. */
export function parseArpTable(text: string): ArpTable {
  const table: ArpTable = new Map()
  for (const [row, ip = '', mac = ''] of text.matchAll(ROW)) {
    // Skips placeholder addresses, and entries with flags 0x0, in which Linux keeps a stale hardware address
    // after ARP has failed.
    if (/\s0x0\s/.test(row) || PLACEHOLDER.test(mac)) continue
    table.set(
      ip,
      mac
        .toLowerCase()
        .split(/[:-]/)
        .map(byte => byte.padStart(2, '0'))
        .join(':')
    )
  }
  return table
}

/** Makes the system resolve an address by sending it an empty datagram. */
export async function solicitArp(ip: string): Promise<ArpTable> {
  await using socket = createSocket('udp4')
  await new Promise<void>((resolve, reject) => {
    socket.on('error', reject).send('', DISCARD_PORT, ip, error => (error ? reject(error) : resolve()))
  })

  await wait(QUICK_REPLY_MS)
  const table = await readArpTable()
  if (table.has(ip)) return table

  await wait(REPLY_MS)
  return await readArpTable()
}
