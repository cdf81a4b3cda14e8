/**
 * The filters that are added to the query.
 */

import { SlidersHorizontal } from 'lucide'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { ResultFilter } from '../search/filter.ts'
import { isFilterActive, NO_FILTER } from '../search/filter.ts'
import { applyFilter, filter } from '../search/search.ts'
import { Icon } from '../ui/icon.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function Filters({ children }: { children: ComponentChildren }) {
  const w = uiStrings.value
  const [choice, setOpen] = useState<boolean>()
  const isOpen = choice ?? (filter.value.hideMine || filter.value.size !== NO_FILTER.size)

  const set = (change: Partial<ResultFilter>): void => {
    applyFilter({ ...filter.value, ...change })
  }

  return (
    <div class="filters">
      <fieldset class="tabs">
        <legend class="unseen">{w.kindLabel}</legend>
        {(Object.keys(w.kinds) as ResultFilter['kind'][]).map(kind => (
          <label key={kind}>
            <input
              type="radio"
              name="kind"
              checked={filter.value.kind === kind}
              onChange={() => set({ kind })}
            />
            <span>{w.kinds[kind]}</span>
          </label>
        ))}
      </fieldset>
      <button
        type="button"
        class="plain more-filters"
        aria-expanded={isOpen}
        aria-label={w.moreFilters}
        onClick={() => setOpen(!isOpen)}
      >
        <Icon of={SlidersHorizontal} />
      </button>
      <label class="check">
        <input
          type="checkbox"
          checked={filter.value.hideMine}
          onChange={({ currentTarget }) => set({ hideMine: currentTarget.checked })}
        />
        {w.hideMine}
      </label>
      <select
        aria-label={w.sizeLabel}
        value={filter.value.size}
        onChange={({ currentTarget }) => set({ size: currentTarget.value as ResultFilter['size'] })}
      >
        {Object.entries(w.sizes).map(([size, label]) => (
          <option key={size} value={size}>
            {label}
          </option>
        ))}
      </select>
      {children}
      {isFilterActive(filter.value) && (
        <button type="button" class="link" onClick={() => applyFilter(NO_FILTER)}>
          {w.showAll}
        </button>
      )}
    </div>
  )
}
