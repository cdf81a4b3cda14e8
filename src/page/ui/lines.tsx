/**
 * Lists that show their first items, and the rest on request.
 */
import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'
import { words } from '../words/words.ts'
import type { Explanation } from './attempt.ts'

const COLLAPSED_ITEMS = 10

export function ExpandableList({ items }: { items: readonly ComponentChild[] }) {
  const [isAll, setAll] = useState(false)
  return (
    <>
      {isAll ? items : items.slice(0, COLLAPSED_ITEMS)}
      {items.length > COLLAPSED_ITEMS && (
        <p>
          <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
            {words.value.group.showAll(items.length)}
          </button>
        </p>
      )}
    </>
  )
}

export function MessageList({ lines, class: className }: { lines: readonly Explanation[]; class?: string }) {
  return (
    <ExpandableList
      items={lines.map((line, i) => (
        <p key={i} class={className}>
          <bdi>{line}</bdi>
        </p>
      ))}
    />
  )
}
