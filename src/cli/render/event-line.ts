/**
 * Formats each node event as one line of terminal-safe text.
 */

import type { NodeEvent } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import { networkName } from './network-name.ts'
import { hashProgressText, pipedStateText, progressText } from './progress.ts'
import { escapeForTerminal } from './safe-text.ts'
import { formatCount } from './units.ts'

/** @param nicknames - for the events that name a peer only by its PeerId */
export function eventLine(event: NodeEvent, nicknames?: ReadonlyMap<string, string | null>): string {
  const nickname = 'peerId' in event ? nicknames?.get(event.peerId) : undefined
  return escapeForTerminal(text(nickname ? Object.assign({ nickname }, event) : event))
}

function text(event: NodeEvent): string {
  switch (event.type) {
    case 'peer:connected':
      return `connected ${peerName(event)} at ${event.address}`
    case 'peer:disconnected':
      return `disconnected ${peerName(event)}`
    case 'boundary:changed':
      return 'the strangers or the joined networks have changed; see: p2pnode peers'
    case 'neighbour:joined':
      return `new neighbour ${peerName(event)}${'via' in event ? ` (${event.via})` : ''}`
    case 'neighbour:left':
      return `lost neighbour ${peerName(event)}`
    case 'share:added':
      return `shared ${event.share.path}`
    case 'share:updated': {
      const { path, files, hashed, state, progress } = event.share
      const speed = progress === null ? '' : `, ${hashProgressText(progress)}`
      return `share ${path}: ${state}, ${hashed} of ${formatCount(files, 'file')} hashed${speed}`
    }
    case 'share:removed':
      return `no longer shared ${event.path}`
    case 'share:withheld':
      return `no longer shared, because it has changed since it was downloaded: ${event.path}`
    case 'catalogue:changed':
      return `${peerName({ peerId: event.provider })} offers ${formatCount(event.entries, 'file')}`
    case 'announcement:received':
      return `announcement from ${peerName(event)}: ${event.files === 0 ? 'shares nothing now' : formatCount(event.files, 'file')}`
    case 'query:received':
      return `query ${event.query} from ${peerName(event)} with TTL ${event.ttl}: ${queryOutcome(event)}`
    case 'search:started':
      return `search ${event.text}`
    case 'search:ended':
      return `search ${event.text}: ${formatCount(event.hits, 'hit')}`
    case 'download:updated':
      return `download ${event.download.name}: ${event.removed ? 'removed from the list' : progressText(event.download, pipedStateText(event.download))}`
    case 'upload:began':
      return `${peerName(event)} gets ${event.name}`
    case 'want:matched':
      return `found for ${event.text}: ${event.match.name}, from ${peerName(event.match)}`
    case 'replica:updated':
      return `the copies of ${event.cid} have changed`
    case 'follow:updated':
      return `follow ${event.follow.name}: ${event.removed ? 'ended' : event.follow.state}`
    case 'group:changed':
      return `network or members changed: ${networkName(event.group)}`
    case 'group-folders:changed':
      return 'group folders changed'
    case 'saved:changed':
      return `saved copy changed: ${event.path}`
    case 'arrivals:changed':
      return 'recent arrivals changed'
    case 'node:restarted':
      return 'restarted'
    case 'node:leaving':
      return 'leaving the network'
    default:
      // A newer node may emit event types that this release does not know.
      return (event as { type: string }).type
  }
}

function queryOutcome({
  ttl,
  forwarded,
  hits,
  dropped
}: Extract<NodeEvent, { type: 'query:received' }>): string {
  if (dropped !== undefined) return `dropped (${dropped})`

  const found = hits === undefined ? 'not searched' : formatCount(hits, 'hit')
  if (ttl === 1) return `${found}; TTL used up`
  return `${found}; ${forwarded === 0 ? 'no further hop' : `forwarded to ${formatCount(forwarded, 'neighbour')}`}`
}
