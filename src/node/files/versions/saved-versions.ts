/**
 * The owners' signed versions of the folders that this node has saved, by a download or a follow, and what
 * the owners have said about them since. A local copy's version is the one with its cid. Without a record, a
 * copy merely waits for its owner.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { isPrivateCopy, type LocalCopy } from '../downloaded-files/downloaded-file-index.ts'
import {
  compareLocations,
  type Origin,
  originOf,
  originsAbove,
  ownedFolderAt,
  remotePathBetween
} from '../placement/origin.ts'
import { ownedFolderOf, type Placement } from '../placement/placements.ts'
import { findSavedParts, type SavedPartPorts } from '../saving/saved-parts.ts'
import type { FolderRecord, FolderRecordStore } from './ports.ts'
import {
  folderKeyOf,
  type HeldVersion,
  newestFirst,
  type OwnedFolder,
  type SignedVersion
} from './version-rules.ts'

/** The number of versions of a folder that are kept without a local copy, for downloads that are starting. */
const MAX_SPARE_VERSIONS = 3
const MAX_ROOTS = 256
const DAY_MS = 24 * 3_600_000

export interface SavedVersionsPorts extends SavedPartPorts {
  store: FolderRecordStore
  /** The id of this node's group. */
  network: string | undefined
  /** Whether a peer may sign versions: it is not blocked and, in a group, is a member. */
  isSigner(peer: PeerKey): boolean
  /** Whether the owner has left the folder out of a member catalog that is later than the version. */
  isDropped(version: SignedVersion): boolean
  clock: Clock
}

export interface SavedFolder {
  folder: OwnedFolder
  copy: LocalCopy
  version: SignedVersion | undefined
}

export interface HeldCopy extends HeldVersion {
  copy: LocalCopy
}

/** Where a version would be saved. */
export interface VersionDestination {
  /** Undefined until it is chosen, in which case every saved copy of the folder counts. */
  path?: string | undefined
  /** Only an update or a follow replaces the files that were saved separately inside the folder. */
  isUpdate?: boolean | undefined
}

export class SavedVersions {
  /** The nicknames that the owners of this network's saved folders have signed. */
  readonly nicknames = new Map<PeerKey, string>()
  readonly #ports: SavedVersionsPorts
  readonly #records = new Map<string, FolderRecord>()
  readonly #listeners: Array<(folders: readonly OwnedFolder[]) => void> = []

  constructor(ports: SavedVersionsPorts) {
    this.#ports = ports
  }

