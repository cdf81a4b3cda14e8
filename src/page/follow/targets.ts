/**
 * Tracks which folders of peers are followed. A follow reports its author and name, but not its path in the author's share.
 */
import { signal } from '@preact/signals'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Follow } from '../../node/api/api.ts'
import { storageKey } from '../api/client.ts'
import { groupFolders } from '../api/folders.ts'
import { follows } from '../api/live.ts'

const KEY = storageKey('followed')

/** The targets followed from this browser, by follow id. */
const targets = signal(new URLSearchParams(localStorage.getItem(KEY) ?? ''))

export function rememberFollowedTarget(target: string, { id }: Follow): void {
  const kept = [...targets.value].filter(
    ([other]) => other !== id && follows.value.some(each => each.id === other)
  )
  const all: Array<[string, string]> = [...kept, [id, target]]
  targets.value = new URLSearchParams(all)
  // Persist only paths, because a link may contain a key.
  const paths = all.filter(([, each]) => /^\w+\//.test(each))
  localStorage.setItem(KEY, String(new URLSearchParams(paths)))
}

/**
 * Whether `target` is followed. A follow that was not started in this browser is matched with the author's share of the same
 * name.
 */
export function isTargetFollowed(target: string): boolean {
  return follows.value.some(({ id, author, name, groupFolder }) => {
    const share = groupFolders.value.find(folder => folder.id === groupFolder)?.name ?? name
    const remembered = targets.value.get(id)
    const isPath = remembered?.startsWith(`${author.peerId}/`) === true
    return target === remembered || (!isPath && target === remoteFolderPath(author.peerId, share))
  })
}

/** Whether this browser has followed all files of `target`, so that a download would only save a second copy. */
export function isTargetFullyFollowed(target: string): boolean {
  return follows.value.some(({ id, only }) => only === undefined && targets.value.get(id) === target)
}
