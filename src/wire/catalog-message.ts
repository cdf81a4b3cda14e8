import type { PeerKey } from '../base/ports.ts'
import { hashesFromBytes, hashesToBytes, nonEmptyBytes } from './fields.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/catalog.js'
import {
  MAX_CATALOG_FRAME_BYTES,
  MAX_ENVELOPE_BYTES,
  MAX_HEAD_HOPS,
  MAX_HEADS_PER_FRAME,
  MAX_PAGE_BYTES,
  MAX_SINGLE_PAGE_PROVIDERS
} from './limits.ts'

export interface HeadNotice {
  /** The signed envelope of the catalog head. */
  envelope: Uint8Array
  /** The number of hops between the sender and the provider; 0 for the sender's own head. */
  hops: number
  /** Set if the sender cannot serve the catalog pages of this head. */
  noPages?: true
  /** How much of the catalog head's lifetime has elapsed at the sender and at earlier hops, in seconds. */
  ageS?: number | undefined
}

/**
 * A message of the catalog protocol. If `kept` is set, it concerns the catalogs that a group stores for its
 * offline members. `wantsKept` requests the heads of all those catalogs.
 */
export type CatalogMessage =
  /**
   * Unsolicited: catalog heads that are new to the sender. Has no response. `last` ends the first exchange on
   * a link.
   */
  | { type: 'heads'; heads: HeadNotice[]; last?: true; kept?: true; wantsKept?: true }
  /** Request: the page list of a provider's newest catalog head. Response: `page-list`, or `unknown`. */
  | { type: 'get-page-list'; provider: PeerKey; kept?: true }
  /** `hashes`: all page hashes in order, hex; sha2-256 over them is the head's `pagesRoot`. */
  | { type: 'page-list'; envelope: Uint8Array; hashes: string[] }
  /**
   * Requests catalog pages by hex hash. Response: a `page` for each page that is still stored, in request
   * order, then `end`. `single` lists other providers whose one-page catalogs are also requested.
   */
  | { type: 'get-pages'; provider: PeerKey; hashes: string[]; single?: PeerKey[]; kept?: true }
  /** One catalog page, in the bytes that its provider encoded. */
  | { type: 'page'; bytes: Uint8Array }
  | { type: 'end' }
  | { type: 'unknown' }

const envelope = form.bytes(MAX_ENVELOPE_BYTES)
const hashes = { toWire: hashesToBytes, fromWire: hashesFromBytes }
const NOTICE = form.record<HeadNotice, pb.HeadNotice>({
  envelope,
  hops: form.integer(0, MAX_HEAD_HOPS),
  noPages: form.flag,
  ageS: form.optionalAsEmpty(form.uint32, 0)
})

const MESSAGE = form.oneOf<CatalogMessage, pb.CatalogMessage>({
  heads: form.record({
    heads: form.list(NOTICE, MAX_HEADS_PER_FRAME),
    last: form.flag,
    kept: form.optionalFlag,
    wantsKept: form.optionalFlag
  }),
  'get-page-list': form.record({ provider: form.peer, kept: form.optionalFlag }),
  'page-list': form.record({ envelope, hashes }),
  'get-pages': form.record({
    provider: form.peer,
    hashes,
    single: form.optionalAsEmpty(form.list(form.peer, MAX_SINGLE_PAGE_PROVIDERS), []),
    kept: form.optionalFlag
  }),
  page: {
    toWire: ({ bytes }) => ({ encoded: nonEmptyBytes(bytes, 'page', MAX_PAGE_BYTES) }),
    fromWire: ({ encoded }) => ({ bytes: nonEmptyBytes(encoded, 'page', MAX_PAGE_BYTES) })
  },
  end: form.record({}),
  unknown: form.record({})
})

/**
 * Catalog heads that exceed one frame must be sent as several messages. Heads and pages are left encoded;
 * their own decoders validate them.
 */
export const [encodeCatalogMessage, decodeCatalogMessage] = codecOf(
  pb.CatalogMessage,
  MESSAGE,
  MAX_CATALOG_FRAME_BYTES
)
