/**
 * Finds what has changed in the saved and followed folders on Home: what an available update would bring, or
 * else what the last one has brought.
 */
import { abortable } from '../../../base/abort.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { FolderFile } from '../../../content/index.ts'
import type { FolderChanges, News } from '../../api/listing-shapes.ts'
import type { ReceivedChanges } from '../downloaded-files/downloaded-file-index.ts'
import { changesBetween, changesInside } from '../saving/changed-files.ts'
import type { FolderContents } from './folder-contents.ts'
import { isWithin, type Part } from './saved-files.ts'
import type { PeerFolder, SavedFolders, SavedVersion } from './saved-folders.ts'

/** A larger folder is not listed only to name its changes. */
const MAX_LISTED_FILES = 5_000
const MAX_COMPARISONS = 500
/** The time after which a folder that could not be listed is requested again, in ms. */
const RETRY_MS = 30_000
/** How long a received change is news, in ms. */
const RECENT_MS = 7 * 24 * 60 * 60_000
const NAMED_PER_ROW = 10

interface Ports {
  self: PeerKey
  savedFolders: Pick<SavedFolders, 'savedVersionsOf' | 'filesOf'>
  contents: Pick<FolderContents, 'list' | 'known'>
  clock: Clock
  stopped: AbortSignal
  onError(error: unknown): void
}

type Folder = PeerFolder & Pick<News['folders'][number], 'files' | 'size' | 'holder'>

interface Comparison {
  changes?: FolderChanges | undefined
  loading?: Promise<void> | undefined
  /** On the `steadyNow` clock. */
  retryAt: number
}

export class NewsChanges {
  readonly #ports: Ports
  /** By saved and current version, so that a poll repeats neither the listing nor the comparison. */
  readonly #comparisons = new Map<string, Comparison>()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /**
   * Returns the changes of a row, if they are known. Only for administrators.
   *
   * @param folders - the equal folders that the row stands for
   * @param signal - ends the wait for a listing, which continues for a later call
   */
  async of(
    folders: readonly Folder[],
    { update, followed, have }: Pick<News['rows'][number], 'update' | 'followed' | 'have'>,
    signal: AbortSignal
  ): Promise<FolderChanges | undefined> {
    if (!update && !followed && have !== 'all') return undefined

    const { savedFolders } = this.#ports
    const versions = folders.flatMap(folder =>
      Array.from(savedFolders.savedVersionsOf(folder), saved => ({ folder, saved }))
    )
    const outdated = versions.findLast(({ saved }) => saved.path === update?.path)
    const changes = update
      ? outdated && (await this.#available(outdated.folder, outdated.saved, signal))
      : this.#received(versions.map(({ saved }) => saved))

    return changes && { ...changes, named: changes.named.slice(0, NAMED_PER_ROW) }
  }

  #received(versions: readonly SavedVersion[]): FolderChanges | undefined {
    const [latest] = versions
      .flatMap(({ parts, source }) => parts.flatMap(part => receivedIn(part, source) ?? []))
      .sort((a, b) => b.at - a.at)

    return latest && this.#ports.clock.now() - latest.at < RECENT_MS ? latest : undefined
  }

  async #available(
    folder: Folder,
    saved: SavedVersion,
    signal: AbortSignal
  ): Promise<FolderChanges | undefined> {
    const { clock, onError } = this.#ports
    const versions = saved.parts.map(({ copy }) => [copy.id, copy.cid, copy.hasFinished, copy.changes?.at])
    const key = [versions, saved.source, folder.cid].join(' ')
    const comparison = this.#comparisons.get(key) ?? { retryAt: -Infinity }
    setMostRecent(this.#comparisons, key, comparison, MAX_COMPARISONS)

    if (comparison.retryAt <= clock.steadyNow()) comparison.loading ??= this.#load(comparison, folder, saved)
    if (comparison.loading) await abortable(comparison.loading, signal).catch(onError)

    return comparison.changes
  }

  async #load(comparison: Comparison, folder: Folder, saved: SavedVersion): Promise<void> {
    const { savedFolders, clock, onError } = this.#ports
    const changes = await this.#filesOf(folder)
      .then(async current => current && changesBetween(await savedFolders.filesOf(saved), current))
      .catch(error => void onError(error))

    if (changes?.at !== undefined) changes.at = Math.min(changes.at, clock.now())
    comparison.changes = changes
    comparison.retryAt = changes ? Infinity : clock.steadyNow() + RETRY_MS
    comparison.loading = undefined
  }

  async #filesOf(folder: Folder): Promise<readonly FolderFile[] | undefined> {
    const { self, contents, stopped: signal } = this.#ports
    const { holder } = folder
    if (folder.files > MAX_LISTED_FILES || holder?.peerId === self) return undefined

    const listed = await contents.list({ ...folder, ...holder }, { signal })
    // A holder's list is known for the owner's folder only if it hashes to the cid that the owner has signed.
    const content = holder ? await contents.known(folder, () => []) : listed

    return content?.files
  }
}

/** Returns what the last update of a part has changed in the folder at a source path. */
function receivedIn({ copy: { changes }, prefix }: Part, source: string): ReceivedChanges | undefined {
  if (changes === undefined) return undefined
  if (isWithin(source, prefix)) return changesInside(changes, source.slice(prefix.length))

  const named = changes.named.map(file => ({ ...file, path: prefix.slice(source.length) + file.path }))
  return isWithin(prefix, source) ? { ...changes, named } : undefined
}
