/**
 * Asks a router for a port by UPnP (Internet Gateway Device 1 and 2).
 *
 * Any machine on a LAN may answer the search, and name any URL as its description, which names others. Only the router is
 * heard, each URL has to be its own, and what it says has limits of size and time.
 */
import { randomInt } from 'node:crypto'
import { timeLimit } from '../../../../node/timing/time-limit.ts'
import { askRouter, type Home, type Mapping } from './home.ts'

const SEARCH = { port: 1900, group: '239.255.255.250' }
const DEVICE = 'urn:schemas-upnp-org:device:InternetGatewayDevice:1'
const MAX_URL_CHARS = 512
/** A description is some 5 KiB long. */
const MAX_TEXT_BYTES = 64 * 1024
/** For an answer by HTTP. */
const ANSWER_MS = 3_000
/** Ports of the router that are tried when others have taken ours. */
const MAX_PORTS = 3
const FIRST_FREE_PORT = 1_024
/** What a router says when another machine has the port, and when it knows only mappings that last. */
const TAKEN = '718'
const ONLY_PERMANENT = '725'

interface Service {
  type: string
  url: URL
}

export async function mapByUpnp(home: Home, leaseS: number, signal: AbortSignal): Promise<Mapping> {
  const service = await findService(home, signal)
  const answer = await call(service, 'GetExternalIPAddress', {}, signal)
  let port = home.port
  let lease = leaseS
  for (let tries = 1; ; tries++) {
    const said = await call(
      service,
      'AddPortMapping',
      {
        NewRemoteHost: '',
        NewExternalPort: port,
        NewProtocol: 'TCP',
        NewInternalPort: home.port,
        NewInternalClient: home.own,
        NewEnabled: 1,
        NewPortMappingDescription: 'p2pnode',
        NewLeaseDuration: lease
      },
      signal
    )
    if (said.includes('AddPortMappingResponse')) break
    const error = element(said, 'errorCode')
    if (error === ONLY_PERMANENT && lease !== 0) lease = 0
    else if (error === TAKEN && tries < MAX_PORTS) port = randomInt(FIRST_FREE_PORT, 65_536)
    else throw new Error(`the router refused the port mapping: UPnP error ${error}`)
  }
  return {
    ip: element(answer, 'NewExternalIPAddress') ?? '',
    port,
    release: async signal => {
      await call(
        service,
        'DeletePortMapping',
        { NewRemoteHost: '', NewExternalPort: port, NewProtocol: 'TCP' },
        signal
      )
    }
  }
}

async function findService(home: Home, signal: AbortSignal): Promise<Service> {
  const request = [
    'M-SEARCH * HTTP/1.1',
    `HOST: ${SEARCH.group}:${SEARCH.port}`,
    'MAN: "ssdp:discover"',
    'MX: 1',
    `ST: ${DEVICE}`
  ]
  const read = (message: Buffer): URL | undefined =>
    urlOf(home, /^location:[ \t]*(\S+)/im.exec(message.toString('latin1'))?.[1])
  const place = await askRouter(
    home,
    { ...SEARCH, request: Buffer.from(`${request.join('\r\n')}\r\n\r\n`), read },
    signal
  )
  const description = await fetchText(place, {}, signal)
  const base = urlOf(home, element(description, 'URLBase')) ?? place
  for (const part of description.split('<service>').slice(1)) {
    const type = element(part, 'serviceType') ?? ''
    const url = urlOf(home, element(part, 'controlURL'), base)
    if (/^urn:schemas-upnp-org:service:WAN(IP|PPP)Connection:\d$/.test(type) && url !== undefined)
      return { type, url }
  }
  throw new Error('the router does not support port mapping')
}

/** Undefined when it does not lead to the router itself. */
function urlOf({ gateway }: Home, text: string | undefined, base?: URL): URL | undefined {
  const url = text === undefined || text.length > MAX_URL_CHARS ? null : URL.parse(text, base?.href)
  return url?.protocol === 'http:' && url.hostname === gateway ? url : undefined
}

async function call(
  { type, url }: Service,
  action: string,
  values: Record<string, string | number>,
  signal: AbortSignal
): Promise<string> {
  const inner = Object.entries(values).map(([name, value]) => `<${name}>${value}</${name}>`)
  const body = `<?xml version="1.0"?>
<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" s:encodingStyle="http://schemas.xmlsoap.org/soap/encoding/">
<s:Body><u:${action} xmlns:u="${type}">${inner.join('')}</u:${action}></s:Body></s:Envelope>`
  const headers = { 'Content-Type': 'text/xml; charset="utf-8"', SOAPAction: `"${type}#${action}"` }
  return await fetchText(url, { method: 'POST', headers, body }, signal)
}

async function fetchText(url: URL, options: RequestInit, signal: AbortSignal): Promise<string> {
  using limit = timeLimit(ANSWER_MS, signal)
  const response = await fetch(url, { ...options, redirect: 'error', signal: limit.signal })
  const parts: Uint8Array[] = []
  let bytes = 0
  for await (const part of response.body ?? []) {
    bytes += part.length
    if (bytes > MAX_TEXT_BYTES) throw new Error('the response of the router is too long')
    parts.push(part)
  }
  return Buffer.concat(parts).toString()
}

/** The text of the first element with that name, which has no namespace and holds no other. */
function element(xml: string, name: string): string | undefined {
  const found = new RegExp(`<${name}(?:\\s[^<>]{0,200})?>([^<]{0,${MAX_URL_CHARS}})</`).exec(xml)?.[1]
  return found?.trim().replaceAll('&amp;', '&')
}
