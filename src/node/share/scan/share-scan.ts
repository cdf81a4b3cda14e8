/**
 * Keeps up with the disk: watches one share, looks at what changed, and has new files hashed and entries of lost ones removed.
 */

import { relative, sep } from 'node:path'
import { problemOf } from '../../../base/reasons.ts'
import type { Share } from '../../api/api.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { removeInTurns } from '../entries/remove-in-turns.ts'
import type { ShareEntries } from '../entries/share-entries.ts'
import type { ShareHashing } from '../hashing/share-hashing.ts'
import type { PrivatePath } from '../privacy/ports.ts'
import type { PrivateLedger } from '../privacy/private-ledger.ts'
import { isSameState, isUnderAny, type KnownFile, type ShareState } from '../share-files.ts'
import type {
  FoundError,
  FoundFile,
  RootFacts,
  ScanOptions,
  ShareScanner,
  ShareWatcher
} from '../share-ports.ts'
import { pathInside } from '../share-refusals.ts'
import { InnerDisks } from './inner-disks.ts'
import { LackingPaths } from './lacking-paths.ts'
import { type Absence, missingRoot, type RootPorts, ShareRoot } from './share-root.ts'
import { ShareWatching } from './share-watching.ts'

/** Each path takes several turns of the event loop, and on a busy node each turn is long. */
const CONCURRENT_PATHS = 64
/** Of one share. Each takes more than a kilobyte of the heap. */
const MAX_FILES = 1_000_000

export interface ScanPorts extends RootPorts {
  scanner: ShareScanner
  watcher: ShareWatcher
  ledger: PrivateLedger
  maxFiles?: number
}

export class ShareScan {
  readonly #share: ShareState
  readonly #ports: ScanPorts
  readonly #hashing: ShareHashing
  readonly #entries: ShareEntries
  readonly root: ShareRoot
  readonly disks: InnerDisks
  readonly lacking: LackingPaths
  readonly #watching: ShareWatching
  /** Of the last look at everything. */
  #remarks: string[] = []
  /** Why the root was last found missing. */
  #absence: Absence | undefined
  #number = 0
  /** What to look at next: paths inside, or everything. */
  #dirty = new Set<string>()
  #allDirty = false
  /** A disk inside has come or gone, and its watches with it. */
  #isWatchStale = false
  #running: Promise<void> | undefined

  constructor(share: ShareState, ports: ScanPorts, hashing: ShareHashing, entries: ShareEntries) {
    this.#share = share
    this.#ports = ports
    this.#hashing = hashing
    this.#entries = entries
    this.root = new ShareRoot(share.saved, ports)
    this.disks = new InnerDisks(share.saved, ports)
    this.lacking = new LackingPaths(share.saved, ports.onSaved)
    this.#watching = new ShareWatching(ports.watcher, inside => this.changed(inside))
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  get #maxFiles(): number {
    return this.#ports.maxFiles ?? MAX_FILES
  }

  /** Something was looked at. */
  get hasRun(): boolean {
    return this.#number > 0
  }

