/**
 * Single requests for the signed version of a folder that is not followed yet: for its id, or for an update.
 */
import type { PeerKey } from '../../../base/ports.ts'
import {
  decodeVersion,
  type FolderByName,
  type FolderId,
  type FolderVersion,
  type VersionRequest
} from '../../../wire/follow-message.ts'
import { MAX_UNREADABLE_PATHS } from '../../../wire/limits.ts'
import { badInputError } from '../../api/errors.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { WatchPorts } from './version-watch.ts'

/** The request timeout. Without a response, the follow starts anyway and repeats the request. */
const REQUEST_TIMEOUT_MS = 3_000
/** The timeout before an update, which removes nothing without a response. */
const UPDATE_TIMEOUT_MS = 10_000

type Ports = Pick<WatchPorts, 'links' | 'signer' | 'clock' | 'onError'>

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
  const found = await requestVersion({ author, folder, wait: false }, ports, signal)
  if (found === 'unknown' || found === 'unavailable' || found === 'silent') return undefined
  // p2pnode 0.2.0 responds with any share of the same name.
  const path = folder.listed?.split('/').slice(1).join('/')
  if (found !== 'ambiguous' && (path === undefined || found.path === path))
    return { share: found.share, path: found.path }
  const advice = folder.listed === undefined ? ', or use PEER/PATH from: p2pnode browse PEER' : ''
  throw badInputError(
    'target',
    `${folder.name} matches several of its author's folders; ask for a new link${advice}`,
    'ambiguous-name'
  )
}

/** Returns the version that an owner signs for a folder now. Undefined if it signs no such folder. */
export async function currentVersionOf(
  author: PeerKey,
  folder: FolderId,
  ports: Ports,
  signal: AbortSignal
): Promise<FolderVersion | 'unavailable' | undefined> {
  let version = await requestVersion({ author, folder, wait: false }, ports, signal, UPDATE_TIMEOUT_MS)
  // A folder is briefly unavailable during every change.
  if (version === 'unavailable') version = await requestVersion({ author, folder, wait: true }, ports, signal)

  if (version === 'unavailable' || version === 'silent') return 'unavailable'
  return typeof version === 'object' ? version : undefined
}

/**
 * Returns `silent` if the author does not respond in time, and `unknown` if it signs no such folder.
 * @throws the reason of `signal`
 */
async function requestVersion(
  request: Pick<VersionRequest, 'author' | 'folder' | 'wait'>,
  { links, signer, clock, onError }: Ports,
  signal: AbortSignal,
  timeoutMs: number = REQUEST_TIMEOUT_MS
): Promise<FolderVersion | 'ambiguous' | 'unavailable' | 'unknown' | 'silent'> {
  using limit = timeLimit(clock, timeoutMs, signal)
  try {
    const { author } = request
    const response = await links.request(
      author,
      { ...request, after: 0, maxUnreadable: MAX_UNREADABLE_PATHS },
      limit.signal
    )
    if (
      response.type === 'no-newer' &&
      (response.reason === 'ambiguous' || response.reason === 'unavailable')
    )
      return response.reason

    const opened = response.type === 'newer' ? await signer.open(response.envelope) : undefined
    return opened?.signer === author ? decodeVersion(opened.payload) : 'unknown'
  } catch (error) {
    signal.throwIfAborted()
    onError(error)
    return 'silent'
  }
}
