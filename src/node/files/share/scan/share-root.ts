/**
 * Tracks the root of a share: whether it exists, whether it is still the same directory, and how long it has
 * been missing.
 */

import { dirname } from 'node:path'
import type { ShareError } from '../../../api/api.ts'
import type { RootMetadata, SavedShare, ShareScanner } from '../share-ports.ts'

/**
 * How long a share's entries are retained while its folder is missing, in ms. This covers a drive that is
 * briefly unmounted.
 */
export const MISSING_GRACE_MS = 60 * 60_000

/**
 * If the wall clock differs from the elapsed time by more than this, in ms, it is assumed to have been
 * changed. The value is a guess.
 */
const CLOCK_JUMP_MS = 10_000

export interface RootPorts {
  scanner: Pick<ShareScanner, 'inspect'>
  now(): number
  /** Returns a monotonic time in ms. */
  uptime(): number
  /** Called when `realPath` may have changed. */
  onRootFound(): void
  /** Called when `saved` has changed. */
  onSavedShareChanged(): void
}

export type RootFailure = 'missing' | 'replaced' | 'unreadable' | 'special'

export function missingRootError(failure: RootFailure): ShareError {
  if (failure === 'replaced')
    return {
      path: '',
      message: 'the folder was replaced by an empty directory; check that its disk is mounted',
      reason: 'path-missing'
    }
  return failure === 'missing'
    ? { path: '', message: 'it does not exist', reason: 'path-missing' }
    : { path: '', message: 'it cannot be read' }
}

function birthtimeOf({ kind, birthtimeNs = 0n }: RootMetadata): string | undefined {
  return kind === 'folder' ? String(birthtimeNs) : undefined
}

export class ShareRoot {
  readonly #saved: SavedShare
  readonly #ports: RootPorts
  #metadata: RootMetadata | undefined
  /**
   * The `uptime` at which the root was found missing. It is earlier than the node's start if the root went
   * missing before a restart.
   */
  #missingSince: number | undefined

  constructor(saved: SavedShare, ports: RootPorts) {
    this.#saved = saved
    this.#ports = ports
  }

  /** The root's real path, or the saved path until the root has been found. */
  get realPath(): string {
    return this.#metadata?.real ?? this.#saved.path
  }

  /** Undefined until the root has been found. */
  get kind(): RootMetadata['kind'] | undefined {
    return this.#metadata?.kind
  }

  get isMissing(): boolean {
    return this.#missingSince != null
  }

  /** Whether the root has been missing for longer than the grace period. */
  get isMissingPastGrace(): boolean {
    return this.#missingSince != null && this.#ports.uptime() - this.#missingSince >= MISSING_GRACE_MS
  }

  /** Returns the current metadata of the root path. */
  async inspect(): ReturnType<ShareScanner['inspect']> {
    return await this.#ports.scanner.inspect(this.#saved.path)
  }

  isSame(root: RootMetadata): boolean {
    const known = this.#metadata
    return (
      !this.isMissing &&
      root.inode === known?.inode &&
      root.real === known.real &&
      birthtimeOf(root) === birthtimeOf(known)
    )
  }

  /** Whether the root has been replaced, has disappeared or has reappeared. */
  async hasChanged(): Promise<boolean> {
    const root = await this.inspect()
    return typeof root === 'string' ? !this.isMissing : !this.isSame(root)
  }

  /**
   * Whether `folder` differs from the directory that held the share's files, e.g. because it is the empty
   * mount point of an unmounted drive.
   */
  isReplacement(folder: RootMetadata): boolean {
    const { inode, born = birthtimeOf(folder) } = this.#saved
    return inode !== undefined && (inode !== String(folder.inode) || born !== birthtimeOf(folder))
  }

  /** Like `isReplacement`, but accepts any root, and returns true only if the replacement is certain. */
  isCertainReplacement(root: RootMetadata): boolean {
    return root.kind === 'folder' && !root.isRenumbered && this.isReplacement(root)
  }

  /** Whether the current root directory has contained files of the share. */
  get hasContainedFiles(): boolean {
    return (
      this.#saved.born !== undefined && this.#metadata !== undefined && !this.isReplacement(this.#metadata)
    )
  }

  /** Called when the root has been scanned. */
  async onFound(root: RootMetadata, hasFiles: boolean): Promise<void> {
    this.#metadata = root
    this.#missingSince = undefined
    this.#ports.onRootFound()

    const inode = hasFiles ? await this.#folderInode(root) : this.#saved.inode
    const born = hasFiles ? birthtimeOf(root) : this.#saved.born
    if (this.#saved.inode === inode && this.#saved.born === born && this.#saved.missingSince === undefined)
      return
    this.#saved.inode = inode
    this.#saved.born = born
    this.#saved.missingSince = undefined
    this.#ports.onSavedShareChanged()
  }

  /** @returns false if the root was already known to be missing */
  onMissing(): boolean {
    const isNew = !this.isMissing
    const now = this.#ports.now()
    const uptime = this.#ports.uptime()
    // A machine without a real-time clock may start with a time that is earlier than the saved one.
    this.#missingSince ??= uptime - Math.max(0, now - (this.#saved.missingSince ?? now))
    const since = now - (uptime - this.#missingSince)
    // Saves only if the wall clock was changed, not for every millisecond of drift.
    if (Math.abs(since - (this.#saved.missingSince ?? -Infinity)) > CLOCK_JUMP_MS) {
      this.#saved.missingSince = since
      this.#ports.onSavedShareChanged()
    }
    return isNew
  }

  /**
   * Whether a missing shared file was deleted, i.e. its original parent folder still exists. This cannot be
   * determined for a shared folder, which may be an unmounted drive.
   */
  async isDeleted(): Promise<boolean> {
    const folder = await this.#ports.scanner.inspect(dirname(this.#saved.path))
    return typeof folder !== 'string' && !this.isReplacement(folder)
  }

  /**
   * Returns the inode of the folder that holds the share's files: the root itself, or the parent of a shared
   * file.
   */
  async #folderInode({ kind, real, inode }: RootMetadata): Promise<string | undefined> {
    if (kind === 'folder') return String(inode)
    const folder = await this.#ports.scanner.inspect(dirname(real))
    return typeof folder === 'string' ? undefined : String(folder.inode)
  }
}
