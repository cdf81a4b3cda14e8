/**
 * Tracks private files on disks that renumber their inodes, such as exFAT. The privacy ledger's records
 * identify such a file by a permanent id, and its `FileLocation` maps the current inode number to that id.
 * Locations are refreshed from their paths.
 *
 * No operating system reports a remount reliably, and device numbers and mount ids are reused. A sample of
 * files on each disk is therefore checked regularly, and all files are checked if one has changed.
 */
import { randomUUID } from 'node:crypto'
import { basename } from 'node:path'
import type { Clock } from '../../../../base/ports.ts'
import { storedInode } from '../../../network/local-content/file-stamp.ts'
import type { FileMetadata } from '../../../network/local-content/ports.ts'
import { containsRealPath } from '../../../paths.ts'
import { forEachLimit } from '../../../timing/for-each-limit.ts'
import { inBatches } from '../../../timing/run-in-slices.ts'
import type { ShareScanner } from '../share-ports.ts'
import type { FileLocation, PrivacyLedgerStore } from './ports.ts'
import type { PrivatePaths } from './private-paths.ts'

const CHECK_MS = 5_000
/**
 * The sample size per disk. The files with the highest inode numbers are sampled, because a remount is most
 * likely to change those numbers.
 */
const SAMPLED_FILES = 16
const CONCURRENT_STATS = 16
/** The tolerance for file times. FAT stores local time, and a network disk has its own clock. */
const CLOCK_TOLERANCE_MS = 24 * 60 * 60 * 1_000

export interface FileLocationsPorts {
  store: PrivacyLedgerStore
  scanner: Pick<ShareScanner, 'inspect' | 'metadata'>
  clock: Clock
  onError(error: unknown): void
}

interface Observation {
  location: FileLocation
  file: FileMetadata | undefined
}

/**
 * Whether a file's modification time fits a recorded private download, either unchanged or edited since it
 * was received.
 */
export function mayBeRecordedFile(
  { mtimeNs }: FileMetadata,
  { modified, at }: Pick<FileLocation, 'modified' | 'at'>
): boolean {
  return String(mtimeNs) === modified || Number(mtimeNs / 1_000_000n) >= at - CLOCK_TOLERANCE_MS
}

export class FileLocations {
  readonly #ports: FileLocationsPorts
  readonly #paths: PrivatePaths
  readonly #signal: AbortSignal
  /** For each disk, the identity of its top folder at the last complete check since the node started. */
  readonly #roots = new Map<string, string>()
  /** For each disk, the latest check, and the queued check that has not started yet. */
  readonly #latest = new Map<string, Promise<void>>()
  readonly #waiting = new Map<string, Promise<void>>()

  constructor(ports: FileLocationsPorts, paths: PrivatePaths, signal: AbortSignal) {
    this.#ports = ports
    this.#paths = paths
    this.#signal = signal
  }

  start(): void {
    const { store, clock } = this.#ports
    const checkAll = (): void => {
      for (const disk of store.disks()) void this.#queueCheck(disk)
    }
    this.#signal.addEventListener('abort', clock.timers.every(CHECK_MS, checkAll))
    checkAll()
  }

