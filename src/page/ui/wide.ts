/**
 * The single width breakpoint for phones, tablets and zoom. It must match the stylesheet.
 */
import { signal } from '@preact/signals'

const query = matchMedia('(min-width: 1000px)')

export const isWideViewport = signal(query.matches)

query.addEventListener('change', ({ matches }) => {
  isWideViewport.value = matches
})

const low = matchMedia('(min-width: 1000px) and (max-height: 939px)')

/** Whether the window is wide but short, as on a laptop. The Home view then makes more space for its actions. */
export const isShortViewport = signal(low.matches)

low.addEventListener('change', ({ matches }) => {
  isShortViewport.value = matches
})
