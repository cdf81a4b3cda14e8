/**
 * Decides which local content a download may reuse. A manifest can list the hash of any block, so reuse
 * reveals to the download's sources what this node has. Pure.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { FileAudience } from '../downloaded-files/downloaded-file-index.ts'
import { hasEnded, stateOf } from '../source-state.ts'
import type { DownloadToSave } from './ports.ts'

type Download = Pick<DownloadToSave, 'finish' | 'sourcePolicy' | 'peers' | 'sources'>

/** Returns the audience of the files that a download fetches. */
export function fileAudienceOf(download: Download): FileAudience {
  if (download.finish !== 'keep-private') return download.finish === 'hold' ? 'public' : 'local'
  const activePeers = download.sources.flatMap(source => (hasEnded(stateOf(source)) ? [] : source.peerId))
  const requestedPeers = peersOf(download)
  return `from ${(requestedPeers.length === 1 ? requestedPeers : activePeers).join(' ')}`
}

/** Private content is reused only by a private download from the same peers. */
export function mayReuseContent(audience: FileAudience | undefined, next: Download): boolean {
  if (audience === 'public') return true
  if (audience?.startsWith('from ') !== true || next.finish !== 'keep-private') return false
  const known = audience.split(' ').slice(1)
  return peersOf(next).length > 0 && peersOf(next).every(peer => known.includes(peer))
}

function peersOf({ sourcePolicy, peers = [] }: Download): PeerKey[] {
  return sourcePolicy !== undefined && 'only' in sourcePolicy ? [sourcePolicy.only] : peers
}