  load(): void {
    this.#withStore(store => {
      for (const record of store.load()) this.#put(record)
    })
  }

  /** Deletes the records of the folders that are no longer saved. The placements must be loaded. */
  deleteUnused(): void {
    if (this.#records.size === 0) return

    this.#withStore(store => {
      const origins = this.#ports.placements.all().map(({ origin }) => origin)
      const used = new Set(
        origins.flatMap(({ peer: signer = '', shareId: share = '', path = '' }) =>
          [path, ''].map(each => folderKeyOf({ signer, share, path: each }))
        )
      )

      const unused = [...this.#records].filter(([key, { isWithdrawn }]) => !isWithdrawn && !used.has(key))
      for (const [key] of unused) this.#records.delete(key)
      if (unused.length > 0) store.delete(unused.map(([, record]) => record))
    })
  }

  onChange(listener: (folders: readonly OwnedFolder[]) => void): void {
    this.#listeners.push(listener)
  }

  /** Returns the local copies of this network's folders that have an owner, with or without a version. */
  folders(owner?: PeerKey, isWanted?: (folder: OwnedFolder, copy: LocalCopy) => boolean): SavedFolder[] {
    const { placements } = this.#ports
    return this.#foldersAmong(owner === undefined ? placements.all() : placements.from(owner), isWanted)
  }

  hasOwner(peer: PeerKey): boolean {
    return this.#ports.placements.from(peer).some(each => ownedFolderOf(each) !== undefined)
  }

  /** Like `folders`, for one folder. */
  copiesOf(folder: OwnedFolder): SavedFolder[] {
    return this.#foldersAmong(this.#ports.placements.of(originOf(folder)))
  }

  /** Returns the saved files that a version of a folder would replace, or be mixed with. */
  async heldAt(folder: OwnedFolder, destination: VersionDestination): Promise<HeldCopy[]> {
    const { downloadedFiles } = this.#ports
    const wanted = originOf(folder)

    return (await this.#partsAt(folder, destination)).flatMap(({ copy, origin }) => {
      if (copy?.cid === undefined || isSuperseded(copy)) return []

      const saved = copy.isFolder ? ownedFolderAt(origin) : undefined
      if (saved?.share !== folder.share) return { copy, root: undefined, version: undefined }

      const relation = compareLocations(origin, wanted)
      const inner = relation === 'contains' ? `${remotePathBetween(origin, wanted)}/` : undefined
      const root = relation === 'same' ? copy.cid : inner && downloadedFiles.row(copy.id, inner)?.wanted?.cid
      return { copy, root, version: this.withRoot(saved, copy.cid) }
    })
  }

  withRoot(folder: OwnedFolder, root: string): SignedVersion | undefined {
    return this.#record(folder)?.versions.find(each => each.root === root)
  }

  newestOf(folder: OwnedFolder): SignedVersion | undefined {
    return this.#record(folder)?.versions.toSorted(newestFirst)[0]
  }

  /** Whether a local copy of a folder is known to have had a root. */
  hasHad(folder: OwnedFolder, root: string): boolean {
    return this.#record(folder)?.roots.includes(root) === true
  }

  /**
   * Whether other peers than the owner may hear of a folder, and supply its versions.
   * @param held - the folder's saved files, which may predate its record
   */
  isOpen(folder: OwnedFolder, held: readonly HeldCopy[] = []): boolean {
    const isClosed = (each: OwnedFolder): boolean => this.#record(each)?.isWithdrawn || this.#isForeign(each)
    if (isClosed(folder) || isClosed(shareOf(folder))) return false

    return this.#ports.isSigner(folder.signer) && !held.some(({ copy }) => isPrivateCopy(copy))
  }

  /** Whether a version may pass between other peers than its owner. */
  mayCirculate(version: SignedVersion): boolean {
    return !version.restricted && this.isOpen(version) && !this.#ports.isDropped(version)
  }

  /** Returns what the newest known version says about a folder's share, and when its owner was last seen. */
  shareFacts(folder: OwnedFolder): Pick<FolderRecord, 'latest' | 'seenAt'> {
    return this.#record(shareOf(folder)) ?? {}
  }

  /** Stores a version that comes from its owner, or that has passed `isAcceptable`. */
  remember({ holder: _, ...version }: SignedVersion & { holder?: PeerKey }): void {
    const { seq, name, nickname, text, root } = version
    const { versions = [], roots = [] } = this.#record(version) ?? {}
    const known = this.withRoot(version, root)
    const current = this.copiesOf(version).flatMap(({ copy }) => copy.cid ?? [])

    // An equal root never lowers a number. A folder's own envelope stays, because only it can be forwarded.
    const isKnown =
      known !== undefined && (known.seq >= seq || (version.signedPath !== undefined && !known.signedPath))
    const all = isKnown ? versions : [version, ...versions.filter(each => each !== known)]
    const had = [...new Set([...current, ...roots])].slice(0, MAX_ROOTS)
    if (!isKnown || had.length > roots.length || this.#isForeign(version))
      this.#update(version, { versions: this.#withoutUnused(all), roots: had })

    if (seq > (this.shareFacts(version).latest?.seq ?? 0) || this.#isForeign(shareOf(version)))
      this.#update(shareOf(version), { latest: { seq, name, nickname, text } })
  }

  /** Records that the owner has presented a version, or has confirmed it as current. */
  onPresented(version: SignedVersion): void {
    const { name, nickname, text, restricted } = version
    this.remember(version)

    const seq = Math.max(version.seq, this.shareFacts(version).latest?.seq ?? 0)
    const share = { isWithdrawn: restricted || undefined, latest: { seq, name, nickname, text } }
    this.#updateIfChanged(shareOf(version), { ...share, seenAt: this.#today() })
    if (version.path !== '') this.#updateIfChanged(version, { isWithdrawn: undefined })
  }

  /** Records that the owner no longer offers a folder to this node. A top folder stands for its share. */
  onWithdrawn(folder: OwnedFolder): void {
    const { latest } = this.#record(folder) ?? {}
    this.#updateIfChanged(folder, { isWithdrawn: true, latest: latest && { ...latest, text: undefined } })
  }

  /** Withdraws the folders that an owner has dropped from its member catalog. */
  onMemberCatalogChanged(owner: PeerKey): void {
    for (const { signer, versions, network } of [...this.#records.values()]) {
      const [newest] =
        signer === owner && network === this.#ports.network ? versions.toSorted(newestFirst) : []
      if (newest && !newest.restricted && this.#ports.isDropped(newest)) this.onWithdrawn(newest)
    }
  }

  onOwnerSeen(owner: PeerKey): void {
    if (!this.hasOwner(owner)) return

    const seenAt = this.#today()
    const shares = this.#records.values().filter(({ signer, path }) => signer === owner && path === '')
    const outdated = [...shares.filter(each => each.seenAt !== seenAt && !this.#isForeign(each))]
    if (outdated.length > 0) this.#store(outdated.map(each => ({ ...each, seenAt })))
  }

  #foldersAmong(
    placements: Iterable<Placement>,
    isWanted: (folder: OwnedFolder, copy: LocalCopy) => boolean = () => true
  ): SavedFolder[] {
    return [...placements].flatMap(placement => {
      const folder = placement.isGone ? undefined : ownedFolderOf(placement)
      const copy = folder && this.#ports.downloadedFiles.localCopy(placement.copy)
      if (!folder || !copy?.cid || !isWanted(folder, copy) || isSuperseded(copy)) return []

      // Leaving a group makes the origin of its copies `local`.
      const isForeign = copy.origin === 'local' || this.#isForeign(folder)
      return isForeign ? [] : { folder, copy, version: this.withRoot(folder, copy.cid) }
    })
  }

  async #partsAt(
    folder: OwnedFolder,
    { path, isUpdate }: VersionDestination
  ): Promise<Array<{ copy: LocalCopy | undefined; origin: Origin }>> {
    const { placements, downloadedFiles, files, onError } = this.#ports
    const origin = originOf(folder)
    const exists = async (at: string): Promise<boolean> =>
      (await files.lstat(at).catch(onError)) !== undefined
    const partOf = (each: Placement) => ({ copy: downloadedFiles.localCopy(each.copy), origin: each.origin })

    if (path === undefined) {
      const saved = [origin, ...originsAbove(origin)].flatMap(each => placements.of(each))
      const present = await Promise.all(saved.map(each => exists(each.path)))
      return saved.filter((_, i) => present[i]).map(partOf)
    }

    if (!(await exists(path))) return []
    const parts = await findSavedParts({ origin, path, isFolder: true }, this.#ports)
    if (!isUpdate) return parts.filter(({ relation }) => relation !== 'inside')

    // An update may also continue a follow, or a download whose origin proves nothing.
    const mayBeSame = (each: Placement): boolean => (ownedFolderOf(each) ?? folder).signer === folder.signer
    return [...parts, ...placements.at(path).filter(mayBeSame).map(partOf)]
  }

  #withoutUnused(versions: SignedVersion[]): SignedVersion[] {
    if (versions.length <= MAX_SPARE_VERSIONS) return versions

    const { downloadedFiles, placements } = this.#ports
    const requested = placements.of(originOf(versions[0] as SignedVersion)).map(({ origin }) => origin)
    const isUsed = ({ root }: SignedVersion): boolean =>
      [...downloadedFiles.copies(), ...requested].some(({ cid }) => cid === root)
    return versions.filter((each, i) => i < MAX_SPARE_VERSIONS || isUsed(each))
  }

  #record(folder: OwnedFolder): FolderRecord | undefined {
    return this.#records.get(folderKeyOf(folder))
  }

  #isForeign(folder: OwnedFolder): boolean {
    const record = this.#record(folder)
    return record !== undefined && record.network !== this.#ports.network
  }

  #today(): number {
    return Math.floor(this.#ports.clock.now() / DAY_MS) * DAY_MS
  }

  #updateIfChanged(folder: OwnedFolder, change: Partial<FolderRecord>): void {
    const record = this.#record(folder)
    const isChanged = Object.entries(change).some(
      ([key, value]) => JSON.stringify(value) !== JSON.stringify(record?.[key as keyof FolderRecord])
    )
    if (isChanged) this.#update(folder, change)
  }

  #update({ signer, share, path }: OwnedFolder, change: Partial<FolderRecord>): void {
    const record = this.#record({ signer, share, path }) ?? { signer, share, path, versions: [], roots: [] }
    const isDurable = change.isWithdrawn === true && !record.isWithdrawn
    this.#store([{ ...record, ...change, network: this.#ports.network }], isDurable)
  }

  /** If the store fails, the records last until the node stops. */
  #store(records: readonly FolderRecord[], isDurable = false): void {
    for (const record of records) this.#put(record)
    this.#withStore(store => store.save(records, isDurable))

    for (const listener of this.#listeners) listener(records)
  }

  #put(record: FolderRecord): void {
    const { signer, network, latest } = record
    this.#records.set(folderKeyOf(record), record)
    if (latest?.nickname && network === this.#ports.network) this.nicknames.set(signer, latest.nickname)
  }

  #withStore(work: (store: FolderRecordStore) => void): void {
    try {
      work(this.#ports.store)
    } catch (error) {
      this.#ports.onError(error)
    }
  }
}

export function shareOf({ signer, share }: OwnedFolder): OwnedFolder {
  return { signer, share, path: '' }
}

function isSuperseded({ cid, supersededCid }: LocalCopy): boolean {
  return cid === supersededCid
}
