/**
 * Rules for downloads by code. A send has no share or path, so its origin is its sender and its name.
 */
import { dirname, resolve } from 'node:path'
import type { PeerKey } from '../../../base/ports.ts'
import { parseCid } from '../../../content/index.ts'
import { isInternetCode } from '../../../typed/code-text.ts'
import { conflictError } from '../../api/errors.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { chooseDirectory, firstUsable } from '../placement/chooser.ts'
import type { DirectoryFacts } from '../placement/directory-facts.ts'
import type { Placement, Placements } from '../placement/placements.ts'
import type { DownloadsOptions } from './download-ports.ts'
import { type Destination, type DownloadRecord, type DownloadRequest, senderOf } from './download-record.ts'
import { parseRootNode } from './jobs/root-node-job.ts'

/** How long to wait for the root node from a connected sender, in ms. The value is a guess. */
const ROOT_TIMEOUT_MS = 5_000

/**
 * Asks a sender whether a cid is a folder or a large file, which its offer does not state. Never rejects.
 * @returns undefined if the sender does not respond with a valid root node
 */
export async function isFolderAt(
  sender: PeerKey,
  cid: string,
  { client, clock, onError }: Pick<DownloadsOptions, 'client' | 'clock' | 'onError'>,
  signal: AbortSignal
): Promise<boolean | undefined> {
  if (parseCid(cid).codec === 'raw') return false

  const found = new AbortController()
  using limit = timeLimit(clock, ROOT_TIMEOUT_MS, signal, found.signal)
  let isFolder: boolean | undefined
  const onNode = (node: Uint8Array): void => {
    isFolder ??= parseRootNode(cid, node).isFolder
    found.abort(new Error('the first node has arrived'))
  }

  try {
    const session = await client.open(sender, { signal: limit.signal })
    await session.manifest(cid, onNode, { signal: limit.signal }).finally(() => session.close())
  } catch (error) {
    if (!found.signal.aborted) onError(error)
  }
  return isFolder
}

/**
 * Returns the directory of the sender's earlier folder of this name, else that of an equal folder, else the
 * plain name or a labelled one. An update never gets a new label.
 *
 * @throws NodeError `conflict` if an update by Internet code could mean several folders
 */
export async function forSentFolder(
  { target: { cid }, sources, code = '', update, output }: DownloadRequest,
  named: Destination,
  facts: DirectoryFacts,
  placements: Placements
): Promise<Destination> {
  const sender = senderOf(sources)
  // A folder whose name is taken by a file is numbered when it is created.
  const plain = await firstUsable(resolve(named.target), async path => !(await facts.isFile(path)))
  const at = (path: string): Destination => (path === plain ? named : { ...named, target: path })

  const received: Placement[] = []
  for (const each of [...placements.at(plain), ...placements.inVariantsOf(plain)]) {
    const { path, kind, name, chosenBy } = each
    const isNamesake = kind !== 'file' && name === named.name && dirname(path) === dirname(plain)
    const isCandidate = path === plain || chosenBy === 'node' || output !== undefined
    if (each.sender === undefined || !isNamesake || !isCandidate) continue
    if (placements.isPending(each) || (await facts.exists(path))) received.push(each)
  }

  const own = received.find(each => each.sender === sender && placements.at(each.path)[0]?.sender === sender)
  if (own !== undefined) return at(own.path)

  if (!update) {
    const wanted = { origin: { peer: sender, cid }, isSent: true, files: async () => undefined }
    return at((await chooseDirectory({ wanted, plain, role: 'alone' }, facts)).path)
  }

  // The sender of an Internet code has a new PeerId each time.
  if (!isInternetCode(code) || received.every(({ path }) => path === plain)) return named
  const message = `cannot tell which folder to update with ${named.name}, because an Internet code does not identify its sender; name the folder with -o`
  throw conflictError(message, 'ambiguous-name')
}

/**
 * Returns the unfinished downloads whose send has ended, and which a later code from their sender replaces.
 * @param records - the downloads at one destination
 */
export function replacedAttempts(records: readonly DownloadRecord[]): DownloadRecord[] {
  const sent = records
    .filter(({ sourcePolicy, owned }) => senderOf(sourcePolicy) !== undefined && owned === undefined)
    .sort((a, b) => (a.codeAt ?? a.createdAt) - (b.codeAt ?? b.createdAt))

  return [...Map.groupBy(sent, ({ sourcePolicy, name }) => `${senderOf(sourcePolicy)} ${name}`).values()]
    .flatMap(attempts => attempts.slice(0, -1))
    .filter(({ state, code }) => state !== 'done' && code === undefined)
}
