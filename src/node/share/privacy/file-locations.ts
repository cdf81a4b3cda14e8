/**
 * Keeps track of private files on disks that renumber their files, such as exFAT. The ledger's records name such a file by a lasting
 * id, and its place translates the present inode number to that id. Places are refreshed from their paths.
 *
 * No system reports a remount reliably, so a few files of each disk are examined regularly, and all of them if one has changed.
 */
import { randomUUID } from 'node:crypto'
import { basename } from 'node:path'
import type { Clock } from '../../../base/ports.ts'
import type { FileMetadata } from '../../holdings/ports.ts'
import { storedInode } from '../../holdings/stamp.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { inBatches } from '../../timing/run-in-slices.ts'
import type { ShareScanner } from '../share-ports.ts'
import { containsReal } from '../share-refusals.ts'
import type { FileLocation, LedgerStore } from './ports.ts'
import type { PrivatePaths } from './private-paths.ts'

const CHECK_MS = 5_000
/** Those with the highest numbers, which are the least likely to get the same ones again. */
const SAMPLED_FILES = 16
const CONCURRENT_STATS = 16
/** FAT stores local time, and a network disk has its own clock. */
const CLOCK_ERROR_MS = 24 * 60 * 60 * 1_000

export interface FileLocationsPorts {
  store: LedgerStore
  scanner: Pick<ShareScanner, 'inspect' | 'facts'>
  clock: Clock
  onError(error: unknown): void
}

interface Sighting {
  place: FileLocation
  file: FileMetadata | undefined
}

/** Whether a file can be a private download in the recorded state, or an edit of it. */
export function mayBeRecordedFile(
  { mtimeNs }: FileMetadata,
  { modified, at }: Pick<FileLocation, 'modified' | 'at'>
): boolean {
  return String(mtimeNs) === modified || Number(mtimeNs / 1_000_000n) >= at - CLOCK_ERROR_MS
}

