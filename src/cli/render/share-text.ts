/**
 * The notes of `shares` on the text of a share's documents.
 */
import { shellSafeName } from '../../base/shell-safe-name.ts'
import type { Share } from '../../node/api/api.ts'
import type { UnreadReason } from '../../node/api/shapes.ts'
import { formatInteger, t } from '../language/language.ts'
import { escapeForTerminal } from './safe-text.ts'
import { formatCount } from './units.ts'

/** @param shown - returns the name under which a path inside the share is shown */
export function textNotes(share: Share, shown: (path: string) => string, isTerminal: boolean): string[] {
  const root = escapeForTerminal(share.path)
  if (share.suggestsText && isTerminal)
    return [
      `${t`note: this share has documents; to let peers find them by their text: p2pnode share --text "${shellSafeName(root, 'PATH')}"`}\n`
    ]
  if (!share.text) return []

  const { indexed = 0, unread = [], moreUnread = 0 } = share.documents ?? {}
  const count = formatInteger(indexed)
  const status =
    share.state === 'ready' && !share.documents?.waiting
      ? t`its documents are searchable by their text (${count})`
      : t`its documents are searchable by their text (${count} so far)`

  const lines = [t`note: ${root}: ${status}`]
  for (const { path, reason } of unread) lines.push(unreadText(escapeForTerminal(shown(path)), reason))
  if (moreUnread > 0) lines.push(t`text not searchable: ${formatCount(moreUnread, 'more file')}`)
  return lines.map(line => `${line}\n`)
}

function unreadText(path: string, reason: UnreadReason): string {
  if (reason === 'cut')
    return t`text searchable only in part: ${path}: for example, it is very long or damaged, or a filter hides rows`

  const cause = {
    'no-text': t('it has no text, and may be a scan'),
    encrypted: t('it is encrypted'),
    damaged: t('it is damaged'),
    'too-large': t('it is too large'),
    'too-slow': t('reading it takes too long'),
    unsupported: t('its format is not supported; save it as PDF or in a current Office format')
  }[reason]
  return t`text not searchable: ${path}: ${cause}`
}
