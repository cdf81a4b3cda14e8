/**
 * People, who differ by their initials and by a hue from their PeerId.
 */
import { peerNameOf } from '../api/live.ts'
import { BrowseLink } from './browse-link.tsx'
import { hueOf, initialsOf } from './monogram.ts'

interface AvatarProps {
  peerId: string
  /** Default: the name under which the page knows the peer. */
  name?: string | undefined
  presence?: 'online' | 'offline' | undefined
  /** In px. */
  size?: number | undefined
}

/** It is decorative, because the name is shown beside it. */
export function Avatar({ peerId, name = peerNameOf(peerId), presence = undefined, size }: AvatarProps) {
  return (
    <span
      class={`avatar ${presence ?? ''}`}
      style={{ '--h': hueOf(peerId), '--size': size && `${size}px` }}
      data-initials={initialsOf(name)}
      aria-hidden="true"
    />
  )
}

/** An avatar and a name, which link to the person's files. */
export function Person({ peerId, name = peerNameOf(peerId), ...look }: AvatarProps) {
  return (
    <BrowseLink class="person" at={peerId}>
      <Avatar peerId={peerId} name={name} {...look} />
      <CutName name={name} />
    </BrowseLink>
  )
}

/** Cuts a long name, but keeps the suffix that tells equal names apart. */
export function CutName({ name }: { name: string }) {
  const [, start = name, suffix] = /^(.+)(~\w+)$/s.exec(name) ?? []
  return (
    <span class="cut-name" title={name}>
      <bdi class="cut">{start}</bdi>
      {suffix}
    </span>
  )
}
