import type { IconNode } from 'lucide'
import { h } from 'preact'

export type { IconNode }

/** A decorative Lucide icon. Whatever contains it has its own text or accessible label. */
export function Icon({ of }: { of: IconNode }) {
  return (
    <svg class="symbol" viewBox="0 0 24 24" aria-hidden="true">
      {of.map(([tag, attributes]) => h(tag, attributes))}
    </svg>
  )
}
