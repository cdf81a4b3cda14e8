/**
 * The library's TCP, with what it leaves out: link-local addresses, which are all there is where nothing gives out others,
 * such as on a cable between two machines; and another port when the usual one is taken.
 */
import { isIPv4, Server, type Socket } from 'node:net'
import type { Listener, Upgrader } from '@libp2p/interface'
import { tcp } from '@libp2p/tcp'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { type Interface, interfaces, isLan, isLinkLocal, zoneOf } from './addresses.ts'

/** A system without IPv6 says one of these; there is nothing to be told. */
const NO_IPV6 = ['EAFNOSUPPORT', 'EADDRNOTAVAIL']

export interface LanTcpOptions {
  /** Take any free port when the one that was asked for is taken. */
  anyPort?: boolean
  /** The addresses of an earlier run, where peers will dial again. Port 0 prefers their port. */
  earlier?: readonly string[] | undefined
  /** An address on which nobody can call. */
  onDeaf?: ((address: Multiaddr, error: Error) => void) | undefined
}

export function lanTcp(options: LanTcpOptions = {}): ReturnType<typeof tcp> {
  const make = tcp()
  return components => {
    const transport = make(components)
    const dial = transport.dial.bind(transport)
    // The library drops the zone of an address. What else it is given it hands to `net.connect`, after its own.
    transport.dial = (address, given) => {
      const host = zonedHost(address)
      const zoned = host === undefined ? given : { ...given, host }
      return dial(address, { ...zoned, upgrader: placing(given.upgrader) })
    }
    const createListener = transport.createListener.bind(transport)
    const listenFreely = freePorts()
    transport.createListener = given => {
      const listener = createListener(given)
      const { server } = listener as { server?: unknown }
      // A version of the library that has another name for it is left as it is.
      if (server instanceof Server) openToLinkLocal(listener, server)
      const listen = preferring(options.earlier ?? [], listener.listen.bind(listener))
      listener.listen = async address => {
        try {
          await (options.anyPort === true ? listenFreely(listener, listen, address) : listen(address))
        } catch (err) {
          const { code = '' } = err as NodeJS.ErrnoException
          const isMissing = address.getComponents()[0]?.name === 'ip6' && NO_IPV6.includes(code)
          if (!isMissing) options.onDeaf?.(address, err as Error)
          throw err
        }
      }
      return listener
    }
    return transport
  }
}

/**
 * The library calls a connection by the name that was dialled, if it was one. Who may be told what depends on where that
 * has led.
 */
function placing(upgrader: Upgrader): Upgrader {
  const upgradeOutbound: Upgrader['upgradeOutbound'] = (connection, options) => {
    const { socket } = connection as { socket?: Socket }
    const ip = socket?.remoteAddress
    if (ip !== undefined) {
      const place = `/${isIPv4(ip) ? 'ip4' : 'ip6'}/${ip}`
      const address = connection.remoteAddr.toString().replace(/^\/dns[46]?\/[^/]+/, place)
      connection.remoteAddr = multiaddr(address)
    }
    return upgrader.upgradeOutbound(connection, options)
  }
  return Object.create(upgrader, { upgradeOutbound: { value: upgradeOutbound } })
}

/** `fe80::1%eth0`, as `net.connect` wants it. */
function zonedHost(address: Multiaddr): string | undefined {
  const [zone, ip] = address.getComponents()
  return zone?.name === 'ip6zone' && ip?.name === 'ip6' ? `${ip.value}%${zone.value}` : undefined
}

type Listen = Listener['listen']

/**
 * Listens on the port that was asked for, or on any. Looking first whether it is free would not do: of several nodes that
 * start at once, all would find it so. Listeners take turns, and the next one wants the port of the one before: a firewall
 * is opened for one.
 */
function freePorts(): (listener: Listener, listen: Listen, address: Multiaddr) => Promise<void> {
  let turn: Promise<unknown> = Promise.resolve()
  let port: string | undefined
  const onFree = async (listener: Listener, listen: Listen, address: Multiaddr): Promise<void> => {
    try {
      await listen(port === undefined ? address : withPort(address, port))
    } catch (err) {
      if ((err as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw err
      await listen(withPort(address, '0'))
    }
    port ??= listener
      .getAddrs()[0]
      ?.getComponents()
      .find(({ name }) => name === 'tcp')?.value
  }
  return (listener, listen, address) => {
    const mine = turn.then(() => onFree(listener, listen, address))
    turn = mine.catch(() => undefined)
    return mine
  }
}

function preferring(earlier: readonly string[], listen: Listen): Listen {
  return async address => {
    const [, host] = /^(.*\/tcp\/)0$/.exec(address.toString()) ?? []
    // A wildcard stands for any address of its family.
    const prefix = host?.replace(/(?<=^\/ip[46]\/)(0\.0\.0\.0|::)\/.*/, '')
    const same =
      prefix === undefined
        ? undefined
        : earlier.find(each => each.startsWith(prefix) && !each.includes('/ws'))
    const [, port] = /\/tcp\/(\d+)/.exec(same ?? '') ?? []
    if (port === undefined) return await listen(address)
    try {
      await listen(withPort(address, port))
    } catch (err) {
      if ((err as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw err
      await listen(address)
    }
  }
}

function withPort(address: Multiaddr, port: string): Multiaddr {
  return multiaddr(address.toString().replace(/(?<=\/tcp\/)\d+/, port))
}

/** Takes calls from link-local addresses, and names our own: those of IPv6 with their zone, which is for us only. */
function openToLinkLocal(listener: Listener, server: Server): void {
  // Node tells the zone with the address of who calls, and the library then takes it for none.
  server.prependListener('connection', (socket: Socket) => {
    const [ip, zone] = socket.remoteAddress?.split('%') ?? []
    // Who comes through a tunnel stays out: without the zone it would look like somebody on our LAN.
    if (zone !== undefined && interfaces().some(own => zoneOf(own) === zone && isLan(own)))
      Object.defineProperty(socket, 'remoteAddress', { value: ip })
  })
  const getAddrs = listener.getAddrs.bind(listener)
  // The library asks the system for its interfaces at every call, and libp2p makes several calls for each peer.
  let last: { interfaces: Interface[]; port: number; addresses: Multiaddr[] } | undefined
  listener.getAddrs = () => {
    const address = server.address()
    if (address === null || typeof address === 'string') return getAddrs()
    const { address: host, port } = address
    if (last?.interfaces === interfaces() && last.port === port) return [...last.addresses]
    const family = host === '0.0.0.0' ? 'IPv4' : host === '::' ? 'IPv6' : undefined
    const linkLocal = interfaces()
      .filter(own => own.family === family && isLinkLocal(own.address) && isLan(own))
      .map(
        own =>
          (family === 'IPv4' ? '' : `/ip6zone/${zoneOf(own)}`) +
          `/${family === 'IPv4' ? 'ip4' : 'ip6'}/${own.address}/tcp/${port}`
      )
    last = {
      interfaces: interfaces(),
      port,
      addresses: [...getAddrs(), ...linkLocal.map(text => multiaddr(text))]
    }
    return [...last.addresses]
  }
}
