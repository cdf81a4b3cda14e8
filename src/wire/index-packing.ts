/**
 * How much of what a holder keeps fits into one answer.
 */
import type { PeerKey } from '../base/ports.ts'
import {
  type AddressedPeer,
  encodeIndexMessage,
  type IndexHit,
  type IndexMessage,
  type IndexProvider,
  partBytes
} from './index-message.ts'
import { MAX_CONTROL_FRAME_BYTES, MAX_INDEX_HITS } from './limits.ts'

type Found = Extract<IndexMessage, { type: 'found' }>
type ContactOf = (peer: PeerKey) => AddressedPeer | undefined

/** Tags and lengths around the parts of a message. */
const SPARE_BYTES = 32

/** As many of the hits as fit into one answer, in their order; `full` when some do not. */
export function packFound(
  { hits, full, closer }: { hits: readonly IndexHit[]; full: boolean; closer: AddressedPeer[] },
  contactOf: ContactOf
): Found {
  const message: Found = { type: 'found', hits: [], full, closer, providers: [] }
  const told = new Set<PeerKey>()
  let room = MAX_CONTROL_FRAME_BYTES - encodeIndexMessage(message).length - SPARE_BYTES
  for (const hit of hits) {
    const contacts = untold(hit.providers, told, contactOf)
    const bytes = partBytes.hit(hit) + sizeOf(contacts)
    if (bytes > room || message.hits.length === MAX_INDEX_HITS) return { ...message, full: true }
    room -= bytes
    message.hits.push(hit)
    message.providers.push(...contacts)
    for (const { peer } of contacts) told.add(peer)
  }
  return message
}

function untold(
  providers: readonly IndexProvider[],
  told: ReadonlySet<PeerKey>,
  contactOf: ContactOf
): AddressedPeer[] {
  return providers.flatMap(({ peer }) => {
    const contact = told.has(peer) ? undefined : contactOf(peer)
    return contact === undefined || contact.addresses.length === 0 ? [] : [contact]
  })
}

function sizeOf(contacts: readonly AddressedPeer[]): number {
  return contacts.reduce((sum, contact) => sum + partBytes.contact(contact), 0)
}
