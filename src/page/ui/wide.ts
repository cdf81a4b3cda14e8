/**
 * The single width breakpoint for phones, tablets and zoom. It must match the stylesheet.
 */
import { signal } from '@preact/signals'

const query = matchMedia('(min-width: 1000px)')

export const isWideViewport = signal(query.matches)

query.addEventListener('change', ({ matches }) => {
  isWideViewport.value = matches
})
