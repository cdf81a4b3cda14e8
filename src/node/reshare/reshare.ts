/**
 * Offers one downloaded file or folder: the rows of the index that came from a public source, each for as long as it is intact.
 */

import { dirname, join } from 'node:path'
import { problemOf } from '../../base/reasons.ts'
import type { ListingState } from '../../wire/listing.ts'
import type { Share, ShareError } from '../api/api.ts'
import type { SeenFile } from '../download/placing/local-changes.ts'
import { type Copy, isPrivateCopy, isPublicFile, placeOf } from '../placed/placed-index.ts'
import type { WholeFolder } from '../share/entries/fetched-folders.ts'
import { type AnnouncedFolder, type EntriesPorts, ShareEntries } from '../share/entries/share-entries.ts'
import type { Arrival, Offer } from '../share/offer.ts'
import { missingRoot, type RootPorts, ShareRoot } from '../share/scan/share-root.ts'
import { ShareFiles } from '../share/share-files.ts'
import type { SavedShare, SharePorts } from '../share/share-ports.ts'
import { containsReal, pathInside } from '../share/share-refusals.ts'
import { runInSlices } from '../timing/run-in-slices.ts'
import type { CopyMonitor, CopyMonitors, CopyObserver } from './copy-monitor.ts'
import { completeRows, type MigrationPorts } from './migration.ts'
import { editedFolders, storedFolders } from './stored-folders.ts'

const CHANGED = 'it has changed since it was downloaded; to share it as it is now: p2pnode share PATH'
/** So few new files are cheap to check again, which finds an edit made before the watch began. */
const MAX_RECHECKED = 200

export interface ResharePorts extends MigrationPorts, Pick<SharePorts, 'destinations' | 'mimeOf' | 'emit'> {
  monitors: CopyMonitors
}

type Ports = ResharePorts & EntriesPorts & RootPorts & { isStarted(): boolean; onEnded(): void }

export class Reshare implements Offer, CopyObserver {
  readonly saved: SavedShare
  readonly real: string
  readonly entries: ShareEntries
  readonly #ports: Ports
  readonly #files: ShareFiles
  readonly #root: ShareRoot
  readonly #monitor: CopyMonitor
  readonly #closed = new AbortController()
  /** Downloads whose folder the next check has to offer under their cid. */
  readonly #arrivals: Arrival[] = []
  #check = { number: 0, isIgnored: async (_path: string) => false, errors: [] as ShareError[] }
  #isChecked = false
  #storedFolders: Disposable | undefined
  #reported = ''

