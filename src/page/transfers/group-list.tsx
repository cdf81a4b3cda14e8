/**
 * A paginated list of transfer groups. A large group shows only its first items, so that it does not bury the other groups.
 */
import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'
import { peerNameOf } from '../api/live.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { Avatar } from '../ui/person.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import type { TransferGroup } from './groups.ts'

const COLLAPSED_ITEMS = 5
/** The number of transfers that a group needs to get a heading. In smaller groups, each row shows its own peer and folder. */
const MIN_FOR_HEADING = 3

interface Props<Item> {
  label: string
  groups: ReadonlyArray<TransferGroup<Item>>
  actions?(group: TransferGroup<Item>): ComponentChild
  /** Renders an item as a keyed `li`. @param origin - the item's peer and folder; undefined if the group's heading shows them */
  children(item: Item, group: TransferGroup<Item>, origin: ComponentChild): ComponentChild
}

export function TransferGroupList<Item>({ label, groups, actions, children }: Props<Item>) {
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
    const { key, peer, items } = group
    const isOpen = open.includes(key)
    return (
      <li key={key} class="group-head">
        {peer !== '' && <Avatar peerId={peer} />}
        <Origin group={group} />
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
  return (
    <>
      {/* One flat list, so that a row keeps the focus when it changes its group. */}
      <ul class="queue">
        {visible.flatMap(({ item, group }, i) => {
          const before = visible[i - 1]?.group
          const stage = (
            <li key={group.stage}>
              <h3>{w.queue.stages[group.stage]}</h3>
            </li>
          )
          const hasHeading = group.items.length >= MIN_FOR_HEADING
          return [
            ...(group.stage === before?.stage ? [] : [stage]),
            ...(group === before || !hasHeading ? [] : [heading(group)]),
            children(item, group, hasHeading ? undefined : <Origin group={group} />)
          ]
        })}
      </ul>
      <PaginationButtons label={label} from={from} count={lines.length} onPageChange={setPage} />
    </>
  )
}

function Origin({ group: { peer, folder } }: { group: TransferGroup<unknown> }) {
  return (
    <p class="origin" title={folder}>
      {peer === '' ? (
        uiStrings.value.queue.noPeer
      ) : (
        <BrowseLink at={peer}>
          <bdi>{peerNameOf(peer)}</bdi>
        </BrowseLink>
      )}
      {folder !== '' && (
        <>
          {' '}
          · <bdi>{folder}</bdi>
        </>
      )}
    </p>
  )
}
