/**
 * One breakpoint for phone, tablet and zoom, the same as in the style.
 */
import { signal } from '@preact/signals'

const query = matchMedia('(min-width: 1000px)')

export const isWide = signal(query.matches)

query.addEventListener('change', ({ matches }) => {
  isWide.value = matches
})

const low = matchMedia('(min-width: 1000px) and (max-height: 939px)')

/** A laptop's window: the first page makes room for its actions. */
export const isLow = signal(low.matches)

low.addEventListener('change', ({ matches }) => {
  isLow.value = matches
})
