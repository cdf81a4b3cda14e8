/**
 * The folders that a search hit is in, and how such a folder is named as a download target.
 */

interface Placed {
  path: string
  providers: readonly {
    peerId: string
    how?: string
    confirmed: boolean
    denied?: true | undefined
    path?: string | undefined
  }[]
}

/** Orders `2` before `10`. */
export const compareNames: (a: string, b: string) => number = new Intl.Collator('en', { numeric: true })
  .compare

/** Whose folder a hit is shown in. A connected peer's comes before this node's, which may be a partial download of it. */
export function placeOf<Hit extends Placed>(
  hit: Hit
): { provider: Hit['providers'][number] | undefined; path: string } {
  const peer = hit.providers.find(({ path, confirmed }) => confirmed && path?.includes('/'))
  const provider = peer ?? hit.providers[0]
  return { provider, path: provider?.path ?? hit.path }
}

/** Where each provider has the file, if that is known. */
export function placesOf<Hit extends Placed>(
  hit: Hit
): Array<{ provider: Hit['providers'][number]; path: string }> {
  return hit.providers.flatMap(provider => {
    const path = provider.path ?? (provider.how === 'own' ? hit.path : undefined)
    return path === undefined || provider.denied ? [] : { provider, path }
  })
}

/** Empty for a share itself. */
export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')))
}

export function folderTarget(peerId: string, path: string): string {
  return `${peerId}/${path}`
}

/** The folder above a disc such as `CD1`; any other folder is its own album. */
export function albumOf(path: string): string {
  return /(^|\/)(cd|dis[ck]o?)[ _-]?\d{1,2}\b[^/]*$/i.test(path) ? folderOf(path) : path
}
