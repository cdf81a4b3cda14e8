/**
 * The local directory of a group folder: its location, the devices' subfolders, and stray files saved outside
 * this device's subfolder.
 */
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import type { PeerKey } from '../../../base/ports.ts'
import { reasonOf } from '../../../base/reasons.ts'
import { badInputError, conflictError, formatPathList } from '../../api/errors.ts'
import type { MovedStrayFiles } from '../../api/group-folder-shapes.ts'
import { PEER_ID } from '../../api/typed-values.ts'
import { firstUsable } from '../../files/placement/chooser.ts'
import { isInside } from '../../paths.ts'
import type { GroupFolderPorts, SavedGroupFolder, Subfolder } from './folder-ports.ts'
import {
  devicesByDirectoryName,
  isSystemFile,
  nameKey,
  shortFolderId,
  subfolderNames
} from './folder-rules.ts'

const MAX_STRAYS = 1_000
const MARKER = '.p2pnode-folder-'

export function subfolderOf({ path, subfolders }: SavedGroupFolder, peer: PeerKey): string | undefined {
  const name = subfolders.find(each => each.peer === peer)?.name
  return name === undefined ? undefined : join(path, name)
}

/**
 * Returns the path of the marker, a hidden directory that identifies a group folder even if it is renamed. It
 * contains an empty directory `PEER/NAME` for each subfolder.
 */
function markerOf(folder: Pick<SavedGroupFolder, 'id' | 'path'>): string {
  const marker = MARKER + shortFolderId(folder)
  return join(folder.path, marker)
}

export class GroupFolderDirectories {
  readonly #ports: GroupFolderPorts

  constructor(ports: GroupFolderPorts) {
    this.#ports = ports
  }

