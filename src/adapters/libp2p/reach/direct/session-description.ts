/**
 * Converts between the ICE parameters that peers exchange and the session descriptions (SDP, RFC 8829) that
 * node-datachannel uses.
 *
 * The library never parses SDP written by a peer: the peer's fields are validated and inserted into a local
 * template.
 */
import { isIPv4 } from 'node:net'
import { multiaddr } from '@multiformats/multiaddr'
import { tryOrUndefined } from '../../../../base/try-or-undefined.ts'
import type { IceParameters } from '../../../../wire/direct-message.ts'
import { ipOf, scopeOf, scopeOfIp } from '../../host/addresses.ts'

/**
 * Maximum size of a message. Small messages cost more, because each is a call between node-datachannel's
 * threads and ours.
 */
export const MAX_MESSAGE_BYTES = 256 * 1024
/** Lower ports are reserved for services; routers do not assign them to NAT mappings. */
const FIRST_UNPRIVILEGED_PORT = 1_024
/** Candidate priority. The value is arbitrary, because all candidates have the same type. */
const PRIORITY = 1_686_109_951

/**
 * Extracts the ICE parameters to send to a peer. Includes only public addresses, at most one per IP family.
 */
export function iceParametersOf(description: string): IceParameters {
  const extract = (pattern: RegExp): string => pattern.exec(description)?.[1] ?? ''
  const candidates = [...description.matchAll(/^a=candidate:\S+ 1 UDP \d+ (\S+) (\d+) typ/gim)]
  const publicCandidates = candidates.filter(([, ip]) => scopeOfIp(ip as string) === 'public')
  const onePerFamily = [
    publicCandidates.find(([, ip]) => isIPv4(ip as string)),
    publicCandidates.find(([, ip]) => !isIPv4(ip as string))
  ]
  return {
    ufrag: extract(/^a=ice-ufrag:(\S+)/m),
    password: extract(/^a=ice-pwd:(\S+)/m),
    fingerprint: extract(/^a=fingerprint:sha-256 (\S+)/m)
      .replaceAll(':', '')
      .toLowerCase(),
    addresses: onePerFamily.flatMap(candidate =>
      candidate === undefined
        ? []
        : `/ip${isIPv4(candidate[1] as string) ? 4 : 6}/${candidate[1]}/udp/${candidate[2]}`
    )
  }
}

/** Returns the peer's advertised UDP endpoints that have a public address and an unprivileged port. */
export function publicEndpointsOf({ addresses }: IceParameters): { ip: string; port: number }[] {
  return addresses.flatMap(text => {
    const address = tryOrUndefined(Error, () => multiaddr(text))
    const [ip, udp, ...rest] = address?.getComponents() ?? []
    const port = udp?.name === 'udp' && rest.length === 0 ? Number(udp.value) : 0
    const isPublic = address !== undefined && ipOf(address) !== undefined && scopeOf(address) === 'public'
    return isPublic && port >= FIRST_UNPRIVILEGED_PORT ? { ip: ip?.value as string, port } : []
  })
}

export function sessionDescriptionOf(
  end: IceParameters,
  endpoints: readonly { ip: string; port: number }[],
  type: 'offer' | 'answer'
): string {
  const fingerprint = end.fingerprint.toUpperCase().match(/../g)?.join(':')
  const lines = [
    'v=0',
    'o=- 0 0 IN IP4 0.0.0.0',
    's=-',
    't=0 0',
    'a=group:BUNDLE 0',
    `a=fingerprint:sha-256 ${fingerprint}`,
    'm=application 9 UDP/DTLS/SCTP webrtc-datachannel',
    'c=IN IP4 0.0.0.0',
    'a=mid:0',
    'a=sctp-port:5000',
    `a=max-message-size:${MAX_MESSAGE_BYTES}`,
    `a=setup:${type === 'offer' ? 'actpass' : 'active'}`,
    `a=ice-ufrag:${end.ufrag}`,
    `a=ice-pwd:${end.password}`,
    ...endpoints.map(
      ({ ip, port }, i) => `a=candidate:${i + 1} 1 UDP ${PRIORITY - i} ${ip} ${port} typ host`
    ),
    'a=end-of-candidates'
  ]
  return `${lines.join('\r\n')}\r\n`
}
