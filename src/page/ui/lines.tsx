/**
 * Lists that show their first items, and the rest on request.
 */
import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'
import { uiStrings } from '../words/ui-strings.ts'
import type { ErrorText } from './attempt.ts'

const COLLAPSED_ITEMS = 10

export function ExpandableList({ items, Row = 'p' }: { items: readonly ComponentChild[]; Row?: 'p' | 'li' }) {
  const [isAll, setAll] = useState(false)
  return (
    <>
      {isAll ? items : items.slice(0, COLLAPSED_ITEMS)}
      {items.length > COLLAPSED_ITEMS && (
        <Row>
          <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
            {uiStrings.value.group.showAll(items.length)}
          </button>
        </Row>
      )}
    </>
  )
}

export function MessageList({ lines, class: className }: { lines: readonly ErrorText[]; class?: string }) {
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
