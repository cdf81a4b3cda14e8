/**
 * Finds share links and cids in text, as mail and chat deliver them: wrapped, quoted, escaped, and among
 * other words.
 */

const SCHEME = /(?<![a-z\d]|name=)p2pe?:(?=$|\S|[\s>]{1,8}(?:baf|Qm))/gi
/** Matches a percent-encoded share link inside the URL of a mail filter or a redirect. */
const ENCODED = /p2pe?%(?:25)?3A[\w%.~+*!()'-]*/gi
/**
 * Matches the start of a cid or an IPFS address. Skips a `cid:` filter, and a cid with an extension, which is
 * a file name.
 */
const CID =
  /(?:ipfs:\/*|(?:https?:\/\/[^\s/?#]{1,255})?\/?\bipfs\/|https?:\/\/(?=\w{1,64}\.ipfs\.)|(?<![\w/.:=-])(?=(?:baf[ky][a-z2-7]{4}|BAF[KY][A-Z2-7]{4}|Qm\w{20})\w{0,64}(?!\w|\.\w)))/g
/** Matches a search filter, which makes the text a query rather than a cid to download. */
const FILTER = /(?:^|\s)-?(?:mime|ext|size|newer):\S/
/** Matches text that ends a link. At the start of a line, `>` marks a quotation instead. */
const END = /["`“”„«»‹›‘’‚<]|(?<=[^\s>])>|\]\(|\s--[a-z]/
const GAP = /[\s\p{Cc}][\s\p{Cc}>]*/u
const PARAMETER = /[+&?](?:p|size|name|restricted|share|path|key|check)=/g
const NAMED_PARAMETER = /^(?:p|size|name|restricted|share|path|key|check)=/
/** The range of line lengths at which mail programs wrap text. */
const MIN_LINE = 40
const MAX_LINE = 100
/** The maximum number of whitespace-separated pieces per link. The longest link is 32 KiB. */
const MAX_PIECES = 1_000

/**
 * Returns the distinct links in a text or, if it has none, its cids and IPFS addresses. The results may be
 * damaged.
 */
export function linksIn(typed: string): string[] {
  // Shells decode the byte order mark of a UTF-16 file, as PowerShell writes it, to U+FFFD.
  const text = typed
    .replace(/[\p{Cf}\ufffd]/gu, '')
    .replaceAll('&amp;', '&')
    .replace(ENCODED, link => ` <${decoded(link)}>`)
  const [starts = []] = (FILTER.test(text) ? [SCHEME] : [SCHEME, CID])
    .map(pattern => [...text.matchAll(pattern)].map(({ index }) => index))
    .filter(found => found.length > 0)
  const links = starts.map((start, i) => {
    const [region = ''] = text.slice(start, starts[i + 1]).split(END, 1)
    const marks = text[start - 1] === '_' ? /['.,;:!?)\]}*~[(_]{1,16}$/ : /['.,;:!?)\]}*~[(]{1,16}$/
    return unwrapped(region.split(GAP, MAX_PIECES).filter(Boolean))
      .replace(/^(p2pe?:)\/+/i, '$1')
      .replace(marks, end => (/^p2pe?:$/i.test(region.trim()) ? end : ''))
  })
  return [...new Set(links)]
}

/**
 * Rejoins a share link that line wrapping has split into pieces, and drops the words that follow the link.
 */
function unwrapped(pieces: readonly string[]): string {
  // Some programs turn `+` into a space.
  const parts = pieces.map((piece, i) =>
    i > 0 && NAMED_PARAMETER.test(piece) && !/[+&?]$/.test(pieces[i - 1] ?? '') ? `+${piece}` : piece
  )
  const last = [...parts.join('').matchAll(PARAMETER)].at(-1)
  const certain = last === undefined ? 0 : last.index + last[0].length
  let link = parts[0] ?? ''
  for (let i = 1; i < parts.length; i++) {
    const next = parts[i] as string
    if (link.length > certain && !isFullLine(parts, i - 1) && !continues(link, next)) break
    link += next
  }
  return link
}

function isFullLine(parts: readonly string[], index: number): boolean {
  const { length } = parts[index] as string
  const before = parts[index - 1]?.length ?? Number.POSITIVE_INFINITY
  // The link may start in the middle of the first line, so the second line may be longer.
  return length >= MIN_LINE && length <= MAX_LINE && (index === 1 ? length >= before : length === before)
}

function continues(link: string, next: string): boolean {
  const [, cid] = /(?:^|[:/])(baf[a-z2-7]*|Qm\w*|)$/i.exec(link) ?? []
  if (cid !== undefined && !link.includes('=')) return cid.length < (cid.startsWith('Qm') ? 46 : 59)
  if (/[+&?]$/.test(link) && link.includes('=')) return true
  // The next piece is another URL, or the timestamp of the next chat message.
  if (/:\/\/|^[[(]|^\d\d?:\d\d(?::\d\d)?\W*$/.test(next)) return false
  if (!/name=[^+&]*$/.test(link)) return link.includes('=') && /^[\w:/.%-]*(?:[\d/]|\B[A-Z])/.test(next)
  return /[:%][\dA-F]{2}/.test(next) || (!/\.\w{1,5}[.,!?]?$/.test(link) && /^[\w-]*\.\w{1,5}\W*$/.test(next))
}

function decoded(link: string): string {
  try {
    const once = decodeURIComponent(link)
    return /^p2pe?:/i.test(once) ? once : decodeURIComponent(once)
  } catch {
    // The link was truncated inside an escape sequence. The cid comes first, so it may still be complete.
    return link.replace(/%(?:25)?3A/i, ':').replace(/%.*/, '')
  }
}
