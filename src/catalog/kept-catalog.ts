/**
 * The lists that a member keeps of the other members of its group: which head counts, which pages it lacks, and what it passes on.
 * Signatures are checked by the caller. Rules: ../wire/SPEC.md, "Kept lists".
 */
import type { PeerKey } from '../base/ports.ts'
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import type { HeadNotice } from '../wire/catalog-message.ts'
import { WireError } from '../wire/errors.ts'
import type { Head, SignedHead } from '../wire/head.ts'
import { MAX_CLOCK_AHEAD_MS } from '../wire/limits.ts'
import { comparePageKeys, decodePage, encodePage, pageHash, pagesRoot } from '../wire/page.ts'
import type { PageListVerdict, PageVerdict } from './foreign-pages.ts'
import type { PendingPull } from './known-catalog.ts'
import type { PageList } from './own-catalog.ts'
import type { EntryStore } from './ports.ts'

/** 200,000 and 500,000 files, and their shares' folders. */
export const KEPT_LIMITS = { memberEntries: 202_000, entries: 505_000 }
export const KEPT_MS = 90 * 24 * 3_600_000
/** Twice the devices of a group. A head can arrive before the record of its device. */
const MAX_PROVIDERS = 8_000

/** `partial`: pages are missing, or its provider could not list all its files. `no-room`: the list is not kept. */
export type KeptListState = 'whole' | 'partial' | 'no-room'

export interface KeptCatalogInit {
  self: PeerKey
  store: EntryStore
  /** It has a device record, and is not removed, blocked or hidden. */
  isMember(peer: PeerKey): boolean
  /** Whether the disk can take so many further entries. */
  hasRoom(entries: number): boolean
  limits?: typeof KEPT_LIMITS | undefined
}

interface Member {
  newest: SignedHead
  /** The head whose pages are kept. */
  kept: SignedHead | undefined
  /** All pages of `kept`, once they are known. The store then has no others. */
  hashes: string[] | undefined
  /** Its pages contradict `kept`. */
  isMalformed: boolean
  /** Peers that have pages of `kept`. */
  tellers: Set<PeerKey>
  /** Of its last change that neighbours should hear of. */
  version: number
}

export class KeptCatalog {
  readonly #init: KeptCatalogInit
  readonly #store: EntryStore
  readonly #members = new Map<PeerKey, Member>()
  #version = 0

  constructor(init: KeptCatalogInit) {
    this.#init = init
    this.#store = init.store
  }

  /** Grows with every change that `notices` would tell. */
  get version(): number {
    return this.#version
  }