  /** What its owner may want to know of the share as a whole. */
  get notes(): Pick<Share, 'remarks' | 'warning' | 'reason'> {
    const { warning } = this.lacking
    return {
      remarks: this.#remarks,
      ...(warning === undefined ? this.#watching.notes : { warning, reason: 'folder-replaced' })
    }
  }

  /** Something changed: at these paths inside, or anywhere. */
  changed(inside?: readonly string[]): void {
    if (this.#share.signal.aborted) return
    if (inside == null) this.#allDirty = true
    else for (const path of inside) this.#dirty.add(path)
    this.#running ??= this.#run()
  }

  /** A look now and then: at the root, and everywhere when the last look was long ago. */
  async check(rescanMs: number): Promise<void> {
    // Else a look that takes longer than the pause would be followed by the next at once, for ever.
    if (this.#running != null) return
    const due = this.#watching.takeDue(this.#ports.uptime(), rescanMs)
    if (due.length > 0) this.changed(due.includes('') ? undefined : due)
    else if (this.root.isGraceOver && this.#share.files.size > 0) this.changed([])
    else if (this.#allDirty || this.#dirty.size > 0 || (await this.root.hasChanged())) this.changed([])
    else if (!this.root.isMissing && (await this.disks.hasChanged(this.root.real))) this.changed()
  }

  /** Resolves when nothing of it runs any more. The share has ended. */
  async close(): Promise<void> {
    await this.#running
    await this.#watching.close()
  }

  async #run(): Promise<void> {
    const { files, signal, onChange } = this.#share
    // Let those who call in this turn of the event loop all be served by one look.
    await Promise.resolve()
    let looks = 0
    while (looks++ === 0 || this.#allDirty || this.#dirty.size > 0) {
      const paths = this.#allDirty ? undefined : this.#dirty
      this.#dirty = new Set()
      this.#allDirty = false
      try {
        await this.#update(paths)
      } catch (error) {
        if (signal.aborted) break
        files.addError({ path: '', ...problemOf(error) })
        break
      }
    }
    this.#running = undefined
    if (!signal.aborted) onChange()
  }

  async #update(paths: Set<string> | undefined): Promise<void> {
    const root = await this.root.inspect()
    if (typeof root === 'string') return await this.#onMissing(root)
    const isSame = this.root.isSame(root)
    if (isSame && paths?.size === 0) return
    await this.#ports.ledger.refresh(root.real, this.#share.signal)
    if (await this.disks.update(root.real)) this.#isWatchStale = true
    if (isSame && paths != null && root.kind === 'folder' && !this.#isWatchStale)
      await this.#scanPaths(root, paths)
    else {
      const begunAt = this.#ports.uptime()
      await this.#scanAll(root, isSame).finally(() => this.#watching.onLooked(begunAt, this.#ports.uptime()))
    }
    // Removals have made room for files that were left out.
    if (this.#share.files.isCut && this.#share.files.size < this.#maxFiles) this.#allDirty = true
    if (!(await this.disks.update(root.real))) return
    this.#isWatchStale = true
    this.#allDirty = true
  }

  /** A folder may be a drive that is away; a file that its folder has lost was deleted. */
  async #onMissing(how: Absence): Promise<void> {
    const { files, onChange } = this.#share
    const isNews = this.root.onMissing() || how !== this.#absence
    this.#absence = how
    if (isNews) {
      files.clearErrors()
      files.addError(missingRoot(how))
      onChange()
    }
    if (this.root.isGraceOver) {
      await this.#remove([...files.values()])
      this.#entries.removeAll()
    }
    if (
      (how === 'missing' || how === 'replaced') &&
      this.root.kind === 'file' &&
      (await this.root.isDeleted())
    )
      this.#entries.removeAll()
  }

  async #scanAll(root: RootFacts, isSame: boolean): Promise<void> {
    const { files, saved, onChange } = this.#share
    if (!isSame || !this.#watching.isWhole || this.#isWatchStale) await this.#watching.turnTo(root.real)
    this.#isWatchStale = false
    const scan = ++this.#number
    const isReplaced = root.kind === 'folder' && this.root.isReplacement(root)
    const published = isReplaced || (saved.isLacking && !isSame) ? this.#share.published.paths() : undefined
    files.deadLinks.clear()
    let isEmpty = true
    let cleared = false
    const remarks: string[] = []
    for await (const found of this.#ports.scanner.scan(root.real, this.#options())) {
      if (!cleared) files.clearErrors()
      cleared = true
      if (found.kind === 'remark') {
        remarks.push(found.message)
        continue
      }
      isEmpty = false
      this.#take(found, scan)
    }
    if (isEmpty && isReplaced) return await this.#onMissing('replaced')
    if (published !== undefined)
      this.lacking.compare(published, path => files.get(path)?.scan === scan || files.hasError(path))
    if (!cleared) files.clearErrors()
    this.#remarks = remarks
    await this.root.onFound(root, files.size > 0)
    await this.#removeUnseen([...files.values()], scan)
    if (root.kind === 'file') this.#entries.removeFolder()
    else await this.#dropUnprotected(undefined)
    if (saved.secrets !== undefined && !saved.isVetted) {
      saved.isVetted = true
      this.#ports.onSaved()
    }
    onChange()
  }

  async #scanPaths(root: RootFacts, paths: Set<string>): Promise<void> {
    const { files, onChange } = this.#share
    const scan = ++this.#number
    const changed = new Set([...paths].map(path => path.normalize('NFC')))
    const links = files.linksTo(changed)
    const scope = new Set([...changed, ...links])
    files.clearErrors(scope)
    for (const link of files.deadLinks) if (isUnderAny(link, scope)) files.deadLinks.delete(link)
    await forEachLimit([...new Set([...paths, ...links])], CONCURRENT_PATHS, async inside => {
      const options = { ...this.#options(), inside, batch: paths }
      for await (const found of this.#ports.scanner.scan(root.real, options))
        if (found.kind !== 'remark') this.#take(found, scan)
    })
    await this.root.onFound(root, files.size > 0)
    await this.#removeUnseen(this.#knownAt(scope), scan)
    await this.#dropUnprotected(scope)
    onChange()
  }

  /** Ends the protection of paths at which no private download is left: among those just scanned, or all. */
  async #dropUnprotected(scope: ReadonlySet<string> | undefined): Promise<void> {
    const { files } = this.#share
    const { ledger, scanner } = this.#ports
    const gone: PrivatePath[] = []
    for (const record of ledger.expiringAt(this.root.real, scope)) {
      const inside = pathInside(this.root.real, record.path).normalize('NFC')
      const isUnseen = files.get(inside) === undefined && !files.hasError(inside)
      if (isUnseen && (await scanner.inspect(record.path)) === 'missing') gone.push(record)
    }
    if (gone.length === 0) return
    const isAway =
      this.disks.missing.size > 0 ||
      (await this.disks.hasChanged(this.root.real)) ||
      (await this.root.hasChanged())
    if (!isAway)
      ledger.expire(
        gone,
        [...files.withoutEntry(), ...files.withheldAt('')].map(({ file }) => file)
      )
  }

  #options(): ScanOptions {
    const { signal, saved, files } = this.#share
    return {
      signal,
      isVetted: (path, file) => this.#hashing.isVetted(path, file),
      onDeadLink: path => files.deadLinks.add(path),
      leaveOutSecrets: saved.secrets === 'left-out'
    }
  }

  /** What a scan did not find is gone, unless the root went meanwhile: then all is to be looked at again. */
  async #removeUnseen(files: KnownFile[], scan: number): Promise<void> {
    const unseen = files.filter(known => known.scan !== scan)
    if (unseen.length > 0 && (await this.root.hasChanged())) this.#allDirty = true
    else await this.#remove(unseen)
  }

  async #remove(files: KnownFile[]): Promise<void> {
    const { signal } = this.#share
    if (!(await removeInTurns(this.#entries, files, () => !signal.aborted))) throw signal.reason
  }

  /** Known files at and below some paths. */
  #knownAt(paths: Set<string>): KnownFile[] {
    const { files } = this.#share
    const isUnder = ({ path }: KnownFile): boolean => isUnderAny(path, paths)
    const direct = [...paths].flatMap(path => files.get(path) ?? [])
    const below = [...paths]
      .flatMap(path => [...this.#entries.folder.tree.pathsBelow(path)])
      .flatMap(path => files.get(path) ?? [])
    if (direct.length === paths.size && below.length === 0) return direct
    return [...new Set([...direct, ...below, ...files.withoutEntry().filter(isUnder)])]
  }

  #take(found: FoundFile | FoundError, scan: number): void {
    const { files, onProgress } = this.#share
    if (found.kind === 'error') {
      files.addError(found)
      if (found.reason === 'possible-secret') this.#share.published.distrust(found.path)
      if (found.needsAll === true) this.#allDirty = true
      if (found.unsure != null)
        for (const known of this.#knownAt(new Set([found.unsure]))) files.onSeen(known, scan)
      return
    }
    const known = files.get(found.path)
    if (known != null) {
      // Under another spelling of its name, or where a link leads now, it is another one: the one before may be gone.
      const isSamePlace = known.file.absolute === found.file.absolute
      // Only a scan of everything notices, and reports, that both spellings exist.
      const isRespelled = !isSamePlace && known.file.absolute.normalize() === found.file.absolute.normalize()
      if (isRespelled) this.#allDirty = true
      const isPending = isSamePlace && known.entry == null && !known.failed
      // It is hashed again when that is done, if it is another one by then.
      if (isPending) known.seen = found.file
      const looksSame = !known.failed && !files.awaitsRoom(known) && isSameState(known.file, found.file)
      if (isPending || (looksSame && !this.#hashing.mayBeRewritten(known, found.file))) {
        files.onSeen(known, scan)
        return
      }
      this.#entries.remove(known, 'outdate')
    }
    if (files.size >= this.#maxFiles) {
      files.leaveOut(found.path, this.#maxFiles)
      return
    }
    this.disks.onFile(found.path)
    this.lacking.onFile(found.path)
    this.#hashing.add(
      files.add(found.path, this.#placeOf(found), found.file, scan, this.#ports.ledger.arrivals)
    )
    onProgress()
  }

  /** The path inside at which a file really is: another one if a link leads to it. */
  #placeOf({ path, file: { absolute } }: FoundFile): string {
    const { real } = this.root
    if (path === '' || absolute === real + sep + path) return path
    return relative(real, absolute).replaceAll(sep, '/').normalize('NFC')
  }
}
