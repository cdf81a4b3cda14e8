/**
 * Between what peers tell each other of a path and the session descriptions (RFC 8829) that the library reads and writes.
 *
 * Never does it read what a peer wrote: its fields were checked, and stand in a text of ours.
 */
import { isIPv4 } from 'node:net'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { IceParameters } from '../../../../wire/direct-message.ts'
import { ipOf, scopeOf, scopeOfIp } from '../../host/addresses.ts'

/** Bytes of one message. Small ones cost more: each is a call between the threads of the library and ours. */
export const MAX_MESSAGE_BYTES = 256 * 1024
/** Below are the ports of services; no router gives them to a machine behind it. */
const FIRST_FREE_PORT = 1_024
/** Any will do, where no two have one type. */
const PRIORITY = 1_686_109_951

/** What others may know of our end: of addresses those on the Internet, one of each family. */
export function iceParametersOf(description: string): IceParameters {
  const found = (form: RegExp): string => form.exec(description)?.[1] ?? ''
  const places = [...description.matchAll(/^a=candidate:\S+ 1 UDP \d+ (\S+) (\d+) typ/gim)]
  const open = places.filter(([, ip]) => scopeOfIp(ip as string) === 'public')
  const ofEach = [open.find(([, ip]) => isIPv4(ip as string)), open.find(([, ip]) => !isIPv4(ip as string))]
  return {
    ufrag: found(/^a=ice-ufrag:(\S+)/m),
    password: found(/^a=ice-pwd:(\S+)/m),
    fingerprint: found(/^a=fingerprint:sha-256 (\S+)/m)
      .replaceAll(':', '')
      .toLowerCase(),
    addresses: ofEach.flatMap(place =>
      place === undefined ? [] : `/ip${isIPv4(place[1] as string) ? 4 : 6}/${place[1]}/udp/${place[2]}`
    )
  }
}

/** Where the other end says it is, as far as somebody on the Internet can be there. */
export function publicEndpointsOf({ addresses }: IceParameters): { ip: string; port: number }[] {
  return addresses.flatMap(text => {
    const address = parsed(text)
    const [ip, udp, ...rest] = address?.getComponents() ?? []
    const port = udp?.name === 'udp' && rest.length === 0 ? Number(udp.value) : 0
    const isPlace = address !== undefined && ipOf(address) !== undefined && scopeOf(address) === 'public'
    return isPlace && port >= FIRST_FREE_PORT ? { ip: ip?.value as string, port } : []
  })
}

export function descriptionOf(
  end: IceParameters,
  places: readonly { ip: string; port: number }[],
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
    ...places.map(({ ip, port }, i) => `a=candidate:${i + 1} 1 UDP ${PRIORITY - i} ${ip} ${port} typ host`),
    'a=end-of-candidates'
  ]
  return `${lines.join('\r\n')}\r\n`
}

function parsed(text: string): Multiaddr | undefined {
  try {
    return multiaddr(text)
  } catch {
    return undefined
  }
}
