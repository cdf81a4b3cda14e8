import { Minus, Pencil, Undo2 } from 'lucide'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { Chip, type Tone } from '../ui/chip.tsx'
import type { IconNode } from '../ui/icon.tsx'
import { uiStrings } from '../words/ui-strings.ts'

const LOOKS: Readonly<Record<NonNullable<ListingItem['handIn']>, { tone: Tone; icon?: IconNode }>> = {
  current: { tone: 'good' },
  edited: { tone: 'good', icon: Pencil },
  withdrawn: { tone: 'wait', icon: Undo2 },
  conflict: { tone: 'bad' },
  other: { tone: 'plain', icon: Minus }
}

/** Says whether a file in an inbox is a current hand-in. Empty for any other file. */
export function HandInChip({ item: { handIn } }: { item: ListingItem }) {
  return handIn ? <Chip {...LOOKS[handIn]}>{uiStrings.value.inbox.marks[handIn]}</Chip> : null
}
