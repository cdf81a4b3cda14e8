/**
 * Names this page's group wherever something is published or sent, if this computer is in several.
 */
import { computed } from '@preact/signals'
import { Users } from 'lucide'
import { useEffect } from 'preact/hooks'
import { NODE } from '../api/client.ts'
import {
  distinctGroupName,
  hasSeveralNodes,
  hueOfNode,
  refreshGroupNodesInBackground
} from '../api/group-nodes.ts'
import { status } from '../api/live.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { Chip } from './chip.tsx'
import { showToast } from './toast.tsx'

export const networkName = computed(() => {
  const group = status.value?.group
  return group ? distinctGroupName(group.name) : uiStrings.value.frame.openNetwork
})

export function GroupChip() {
  // No event reports a group that was added elsewhere.
  useEffect(refreshGroupNodesInBackground, [])
  if (!hasSeveralNodes.value) return null

  return (
    <Chip tone="busy" icon={Users} hue={hueOfNode(NODE)}>
      <bdi>{networkName.value}</bdi>
    </Chip>
  )
}

/** Shows a result that needs no message on a computer with one node. */
export function showResultInGroup(text: string): void {
  if (hasSeveralNodes.value) showToast(text, <GroupChip />)
}
