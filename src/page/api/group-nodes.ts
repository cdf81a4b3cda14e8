/**
 * The nodes that this computer runs, one for each group. Only an administrator sees them.
 */

import { computed, signal } from '@preact/signals'
import { MAIN_NODE } from '../../base/node-names.ts'
import type { GroupNode } from '../../node/api/group-node-shapes.ts'
import { callApi, isAdmin, NODE, storageKey } from './client.ts'

/** One hue for each possible node, the most distinct first. */
const HUES = [235, 150, 25, 305, 80, 190, 345, 115, 270]
const HUES_KEY = storageKey('hues', MAIN_NODE)

/** Leaves out the nodes that have not joined their group yet. */
export const groupNodes = signal<readonly GroupNode[]>([])
export const hasSeveralNodes = computed(
  () => isAdmin.value && (NODE !== MAIN_NODE || groupNodes.value.length > 1)
)
/** The nodes of the groups other than this page's, including those that are not running. */
export const otherGroupNodes = computed(() =>
  groupNodes.value.filter(({ name, group, problem }) => name !== NODE && (group || problem))
)
/** The name of the node that has each hue. It is stored, so that no hue changes when a group is added. */
const hueOwners = signal<readonly string[]>(localStorage.getItem(HUES_KEY)?.split(' ') ?? [MAIN_NODE])

export async function refreshGroupNodes(): Promise<void> {
  if (!isAdmin.peek()) return

  const { groups } = await callApi('GET /groups', { node: MAIN_NODE })
  groupNodes.value = groups.filter(({ name, group, problem }) => name === MAIN_NODE || group || problem)

  const names = groupNodes.value.map(({ name }) => name)
  const added = names.filter(name => !hueOwners.value.includes(name))
  hueOwners.value = HUES.map((_, i) => names.find(name => name === hueOwners.value[i]) ?? added.shift() ?? '')
  localStorage.setItem(HUES_KEY, hueOwners.value.join(' '))
}

export function refreshGroupNodesInBackground(): void {
  refreshGroupNodes().catch(error => console.debug('the group nodes could not be read', error))
}

/** Adds the node's name to a group's if another node's group has the same name. */
export function distinctGroupName(groupName: string, node = NODE): string {
  const hasNamesake = groupNodes.value.some(({ name, group }) => name !== node && group?.name === groupName)
  return hasNamesake ? `${groupName} (${node})` : groupName
}

export function hueOfNode(name: string): number | undefined {
  return HUES[hueOwners.value.indexOf(name)]
}
