/**
 * A table of all codecs, for properties that must hold for each of them.
 */
import * as fc from 'fast-check'
import { decodeAggregateMessage, encodeAggregateMessage } from '../../../src/wire/aggregate-message.ts'
import { decodeAnnouncement, encodeAnnouncement } from '../../../src/wire/announcement.ts'
import { decodeCatalogMessage, encodeCatalogMessage } from '../../../src/wire/catalog-message.ts'
import type { Entry } from '../../../src/wire/entry.ts'
import { decodeFileMessage, encodeFileMessage } from '../../../src/wire/file-message.ts'
import { decodeHead, encodeHead } from '../../../src/wire/head.ts'
import { decodeIndexMessage, encodeIndexMessage } from '../../../src/wire/index-message.ts'
import { decodeLibraryMessage, encodeLibraryMessage } from '../../../src/wire/library-message.ts'
import { comparePageKeys, decodePage, encodePage, pageKey } from '../../../src/wire/page.ts'
import { decodeReplicaMessage, encodeReplicaMessage } from '../../../src/wire/replica-message.ts'
import { decodeSearchMessage, encodeSearchMessage } from '../../../src/wire/search-message.ts'
import { decodeSendMessage, encodeSendMessage } from '../../../src/wire/send-message.ts'
import {
  anyAggregateMessage,
  anyAnnouncement,
  anyCatalogMessage,
  anyEntry,
  anyFileMessage,
  anyHead,
  anyLibraryMessage,
  anySearchMessage
} from './arbitraries.ts'
import { anyIndexMessage } from './index-samples.ts'
import { anyReplicaMessage } from './replica-samples.ts'
import { anySendMessage } from './send-samples.ts'

export interface AnyCodec {
  name: string
  any: fc.Arbitrary<unknown>
  encode(message: unknown): Uint8Array
  decode(bytes: Uint8Array): unknown
}

const sorted = (entries: Entry[]): Entry[] => entries.sort((a, b) => comparePageKeys(pageKey(a), pageKey(b)))

const anyPage = fc
  .uniqueArray(anyEntry, {
    minLength: 1,
    maxLength: 6,
    selector: entry => Buffer.from(pageKey(entry)).toString('hex')
  })
  .map(sorted)

export const CODECS: AnyCodec[] = [
  codec('a head', anyHead, encodeHead, decodeHead),
  codec('a page', anyPage, encodePage, decodePage),
  codec('an announcement', anyAnnouncement, encodeAnnouncement, decodeAnnouncement),
  codec('a catalogue message', anyCatalogMessage, encodeCatalogMessage, decodeCatalogMessage),
  codec('a search message', anySearchMessage, encodeSearchMessage, decodeSearchMessage),
  codec('a library message', anyLibraryMessage, encodeLibraryMessage, decodeLibraryMessage),
  codec('a file message', anyFileMessage, encodeFileMessage, decodeFileMessage),
  codec('an aggregate message', anyAggregateMessage, encodeAggregateMessage, decodeAggregateMessage),
  codec('an index message', anyIndexMessage, encodeIndexMessage, decodeIndexMessage),
  codec('a send message', anySendMessage, encodeSendMessage, decodeSendMessage),
  codec('a replica message', anyReplicaMessage, encodeReplicaMessage, decodeReplicaMessage)
]

function codec<T>(
  name: string,
  any: fc.Arbitrary<T>,
  encode: (message: T) => Uint8Array,
  decode: (bytes: Uint8Array) => T
): AnyCodec {
  // fast-check's records have a null prototype; cloning restores the default one.
  const plain = any.map(message => structuredClone(message))
  return { name, any: plain, encode: message => encode(message as T), decode }
}