export class FileLocations {
  readonly #ports: FileLocationsPorts
  readonly #paths: PrivatePaths
  readonly #signal: AbortSignal
  /** By disk: the identity of its top folder at its last complete check in this run. */
  readonly #roots = new Map<string, string>()
  /** By disk: its latest check, and one that has not begun yet. */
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
      for (const disk of store.disks()) void this.#checkSoon(disk)
    }
    this.#signal.addEventListener('abort', clock.timers.every(CHECK_MS, checkAll))
    checkAll()
  }

  /** Checks the disk of a real path, and the disks below it. */
  async refresh(root: string): Promise<void> {
    const { store } = this.#ports
    const disks = store.disks().filter(disk => containsReal(root, disk) || disk === store.diskOf(root))
    await Promise.all(disks.map(disk => this.#checkSoon(disk)))
  }

  /** A file that was moved before its new number was known is recognised by its name. */
  find(file: FileMetadata): FileLocation | undefined {
    if (!file.isRenumbered) return undefined
    const { store } = this.#ports
    const { absolute } = file
    const [number, name] = [numberOf(file), basename(absolute).normalize()]
    const places = store.findPlaces(absolute, number, name).filter(({ id }) => id !== '')
    const isOnDisk = ({ path }: FileLocation): boolean => store.diskOf(path) === store.diskOf(absolute)
    return (
      places.find(place => place.path === absolute && (!place.isLost || this.#isProtected(absolute))) ??
      places.find(place => place.number === number && isOnDisk(place) && mayBeRecordedFile(file, place)) ??
      places.find(place => place.name === name && place.path !== absolute && mayBeRecordedFile(file, place))
    )
  }

  /**
   * Records where a private file is now.
   *
   * @param isNew - it was just created, so it cannot be the file of a place at another path
   * @returns its id
   */
  note(file: FileMetadata, at: number, isNew = false): string {
    const { store } = this.#ports
    const found = this.find(file)
    const earlier = isNew && found?.path !== file.absolute ? undefined : found
    if (earlier !== undefined && earlier.path !== file.absolute) store.deletePlace(earlier.path)
    const id = earlier?.id ?? randomUUID()
    store.putPlace({
      path: file.absolute,
      id,
      number: numberOf(file),
      modified: String(file.mtimeNs),
      at: earlier?.at ?? at
    })
    return id
  }

  /** A share has found nothing at this path, so a later file of that name is another one. */
  expire(path: string): void {
    const place = this.#ports.store.placeAt(path)
    if (place !== undefined) this.#lose({ ...place, name: undefined })
  }

  /** The check begins after this call. A disk that does not answer holds up only its own checks. */
  #checkSoon(disk: string): Promise<void> {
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
    let seen = await this.#examine(store.placesOn(disk, SAMPLED_FILES))
    const isKnown = root === lastRoot && !store.hasUnexamined(disk)
    if (isKnown && seen.every(sighting => this.#isAsRecorded(sighting))) return
    const present = seen.filter(({ file }) => file !== undefined)
    const areOnlyMissing =
      isKnown && present.length > 0 && present.every(sighting => this.#isAsRecorded(sighting))
    if (!areOnlyMissing) seen = await this.#examine(store.placesOn(disk))
    if ((await this.#rootOf(disk)) !== root) return await this.#check(disk)
    // An editor also gives a file another number, but not without changing its date.
    const isRenumbered =
      (lastRoot !== undefined && root !== lastRoot) ||
      seen.some(
        ({ place, file }) =>
          file && place.number && numberOf(file) !== place.number && String(file.mtimeNs) === place.modified
      )
    // A download or a share may have recorded a later state meanwhile.
    await inBatches(seen, batch => {
      this.#signal.throwIfAborted()
      for (const { place, file } of batch)
        if (JSON.stringify(store.placeAt(place.path)) === JSON.stringify(place))
          this.#update(place, file, isRenumbered)
    })
    this.#roots.set(disk, root)
    await store.flush()
  }

  /** Differs between a mounted disk and its empty mount point. */
  async #rootOf(disk: string): Promise<string> {
    const top = await this.#ports.scanner.inspect(disk)
    this.#signal.throwIfAborted()
    return typeof top === 'string' ? top : `${top.inode}:${top.birthtimeNs}`
  }

  async #examine(places: readonly FileLocation[]): Promise<Sighting[]> {
    const seen: Sighting[] = []
    await forEachLimit(places, CONCURRENT_STATS, async place => {
      seen.push({ place, file: await this.#ports.scanner.facts(place.path) })
      this.#signal.throwIfAborted()
    })
    this.#signal.throwIfAborted()
    return seen
  }

  #isAsRecorded({ place, file }: Sighting): boolean {
    if (place.isLost) return file === undefined || !this.#isProtected(place.path)
    return file !== undefined && numberOf(file) === place.number
  }

  #update(place: FileLocation, file: FileMetadata | undefined, isRenumbered: boolean): void {
    const { store } = this.#ports
    const { path, at } = place
    if (file?.isRenumbered && (!place.isLost || this.#isProtected(path))) {
      const id = place.id || randomUUID()
      const modified = String(file.mtimeNs)
      store.putPlace({ path, id, number: numberOf(file), modified, at })
      if (place.id !== '') return
      // An earlier version has recorded the file by its number.
      store.retireNumber(storedInode(file.inode), modified)
      store.putFile({
        inode: id,
        born: modified,
        isUndated: true,
        at,
        allowedIn: store.filePath(path)?.allowedIn
      })
    } else {
      const name = place.isLost ? place.name : basename(path).normalize()
      this.#lose({ ...place, name, number: isRenumbered ? '' : place.number })
    }
  }

  #lose(place: FileLocation): void {
    const { store } = this.#ports
    const isRecognisable = place.id !== '' && (place.number !== '' || place.name !== undefined)
    if (isRecognisable) store.putPlace({ ...place, isLost: true })
    else store.deletePlace(place.path)
  }

  #isProtected(path: string): boolean {
    return this.#paths.get({ kind: 'file', path }) !== undefined || this.#paths.writersAt(path).length > 0
  }
}

function numberOf({ inode, birthtimeNs }: FileMetadata): string {
  return `${inode}:${birthtimeNs}`
}
