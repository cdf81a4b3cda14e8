/**
 * Where a share lies: whether it is there, whether it is the one from before, and since when it is missing.
 */

import { dirname } from 'node:path'
import type { ShareError } from '../../api/api.ts'
import type { RootMetadata, SavedShare, ShareScanner } from '../share-ports.ts'

/** How long the entries of a share stay when its folder is missing: a drive that is away for a moment, ms. */
export const MISSING_GRACE_MS = 60 * 60_000

/** A clock that differs by more from the time that passed was set, ms. A guess. */
const CLOCK_SET_MS = 10_000

export interface RootPorts {
  scanner: Pick<ShareScanner, 'inspect'>
  now(): number
  /** Ms since some moment, whoever sets the clock. */
  uptime(): number
  /** `saved` changed. */
  onSaved(): void
}

export type RootFailure = 'missing' | 'replaced' | 'unreadable' | 'special'

export function missingRoot(how: RootFailure): ShareError {
  if (how === 'replaced')
    return {
      path: '',
      message: 'the folder was replaced by an empty directory; check that its disk is mounted',
      reason: 'path-missing'
    }
  return how === 'missing'
    ? { path: '', message: 'it does not exist', reason: 'path-missing' }
    : { path: '', message: 'it cannot be read' }
}

function bornOf({ kind, birthtimeNs = 0n }: RootMetadata): string | undefined {
  return kind === 'folder' ? String(birthtimeNs) : undefined
}

export class ShareRoot {
  readonly #saved: SavedShare
  readonly #ports: RootPorts
  #facts: RootMetadata | undefined
  /** When it was found missing, by `uptime`; before its beginning when that was in an earlier run. */
  #missingSince: number | undefined

  constructor(saved: SavedShare, ports: RootPorts) {
    this.#saved = saved
    this.#ports = ports
  }

  /** Real path, once it was found. */
  get real(): string {
    return this.#facts?.real ?? this.#saved.path
  }

  /** Undefined until it was found. */
  get kind(): RootMetadata['kind'] | undefined {
    return this.#facts?.kind
  }

  get isMissing(): boolean {
    return this.#missingSince != null
  }

  /** It has been missing for too long. */
  get isGraceOver(): boolean {
    return this.#missingSince != null && this.#ports.uptime() - this.#missingSince >= MISSING_GRACE_MS
  }

  /** What is there now. */
  async inspect(): ReturnType<ShareScanner['inspect']> {
    return await this.#ports.scanner.inspect(this.#saved.path)
  }

  isSame(root: RootMetadata): boolean {
    const known = this.#facts
    return (
      !this.isMissing &&
      root.inode === known?.inode &&
      root.real === known.real &&
      bornOf(root) === bornOf(known)
    )
  }

  /** Whether another one is there now, or none any more, or one again. */
  async hasChanged(): Promise<boolean> {
    const root = await this.inspect()
    return typeof root === 'string' ? !this.isMissing : !this.isSame(root)
  }

  /** Whether the files were in another directory. An unmounted drive, for example, leaves an empty one. */
  isReplacement(folder: RootMetadata): boolean {
    const { inode, born = bornOf(folder) } = this.#saved
    return inode !== undefined && (inode !== String(folder.inode) || born !== bornOf(folder))
  }

  /** As `isReplacement`, for any root, and only if that is certain. */
  isOther(root: RootMetadata): boolean {
    return root.kind === 'folder' && !root.isRenumbered && this.isReplacement(root)
  }

  /** This very directory has held files of the share. */
  get hasHeldFiles(): boolean {
    return this.#saved.born !== undefined && this.#facts !== undefined && !this.isReplacement(this.#facts)
  }

  /** It was looked through. */
  async onFound(root: RootMetadata, hasFiles: boolean): Promise<void> {
    this.#facts = root
    this.#missingSince = undefined
    const inode = hasFiles ? await this.#folderInode(root) : this.#saved.inode
    const born = hasFiles ? bornOf(root) : this.#saved.born
    if (this.#saved.inode === inode && this.#saved.born === born && this.#saved.missingSince === undefined)
      return
    this.#saved.inode = inode
    this.#saved.born = born
    this.#saved.missingSince = undefined
    this.#ports.onSaved()
  }

  /** @returns false when that was known */
  onMissing(): boolean {
    const isNew = !this.isMissing
    const now = this.#ports.now()
    const uptime = this.#ports.uptime()
    // A machine without a clock of its own may think at first that it is earlier than it was.
    this.#missingSince ??= uptime - Math.max(0, now - (this.#saved.missingSince ?? now))
    const since = now - (uptime - this.#missingSince)
    // Not for every ms by which the two differ, but when the clock was set.
    if (Math.abs(since - (this.#saved.missingSince ?? -Infinity)) > CLOCK_SET_MS) {
      this.#saved.missingSince = since
      this.#ports.onSaved()
    }
    return isNew
  }

  /** Whether a file is missing from the very folder that it lay in. Of a folder none can tell: it may be a drive. */
  async isDeleted(): Promise<boolean> {
    const folder = await this.#ports.scanner.inspect(dirname(this.#saved.path))
    return typeof folder !== 'string' && !this.isReplacement(folder)
  }

  /** Of the folder that the files lie in: the root, or that of a file. */
  async #folderInode({ kind, real, inode }: RootMetadata): Promise<string | undefined> {
    if (kind === 'folder') return String(inode)
    const folder = await this.#ports.scanner.inspect(dirname(real))
    return typeof folder === 'string' ? undefined : String(folder.inode)
  }
}
