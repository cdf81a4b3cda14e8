/**
 * Shareable links to content: `p2p:<cid>?name=…&size=…&path=…&share=…&restricted=1&p=<address>…`.
 */
import { MAX_ADDRESS_BYTES, MAX_FOLLOWED_PATH_BYTES, MAX_NAME_BYTES } from '../wire/limits.ts'
import { parseCid } from './cid.ts'
import { ContentError } from './errors.ts'

const SCHEME = 'p2p:'

/** The maximum number of addresses in a link. More would not fit in a QR code anyway. */
export const MAX_LINK_ADDRESSES = 16
/** The maximum link length. It allows every part at its longest, with each byte encoded as `%xx`. */
const MAX_LINK_CHARS = 32 * 1024
const SHARE_ID = /^[0-9a-f]{8}$/

export interface Link {
  cid: string
  /** The suggested name. It is untrusted, and must be sanitised before use as a file name. */
  name?: string
  /** The size that the link claims, in bytes. */
  size?: number
  /**
   * Set if the content is shared only with an audience. The downloader then does not query other peers for
   * it.
   */
  restricted?: true
  /**
   * For a shared folder, the share's id at the peer in `addresses` and the path within the share (empty for
   * its root).
   */
  folder?: { share: string; path: string }
  /** Multiaddrs of peers that may have the content. This module does not parse them. */
  addresses: string[]
}

/** Whether `text` starts with the link scheme; the rest is not validated. */
export function isLink(text: string): boolean {
  return text.slice(0, SCHEME.length).toLowerCase() === SCHEME
}

export function formatLink(link: Link): string {
  const parts: string[] = []
  if (link.name != null) parts.push(`name=${encode(link.name)}`)
  if (link.size != null) parts.push(`size=${link.size}`)
  parts.push(...formatFolderParameters(link, encode, '%'))
  if (link.restricted) parts.push('restricted=1')
  for (const address of link.addresses) parts.push(`p=${encode(address)}`)
  return `${SCHEME}${link.cid}${parts.length > 0 ? '?' : ''}${parts.join('&')}`
}

/**
 * Formats the `path` and `share` parameters. The share id is last and has a fixed length, so that a truncated
 * link cannot refer to another folder.
 */
export function formatFolderParameters(
  { folder }: Pick<Link, 'folder'>,
  encoded: (text: string) => string,
  percent: string
): string[] {
  if (folder === undefined || Buffer.byteLength(folder.path) > MAX_FOLLOWED_PATH_BYTES) return []
  // A folder called `p2p:…` must not look like a second link.
  const path = encoded(folder.path).replace(/(?<=p)2(?=p)/gi, `${percent}32`)
  return [...(path === '' ? [] : [`path=${path}`]), `share=${folder.share}`]
}

/**
 * Parses a link, ignoring unknown parameters.
 *
 * @throws ContentError `bad-link`, or `bad-cid` if only the cid is invalid
 */
export function parseLink(text: string): Link {
  if (!isLink(text)) throw badLinkError('it does not begin with p2p:')
  if (text.length > MAX_LINK_CHARS) throw badLinkError(`longer than ${MAX_LINK_CHARS} characters`)
  const [cid = '', query = ''] = text.slice(SCHEME.length).split('?', 2)
  const link: Link = { cid: parseCid(cid).text, addresses: [] }
  const parameters = new URLSearchParams(query)
  for (const [key, value] of parameters) {
    if (key === 'name') link.name = checkLength(value, MAX_NAME_BYTES, 'name')
    else if (key === 'size') link.size = parseSize(value)
    else if (key === 'restricted') link.restricted = true
    else if (key === 'p') link.addresses.push(checkLength(value, MAX_ADDRESS_BYTES, 'address'))
  }
  const [share, path] = [parameters.get('share') ?? '', parameters.get('path')]
  if (SHARE_ID.test(share))
    link.folder = { share, path: path ? checkLength(path, MAX_FOLLOWED_PATH_BYTES, 'path').normalize() : '' }
  if (link.addresses.length > MAX_LINK_ADDRESSES)
    throw badLinkError(`it has more than ${MAX_LINK_ADDRESSES} addresses`)
  return link
}

/** Like encodeURIComponent, but leaves `/` and `:` readable, because RFC 3986 allows both in a query. */
function encode(text: string): string {
  return encodeURIComponent(text).replaceAll('%2F', '/').replaceAll('%3A', ':')
}

function parseSize(value: string): number {
  const size = Number(value)
  if (!/^\d+$/.test(value) || !Number.isSafeInteger(size))
    throw badLinkError(`size ${JSON.stringify(value.slice(0, 40))}`)
  return size
}

function checkLength(value: string, maxBytes: number, what: string): string {
  if (value === '') throw badLinkError(`empty ${what}`)
  if (Buffer.byteLength(value) > maxBytes) throw badLinkError(`${what} longer than ${maxBytes} bytes`)
  return value
}

function badLinkError(reason: string): ContentError {
  return new ContentError({ code: 'bad-link', reason })
}
