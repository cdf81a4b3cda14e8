/**
 * Resolves the relative addresses in a document. Pure.
 */
import { tryOrUndefined } from '../../base/try-or-undefined.ts'

/**
 * Returns the listed path that an address names, or undefined if it would leave the document's share.
 *
 * @param document.place - as in a listing. Only the paths of a download do not begin with their share or
 * member.
 */
export function pathInShare(
  { place, path }: { place: string; path: string },
  address: string
): string | undefined {
  const encoded = address.replace(/[#?].*/s, '')
  const decoded = tryOrUndefined(URIError, () => decodeURIComponent(encoded)) ?? encoded
  const rootDepth = place.startsWith('download:') ? 0 : 1

  const names = path.split('/').slice(0, -1)
  if (names.length < rootDepth) return undefined
  if (decoded.startsWith('/')) names.length = rootDepth

  for (const name of decoded.split(/[/\\]/).filter(each => each !== '' && each !== '.')) {
    if (name !== '..') names.push(name.normalize())
    else if (names.length > rootDepth) names.pop()
    else return undefined
  }
  return names.join('/')
}