  constructor(saved: SavedShare, ports: Ports) {
    this.saved = saved
    this.real = saved.path
    this.#ports = ports
    this.#files = new ShareFiles(saved, ports.mimeOf)
    this.#root = new ShareRoot(saved, ports)
    const state = { saved, files: this.#files, signal: this.#closed.signal, onChange: () => this.#report() }
    this.entries = new ShareEntries(state, { ...ports, originals: fetched => this.#originals(fetched) })
    this.#monitor = ports.monitors.join(this.real, this)
  }

  get isFolder(): boolean {
    return this.saved.only !== undefined
  }

  /** Only its folder is announced. Otherwise each of N members of a group folder would announce the files of all N. */
  get isUnlisted(): boolean {
    return this.isFolder && this.#ports.destinations.groupFolderName(dirname(this.real)) !== undefined
  }

  get isKnown(): boolean {
    return this.#root.isMissing ? this.#root.isGraceOver : this.#isChecked
  }

  get listing(): ListingState {
    if (!this.#isChecked && !this.#root.isMissing) return 'scanning'
    return this.#files.hasRefused ? 'partial' : 'whole'
  }

  view(): Share {
    const state =
      this.#root.isMissing || !this.#ports.isStarted() ? 'paused' : this.#isChecked ? 'ready' : 'scanning'
    return this.entries.describe({
      ...this.#files.view(state),
      ...this.#monitor.watching.notes,
      reshared: true
    })
  }

  load(): Promise<void> {
    return this.entries.fetched.load()
  }

  /** Resolves when the files are served. @param isNew - none of the copy's files were offered here before */
  async receive(arrival: Arrival, isNew = false): Promise<void> {
    const { placed, withdrawn } = arrival
    if (!this.#ports.isStarted()) return await this.#keepNodes([arrival])
    this.#arrivals.push(arrival)
    const paths = isNew ? [''] : [...placed, ...withdrawn].map(path => pathInside(this.real, path))
    await this.#monitor.check(
      paths.length > 0 ? paths : [''],
      new Set(placed.length > MAX_RECHECKED ? placed : [])
    )
  }

  changed(inside?: readonly string[]): void {
    if (this.#ports.isStarted()) this.#monitor.changed(inside)
  }

  async check(rescanMs: number): Promise<void> {
    if (this.#monitor.isBusy) return
    this.changed(
      this.#root.isMissing
        ? ['']
        : this.#monitor.watching.takeDue(this.#ports.clock.timers.uptime(), rescanMs)
    )
  }

  idle(): Promise<void> {
    return this.#monitor.idle()
  }

  async close(): Promise<void> {
    this.#closed.abort()
    this.entries.folder.close()
    this.#storedFolders?.[Symbol.dispose]()
    await this.#ports.monitors.leave(this.#monitor, this)
  }

  /** The download behind a migrated reshare has its own copy, whose updates must stay unshared too. */
  onRemoved(): void {
    const { placed } = this.#ports
    if (!this.copies().some(({ cid }) => cid === undefined)) return
    for (const { id, root, share } of placed.copies())
      if (share === undefined && root === this.real)
        placed.write(id, { copy: { share: { id: this.saved.id, real: root } }, isDurable: true })
  }

  copies(): Copy[] {
    return this.#ports.placed
      .copies({ share: this.saved.id })
      .map(copy => ({ ...copy, root: copy.share?.real ?? copy.root }))
  }

  async begin(): Promise<boolean> {
    const { scanner, files } = this.#ports
    if (this.copies().length > 0 && this.copies().every(isPrivateCopy)) this.#ports.onEnded()
    const root = await this.#root.inspect()
    if (typeof root === 'string') return await this.#onMissing(root)
    if (!this.#root.isSame(root)) {
      if (
        root.kind === 'folder' &&
        this.#root.isReplacement(root) &&
        (await files.list(this.real)).length === 0
      )
        return await this.#onMissing('missing')
      for (const copy of this.copies()) await completeRows(copy, this.#ports, this.#closed.signal)
      await this.#root.onFound(root, true)
    }
    this.#check = { number: this.#check.number + 1, isIgnored: scanner.ignoredIn(this.real), errors: [] }
    return true
  }

  async onSeen(copy: Copy, files: SeenFile[]): Promise<void> {
    const { root, share } = copy
    const consider = async (seen: SeenFile): Promise<void> => {
      const absolute = join(root, placeOf(seen.row))
      if (!isPublicFile(seen.row) || !containsReal(this.real, absolute)) return
      const path = (root === this.real ? placeOf(seen.row) : pathInside(this.real, absolute)).normalize()
      try {
        const isIgnored = path !== '' && (await this.#check.isIgnored(path))
        if (!isIgnored && !this.#closed.signal.aborted) this.#take(path, absolute, seen)
      } catch (error) {
        this.#check.errors.push({ path: '', ...problemOf(error) })
      }
    }
    if (share?.id === this.saved.id && !isPrivateCopy(copy)) await Promise.all(files.map(consider))
  }

  async onChecked(checked: ReadonlySet<string>): Promise<void> {
    const { folder } = this.entries
    // If the disk has gone meanwhile, nothing is known to be deleted.
    if ((await this.#root.hasChanged()) || this.#closed.signal.aborted) return
    const paths = new Set(checked.values().map(path => path.normalize()))
    for (const path of [...paths].flatMap(each => [each, ...folder.tree.pathsBelow(each)])) {
      const known = this.#files.get(path)
      if (known !== undefined && known.scan !== this.#check.number) this.entries.remove(known)
    }
    this.#files.clearErrors(paths)
    // Another download may have put its file there.
    for (const error of this.#check.errors.splice(0))
      if (error.message !== CHANGED) this.#files.addError(error)
      else if (!this.#files.get(error.path))
        this.#files.addError({ ...error, path: error.path || this.saved.name })
    const arrivals = this.#arrivals.splice(0)
    if (this.isFolder && (arrivals.length > 0 || !folder.isCurrent)) await this.#offerFolder(arrivals)
    this.#isChecked = true
    this.#report()
  }

  #take(path: string, absolute: string, { row, file, isEdited, error }: SeenFile): void {
    const { number, errors } = this.#check
    const known = this.#files.get(path)
    const wasEdited = row.origin === 'changed'
    if (error !== undefined) {
      errors.push({ path, ...problemOf(error) })
      if (known !== undefined) known.scan = number
    } else if (isEdited || (file && wasEdited)) {
      errors.push({ path, message: CHANGED })
      const isNews = known ? known.entry?.cid === row.written?.cid : !wasEdited && row.state === null
      if (isNews) this.#ports.emit({ type: 'share:withheld', id: this.saved.id, path: absolute })
    } else if (
      known !== undefined &&
      file !== undefined &&
      known.file.written?.stamp === file.written.stamp
    ) {
      known.scan = number
      if (known.refused !== undefined) errors.push({ path, message: known.refused })
    } else if (file !== undefined) {
      if (known !== undefined) this.entries.remove(known)
      this.entries.add(this.#files.add(path, path, file, number, 0), file, file.written.cid, this.isUnlisted)
    }
  }

  async #offerFolder(arrivals: readonly Arrival[]): Promise<void> {
    const { folder } = this.entries
    const { holdings, placed, terms } = this.#ports
    await runInSlices(folder.tree.build())
    await this.#keepNodes(arrivals)
    if (this.#closed.signal.aborted) return
    // With the author's directory nodes, peers can fetch the intact files of an incomplete copy.
    const folders = this.#wholeCopies()
      .filter(
        ({ id, follow, cid }) => cid !== folder.tree.cid && (follow || placed.withState(id, ['edited'], 1)[0])
      )
      .flatMap(({ id }) => storedFolders(id, placed))
    using _before = this.#storedFolders
    this.#storedFolders = holdings.hold({ folders: this.#files.size > 0 ? folders : [] }, terms)
    await folder.build()
  }

  #wholeCopies(): Copy[] {
    return this.copies().filter(({ isFolder, origin, only }) => isFolder && origin === 'public' && !only)
  }

  /** A folder with an edited file keeps its author's cid, so that a download gets that file elsewhere or reports it as missing. */
  #originals(fetched: readonly WholeFolder[]): AnnouncedFolder[] {
    const exact = fetched.findLast(({ path, files }) => path === '' && files === this.#files.size)
    const copy = this.#wholeCopies().at(-1)
    return exact ? [exact] : copy ? editedFolders(copy.id, this.#ports.placed) : []
  }

  async #keepNodes(arrivals: readonly Arrival[]): Promise<void> {
    const { folder, fetched } = this.entries
    for (const arrival of arrivals)
      if (arrival.real === this.real) await fetched.add('', arrival, folder.tree.cid)
  }

  async #onMissing(how: Parameters<typeof missingRoot>[0]): Promise<false> {
    this.#root.onMissing()
    this.#files.clearErrors()
    this.#files.addError(missingRoot(how))
    if (this.#root.isGraceOver) {
      this.entries.removeAll()
      this.#storedFolders?.[Symbol.dispose]()
    }
    this.#report()
    if (how === 'missing' && !this.isFolder && (await this.#root.isDeleted())) this.#ports.onEnded()
    return false
  }

  #report(): void {
    const text = JSON.stringify(this.view())
    if (text !== this.#reported && !this.#closed.signal.aborted)
      this.#ports.batches.update(this.saved.id, () => this.view())
    this.#reported = text
  }
}
