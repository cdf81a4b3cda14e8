/**
 * Parses values as people type them. Flags, variables, config files, the HTTP API and the library all use
 * these parsers.
 *
 * Every error names the field, the value and a valid example.
 */
import { isIP } from 'node:net'
import { badInputError, badValueError } from './errors.ts'

/**
 * The default listen port. It is fixed so that it can be opened in a firewall, and so that a host name is
 * enough to dial a node.
 */
export const DEFAULT_PORT = 4801
export const EXAMPLE_ADDRESS = `192.168.1.5:${DEFAULT_PORT}`

/** Matches a base58-encoded PeerId. */
export const PEER_ID = /^[1-9A-HJ-NP-Za-km-z]{40,64}$/

const EXPONENT_BY_PREFIX: Readonly<Record<string, number>> = { '': 0, k: 1, m: 2, g: 3, t: 4, p: 5 }

/** Parses a size such as `10MB` (powers of 1,000), `10MiB` (powers of 1,024) or a bare number into bytes. */
export function parseSizeBytes(field: string, text: string): number {
  const [, number = '', prefix = '', binary] = /^(\d+(?:\.\d+)?)\s*([kmgtp]?)(i)?b?$/i.exec(text.trim()) ?? []
  const exponent = EXPONENT_BY_PREFIX[prefix.toLowerCase()] as number
  const bytes = Math.round(Number(number) * (binary === undefined ? 1_000 : 1_024) ** exponent)
  if (number === '' || (binary !== undefined && prefix === '') || !Number.isSafeInteger(bytes)) {
    throw badValueError(field, text, 'a size', '10MB or 1.5GiB', 'invalid-size')
  }
  return bytes
}

/**
 * The lowest allowed rate, in bytes/s. Divided among all upload slots, a lower rate would make peers time out
 * between bytes.
 */
const MIN_RATE = 8 * 1_024

/** Units that stand for bits. In `500kb` or `2mb`, all in lower case, the `b` is no evidence of that. */
const BIT_UNITS: readonly RegExp[] = [/^(?:[KMGT]i?b(?:\/s)?|kb\/s)$/, /^[kmgtKMGT]i?b(?:ps|its?(?:\/s)?)$/]

/** Parses a rate such as `500KB` or `2MiB/s` into bytes per second. Refuses one in bits, such as `8Mb/s`. */
export function parseRate(field: string, text: string): number {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)\s*(\S+)$/.exec(text.trim()) ?? []
  if (BIT_UNITS.some(pattern => pattern.test(unit))) {
    const inBytes = `${unit.charAt(0).toUpperCase()}${unit[1] === 'i' ? 'i' : ''}B/s`
    throw badInputError(
      field,
      `${field} is in bytes per second; write ${Number(number) / 8}${inBytes} if ${text.trim()} means bits, or ${number}${inBytes} if it means bytes`,
      'rate-in-bits'
    )
  }

  const rate = parseSizeBytes(field, text.trim().replace(/\/s$/i, ''))
  if (rate < MIN_RATE)
    throw badValueError(
      field,
      text,
      `a rate of at least ${MIN_RATE / 1_024} KiB/s`,
      '500KB or 2MiB',
      'invalid-rate'
    )
  return rate
}

export function parseChoice<const T extends string>(field: string, text: string, choices: readonly T[]): T {
  const found = choices.find(choice => choice === text)
  if (found === undefined)
    throw badValueError(field, text, `one of ${choices.join(', ')}`, choices[0] as string)
  return found
}

/** Parses `host:port`, `[::1]:port`, or a bare port, which implies the loopback address. */
export function parseHostPort(field: string, text: string): { host: string; port: number } {
  const bare = /^\d+$/.test(text) ? `127.0.0.1:${text}` : text
  const [, bracketed, plain, digits] = /^(?:\[([0-9a-f:.]+)\]|([^:[\]/\s]+)):(\d{1,5})$/i.exec(bare) ?? []
  const host = bracketed ?? plain
  const port = Number(digits)
  if (host === undefined || !(port <= 65_535))
    throw badValueError(field, text, 'HOST:PORT', '127.0.0.1:4800', 'invalid-address')
  return { host, port }
}

