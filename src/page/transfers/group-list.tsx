/**
 * A paginated list of transfer groups. A large group shows only its first items, so that it does not bury the
 * other groups.
 */
import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { Person } from '../ui/person.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import type { TransferGroup } from './groups.ts'

const COLLAPSED_ITEMS = 5
/** The number of waiting transfers that a group needs to get a heading with actions for all of them. */
const MIN_FOR_HEADING = 3

interface Props<Item> {
  label: string
  groups: ReadonlyArray<TransferGroup<Item>>
  /** Keyed rows that the first page shows between the unfinished and the finished transfers. */
  beforeFinished: readonly ComponentChild[]
  actions?(group: TransferGroup<Item>): ComponentChild
  /** Renders an item as a keyed `li`. */
  children(item: Item, group: TransferGroup<Item>, hasHeading: boolean): ComponentChild
}

export function TransferGroupList<Item>({ label, groups, beforeFinished, actions, children }: Props<Item>) {
  const w = uiStrings.value
  const [page, setPage] = useState(0)
  const [open, setOpen] = useState<readonly string[]>([])
  const lines = groups.flatMap(group =>
    (open.includes(group.key) ? group.items : group.items.slice(0, COLLAPSED_ITEMS)).map(item => ({
      item,
      group
    }))
  )
  const { from, visible } = paginate(lines, page)
  const heading = (group: TransferGroup<Item>) => {
    const { key, peer, folder, items } = group
    const isOpen = open.includes(key)
    return (
      <li key={key} class="group-head">
        {peer === '' ? w.queue.noPeer : <Person peerId={peer} size={20} />}
        <bdi class="cut" title={folder}>
          {[folder, w.entries(items.length)].filter(Boolean).join(' · ')}
        </bdi>
        {items.length > COLLAPSED_ITEMS && (
          <button
            type="button"
            class="link"
            aria-expanded={isOpen}
            onClick={() => setOpen(isOpen ? open.filter(each => each !== key) : [...open, key])}
          >
            {isOpen ? w.list.fewer : w.group.showAll(items.length)}
          </button>
        )}
        {actions?.(group)}
      </li>
    )
  }

  const rows = visible.map(({ item, group }, i) => {
    const { length } = group.items
    const hasHeading = length > COLLAPSED_ITEMS || (group.stage === 'waiting' && length >= MIN_FOR_HEADING)
    const isFirst = group !== visible[i - 1]?.group
    const row = children(item, group, hasHeading)
    return hasHeading && isFirst ? [heading(group), row] : [row]
  })
  const unfinished = visible.filter(({ group }) => group.stage !== 'finished').length

  return (
    <>
      {/* One flat list, so that a row keeps the focus when it changes its group. */}
      <ul class="list queue">
        {[...rows.slice(0, unfinished), from === 0 ? beforeFinished : [], ...rows.slice(unfinished)].flat()}
      </ul>
      <PaginationButtons label={label} from={from} count={lines.length} onPageChange={setPage} />
    </>
  )
}
