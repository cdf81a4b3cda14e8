/**
 * Links on their way through shells, chats and mails: `p2p:<cid>+p=ip4/…+size=7+name=a:20b.txt`.
 *
 * They have only letters, digits and `: / . _ - + =`, of which no shell makes anything, and say first what matters: one that was
 * cut still leads there. Otherwise they say the same as `p2p:<cid>?…`, with `:` for `%`, and addresses without their first
 * slash, which Git Bash takes for a folder of Windows.
 */
import { linksIn } from '../typed/link-text.ts'
import { parseCid } from './cid.ts'
import { ContentError } from './errors.ts'
import { folderParameters, isLink, type Link, parseLink } from './link.ts'

/** An address as most are. Others, such as one with a path on a web server, are left out. */
const PLAIN_ADDRESS = /^\/[\w:/.-]+$/
/** Where IPFS and its gateways have a cid: `ipfs://CID`, `/ipfs/CID`, `https://host/ipfs/CID`, `https://CID.ipfs.host`. */
const IPFS = /^(?:ipfs:\/*|(?:https?:\/\/[^/?#]+)?\/?ipfs\/|https?:\/\/(?=\w+\.ipfs\.))(\w+)([^?#]*)/i

export function formatPlainLink({ cid, name, size, restricted, folder, addresses }: Link): string {
  const parts = addresses.filter(text => PLAIN_ADDRESS.test(text)).map(text => `p=${text.slice(1)}`)
  // Without it strangers would be asked: the last to be cut.
  if (restricted) parts.unshift('restricted=1')
  parts.push(...folderParameters(folder ? { folder } : {}, encode, ':'))
  if (size != null) parts.push(`size=${size}`)
  if (name != null) parts.push(`name=${encode(name)}`)
  return [`p2p:${cid}`, ...parts].join('+')
}

/**
 * Reads a cid, a link of either form, or an address of IPFS, as people paste them.
 *
 * @throws ContentError `bad-link` or `bad-cid`
 */
export function readPasted(text: string): Link {
  const told = decodeWhole(linksIn(text)[0] ?? text.trim())
  if (isLink(told)) return parseLink(told.includes('?') ? told : inOldForm(told))
  const [, cid = told, path = ''] = IPFS.exec(told) ?? []
  if (/\/[^/]/.test(path))
    throw bad(
      `it points to a path inside a folder; use the folder's cid, ${cid}, and select the path with --only`
    )
  return { cid: parseCid(cid).text, addresses: [] }
}

/** A program that puts a link into one of its own encodes it once more. */
function decodeWhole(link: string): string {
  if (link.includes('?') || !link.includes('%')) return link
  try {
    return decodeURIComponent(link)
  } catch {
    throw bad('it contains invalid percent-encoding')
  }
}

/** The last part may have been cut: what says nothing is dropped. */
function inOldForm(link: string): string {
  const [cid, ...parts] = link.split('+')
  const query = parts
    .filter(part => /=./.test(part))
    .map(part =>
      part.startsWith('p=') ? `p=/${part.slice(2)}` : part.replace(/:[\da-f]?$/i, '').replaceAll(':', '%')
    )
  return `${cid}?${query.join('&')}`
}

/** Also what encodeURIComponent leaves as it is, and a last full stop, which looks like the end of a sentence. */
function encode(name: string): string {
  return encodeURIComponent(name)
    .replace(/[!~*'()]|\.$/g, sign => `%${sign.charCodeAt(0).toString(16)}`)
    .replaceAll('%', ':')
}

function bad(reason: string): ContentError {
  return new ContentError({ code: 'bad-link', reason })
}
