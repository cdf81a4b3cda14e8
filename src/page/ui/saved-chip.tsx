import { RefreshCw, SearchX } from 'lucide'
import { uiStrings } from '../words/ui-strings.ts'
import { Chip } from './chip.tsx'
import { type SavedFacts, savedStateOf } from './saved-state.ts'

/** The state of a saved file or folder. Without any fact, it says that the user has it. */
export function SavedChip(facts: SavedFacts) {
  const { tone, text } = savedStateOf(facts, uiStrings.value)
  const isAboutUpdates = facts.follow ? tone === 'good' : facts.state === 'outdated'
  const icon = isAboutUpdates ? RefreshCw : undefined

  return (
    <Chip tone={tone} icon={facts.state === 'missing' ? SearchX : icon}>
      {text}
    </Chip>
  )
}
