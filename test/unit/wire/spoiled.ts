import { decodeAggregateMessage, decodeValueSummaries } from '../../../src/wire/aggregate-message.ts'
import { decodeAnnouncement } from '../../../src/wire/announcement.ts'
import { decodeCatalogMessage } from '../../../src/wire/catalog-message.ts'
import { entryToWire } from '../../../src/wire/entry.ts'
import { decodeFileMessage } from '../../../src/wire/file-message.ts'
import * as aggregate from '../../../src/wire/generated/aggregate.js'
import * as catalog from '../../../src/wire/generated/catalog.js'
import * as file from '../../../src/wire/generated/file.js'
import * as library from '../../../src/wire/generated/library.js'
import * as search from '../../../src/wire/generated/search.js'
import { decodeHead } from '../../../src/wire/head.ts'
import { cidToBytes, peerToBytes } from '../../../src/wire/ids.ts'
import { decodeLibraryMessage } from '../../../src/wire/library-message.ts'
import { RECEIPT_CODEC as RECEIPT_FORM } from '../../../src/wire/receipt.ts'
import { decodeSearchMessage } from '../../../src/wire/search-message.ts'
import { CID_TEXT, ENTRY, HEAD, ID, NONCE, PEER, RECEIPT } from './samples.ts'

export const utf8 = (text: string) => new TextEncoder().encode(text)
export const zeros = (length: number) => new Uint8Array(length)
export const cid = cidToBytes(CID_TEXT)
export const peer = peerToBytes(PEER)
export const id = Uint8Array.from(Buffer.from(ID, 'hex'))
export const wireEntry = entryToWire(ENTRY)
export const wireHit: search.Hit = { entry: wireEntry, providers: [{ peer, nickname: utf8('ana'), how: 1 }] }
const wireQuery: search.Query = {
  nonce: NONCE as Uint8Array<ArrayBuffer>,
  text: utf8('blue'),
  ttl: 6,
  hops: 1,
  budget: 512,
  ownOnly: false,
  report: true,
  trace: false,
  waitMs: 0
}

export const inEntry = (fields: Partial<catalog.Entry>) =>
  decodeAnnouncement(
    catalog.Announcement.encode({ head: zeros(9), baseSeq: 1, added: [{ ...wireEntry, ...fields }] })
  )
export const inPath = (path: string) => inEntry({ path: utf8(path) })
export const inHead = (fields: Partial<catalog.Head>) =>
  decodeHead(catalog.Head.encode({ ...wireHead(), ...fields }))
const wireHead = () => ({
  ...HEAD,
  provider: peer,
  nickname: utf8('ana'),
  pagesRoot: zeros(32),
  listing: 0,
  folders: 0
})
export const inAnnouncement = (fields: Partial<catalog.Announcement>) =>
  decodeAnnouncement(catalog.Announcement.encode({ head: zeros(9), baseSeq: 1, ...fields }))
export const inCatalog = (message: catalog.CatalogMessage) =>
  decodeCatalogMessage(catalog.CatalogMessage.encode(message))
export const inSearch = (message: search.SearchMessage) =>
  decodeSearchMessage(search.SearchMessage.encode(message))
export const inQuery = (fields: Partial<search.Query>) => inSearch({ query: { ...wireQuery, ...fields } })
export const inReceipts = (fields: Partial<search.Receipts>) =>
  inQuery({ ownOnly: true, receipts: { wholeText: zeros(0), only: zeros(0), cursor: zeros(0), ...fields } })
export const inReceipt = (fields: Partial<search.Receipt>) =>
  inSearch({ hits: { id, hits: [], receipt: { ...RECEIPT_FORM.toWire(RECEIPT, 'receipt'), ...fields } } })
const inLibrary = (message: library.LibraryMessage) =>
  decodeLibraryMessage(library.LibraryMessage.encode(message))
export const inFind = (fields: Partial<library.Find>) =>
  inLibrary({ find: { text: utf8('blue'), cursor: zeros(0), limit: 1, suggest: 0, ...fields } })
export const inFound = (fields: Partial<library.Found>) =>
  inLibrary({
    found: {
      tags: [],
      sounds: [],
      passages: [],
      entries: [],
      cursor: zeros(0),
      listing: 0,
      files: 0,
      ...fields
    }
  })
export const inProvider = (fields: Partial<search.Provider>) => {
  const provider = { ...(wireHit.providers[0] as search.Provider), ...fields }
  return inSearch({ hits: { id, hits: [{ entry: wireEntry, providers: [provider] }] } })
}
export const inAggregate = (message: aggregate.AggregateMessage) =>
  decodeAggregateMessage(aggregate.AggregateMessage.encode(message))
export const inQuestion = (fields: Partial<aggregate.Question>) => {
  const question = { nonce: id, names: [utf8('value')], hops: 0, timeLeftMs: 9_000, ...fields }
  return inAggregate({ question })
}
export const wireFigure = { values: 2, sum: utf8('8.5'), min: utf8('-3.5'), max: utf8('12') }
export const wireContribution = { peer, statement: zeros(2), signature: zeros(64) }
export const inAnswer = (fields: Partial<aggregate.Answer>) => {
  const none = { id, contributions: [], failed: [], moreFailed: 0 }
  return inAggregate({ answer: { ...none, ...fields } })
}
export const inSubtotal = (fields: Partial<aggregate.Subtotal>) =>
  inAnswer({ subtotal: { nodes: 1, figures: [wireFigure], ...fields } })
export const inSubtotalWith = (fields: Partial<aggregate.Answer>) =>
  inAnswer({ subtotal: { nodes: 1, figures: [wireFigure] }, ...fields })
export const inFigure = (fields: Partial<aggregate.Figure>) =>
  decodeValueSummaries(aggregate.Statement.encode({ figures: [{ ...wireFigure, ...fields }] }))
export const inFile = (message: file.FileMessage) => decodeFileMessage(file.FileMessage.encode(message))
