/**
 * Packs as many of an index server's hits as fit into one response.
 */
import type { PeerKey } from '../base/ports.ts'
import {
  type AddressedPeer,
  encodedPartSizes,
  encodeIndexMessage,
  type IndexHit,
  type IndexMessage,
  type IndexProvider
} from './index-message.ts'
import { MAX_CONTROL_FRAME_BYTES, MAX_INDEX_HITS } from './limits.ts'

type Found = Extract<IndexMessage, { type: 'found' }>
type ContactOf = (peer: PeerKey) => AddressedPeer | undefined

/** The bytes reserved for the tags and lengths around the parts of a message. */
const SPARE_BYTES = 32

/** Returns a response with as many of the hits as fit, in order. Sets `full` if any are omitted. */
export function packFindResponse(
  { hits, full, closer }: { hits: readonly IndexHit[]; full: boolean; closer: AddressedPeer[] },
  contactOf: ContactOf
): Found {
  const message: Found = { type: 'found', hits: [], full, closer, providers: [] }
  const included = new Set<PeerKey>()
  let freeBytes = MAX_CONTROL_FRAME_BYTES - encodeIndexMessage(message).length - SPARE_BYTES
  for (const hit of hits) {
    const contacts = newContacts(hit.providers, included, contactOf)
    const bytes = encodedPartSizes.hit(hit) + sizeOf(contacts)
    if (bytes > freeBytes || message.hits.length === MAX_INDEX_HITS) return { ...message, full: true }
    freeBytes -= bytes
    message.hits.push(hit)
    message.providers.push(...contacts)
    for (const { peer } of contacts) included.add(peer)
  }
  return message
}

function newContacts(
  providers: readonly IndexProvider[],
  included: ReadonlySet<PeerKey>,
  contactOf: ContactOf
): AddressedPeer[] {
  return providers.flatMap(({ peer }) => {
    const contact = included.has(peer) ? undefined : contactOf(peer)
    return contact === undefined || contact.addresses.length === 0 ? [] : [contact]
  })
}

function sizeOf(contacts: readonly AddressedPeer[]): number {
  return contacts.reduce((sum, contact) => sum + encodedPartSizes.contact(contact), 0)
}
