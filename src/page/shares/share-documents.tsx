/**
 * Shows how many of a share's documents are searchable by their text, and lists those that could not be read.
 */

import type { Share } from '../../node/api/api.ts'
import { textStrings } from './text-words.ts'

export function ShareDocuments({ documents }: { documents: NonNullable<Share['documents']> }) {
  const w = textStrings.value
  const { indexed, waiting, unread, moreUnread } = documents

  return (
    <>
      <p>{waiting > 0 ? w.reading(indexed, indexed + waiting) : w.indexed(indexed)}</p>
      {unread.length > 0 && (
        <details>
          <summary>{w.unread(unread.length + moreUnread)}</summary>
          {unread.map(({ path, reason }) => (
            <p key={path}>
              <bdi>{path}</bdi>: {w.reasons[reason]}
            </p>
          ))}
          {moreUnread > 0 && <p>{w.moreUnread(moreUnread)}</p>}
        </details>
      )}
    </>
  )
}