  /** Checks the disk of a real path, and the disks below it. */
  async refresh(root: string): Promise<void> {
    const { store } = this.#ports
    const disks = store.disks().filter(disk => containsRealPath(root, disk) || disk === store.diskOf(root))
    await Promise.all(disks.map(disk => this.#queueCheck(disk)))
  }

  /**
   * Returns the recorded location of a file. A file that was moved before its new inode number was known is
   * recognised by its name.
   */
  find(file: FileMetadata): FileLocation | undefined {
    if (!file.isRenumbered) return undefined
    const { store } = this.#ports
    const { absolute } = file
    const [number, name] = [numberOf(file), basename(absolute).normalize()]
    const locations = store.findLocations(absolute, number, name).filter(({ id }) => id !== '')
    const isOnDisk = ({ path }: FileLocation): boolean => store.diskOf(path) === store.diskOf(absolute)
    return (
      locations.find(
        location => location.path === absolute && (!location.isLost || this.#isProtected(absolute))
      ) ??
      locations.find(
        location => location.number === number && isOnDisk(location) && mayBeRecordedFile(file, location)
      ) ??
      locations.find(
        location => location.name === name && location.path !== absolute && mayBeRecordedFile(file, location)
      )
    )
  }

  /**
   * Records the current location of a private file.
   *
   * @param isNew - the file was just created, so it cannot match a location that is recorded at another path
   * @returns the file's permanent id
   */
  record(file: FileMetadata, at: number, isNew = false): string {
    const { store } = this.#ports
    const found = this.find(file)
    const earlier = isNew && found?.path !== file.absolute ? undefined : found
    if (earlier !== undefined && earlier.path !== file.absolute) store.deleteLocation(earlier.path)
    const id = earlier?.id ?? randomUUID()
    store.putLocation({
      path: file.absolute,
      id,
      number: numberOf(file),
      modified: String(file.mtimeNs),
      at: earlier?.at ?? at
    })
    return id
  }

  /**
   * Expires the location at a path where a share has found nothing, so that a later file of that name is
   * treated as a different file.
   */
  expire(path: string): void {
    const location = this.#ports.store.locationAt(path)
    if (location !== undefined) this.#markLost({ ...location, name: undefined })
  }

  /** Queues a check that starts after this call. An unresponsive disk delays only its own checks. */
  #queueCheck(disk: string): Promise<void> {
    const waiting = this.#waiting.get(disk)
    if (waiting !== undefined) return waiting
    const check = (this.#latest.get(disk) ?? Promise.resolve())
      .then(() => {
        this.#waiting.delete(disk)
        return this.#check(disk)
      })
      .catch(error => {
        if (error !== this.#signal.reason) this.#ports.onError(error)
      })
    this.#waiting.set(disk, check)
    this.#latest.set(disk, check)
    return check
  }

  async #check(disk: string): Promise<void> {
    const { store } = this.#ports
    const root = await this.#rootOf(disk)
    if (root === 'unreadable') return
    const lastRoot = this.#roots.get(disk)
    let seen = await this.#examine(store.locationsOn(disk, SAMPLED_FILES))
    const isKnown = root === lastRoot && !store.hasUnexaminedFiles(disk)
    if (isKnown && seen.every(observation => this.#isAsRecorded(observation))) return
    const present = seen.filter(({ file }) => file !== undefined)
    const areOnlyMissing =
      isKnown && present.length > 0 && present.every(observation => this.#isAsRecorded(observation))
    if (!areOnlyMissing) seen = await this.#examine(store.locationsOn(disk))
    if ((await this.#rootOf(disk)) !== root) return await this.#check(disk)
    // An editor also gives a file a new inode number, but it changes the modification time too.
    const isRenumbered =
      (lastRoot !== undefined && root !== lastRoot) ||
      seen.some(
        ({ location, file }) =>
          file &&
          location.number &&
          numberOf(file) !== location.number &&
          String(file.mtimeNs) === location.modified
      )
    // A download or a share may have recorded a newer location of the file meanwhile.
    await inBatches(seen, batch => {
      this.#signal.throwIfAborted()
      for (const { location, file } of batch)
        if (JSON.stringify(store.locationAt(location.path)) === JSON.stringify(location))
          this.#update(location, file, isRenumbered)
    })
    this.#roots.set(disk, root)
    await store.flush()
  }

  /**
   * Returns the identity of a disk's top folder, which differs between a mounted disk and its empty mount
   * point.
   */
  async #rootOf(disk: string): Promise<string> {
    const top = await this.#ports.scanner.inspect(disk)
    this.#signal.throwIfAborted()
    return typeof top === 'string' ? top : `${top.inode}:${top.birthtimeNs}`
  }

  async #examine(locations: readonly FileLocation[]): Promise<Observation[]> {
    const seen: Observation[] = []
    await forEachLimit(locations, CONCURRENT_STATS, async location => {
      seen.push({ location, file: await this.#ports.scanner.metadata(location.path) })
      this.#signal.throwIfAborted()
    })
    this.#signal.throwIfAborted()
    return seen
  }

  #isAsRecorded({ location, file }: Observation): boolean {
    if (location.isLost) return file === undefined || !this.#isProtected(location.path)
    return file !== undefined && numberOf(file) === location.number
  }

  #update(location: FileLocation, file: FileMetadata | undefined, isRenumbered: boolean): void {
    const { store } = this.#ports
    const { path, at } = location
    if (file?.isRenumbered && (!location.isLost || this.#isProtected(path))) {
      const id = location.id || randomUUID()
      const modified = String(file.mtimeNs)
      store.putLocation({ path, id, number: numberOf(file), modified, at })
      if (location.id !== '') return
      // An imported record identifies the file by its inode number.
      store.retireInode(storedInode(file.inode), modified)
      store.putFile({
        inode: id,
        born: modified,
        isUndated: true,
        at,
        allowedIn: store.pathRecordAt(path)?.allowedIn
      })
    } else {
      const name = location.isLost ? location.name : basename(path).normalize()
      this.#markLost({ ...location, name, number: isRenumbered ? '' : location.number })
    }
  }

  #markLost(location: FileLocation): void {
    const { store } = this.#ports
    const isRecognisable = location.id !== '' && (location.number !== '' || location.name !== undefined)
    if (isRecognisable) store.putLocation({ ...location, isLost: true })
    else store.deleteLocation(location.path)
  }

  #isProtected(path: string): boolean {
    return (
      this.#paths.get({ kind: 'file', path }) !== undefined || this.#paths.downloadsWritingTo(path).length > 0
    )
  }
}

function numberOf({ inode, birthtimeNs }: FileMetadata): string {
  return `${inode}:${birthtimeNs}`
}