  /**
   * Chooses the directory for a group folder. An existing directory is used only if `output` or a marker
   * selects it.
   *
   * @returns a real path
   */
  async choosePath(
    { id, name, isInbox, creator }: Pick<SavedGroupFolder, 'id' | 'name' | 'isInbox' | 'creator'>,
    output: string | undefined
  ): Promise<string> {
    const { files, downloadsFolder, realPath } = this.#ports
    const safe = files.safeName(name.replace(/^\.+/, '') || 'folder')
    if (output !== undefined) {
      const isParent = /[/\\]$/.test(output) || (await files.stat(output))?.isFolder === true
      const isItself =
        !isParent ||
        nameKey(basename(output)) === nameKey(safe) ||
        (await this.hasMarker({ id, path: output }))
      return await realPath(
        isItself
          ? resolve(output)
          : ((await this.#findMarkedDirectory(output, id, safe)) ?? join(output, safe))
      )
    }
    const marked = await this.#findMarkedDirectory(downloadsFolder, id, safe)
    if (marked !== undefined) return await realPath(marked)
    const path = join(downloadsFolder, safe)
    if ((await this.#inferSubfoldersFromNames({ path, isInbox, creator })).length > 0)
      throw conflictError(
        `${path} looks like an earlier copy of ${name}; use -o to select that copy or a different directory`
      )
    return await realPath(await firstUsable(path, async each => !(await files.lstat(each))))
  }

  /**
   * Whether a previously used path can be reused. False for a path from another computer.
   *
   * @throws NodeError `disk` if the path's disk is not mounted
   */
  async canReuse(path: string): Promise<boolean> {
    const { files } = this.#ports
    if (await files.stat(path)) return true
    await files.checkMounted(dirname(path))
    return (
      files.safeName(basename(path)) === basename(path) && (await files.stat(dirname(path))) !== undefined
    )
  }

  /**
   * Finds the directory in `parent` that has the folder's marker. If several do, chooses the directory called
   * `name`.
   *
   * @throws NodeError `conflict` if several have the marker and none is called `name`
   */
  async #findMarkedDirectory(parent: string, id: string, name: string): Promise<string | undefined> {
    const marked: string[] = []
    for (const each of await this.#foldersIn(parent))
      if (await this.hasMarker({ id, path: join(parent, each) }).catch(this.#ports.onError)) marked.push(each)
    if (marked.includes(name)) return join(parent, name)
    if (marked.length > 1)
      throw conflictError(
        `${parent} has several copies of ${name}; choose one with -o: ${formatPathList(marked)}`
      )
    return marked[0] && join(parent, marked[0])
  }

  /**
   * Adds to `folder` the subfolders that another device created in its directory, e.g. the device that this
   * one replaces.
   */
  async adoptSubfolders(folder: SavedGroupFolder): Promise<void> {
    const { isInbox, subfolders } = folder
    const found: Subfolder[] = []
    for (const peer of (await this.#foldersIn(markerOf(folder))).filter(name => PEER_ID.test(name)))
      for (const name of await this.#foldersIn(join(markerOf(folder), peer))) found.push({ peer, name })
    if (subfolders.length === 0) found.push(...(await this.#inferSubfoldersFromNames(folder)))
    // On a member's device, an inbox directory has a single subfolder. It counts as this member's, even if
    // the new device has a different invitation.
    const { self } = this.#ports
    const isSubmission = folder.creator !== self && found.filter(({ peer }) => peer !== self).length === 1
    for (const { peer, name } of found) {
      const isOwn = isSubmission || this.#isSameMember(peer)
      const isKnown = subfolders.some(each => each.peer === peer || nameKey(each.name) === nameKey(name))
      // Only the creator follows an inbox, so the new device submits the member's earlier files again.
      if (!isKnown && !(isInbox && isOwn && peer !== self)) subfolders.push({ peer, name })
    }
  }

  /**
   * Infers the subfolders of a directory that has no group folder marker from their names. A copied
   * directory may lack hidden files.
   */
  async #inferSubfoldersFromNames({
    path,
    isInbox,
    creator
  }: Pick<SavedGroupFolder, 'path' | 'isInbox' | 'creator'>): Promise<Subfolder[]> {
    const { roster, self, files } = this.#ports
    if (creator === self) return []
    const names = await this.#foldersIn(path)
    const devices = roster()
      .entries()
      .flatMap(({ peer, record }) => (record && peer !== self ? { peer, nickname: record.nickname } : []))
      .filter(({ peer }) => !isInbox || this.#isSameMember(peer))
    return names.some(name => name.startsWith(MARKER))
      ? []
      : devicesByDirectoryName(names, devices, files.safeName)
  }

  #isSameMember(peer: PeerKey): boolean {
    const { membership } = this.#ports
    const device = membership?.state.devices.find(each => each.peer === peer)
    return device !== undefined && device.invitation === membership?.invitation
  }

  async #foldersIn(path: string): Promise<string[]> {
    return (await this.#ports.files.list(path)).flatMap(({ name, isFolder }) => (isFolder ? name : []))
  }

  async hasMarker(folder: Pick<SavedGroupFolder, 'id' | 'path'>): Promise<boolean> {
    return (await this.#ports.files.lstat(markerOf(folder))) !== undefined
  }

  /**
   * Writes the hidden marker directory that identifies the group folder. Never rejects, because the folder
   * works without one.
   */
  async writeMarker(folder: SavedGroupFolder, subfolders = folder.subfolders): Promise<void> {
    const { files, onError } = this.#ports
    for (const inside of ['', ...subfolders.map(({ peer, name }) => join(peer, name))])
      await files.openFolder(join(markerOf(folder), inside)).catch(onError)
  }

  /**
   * Validates the folder's location.
   *
   * @param others - the other joined folders
   * @throws NodeError unless this folder can have exclusive use of its directory
   */
  async check(folder: SavedGroupFolder, others: readonly SavedGroupFolder[]): Promise<void> {
    const { files, follows, realPath, guard, downloadsFolder } = this.#ports
    const { path } = folder
    const overlaps = (other: string): boolean => isInside(other, path) || isInside(path, other)
    await guard.checkTree(path)
    if ((await files.stat(path))?.isFolder === false)
      throw badInputError('output', `${path} is a file; choose another folder with -o`, 'not-a-folder')
    await files.checkMounted(path).catch(error => {
      // A missing directory is allowed, because the user recreates it by joining.
      if (reasonOf(error) !== 'path-missing') throw error
    })
    const own = new Set(
      follows.memberFollows().flatMap(each => (each.groupFolder === folder.id ? each.id : []))
    )
    const used = others.filter(other => overlaps(other.path)).map(({ name }) => `the group folder ${name}`)
    if (isInside(path, await realPath(downloadsFolder))) used.push('the downloads folder')
    for (const { id, name, path: other } of follows.list())
      if (!own.has(id) && overlaps(await realPath(other))) used.push(`the followed folder ${name}`)
    if (used.length === 0) return
    const message = `${path} overlaps ${used[0]}; choose another folder with -o`
    throw conflictError(message, 'group-folder-place')
  }

  /**
   * Returns an unused subfolder name. Another device never gets an existing directory, because the files in
   * that directory would be mistaken for the device's.
   */
  async newSubfolder(folder: SavedGroupFolder, device: { peer: PeerKey; nickname: string }): Promise<string> {
    const { files, self } = this.#ports
    const existing = (await files.list(folder.path)).filter(
      ({ isFolder }) => device.peer !== self || !isFolder
    )
    const taken = new Set([...folder.subfolders, ...existing].map(({ name }) => nameKey(name)))
    return subfolderNames(device, files.safeName).find(name => !taken.has(nameKey(name))) as string
  }

  async hasFiles(path: string): Promise<boolean> {
    return (await this.#ports.files.list(path)).some(({ name }) => !isSystemFile(name))
  }

  /**
   * Returns the paths of stray files and directories, which belong to no device.
   *
   * @param extra - the files in other devices' subfolders that those devices do not share
   */
  async strayPaths(folder: SavedGroupFolder, extra: readonly string[]): Promise<string[]> {
    const known = new Set(folder.subfolders.map(({ name }) => nameKey(name)))
    const top = (await this.#ports.files.list(folder.path)).filter(({ name }) => !known.has(nameKey(name)))
    return [...top.map(({ name }) => join(folder.path, name)).sort(), ...extra]
      .filter(path => !relative(folder.path, path).split(sep).some(isSystemFile))
      .slice(0, MAX_STRAYS)
  }

  async moveStrayFiles(strays: readonly string[], into: string): Promise<MovedStrayFiles> {
    const { files } = this.#ports
    const moved: MovedStrayFiles['moved'] = []
    for (const from of strays) {
      const to = await firstUsable(join(into, basename(from)), async path => !(await files.lstat(path)))
      await this.#moveTree(from, to)
      moved.push({ from, to })
    }
    return { moved }
  }

  /**
   * Moves a tree file by file, because only a file can be moved without the risk of overwriting the target.
   */
  async #moveTree(from: string, to: string): Promise<void> {
    const { files } = this.#ports
    if ((await files.lstat(from))?.isFolder !== true) return void (await files.move(from, to))
    await files.openFolder(to)
    for (const { name } of await files.list(from)) await this.#moveTree(join(from, name), join(to, name))
    await files.removeEmptyFolder(from)
  }
}
