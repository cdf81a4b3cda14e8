/**
 * Asks the holders of the copies among search results whose versions they are.
 */
import { abortable } from '../../../base/abort.ts'
import type { Clock } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { ForwardedVersions } from '../versions/forwarded-versions.ts'
import type { ForwardedVersion } from '../versions/version-rules.ts'
import { byPreference, type KnownFolder } from './folder-groups.ts'

/** How long a holder's list or claim is cached. Its catalog does not report that an owner has withdrawn one. */
export const VERSION_REUSE_MS = 30_000
/** How long a result page waits for claims, in ms. A later claim is cached for the next search. */
const WAIT_MS = 1_000
/** The number of cids that one result page asks about, and of the holders that are asked about each. */
const MAX_CIDS = 24
const HOLDERS_PER_CID = 3
const MAX_CACHED_CLAIMS = 1_000

export interface FolderClaimsPorts {
  forwarded: Pick<ForwardedVersions, 'claims'>
  mayShow(version: ForwardedVersion): boolean
  clock: Clock
  stopped: AbortSignal
  onError(error: unknown): void
}

type ListedCopy = KnownFolder & { cid: string }

export class FolderClaims {
  readonly #ports: FolderClaimsPorts
  /** By peer and cid. The expiry time is on the `steadyNow` clock. */
  readonly #claims = new Map<string, { claim: Promise<ForwardedVersion | undefined>; expiresAt: number }>()

  constructor(ports: FolderClaimsPorts) {
    this.#ports = ports
  }

  /** Returns the folders, with the versions that their holders present for public copies. */
  async addTo<Folder extends KnownFolder & { restricted?: true | undefined }>(
    folders: readonly Folder[],
    signal: AbortSignal
  ): Promise<Folder[]> {
    const { clock, mayShow, onError } = this.#ports
    const copies = folders.filter((each): each is Folder & ListedCopy =>
      Boolean(each.isCopy && each.cid && !each.restricted)
    )
    // Only a downloaded folder has a version, and most deeper folders are merely inside one.
    const depthOf = ({ path }: ListedCopy): number => path.split('/').length
    const byCid = Map.groupBy(
      copies.sort((a, b) => depthOf(a) - depthOf(b)),
      ({ cid }) => cid
    )
    const asked = [...byCid.values()]
      .slice(0, MAX_CIDS)
      .flatMap(same => same.sort(byPreference).slice(0, HOLDERS_PER_CID))

    const signed = new Map<Folder, Folder>()
    const answers = asked.map(async copy => {
      const version = await this.#claimOf(copy)
      if (version !== undefined && mayShow(version)) signed.set(copy, { ...copy, version })
    })
    using limit = timeLimit(clock, WAIT_MS, signal)
    await abortable(Promise.all(answers), limit.signal).catch(onError)

    signal.throwIfAborted()
    return folders.map(folder => signed.get(folder) ?? folder)
  }

  /** Like `addTo`, for one public copy. */
  async versionOf(
    copy: Pick<ListedCopy, 'peerId' | 'cid'>,
    signal: AbortSignal
  ): Promise<ForwardedVersion | undefined> {
    const { clock, mayShow, onError } = this.#ports
    using limit = timeLimit(clock, WAIT_MS, signal)
    const version = await abortable(this.#claimOf({ ...copy, isOwn: false }), limit.signal).catch(onError)

    return version && mayShow(version) ? version : undefined
  }

  #claimOf({
    peerId,
    cid,
    isOwn
  }: Pick<ListedCopy, 'peerId' | 'cid' | 'isOwn'>): Promise<ForwardedVersion | undefined> {
    const { forwarded, clock, stopped, onError } = this.#ports
    const key = `${peerId} ${cid}`
    const cached = this.#claims.get(key)
    if (cached !== undefined && cached.expiresAt > clock.steadyNow() && !isOwn) return cached.claim

    const claim = forwarded.claims({ cid, name: cid }, [peerId], stopped).then(
      ([first, another]) => (another === undefined ? first : undefined),
      error => void onError(error)
    )
    setMostRecent(
      this.#claims,
      key,
      { claim, expiresAt: clock.steadyNow() + VERSION_REUSE_MS },
      MAX_CACHED_CLAIMS
    )
    return claim
  }
}
