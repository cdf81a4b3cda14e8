/**
 * The identify protocol sends all of this node's addresses to every peer. WebSocket peers are therefore
 * served by a second pair of identify services, which see only the public addresses.
 */
import {
  type IdentifyPushComponents as Components,
  type IdentifyPush,
  identify,
  identifyPush
} from '@libp2p/identify'
import type { Connection, IdentifyResult, StreamHandler } from '@libp2p/interface'
import { withOverrides } from '../../../base/with-overrides.ts'
import { isWebSocket, scopeOf } from './addresses.ts'

export const IDENTIFY_PROTOCOL = '/ipfs/id/1.0.0'
/** These protocols run before a verdict on a peer, which needs the result of identify. */
export const BEFORE_VERDICT = new Set([IDENTIFY_PROTOCOL, '/ipfs/id/push/1.0.0', '/ipfs/ping/1.0.0'])

/** @param onIdentifying - called for each new connection, because libp2p would not report a failure */
export function identifyServices(
  onIdentifying?: (connection: Connection, result: Promise<IdentifyResult>) => void
): Record<string, (components: Components) => unknown> {
  /**
   * The handlers of the identify services that disclose only public addresses, by protocol. They are
   * dispatched here because libp2p allows one handler per protocol.
   */
  const publicHandlers = new Map<string, StreamHandler>()
  const full = (components: Components): Components =>
    viewOf(components, false, {
      registrar: withOverrides(components.registrar, {
        handle: (protocol, handler, options) =>
          components.registrar.handle(
            protocol,
            (stream, connection) =>
              (isWebSocket(connection.remoteAddr) ? publicHandlers.get(protocol) : handler)?.(
                stream,
                connection
              ),
            options
          )
      })
    })
  const publicOnly = (components: Components): Components =>
    viewOf(components, true, {
      registrar: withOverrides(components.registrar, {
        handle: async (protocol, handler) => void publicHandlers.set(protocol, handler),
        unhandle: async protocol => void publicHandlers.delete(protocol)
      }),
      addressManager: withOverrides(components.addressManager, {
        getAddresses: () =>
          components.addressManager.getAddresses().filter(each => scopeOf(each) === 'public')
      })
    })
  return {
    identify: components => {
      const service = identify({ runOnConnectionOpen: false })(full(components))
      components.events.addEventListener('connection:open', ({ detail: connection }) => {
        const result = service.identify(connection)
        result.catch(() => undefined)
        onIdentifying?.(connection, result)
      })
      return service
    },
    identifyPush: components => pushToEveryPeer(full(components)),
    publicIdentify: components => identify({ runOnConnectionOpen: false })(publicOnly(components)),
    publicIdentifyPush: components => pushToEveryPeer(publicOnly(components))
  }
}

/**
 * Creates a push service that sends each change to every identified peer. libp2p's own skips a peer that it is
 * still identifying, and stops at the first connection whose peer it has not stored.
 */
function pushToEveryPeer(components: Components): IdentifyPush {
  const { events, connectionManager } = components
  const identified = new WeakSet<Connection>()
  /** The connections that were not yet identified at a change. */
  const behind = new WeakSet<Connection>()

  const service = identifyPush()(
    withComponents(components, {
      connectionManager: withOverrides(connectionManager, {
        getConnections: peer => connectionManager.getConnections(peer).filter(each => identified.has(each))
      })
    })
  )

  events.addEventListener('self:peer:update', () => {
    for (const each of connectionManager.getConnections()) if (!identified.has(each)) behind.add(each)
  })
  events.addEventListener('peer:identify', ({ detail: { connection } }) => {
    identified.add(connection)
    if (behind.delete(connection)) void service.push()
  })
  return service
}

function viewOf(components: Components, forWebSockets: boolean, replaced: Partial<Components>): Components {
  const connectionManager = withOverrides(components.connectionManager, {
    getConnections: peer =>
      components.connectionManager
        .getConnections(peer)
        .filter(({ remoteAddr }) => isWebSocket(remoteAddr) === forWebSockets)
  })
  return withComponents(components, { connectionManager, ...replaced })
}

function withComponents(components: Components, replaced: Partial<Components>): Components {
  return Object.create(components, Object.getOwnPropertyDescriptors(replaced))
}
