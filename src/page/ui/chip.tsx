import { ArrowDown, Check, CirclePause, Clock, TriangleAlert } from 'lucide'
import type { ComponentChildren } from 'preact'
import { Icon, type IconNode } from './icon.tsx'

export type Tone = 'good' | 'busy' | 'wait' | 'bad' | 'plain'

export const TONE_ICONS: Readonly<Record<Tone, IconNode>> = {
  good: Check,
  busy: ArrowDown,
  wait: Clock,
  bad: TriangleAlert,
  plain: CirclePause
}

/** A state, in a colour, a symbol and a word or two. */
export function Chip({
  tone,
  icon = TONE_ICONS[tone],
  hue,
  children
}: {
  tone: Tone
  icon?: IconNode | undefined
  hue?: number | undefined
  children: ComponentChildren
}) {
  return (
    <span class={`chip ${tone}`} style={{ '--h': hue }}>
      <Icon of={icon} />
      <span class="cut">{children}</span>
    </span>
  )
}
