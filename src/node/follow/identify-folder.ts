/**
 * Queries an author for the share id and path of a folder that the user specified without them.
 */
import type { PeerKey } from '../../base/ports.ts'
import { decodeVersion, type FolderByName, type FolderId } from '../../wire/follow-message.ts'
import { MAX_UNREADABLE_PATHS } from '../../wire/limits.ts'
import { badInputError } from '../api/errors.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { WatchPorts } from './version-watch.ts'

/** The request timeout. Without a response, the follow starts anyway and repeats the request. */
const REQUEST_TIMEOUT_MS = 3_000

type Ports = Pick<WatchPorts, 'links' | 'seal' | 'clock' | 'onError'>

/**
 * Returns the folder's id, or undefined if the peer cannot identify it now or is itself a follower.
 * @throws NodeError `bad-input` when several folders match
 */
export async function identifyFolder(
  author: PeerKey,
  folder: FolderByName,
  ports: Ports,
  signal: AbortSignal = new AbortController().signal
): Promise<FolderId | undefined> {
  const found = await requestFolderId(author, folder, ports, signal).catch(error => void ports.onError(error))
  signal.throwIfAborted()
  if (found === undefined) return undefined
  // p2pnode 0.2.0 responds with any share of the same name.
  const path = folder.listed?.split('/').slice(1).join('/')
  if (found !== 'ambiguous' && (path === undefined || found.path === path)) return found
  const advice = folder.listed === undefined ? ', or use PEER/PATH from: p2pnode browse PEER' : ''
  throw badInputError(
    'target',
    `${folder.name} matches several of its author's folders; ask for a new link${advice}`,
    'ambiguous-name'
  )
}

async function requestFolderId(
  author: PeerKey,
  folder: FolderByName,
  { links, seal, clock }: Ports,
  signal: AbortSignal
): Promise<FolderId | 'ambiguous' | undefined> {
  using limit = timeLimit(clock, REQUEST_TIMEOUT_MS, signal)
  const request = { author, folder, after: 0, wait: false, maxUnreadable: MAX_UNREADABLE_PATHS }
  const response = await links.request(author, request, limit.signal)
  if (response.type === 'no-newer' && response.reason === 'ambiguous') return 'ambiguous'
  const opened = response.type === 'newer' ? await seal.open(response.envelope) : undefined
  if (opened?.signer !== author) return undefined
  const { share, path } = decodeVersion(opened.payload)
  return { share, path }
}
