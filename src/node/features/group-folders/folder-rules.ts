/**
 * Chooses subfolder names in a group folder, and resolves a folder name that the user entered. Pure.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { FolderAnnouncement } from '../../../wire/members-message.ts'
import { conflictError, formatPathList, notFoundError } from '../../api/errors.ts'

export interface AnnouncedGroupFolder extends Omit<FolderAnnouncement, 'nonce'> {
  /** A hash of the creator and the announcement. */
  id: string
  creator: PeerKey
  envelope: Uint8Array
}

const MAX_SUBFOLDER_CHARS = 40
const SHORT_ID_CHARS = 8
/** Matches hidden files and the files that file managers create in any folder. */
const SYSTEM_FILES = /^(\.|thumbs\.db$|desktop\.ini$)/i

/** Returns a key for comparing names. Some file systems treat two names with equal keys as the same name. */
export function nameKey(name: string): string {
  return name.normalize('NFKC').toLowerCase()
}

export function isSystemFile(name: string): boolean {
  return SYSTEM_FILES.test(name)
}

/**
 * Yields candidate subfolder names, starting with the device's nickname. Characters that would hide the
 * subfolder or alter its display are removed.
 */
export function* subfolderNames(
  { peer, nickname }: { peer: PeerKey; nickname: string },
  safeName: (name: string) => string
): Generator<string, never> {
  const visible = nickname.replace(/\p{C}/gu, '').replace(/^[.\s]+/, '')
  const name = safeName([...visible].slice(0, MAX_SUBFOLDER_CHARS).join('') || 'member')
  if (!isSystemFile(name)) yield name
  const tagged = `${name}~${peer.slice(-4)}`
  for (let number = 1; ; number++) yield number === 1 ? tagged : `${tagged} (${number})`
}

/**
 * Returns the devices that these directories are named after. A name that matches several devices is omitted.
 */
export function devicesByDirectoryName(
  names: readonly string[],
  devices: ReadonlyArray<{ peer: PeerKey; nickname: string }>,
  safeName: (name: string) => string
): Array<{ peer: PeerKey; name: string }> {
  const existing = new Map(names.map(name => [nameKey(name), name]))
  const claims = devices.flatMap(device => {
    const choices = [...subfolderNames(device, safeName).take(2)]
    const name = choices.flatMap(choice => existing.get(nameKey(choice)) ?? []).at(-1)
    return name === undefined ? [] : { peer: device.peer, name }
  })
  return [...Map.groupBy(claims, ({ name }) => name).values()].filter(({ length }) => length === 1).flat()
}

export function shortFolderId({ id }: { id: string }): string {
  return id.slice(0, SHORT_ID_CHARS)
}

/**
 * Finds a folder by id prefix or name.
 *
 * @throws NodeError `not-found`, or `conflict` if several folders match
 */
export function findFolderByIdOrName<Folder extends { id: string; name: string }>(
  text: string,
  folders: readonly Folder[]
): Folder {
  const byId = folders.filter(({ id }) => text.length >= SHORT_ID_CHARS && id.startsWith(text))
  const found = byId.length > 0 ? byId : folders.filter(({ name }) => nameKey(name) === nameKey(text.trim()))
  if (found.length === 1) return found[0] as Folder
  throw found.length === 0
    ? notFoundError(
        `there is no such group folder: ${text}; see: p2pnode group folder ls`,
        'unknown-group-folder'
      )
    : conflictError(
        `several group folders are named ${text}; use the id of one: ${formatPathList(found.map(shortFolderId))}`,
        'group-folder-name'
      )
}
