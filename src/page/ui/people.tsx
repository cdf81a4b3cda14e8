/**
 * The people of this network, online ones first.
 */
import { computed } from '@preact/signals'
import { devices, memberStateOf, peerDisplayName, peers, status } from '../api/live.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { BrowseLink } from './browse-link.tsx'
import { Avatar, CutName } from './person.tsx'
import { presenceText } from './presence.ts'
import { routeParameters } from './routes.ts'

export const people = computed(() => {
  const connected = new Set(peers.value.map(({ peerId }) => peerId))
  const all = [...peers.value, ...devices.value.filter(({ peerId }) => !connected.has(peerId))]

  return all
    .map(person => ({
      peerId: person.peerId,
      name: peerDisplayName(person),
      absence:
        connected.has(person.peerId) || memberStateOf(person.peerId) === 'online'
          ? undefined
          : presenceText(person, uiStrings.value)
    }))
    .sort(
      (a, b) =>
        Number(a.absence !== undefined) - Number(b.absence !== undefined) || a.name.localeCompare(b.name)
    )
})

export const onlineCount = computed(() => people.value.filter(({ absence }) => absence === undefined).length)

/** Tells a user who is alone how other people appear. */
export function nobodyText(): string {
  return uiStrings.value[status.value?.lanDiscovery === false ? 'nobodyWithoutLan' : 'nobodyYet']
}

/** A column in the sidebar, and a strip on a phone's Home. */
export function PeopleList() {
  return (
    <ul class="company" aria-label={uiStrings.value.home.people}>
      {people.value.map(({ peerId, name, absence }) => (
        <li key={peerId} title={absence} class={routeParameters.value.at === peerId ? 'current' : undefined}>
          <BrowseLink at={peerId} class={absence === undefined ? 'place' : 'place offline'}>
            <Avatar peerId={peerId} name={name} presence={absence === undefined ? 'online' : 'offline'} />
            <CutName name={name} />
          </BrowseLink>
          {absence !== undefined && <span class="unseen">{absence}</span>}
        </li>
      ))}
    </ul>
  )
}
