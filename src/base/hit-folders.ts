/**
 * Groups search hits by the folder that they are in, and names such a folder as a download target.
 */

interface Placed {
  path: string
  providers: readonly { peerId: string; confirmed: boolean }[]
}

export interface HitFolder<Hit> {
  /** Empty for the hits that are shares themselves. */
  path: string
  /** Whose folder it is. */
  peerId: string
  hits: Hit[]
}

const FOLDER_TARGET = /^(12D3KooW\w{44})\/(.+)$/s

/** Orders `2` before `10`. */
export const compareNames: (a: string, b: string) => number = new Intl.Collator('en', { numeric: true })
  .compare

/** Folders in the order of their first hit; their hits in natural order. */
export function hitFolders<Hit extends Placed>(hits: Iterable<Hit>): HitFolder<Hit>[] {
  const folders = new Map<string, HitFolder<Hit>>()
  for (const hit of hits) {
    const path = hit.path.slice(0, Math.max(0, hit.path.lastIndexOf('/')))
    // The path of a hit is that of its first provider.
    const peerId = hit.providers[0]?.peerId ?? ''
    const key = path === '' ? '' : folderTarget(peerId, path)
    const folder = folders.get(key) ?? { path, peerId, hits: [] }
    folders.set(key, folder)
    folder.hits.push(hit)
  }
  for (const folder of folders.values())
    if (folder.path !== '') folder.hits.sort((a, b) => compareNames(a.path, b.path))
  return [...folders.values()]
}

export function folderTarget(peerId: string, path: string): string {
  return `${peerId}/${path}`
}

export function parseFolderTarget(text: string): { peerId: string; path: string } | undefined {
  const [, peerId, path] = FOLDER_TARGET.exec(text) ?? []
  return peerId === undefined || path === undefined ? undefined : { peerId, path }
}
