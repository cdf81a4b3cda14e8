/**
 * Translates the names that course projects use: `ip` and `port`, `directory`, and a superpeer or seed.
 */
import { isIP } from 'node:net'
import { DEFAULT_PORT } from '../../node/api/typed-values.ts'

const PEER = '(?:super-?peer|seed|bootstrap)s?(?:-(?:peer|node)s?)?|peer-seed'
const PEER_SECTION = new RegExp(`^(?:${PEER})$`)
const PEER_NAME = new RegExp(`^(?:${PEER})(?:-(ip|host|port|address|addr|url))?$`)
const DIRECTORY = /^(?:(?:shared?|files?)-)?(?:directory|dir|folder)$/

/** An address that is written as two settings. */
export const SPLIT_ADDRESSES = [
  { name: 'listen', host: 'ip', port: 'port', anyHost: '0.0.0.0' },
  { name: 'bootstrap', host: 'seed-ip', port: 'seed-port', anyHost: '127.0.0.1' },
  { name: 'api', host: 'api-ip', port: 'api-port', anyHost: '127.0.0.1' }
] as const

/** The setting, or the half of an address, that a name in a section means. Other names are returned unchanged. */
export function canonicalName(section: string, name: string): string {
  const isPart = /^(ip|host|port|address|addr|url)$/.test(name)
  const isPeerSection = PEER_SECTION.test(section)
  const full = isPart && (isPeerSection || section === 'api') ? `${section}-${name}` : name
  const peer = PEER_NAME.exec(full)
  if (peer !== null)
    return { ip: 'seed-ip', host: 'seed-ip', port: 'seed-port' }[peer[1] ?? ''] ?? 'bootstrap'
  if (DIRECTORY.test(full)) return 'share'
  return full
    .replace(/^(?:peer-|listen-)?(?:ip|host)$/, 'ip')
    .replace(/^(?:peer|listen)-port$/, 'port')
    .replace(/^api-host$/, 'api-ip')
}

export function joinedAddress(host: string, port: string = `${DEFAULT_PORT}`): string {
  return `${isIP(host) === 6 ? `[${host}]` : host}:${port}`
}
