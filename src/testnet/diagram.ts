/**
 * Draws traced messages as a Mermaid sequence diagram.
 */
import { MDNS_PROTOCOL } from './links/lans.ts'
import type { TracedMessage } from './links/trace.ts'

/** As in the log. */
const QUERY_ID_DIGITS = 4

/**
 * @param types - by default, mDNS packets and all decoded messages except the periodic `ping` and `pong`
 * @param protocols - the ids of protocols whose messages are shown in addition
 */
export function sequenceDiagram(
  trace: readonly TracedMessage[],
  types: readonly string[] | undefined,
  protocols: readonly string[]
): string {
  const shown = trace.filter(
    each => protocols.includes(each.protocol) || (types?.includes(each.type) ?? isShownByDefault(each))
  )
  const nodes = [...new Set(shown.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)

  return [
    'sequenceDiagram',
    ...nodes.map(index => `  participant node${index}`),
    ...shown.map(each => `  node${each.from}->>node${each.to}: ${labelOf(each)}`)
  ].join('\n')
}

function isShownByDefault({ protocol, type, message }: TracedMessage): boolean {
  return protocol === MDNS_PROTOCOL || (message !== undefined && type !== 'ping' && type !== 'pong')
}

function labelOf({ protocol, type, message }: TracedMessage): string {
  if (type === 'message') return protocol.replace(/[^\w/.-]/g, '_')

  switch (message?.type) {
    case 'query':
      return `query ${message.id.slice(0, QUERY_ID_DIGITS)}, ttl ${message.ttl}`
    case 'hits':
      return `hits ${message.id.slice(0, QUERY_ID_DIGITS)} (${message.hits.length})`
    case 'report':
      return `report ${message.id.slice(0, QUERY_ID_DIGITS)}`
    case 'block':
      return `block ${message.block}`
    default:
      return type
  }
}
