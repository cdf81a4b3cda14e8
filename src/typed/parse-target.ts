/**
 * The one place that decides what a typed or pasted text is, for commands, routes and the page.
 */
import { codesIn, isCompleteCode, resemblesCode } from './code-text.ts'
import { invitationIn } from './invitation-text.ts'
import { linksIn } from './link-text.ts'

/** More than a mail with the longest link. The rest of a longer text is not searched. */
const MAX_CHARS = 64 * 1024
/** A key of 32 bytes in base64url. */
const KEY_CHARS = 43
const LONGEST_NAME = 256
const PEER_ID = /^12D3KooW\w{44}$/
const FLAG = /\s--(bootstrap|rendezvous)[\s=]+["']?([^\s"']+)/g
/** What is left of a link that lost its beginning, and any other URL. */
const LINK_PART =
  /(?:^|[\s+&?])(?:(?:key|check)(?:=|%3D)[\w-]{20}|p=\/?(?:ip[46]|dns)|restricted=1)|[+&](?:size|name)=|\w:\/\//i
/** Below 24 characters, random text cannot be told from a name. With an extension it is a name, and so is a short part of a path. */
const LONG_RUN = /(?<![\w-])(?:[\w-]{40,}|(?<![/\\])[\w-]{24,}(?![/\\]))(?![\w-]|\.\w)/g
/** A word with an early vowel, a number, or a separator. */
const NAME_PART = /(?:[A-Z]|(?<![a-zA-Z\d]))(?=[a-z]{0,2}[aeiouy]|(?<=[AEIOU]))[a-z]{2,}|\d{3,}|[-_]/g

/**
 * - `invitation`, `encrypted`, `link`, `code`: `text` is that item alone, and may be damaged. A cid counts as a link.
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

/** For a field that also takes queries. Only `words` and numbers may be sent to peers, or put into a URL. */
export function parseText(typed: string): Target {
  const text = typed.trim()
  if (text === '') return { kind: 'nothing', text }
  if (/^\d{1,6}$/.test(text)) return { kind: 'row', text }
  if (/^\d[\d ,-]*$/.test(text) && /[,-]/.test(text)) return { kind: 'rows', text }
  const [, place, id, inside = ''] = /^(download|group-folder):(\w+)(?:\/(.*))?$/s.exec(typed) ?? []
  if (id !== undefined)
    return {
      kind: 'download',
      text: typed,
      id,
      path: inside,
      ...(place !== 'download' && { isGroupFolder: true })
    }
  // A name may end in a space.
  const [peer = '', ...names] = typed.trimStart().split('/')
  const path = names.filter(name => name.trim() !== '').join('/')
  if (PEER_ID.test(peer.trim())) return { kind: 'peer', text, peer: peer.trim(), path }
  return secretIn(text.slice(0, MAX_CHARS)) ?? { kind: 'words', text, peer: peer.trim(), path }
}

/** Whether a text only resembles part of a code or key, as some ordinary names do. */
export function resemblesSecret(typed: string): boolean {
  const { kind, text } = parseText(typed)
  if (kind === 'code') return !isCompleteCode(text) && !LINK_PART.test(typed)
  if (kind !== 'fragment' || LINK_PART.test(text)) return false
  return keyMaterialIn(text).every(({ length }) => length !== KEY_CHARS && length < LONGEST_NAME)
}

/** For a field that names something to fetch. There, a text that only resembles a code is taken for a mistyped one. */
export function parseTarget(typed: string): Target {
  const target = parseText(typed)
  return target.kind === 'words' && resemblesCode(target.text)
    ? { kind: 'code', text: target.text, isOneOfSeveral: false }
    : target
}

/** The addresses of a pasted command, such as the one that `send` prints. */
export function bootstrapIn(typed: string): string[] {
  return flagValues(typed, 'bootstrap')
}

export function rendezvousIn(typed: string): string[] {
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
  // The name of this filter is one typo away from a code word.
  const [code, otherCode] = codesIn(text.replace(/\bcid:\w{40,}/g, ''))
  if (code !== undefined) return { kind: 'code', text: code, isOneOfSeveral: otherCode !== undefined }
  return LINK_PART.test(text) || keyMaterialIn(text).length > 0 ? { kind: 'fragment', text } : undefined
}

/** Pieces of base64url. Each mixes capitals and small letters, and unlike a name does not consist mostly of words and numbers. */
function keyMaterialIn(text: string): string[] {
  return (text.match(LONG_RUN) ?? []).filter(run => {
    const count = (pattern: RegExp): number => (run.match(pattern) ?? []).length / run.length
    const isMixed = count(/[a-z]/g) > 0.1 && count(/[A-Z]/g) > 0.15 && count(/[a-z]+|[A-Z]+|\d+/g) > 0.28
    const isName = count(/[-_]/g) >= 0.15 || (run.match(NAME_PART) ?? []).join('').length >= 0.6 * run.length
    return run.length >= LONGEST_NAME || (isMixed && !isName && !/^(?:12D3KooW|Qm)/.test(run))
  })
}
