/**
 * Classifies typed or pasted text. Commands, routes and the web page all use this one parser.
 */
import { codesIn, isCompleteCode, resemblesCode } from './code-text.ts'
import { invitationIn } from './invitation-text.ts'
import { linksIn } from './link-text.ts'

/**
 * The maximum number of characters that are scanned for links and secrets: enough for an email containing the
 * longest share link.
 */
const MAX_CHARS = 64 * 1024
/** The length of a 32-byte key in base64url. */
const KEY_CHARS = 43
const LONGEST_NAME = 256
const PEER_ID = /^12D3KooW\w{44}$/
const FLAG = /\s--(bootstrap|rendezvous)[\s=]+["']?([^\s"']+)/g
/** Matches the remainder of a share link whose beginning is missing, or any other URL. */
const LINK_PART =
  /(?:^|[\s+&?])(?:(?:key|check)(?:=|%3D)[\w-]{20}|p=\/?(?:ip[46]|dns)|restricted=1)|[+&](?:size|name)=|\w:\/\//i
/**
 * Matches strings that may be key material. Below 24 characters, random text is indistinguishable from a
 * name. A string with an extension counts as a name, as does a short path segment.
 */
const LONG_RUN = /(?<![\w-])(?:[\w-]{40,}|(?<![/\\])[\w-]{24,}(?![/\\]))(?![\w-]|\.\w)/g
/** Matches the typical parts of a file name: a word with a vowel near its start, a number, or a separator. */
const NAME_PART = /(?:[A-Z]|(?<![a-zA-Z\d]))(?=[a-z]{0,2}[aeiouy]|(?<=[AEIOU]))[a-z]{2,}|\d{3,}|[-_]/g

/**
 * - `invitation`, `encrypted`, `link`, `code`: `text` is that item alone, and may be damaged. A cid counts as
 *   a link.
 * - `fragment`: part of a link, a key or an invitation, or the URL of something else
 * - `row`, `rows`: numbers in the last list: `3`, `1,4,7-9`
 * - `download`: `download:ID/PATH`, a file that a download wrote
 * - `peer`: a PeerId, with or without a path
 * - `words`: a query, the name of a file, or a nickname with or without a path
 */
export type Target = { text: string } & (
  | { kind: 'nothing' | 'fragment' | 'row' | 'rows' }
  | { kind: 'invitation' | 'encrypted' | 'link' | 'code'; isOneOfSeveral: boolean }
  | { kind: 'download'; id: string; path: string; isGroupFolder?: true }
  | { kind: 'peer'; peer: string; path: string }
  | { kind: 'words'; peer: string; path: string }
)

/**
 * Parses the text of a field that also accepts queries. Only `words` and numbers may be sent to peers, or put
 * into a URL.
 */
export function parseQueryOrTarget(typed: string): Target {
  const text = typed.trim()
  if (text === '') return { kind: 'nothing', text }
  if (/^\d{1,6}$/.test(text)) return { kind: 'row', text }
  if (/^\d[\d ,-]*$/.test(text) && /[,-]/.test(text)) return { kind: 'rows', text }
  const [, prefix, id, inside = ''] = /^(download|group-folder):(\w+)(?:\/(.*))?$/s.exec(typed) ?? []
  if (id !== undefined)
    return {
      kind: 'download',
      text: typed,
      id,
      path: inside,
      ...(prefix !== 'download' && { isGroupFolder: true })
    }
  // Trim only the start of the text, because a file name may end in a space.
  const [peer = '', ...names] = typed.trimStart().split('/')
  const path = names.filter(name => name.trim() !== '').join('/')
  if (PEER_ID.test(peer.trim())) return { kind: 'peer', text, peer: peer.trim(), path }
  return secretIn(text.slice(0, MAX_CHARS)) ?? { kind: 'words', text, peer: peer.trim(), path }
}

/** Whether a text looks like part of a transfer code or key, but could also be an ordinary file name. */
export function resemblesSecret(typed: string): boolean {
  const { kind, text } = parseQueryOrTarget(typed)
  if (kind === 'code') return !isCompleteCode(text) && !LINK_PART.test(typed)
  if (kind !== 'fragment' || LINK_PART.test(text)) return false
  return keyMaterialIn(text).every(({ length }) => length !== KEY_CHARS && length < LONGEST_NAME)
}

/**
 * Parses the text of a field that names something to fetch. Text that looks like a transfer code but is not
 * valid is treated as a mistyped code.
 */
export function parseTarget(typed: string): Target {
  const target = parseQueryOrTarget(typed)
  return target.kind === 'words' && resemblesCode(target.text)
    ? { kind: 'code', text: target.text, isOneOfSeveral: false }
    : target
}

/** Returns the `--bootstrap` addresses in a pasted command, such as the one that `send` prints. */
export function bootstrapAddressesIn(typed: string): string[] {
  return flagValues(typed, 'bootstrap')
}

export function rendezvousAddressesIn(typed: string): string[] {
  return flagValues(typed, 'rendezvous')
}

function flagValues(typed: string, flag: string): string[] {
  return [
    ...new Set([...typed.matchAll(FLAG)].flatMap(([, name, value = '']) => (name === flag ? value : [])))
  ]
}

function secretIn(text: string): Target | undefined {
  const [link, otherLink] = linksIn(text)
  const invitation = invitationIn(text.replace(/\p{Cf}/gu, ''))
  if (invitation !== undefined && (link === undefined || /p2pnode-/i.test(text.replace(link, ''))))
    return { kind: 'invitation', text: invitation, isOneOfSeveral: false }
  if (link !== undefined)
    return {
      kind: /^p2pe:/i.test(link) ? 'encrypted' : 'link',
      text: link,
      isOneOfSeveral: otherLink !== undefined
    }
  // Removes `cid:` filters first, because `cid` is one typo away from a code word.
  const [code, otherCode] = codesIn(text.replace(/\bcid:\w{40,}/g, ''))
  if (code !== undefined) return { kind: 'code', text: code, isOneOfSeveral: otherCode !== undefined }
  return LINK_PART.test(text) || keyMaterialIn(text).length > 0 ? { kind: 'fragment', text } : undefined
}

/**
 * Returns the substrings that look like base64url: they mix upper and lower case and, unlike names, are not
 * mostly words and numbers.
 */
function keyMaterialIn(text: string): string[] {
  return (text.match(LONG_RUN) ?? []).filter(run => {
    const count = (pattern: RegExp): number => (run.match(pattern) ?? []).length / run.length
    const isMixed = count(/[a-z]/g) > 0.1 && count(/[A-Z]/g) > 0.15 && count(/[a-z]+|[A-Z]+|\d+/g) > 0.28
    const isName = count(/[-_]/g) >= 0.15 || (run.match(NAME_PART) ?? []).join('').length >= 0.6 * run.length
    return run.length >= LONGEST_NAME || (isMixed && !isName && !/^(?:12D3KooW|Qm)/.test(run))
  })
}
