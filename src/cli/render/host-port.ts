/**
 * Shortens multiaddrs to the form that people type.
 */

/** A direct TCP or WebSocket address with an optional PeerId, and the relay part that may follow it. */
const TCP_ADDRESS =
  /\/(?:ip[46]|dns[46]?)\/([^/\s]+)\/tcp\/(\d+)(\/tls)?(\/wss?)?(?:\/p2p\/\w+)?(\/p2p-circuit(?:\/p2p\/\w+)?)?(?![\w/])/g

/** Replaces each TCP address in `text` with `host:port`, which `--bootstrap` and `connect` accept too. */
export function withHostPorts(text: string): string {
  return text.replace(
    TCP_ADDRESS,
    (_, host: string, port: string, tls?: string, ws?: string, relayed?: string) => {
      const scheme = ws === undefined ? '' : tls || ws === '/wss' ? 'wss://' : 'ws://'
      const address = `${scheme}${host.includes(':') ? `[${host}]` : host}:${port}`
      return relayed === undefined ? address : `${address} (relay)`
    }
  )
}