  /** What must outlast a restart. */
  heads(): SignedHead[] {
    return [...this.#members.values()].flatMap(headsOf)
  }

  newest(provider: PeerKey): Head | undefined {
    return this.#members.get(provider)?.newest.head
  }

  /** The head whose pages are kept. */
  head(provider: PeerKey): SignedHead | undefined {
    return this.#member(provider)?.kept
  }

  /** @param teller - has pages of this head @returns whether the head is news */
  onHead(signed: SignedHead, teller: PeerKey | undefined, now: number): boolean {
    const { provider, seq } = signed.head
    if (provider === this.#init.self || seq > now + MAX_CLOCK_AHEAD_MS) return false
    const known = this.#members.get(provider)
    const isNewer = seq > (known?.newest.head.seq ?? 0)
    // A copy: the envelope may be a part of a large frame.
    const copy = { head: signed.head, envelope: signed.envelope.slice() }
    const member = known ?? this.#add(copy)
    if (member === undefined) return false
    if (isNewer) member.newest = copy
    const before = member.kept
    const kept = [before, copy].find(each => each && keeps(member.newest.head, each.head, now))
    if (kept !== before) this.#setKept(member, kept)
    if (isNewer || kept !== before) this.#onChanged(member)
    if (teller !== undefined && kept?.head.seq === seq) member.tellers.add(teller)
    return isNewer || kept !== before
  }

  /** A peer has left, or has no more pages of one provider. */
  forgetTeller(peer: PeerKey, provider?: PeerKey): void {
    for (const [each, { tellers }] of this.#members) if ((provider ?? each) === each) tellers.delete(peer)
  }

  /** The lists that lack pages, and for which there is room. */
  *wanted(
    skip: (provider: PeerKey, tellers: readonly PeerKey[]) => boolean = () => false
  ): Generator<PendingPull> {
    for (const [provider, member] of [...this.#members]) {
      const tellers = [...member.tellers].reverse()
      if (member.kept === undefined || member.isMalformed || this.hasAllOf(provider)) continue
      if (!this.#init.isMember(provider) || !this.#fits(member.kept.head) || skip(provider, tellers)) continue
      yield { provider, seq: member.kept.head.seq, pages: this.#missing(member), tellers }
    }
  }

  onPageList(provider: PeerKey, seq: number, hashes: readonly string[]): PageListVerdict {
    const member = this.#member(provider)
    const head = member?.kept?.head
    if (member === undefined || head?.seq !== seq) return { kind: 'reject', reason: 'other-head' }
    if (!isRootOf(head, hashes)) return { kind: 'reject', reason: 'wrong-root' }
    if (!this.#fits(head)) return { kind: 'uncached', reason: 'no-room' }
    if (member.hashes === undefined) {
      const listed = new Set(hashes)
      const others = this.#store.facts(provider).filter(({ hash }) => !listed.has(hash))
      this.#store.batch(() => {
        for (const { hash } of others) this.#store.dropPage(provider, hash)
      })
      member.hashes = [...hashes]
      this.#onChanged(member)
    }
    const missing = this.#missing(member) ?? []
    if (missing.length > 0) return { kind: 'pull', missing }
    return this.hasAllOf(provider) ? { kind: 'complete' } : this.#onMalformed(member)
  }

  onPage(provider: PeerKey, bytes: Uint8Array): PageVerdict {
    const member = this.#member(provider)
    const hash = pageHash(bytes)
    if (!member?.kept || !member.hashes?.includes(hash) || this.#store.hasPage(provider, hash))
      return { kind: 'reject', reason: 'unasked' }
    const entries = tryOrUndefined(WireError, () => decodePage(bytes))
    const before = this.#store.count(provider)
    if (entries === undefined || before + entries.length > member.kept.head.files)
      return this.#onMalformed(member)
    if (!this.#fits(member.kept.head)) return { kind: 'uncached', reason: 'no-room' }
    this.#store.putPage(provider, hash, entries)
    const complete = this.hasAllOf(provider)
    if (complete || before === 0) this.#onChanged(member)
    return { kind: 'kept', entries: entries.length, complete }
  }

  hasAllOf(provider: PeerKey): boolean {
    return this.isShown(provider) && this.#store.count(provider) === this.head(provider)?.head.files
  }

  /** Whether the store's pages of a provider all belong to its kept head. */
  isShown(provider: PeerKey): boolean {
    return this.#member(provider)?.hashes !== undefined
  }

  /** The providers of which some entries are shown. */
  providers(): PeerKey[] {
    return [...this.#members.keys()].filter(peer => this.isShown(peer) && this.#store.count(peer) > 0)
  }

  /** Undefined if the provider has no list that it wants kept. */
  stateOf(provider: PeerKey, now: number): KeptListState | undefined {
    const member = this.#member(provider)
    const head = member?.kept?.head
    if (head === undefined) return this.#isKeeping(provider, now) && member ? 'partial' : undefined
    if (this.hasAllOf(provider)) return (head.listing ?? 'whole') === 'whole' ? 'whole' : 'partial'
    return this.#store.count(provider) > 0 || this.#fits(head) ? 'partial' : 'no-room'
  }

  pageList(provider: PeerKey): PageList | undefined {
    const { kept, hashes } = this.#member(provider) ?? {}
    return kept && hashes && { envelope: kept.envelope, hashes }
  }

  pageBytes(provider: PeerKey, hash: string): Uint8Array | undefined {
    const entries = this.isShown(provider) ? this.#store.page(provider, hash) : undefined
    return entries && encodePage(entries)
  }

  /** The heads that have changed after `version`. A neighbour gets its own only as a receipt for all its pages. */
  notices(neighbour: PeerKey, version: number): HeadNotice[] {
    return [...this.#members].flatMap(([provider, member]) => {
      if (member.version <= version || !this.#init.isMember(provider)) return []
      if (provider === neighbour && !this.hasAllOf(provider)) return []
      const hasPages = member.hashes !== undefined && this.#store.count(provider) > 0
      return headsOf(member).map(signed => ({
        envelope: signed.envelope,
        hops: 0,
        ...(!(hasPages && signed === member.kept) && { noPages: true as const })
      }))
    })
  }

  /** A provider has become a member, so its head is news for the neighbours. */
  onAdmitted(provider: PeerKey): void {
    const member = this.#members.get(provider)
    if (member !== undefined) this.#onChanged(member)
  }

  /** Deletes the lists that have expired, and those of former members. @param stored - the providers that the store has */
  sweep(stored: readonly PeerKey[], now: number): void {
    for (const member of this.#members.values())
      if (member.kept && !keeps(member.newest.head, member.kept.head, now)) this.#setKept(member, undefined)
    for (const provider of stored)
      if (!this.#init.isMember(provider) || !this.#isKeeping(provider, now)) this.#dropPages(provider)
  }

  #isKeeping(provider: PeerKey, now: number): boolean {
    const { kept, newest } = this.#members.get(provider) ?? {}
    return kept !== undefined || (newest?.head.keepsSeq ?? 0) > now - KEPT_MS
  }

  #member(provider: PeerKey): Member | undefined {
    return this.#init.isMember(provider) ? this.#members.get(provider) : undefined
  }

  #add(newest: SignedHead): Member | undefined {
    if (this.#members.size >= MAX_PROVIDERS) {
      const stranger = this.#members.keys().find(peer => !this.#init.isMember(peer))
      if (stranger === undefined) return undefined
      this.#members.delete(stranger)
    }
    const member = { newest, kept: undefined, hashes: undefined, isMalformed: false, version: 0 }
    return this.#members
      .set(newest.head.provider, { ...member, tellers: new Set() })
      .get(newest.head.provider)
  }

  /** The pages of the earlier head stay hidden in the store, because the next list has most of them. */
  #setKept(member: Member, kept: SignedHead | undefined): void {
    const { provider, keepsSeq } = member.newest.head
    const before = member.hashes ?? this.#storedHashes(provider)
    Object.assign(member, { kept, hashes: undefined, isMalformed: false })
    member.tellers.clear()
    if (kept !== undefined && isRootOf(kept.head, before)) member.hashes = before
    else if (kept === undefined ? keepsSeq === undefined : !this.#fits(kept.head)) this.#dropPages(provider)
  }

  #storedHashes(provider: PeerKey): string[] {
    return this.#store
      .facts(provider)
      .sort((a, b) => comparePageKeys(a.firstKey as Uint8Array, b.firstKey as Uint8Array))
      .map(({ hash }) => hash)
  }

  #missing({ newest, hashes }: Member): string[] | undefined {
    return hashes?.filter(hash => !this.#store.hasPage(newest.head.provider, hash))
  }

  /** A list that is being pulled has its room reserved. */
  #fits({ provider, files }: Head): boolean {
    const { limits = KEPT_LIMITS, hasRoom } = this.#init
    let entries = files
    for (const [other, { kept, hashes }] of this.#members)
      if (other !== provider) entries += kept && hashes ? kept.head.files : this.#store.count(other)
    const lacking = files - this.#store.count(provider)
    return files <= limits.memberEntries && entries <= limits.entries && (lacking <= 0 || hasRoom(lacking))
  }

  #onMalformed(member: Member): { kind: 'uncached'; reason: 'malformed' } {
    this.#dropPages(member.newest.head.provider)
    member.isMalformed = true
    return { kind: 'uncached', reason: 'malformed' }
  }

  #dropPages(provider: PeerKey): void {
    const member = this.#members.get(provider)
    if (member !== undefined) member.hashes = undefined
    if (this.#store.count(provider) > 0) this.#store.dropProvider(provider)
  }

  #onChanged(member: Member): void {
    member.version = ++this.#version
  }
}

function keeps(newest: Head, { seq, isKept, files }: Head, now: number): boolean {
  return seq === (newest.keepsSeq ?? newest.seq) && isKept === true && files > 0 && seq > now - KEPT_MS
}

function headsOf({ newest, kept }: Member): SignedHead[] {
  return kept === undefined || kept.head.seq === newest.head.seq ? [kept ?? newest] : [newest, kept]
}

function isRootOf(head: Head, hashes: readonly string[]): boolean {
  return hashes.length === head.pageCount && Buffer.compare(pagesRoot(hashes), head.pagesRoot) === 0
}