/**
 * Parses an HTTP(S) URL such as `https://name:port/path`, and normalises it as browsers do, without a
 * trailing slash.
 */
export function parseOrigin(field: string, text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.href !== url.origin + url.pathname) {
    const example = 'https://files.example.org/p2p/ or http://192.168.1.20:4800'
    throw badValueError(
      field,
      text,
      'an http:// or https:// URL without credentials, a query string or a fragment',
      example
    )
  }
  return url.origin + url.pathname.replace(/\/+$/, '')
}

const WEBSOCKET_SCHEMES: Readonly<Record<string, [port: number, suffix: string]>> = {
  ws: [80, '/ws'],
  wss: [443, '/tls/ws']
}

/**
 * Converts `192.168.1.20`, `HOST:PORT`, `wss://HOST`, a PeerId or a multiaddr to a multiaddr. Checks only the
 * syntax: the node validates the protocols, and learns the peer's identity when it connects.
 */
export function parseMultiaddr(field: string, text: string, example: string): string {
  const given = text.trim()
  if (/^\/[a-z0-9-]+(\/[^/\s]+)+\/?$/i.test(given) || given === '/p2p-circuit') return given
  if (PEER_ID.test(given)) return `/p2p/${given}`
  const [, scheme = '', rest = given] = /^(https?|tcp|wss?):\/\/([^/]+)\/?$/i.exec(given) ?? []
  const [defaultPort, suffix] = WEBSOCKET_SCHEMES[scheme.toLowerCase()] ?? [DEFAULT_PORT, '']
  const [, bracketed, plain = '', digits] =
    /^(?:\[([0-9a-f:.]+)\]|([\p{L}\p{M}\w.-]+))(?::(\d{1,5}))?$/iu.exec(
      isIP(rest) === 6 ? `[${rest}]` : rest
    ) ?? []
  const host = bracketed ?? (/^[\w.-]*$/.test(plain) ? plain : (URL.parse(`ws://${plain}`)?.hostname ?? ''))
  const port = Number(digits ?? defaultPort)
  // A single word is more likely a nickname, and digits with dots are not a host name.
  const isName =
    /[a-z]/i.test(host) &&
    (digits !== undefined || scheme !== '' || host.includes('.') || host === 'localhost')
  const protocol = { 0: isName ? 'dns' : undefined, 4: 'ip4', 6: 'ip6' }[isIP(host)]
  if (protocol === undefined || port > 65_535)
    throw badValueError(
      field,
      text,
      /^wss?:/i.test(given)
        ? 'wss://HOST or wss://HOST:PORT, without a path'
        : 'HOST:PORT, or an address printed by `p2pnode id`',
      example,
      'invalid-address'
    )
  return `/${protocol}/${host}/tcp/${port}${suffix}`
}

/**
 * Appends the default port to a single word, such as `nas`, so that it counts as a host name. Skips send
 * codes, which begin with digits and must not reach a DNS server.
 */
export function withDefaultPort(text: string): string {
  const word = text.trim()
  return /^(?!\d+(-|$))[\p{L}\w-]+$/u.test(word) && !PEER_ID.test(word) ? `${word}:${DEFAULT_PORT}` : text
}

/** Parses a boolean environment variable. Returns undefined if it is unset or empty. */
export function parseYesNo(field: string, text: string | undefined): boolean | undefined {
  if (text === undefined || text === '') return undefined
  if (/^(1|true|yes|on)$/i.test(text)) return true
  if (/^(0|false|no|off)$/i.test(text)) return false
  throw badValueError(field, text, 'on or off', 'off')
}
