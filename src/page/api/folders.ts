/**
 * The node's group folders, recently arrived files and transfer offers. All are empty for roles other than
 * admin.
 */
import { computed, effect, signal } from '@preact/signals'
import type { Arrival, Follow, OfferList } from '../../node/api/api.ts'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { changeReader } from './change-reader.ts'
import { callApi, isAdmin } from './client.ts'
import { latestResponseSetter } from './latest-response.ts'
import {
  arrivalsRevision,
  foldersRevision,
  follows,
  memberStateOf,
  peerDisplayName,
  sendsRevision,
  shares,
  status
} from './live.ts'

export const groupFolders = signal<readonly GroupFolder[]>([])
/** The recently arrived files. Undefined until the list has been fetched from the node. */
export const arrivals = signal<readonly Arrival[] | undefined>(undefined)
export const offerList = signal<OfferList>({ offers: [], alwaysAccepted: [] })

export const isGroupMember = computed(() => status.value?.group?.isRemoved === false)
/** The follows that are not part of a group folder. */
export const standaloneFollows = computed(() =>
  follows.value.filter(({ groupFolder }) => groupFolder === undefined)
)
export const showsGroupFolders = computed(
  () => isAdmin.value && (isGroupMember.value || groupFolders.value.length > 0)
)

/**
 * The browse location and display name of each member's subfolder of a group folder, by local path. The name
 * is `FOLDER` for this node's subfolder, and `FOLDER · MEMBER` for the others.
 */
export const groupSubfolders = computed(() => {
  const found = new Map<string | null | undefined, { place: string; name: string }>()
  for (const { id, name, own, members } of groupFolders.value) {
    const place = `group-folder:${id}`
    if (own !== null) found.set(own.path, { place, name })
    for (const member of members)
      if (member.path !== null)
        found.set(member.path, { place, name: `${name} · ${peerDisplayName(member)}` })
  }
  return found
})

/** Whether this device hands in files to an inbox whose creator is offline. */
export function isWaitingForCreator({ isInbox, own, problem, creator }: GroupFolder): boolean {
  const canAdd = isInbox && own?.share != null && problem === undefined && isGroupMember.value
  return canAdd && memberStateOf(creator.peerId) !== 'online'
}

export function needsUserDecision({ conflicts, state }: Follow): boolean {
  return conflicts.length > 0 || state === 'needs-confirmation'
}

/** The numbers of followed folders and of group folders that need a decision from the user. */
export const followDecisionCount = computed(() => standaloneFollows.value.filter(needsUserDecision).length)
export const folderDecisionCount = computed(
  () =>
    follows.value.filter(needsUserDecision).length -
    followDecisionCount.value +
    groupFolders.value.filter(({ strays, problem }) => strays.length > 0 || problem !== undefined).length
)

export async function refreshFolders(): Promise<void> {
  const set = latestResponseSetter()
  set(groupFolders, status.peek()?.group ? (await callApi('GET /group/folders')).folders : [])
}

async function refreshArrivals(): Promise<void> {
  const set = latestResponseSetter()
  set(arrivals, (await callApi('GET /arrivals')).arrivals)
}

async function refreshOffers(): Promise<void> {
  offerList.value = await callApi('GET /offers')
}

// No event reports an inbox's handed-in or withdrawn files, which change with its shares and follows.
effect(() => {
  const isActive = shares.value.length + follows.value.length > 0
  const hasInbox = groupFolders.peek().some(({ isInbox, isJoined }) => isInbox && isJoined)
  if (isActive && hasInbox) foldersRevision.value = foldersRevision.peek() + 1
})

for (const readChanges of [
  changeReader(foldersRevision, refreshFolders, 0),
  changeReader(arrivalsRevision, refreshArrivals, 0),
  changeReader(sendsRevision, refreshOffers, 0)
])
  effect(() => void (isAdmin.value && readChanges()))
