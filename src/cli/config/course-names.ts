/**
 * Translates the setting names that are common in students' course projects: `ip` and `port`, `directory`,
 * and a superpeer or seed.
 */
import { isIP } from 'node:net'
import { DEFAULT_PORT } from '../../node/api/typed-values.ts'

const PEER = '(?:super-?peer|seed|bootstrap|tracker)s?(?:-(?:peer|node)s?)?|peer-seed'
const PEER_SECTION = new RegExp(`^(?:${PEER})$`)
const PEER_NAME = new RegExp(`^(?:${PEER})(?:-(ip|host|port|address|addr|url))?$`)
const DIRECTORY = /^(?:(?:shared?|files?)-)?(?:directory|dir|folder)$/

/**
 * Sections that describe this node. In any other, `directory` or `port` may mean something else, such as logs
 * or a database.
 */
const OWN_SECTION =
  /^(|(this-|my-)?(peer|node)-?\d*|p2p(node)?|network|config|settings|default|general|main|local|self|client|files?|shared?s?)$/

/** Further sections in which `share` cannot be meant for a group. */
const SHARE_SECTION = /^(sharing|storage|paths|folders|server|options)$/

/** Addresses that can be written as separate host and port settings. */
export const HOST_PORT_SETTINGS = [
  { name: 'listen', host: 'ip', port: 'port', anyHost: '0.0.0.0' },
  { name: 'bootstrap', host: 'seed-ip', port: 'seed-port', anyHost: '127.0.0.1' },
  { name: 'api', host: 'api-ip', port: 'api-port', anyHost: '127.0.0.1' }
] as const

/**
 * Maps a name in a section to its setting, or to the host or port part of an address. Other names are
 * returned unchanged.
 */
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

/**
 * Whether a setting applies to this node, given its section. Used for `share`, for names that `canonicalName`
 * translates and for all YAML keys.
 */
export function isForThisNode(section: string, name: string): boolean {
  if (name === 'share' && SHARE_SECTION.test(section)) return true

  const canonical = canonicalName(section, name)
  if (PEER_SECTION.test(section)) return /^(bootstrap|seed-ip|seed-port)$/.test(canonical)
  return OWN_SECTION.test(section) || (section === 'api' && canonical.startsWith('api'))
}

export function joinHostPort(host: string, port?: string): string {
  if (port === undefined && isIP(host) === 0 && host.includes(':')) return host
  return `${isIP(host) === 6 ? `[${host}]` : host}:${port ?? DEFAULT_PORT}`
}
