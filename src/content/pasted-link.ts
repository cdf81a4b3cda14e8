/**
 * A link format that survives shells, chats and email: `p2p:<cid>+p=ip4/…+size=7+name=a:20b.txt`.
 *
 * It uses only letters, digits and `: / . _ - + =`, which no shell interprets, and puts the most important
 * parts first, so that a truncated link still works. Otherwise it is equivalent to `p2p:<cid>?…`, with `:`
 * instead of `%`. Addresses omit their leading slash, because Git Bash would convert them to Windows paths.
 */
import { linksIn } from '../typed/link-text.ts'
import { parseCid } from './cid.ts'
import { ContentError } from './errors.ts'
import { formatFolderParameters, isLink, type Link, parseLink } from './link.ts'

/**
 * Matches an address that needs no escaping. Other addresses, e.g. with an HTTP path, are omitted from the
 * link.
 */
const PLAIN_ADDRESS = /^\/[\w:/.-]+$/
/**
 * Matches the cid in an IPFS or gateway URL: `ipfs://CID`, `/ipfs/CID`, `https://host/ipfs/CID`,
 * `https://CID.ipfs.host`.
 */
const IPFS = /^(?:ipfs:\/*|(?:https?:\/\/[^/?#]+)?\/?ipfs\/|https?:\/\/(?=\w+\.ipfs\.))(\w+)([^?#]*)/i

export function formatPlainLink({ cid, name, size, restricted, folder, addresses }: Link): string {
  const parts = addresses.filter(text => PLAIN_ADDRESS.test(text)).map(text => `p=${text.slice(1)}`)
  // `restricted` goes first so that truncation loses it last: without it, the downloader would query peers
  // outside the audience.
  if (restricted) parts.unshift('restricted=1')
  parts.push(...formatFolderParameters(folder ? { folder } : {}, encode, ':'))
  if (size != null) parts.push(`size=${size}`)
  if (name != null) parts.push(`name=${encode(name)}`)
  return [`p2p:${cid}`, ...parts].join('+')
}

/**
 * Parses a pasted cid, link in either format, or IPFS URL.
 *
 * @throws ContentError `bad-link` or `bad-cid`
 */
export function parsePastedLink(text: string): Link {
  const decoded = undoExtraEncoding(linksIn(text)[0] ?? text.trim())
  if (isLink(decoded)) return parseLink(decoded.includes('?') ? decoded : toQueryForm(decoded))
  const [, cid = decoded, path = ''] = IPFS.exec(decoded) ?? []
  if (/\/[^/]/.test(path))
    throw badLinkError(
      `it points to a path inside a folder; use the folder's cid, ${cid}, and select the path with --only`
    )
  return { cid: parseCid(cid).text, addresses: [] }
}

/** Removes the extra percent-encoding that a program adds when it embeds a link in its own URL. */
function undoExtraEncoding(link: string): string {
  if (link.includes('?') || !link.includes('%')) return link
  try {
    return decodeURIComponent(link)
  } catch {
    throw badLinkError('it contains invalid percent-encoding')
  }
}

/**
 * Converts a plain link to the `p2p:<cid>?…` format. Drops parts without a value and incomplete escapes,
 * because the link may be truncated.
 */
function toQueryForm(link: string): string {
  const [cid, ...parts] = link.split('+')
  const query = parts
    .filter(part => /=./.test(part))
    .map(part =>
      part.startsWith('p=') ? `p=/${part.slice(2)}` : part.replace(/:[\da-f]?$/i, '').replaceAll(':', '%')
    )
  return `${cid}?${query.join('&')}`
}

/**
 * Encodes a name, including the `!~*'()` that encodeURIComponent skips and a final dot, which could be
 * mistaken for the end of a sentence.
 */
function encode(name: string): string {
  return encodeURIComponent(name)
    .replace(/[!~*'()]|\.$/g, sign => `%${sign.charCodeAt(0).toString(16)}`)
    .replaceAll('%', ':')
}

function badLinkError(reason: string): ContentError {
  return new ContentError({ code: 'bad-link', reason })
}
