/**
 * What somebody means by what stands in the field. Pure; the node reads it once more, and knows better.
 */
export type Typed =
  | { kind: 'nothing' }
  | { kind: 'words'; text: string }
  /** What `p2pnode send` printed at a friend's. */
  | { kind: 'code'; target: string; bootstrap: string[] }
  /** A link, a cid or an address of IPFS. */
  | { kind: 'link'; target: string; bootstrap: string[] }

const CODE = /^(\d{4})((?:[\s.,_–—-]+\p{L}+){3})$/u
const LINK =
  /^(p2pe?:|ipfs:|(https?:\/\/[^/]+)?\/ipfs\/|https?:\/\/\w+\.ipfs\.|baf[a-z2-7]{50,}$|Qm[1-9A-Za-z]{44}$)/
/** People paste the whole command, however the sender starts the program. */
const COMMAND = /^(?:.*p2pnode\S*\s+)?get\s+/i
/** In any text around the command, such as the whole output of `send`. */
const COMMAND_CODE = /p2pnode\S*\s+get\s+["']?(\d{4}(?:-[a-z]+){3,6})/i
/** With the punctuation of a chat message. */
const MARKED_CODE = /^["'`“(<]*(\d{4}(?:-[a-z]+){3})["'`”)>.,!?]+$/i
/** The node ignores marks and a sentence after a link. */
const LINK_IN_TEXT = /\bp2pe?:baf[a-z2-7]{50}.*/s
const BOOTSTRAP = /\s--bootstrap[\s=]+(\S+)/g

export function readTyped(typed: string): Typed {
  const text = typed.trim()
  if (text === '') return { kind: 'nothing' }
  const bootstrap = [...text.matchAll(BOOTSTRAP)].map(([, address = '']) => unquoted(address))
  const [, named] = COMMAND_CODE.exec(text) ?? MARKED_CODE.exec(text) ?? []
  if (named !== undefined) return { kind: 'code', target: named.toLowerCase(), bootstrap }
  const rest = unquoted(text.replace(COMMAND, '').replace(BOOTSTRAP, '').trim())
  const target = LINK_IN_TEXT.exec(rest)?.[0] ?? rest
  const [, number, words = ''] = CODE.exec(target) ?? []
  const code = [number, ...(words.match(/\p{L}+/gu) ?? [])].join('-').toLowerCase()
  // Quotation marks make a phrase of a search.
  if (number !== undefined && !text.startsWith('"')) return { kind: 'code', target: code, bootstrap }
  return LINK.test(target) ? { kind: 'link', target, bootstrap } : { kind: 'words', text }
}

function unquoted(text: string): string {
  return text.replace(/^(["'])(.*)\1$/, '$2')
}
