/**
 * The member catalogs: the catalogs that a group member stores for the other members. Tracks which head
 * applies, which pages are missing, and which heads to forward. The caller verifies signatures. Rules:
 * ../wire/SPEC.md, "Member catalogs".
 *
 * They are stored apart from the cache of peers' entries, which is small, expires, answers other nodes'
 * queries and may live in memory. An online member's small catalog is therefore stored twice. Heads have
 * their own file, so that deleting the database cannot restore a withdrawn catalog.
 */
import type { PeerKey } from '../base/ports.ts'
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import type { HeadNotice } from '../wire/catalog-message.ts'
import { WireError } from '../wire/errors.ts'
import type { Head, SignedHead } from '../wire/head.ts'
import { MAX_CLOCK_AHEAD_MS } from '../wire/limits.ts'
import { comparePageKeys, decodePage, encodePage, pageHash, pagesRoot } from '../wire/page.ts'
import type { PageList } from './own-catalog.ts'
import type { EntryStore } from './ports.ts'
import type { PendingPull } from './remote-catalogs.ts'
import type { PageListVerdict, PageVerdict } from './remote-page-cache.ts'

/** Entry limits: 200,000 files per member and 500,000 in total, plus the folders of their shares. */
export const MEMBER_CATALOG_LIMITS = { memberEntries: 202_000, entries: 505_000 }
export const MEMBER_CATALOG_TTL_MS = 90 * 24 * 3_600_000
/**
 * Twice the maximum number of devices in a group, because a catalog head can arrive before its device record.
 */
const MAX_PROVIDERS = 8_000

/**
 * `partial`: pages are missing, or the provider could not list all its files. `no-room`: the member catalog
 * does not fit, and is not stored.
 */
export type MemberCatalogState = 'whole' | 'partial' | 'no-room'

export interface MemberCatalogsInit {
  self: PeerKey
  store: EntryStore
  /** Whether the peer has a device record, and is not removed, blocked or hidden. */
  isMember(peer: PeerKey): boolean
  /** Whether the disk has space for this many more entries. */
  hasSpace(entries: number): boolean
  limits?: typeof MEMBER_CATALOG_LIMITS | undefined
}

interface Member {
  newest: SignedHead
  /** The catalog head whose pages this node stores. It may be older than `newest`. */
  stored: SignedHead | undefined
  /**
   * All page hashes of `stored`, once they are known. The store then has no other
   * pages of this member.
   */
  hashes: string[] | undefined
  /** Whether the member's pages contradict `stored`. */
  isMalformed: boolean
  /** Peers that have pages of `stored`. */
  senders: Set<PeerKey>
  /**
   * The value of `MemberCatalogs.version` at this member's last change that neighbours must be notified of.
   */
  version: number
}

export class MemberCatalogs {
  readonly #init: MemberCatalogsInit
  readonly #store: EntryStore
  readonly #members = new Map<PeerKey, Member>()
  #version = 0

  constructor(init: MemberCatalogsInit) {
    this.#init = init
    this.#store = init.store
  }

  /** Increases with every change that `headNotices` would report. */
  get version(): number {
    return this.#version
  }

  /** Returns the catalog heads that must persist across a restart. */
  heads(): SignedHead[] {
    return [...this.#members.values()].flatMap(headsOf)
  }

  newestHead(provider: PeerKey): Head | undefined {
    return this.#members.get(provider)?.newest.head
  }

  /** Whether the member's newest head announces that it has stopped without withdrawing its catalog. */
  hasSaidGoodbye(provider: PeerKey): boolean {
    return this.newestHead(provider)?.keepsSeq !== undefined
  }

  /** Returns the provider's catalog head whose pages this node stores. */
  head(provider: PeerKey): SignedHead | undefined {
    return this.#findMember(provider)?.stored
  }

  /**
   * Handles a verified head.
   *
   * @param sender - a peer that has pages of this head
   * @returns whether the newest head or the head of the stored member catalog changed
   */
  onHead(signed: SignedHead, sender: PeerKey | undefined, now: number): boolean {
    const { provider, seq } = signed.head
    if (provider === this.#init.self || seq > now + MAX_CLOCK_AHEAD_MS) return false
    const known = this.#members.get(provider)
    const isNewer = seq > (known?.newest.head.seq ?? 0)
    // Copied, because the envelope may be a view into a large frame.
    const copy = { head: signed.head, envelope: signed.envelope.slice() }
    const member = known ?? this.#addMember(copy)
    if (member === undefined) return false
    if (isNewer) member.newest = copy
    const before = member.stored
    const stored = [before, copy].find(each => each && shouldKeep(member.newest.head, each.head, now))
    if (stored !== before) this.#setStoredHead(member, stored)
    if (isNewer || stored !== before) this.#onChanged(member)
    if (sender !== undefined && stored?.head.seq === seq) member.senders.add(sender)
    return isNewer || stored !== before
  }

  /**
   * Removes a peer as a source of catalog pages: for all providers when it disconnects, or only for
   * `provider`.
   */
  removeSender(peer: PeerKey, provider?: PeerKey): void {
    for (const [each, { senders }] of this.#members) if ((provider ?? each) === each) senders.delete(peer)
  }

  /** Yields a pending pull for each incomplete member catalog that fits within the limits. */
  *pendingPulls(): Generator<PendingPull> {
    for (const [provider, member] of [...this.#members]) {
      const senders = [...member.senders].reverse()
      if (member.stored === undefined || member.isMalformed || this.hasAllPagesOf(provider)) continue
      if (!this.#init.isMember(provider) || !this.#hasCapacityFor(member.stored.head)) continue
      yield { provider, seq: member.stored.head.seq, senders }
    }
  }

  onPageList(provider: PeerKey, seq: number, hashes: readonly string[]): PageListVerdict {
    const member = this.#findMember(provider)
    const head = member?.stored?.head
    if (member === undefined || head?.seq !== seq) return { kind: 'reject', reason: 'other-head' }
    if (!isRootOf(head, hashes)) return { kind: 'reject', reason: 'wrong-root' }
    if (!this.#hasCapacityFor(head)) return { kind: 'uncached', reason: 'no-room' }
    if (member.hashes === undefined) {
      const listed = new Set(hashes)
      const others = this.#store.pageSummaries(provider).filter(({ hash }) => !listed.has(hash))
      this.#store.batch(() => {
        for (const { hash } of others) this.#store.dropPage(provider, hash)
      })
      member.hashes = [...hashes]
      this.#onChanged(member)
    }
    const missing = member.hashes.filter(hash => !this.#store.hasPage(provider, hash))
    if (missing.length > 0) return { kind: 'pull', missing }
    return this.hasAllPagesOf(provider) ? { kind: 'complete' } : this.#onMalformed(member)
  }

  onPage(provider: PeerKey, bytes: Uint8Array): PageVerdict {
    const member = this.#findMember(provider)
    const hash = pageHash(bytes)
    if (!member?.stored || !member.hashes?.includes(hash) || this.#store.hasPage(provider, hash))
      return { kind: 'reject', reason: 'unasked' }
    const entries = tryOrUndefined(WireError, () => decodePage(bytes))
    const before = this.#store.count(provider)
    if (entries === undefined || before + entries.length > member.stored.head.files)
      return this.#onMalformed(member)
    if (!this.#hasCapacityFor(member.stored.head)) return { kind: 'uncached', reason: 'no-room' }
    this.#store.putPage(provider, hash, entries)
    const complete = this.hasAllPagesOf(provider)
    if (complete || before === 0) this.#onChanged(member)
    return { kind: 'kept', entries: entries.length, complete }
  }

  hasAllPagesOf(provider: PeerKey): boolean {
    return (
      this.hasConsistentPages(provider) && this.#store.count(provider) === this.head(provider)?.head.files
    )
  }

  /** Whether the store's pages of a provider all belong to the head of its member catalog. */
  hasConsistentPages(provider: PeerKey): boolean {
    return this.#findMember(provider)?.hashes !== undefined
  }

  /** Returns the providers that have visible entries. */
  providers(): PeerKey[] {
    return [...this.#members.keys()].filter(
      peer => this.hasConsistentPages(peer) && this.#store.count(peer) > 0
    )
  }

  /**
   * Returns the state of a provider's member catalog, or undefined if the provider has no catalog that
   * members should store.
   */
  stateOf(provider: PeerKey, now: number): MemberCatalogState | undefined {
    const member = this.#findMember(provider)
    const head = member?.stored?.head
    if (head === undefined) return this.#retainsCatalogOf(provider, now) && member ? 'partial' : undefined
    if (this.hasAllPagesOf(provider)) return (head.listing ?? 'whole') === 'whole' ? 'whole' : 'partial'
    return this.#store.count(provider) > 0 || this.#hasCapacityFor(head) ? 'partial' : 'no-room'
  }

  pageList(provider: PeerKey): PageList | undefined {
    const { stored, hashes } = this.#findMember(provider) ?? {}
    return stored && hashes && { envelope: stored.envelope, hashes }
  }

  pageBytes(provider: PeerKey, hash: string): Uint8Array | undefined {
    const entries = this.hasConsistentPages(provider) ? this.#store.page(provider, hash) : undefined
    return entries && encodePage(entries)
  }

  /**
   * Returns the heads that have changed since `version`. The neighbour's own head is included only once all
   * its pages are stored, which confirms to the neighbour that this node stores its catalog.
   */
  headNotices(neighbour: PeerKey, version: number): HeadNotice[] {
    return [...this.#members].flatMap(([provider, member]) => {
      if (member.version <= version || !this.#init.isMember(provider)) return []
      if (provider === neighbour && !this.hasAllPagesOf(provider)) return []
      const hasPages = member.hashes !== undefined && this.#store.count(provider) > 0
      return headsOf(member).map(signed => ({
        envelope: signed.envelope,
        hops: 0,
        ...(!(hasPages && signed === member.stored) && { noPages: true as const })
      }))
    })
  }

  /** Marks a provider's catalog head for sending to neighbours, now that the provider has become a member. */
  onMemberAdmitted(provider: PeerKey): void {
    const member = this.#members.get(provider)
    if (member !== undefined) this.#onChanged(member)
  }

  /**
   * Deletes expired member catalogs, and those of former members.
   *
   * @param stored - the providers that have pages in the store
   */
  sweep(stored: readonly PeerKey[], now: number): void {
    for (const member of this.#members.values())
      if (member.stored && !shouldKeep(member.newest.head, member.stored.head, now))
        this.#setStoredHead(member, undefined)
    for (const provider of stored)
      if (!this.#init.isMember(provider) || !this.#retainsCatalogOf(provider, now)) this.#dropPages(provider)
  }

  #retainsCatalogOf(provider: PeerKey, now: number): boolean {
    const { stored, newest } = this.#members.get(provider) ?? {}
    return stored !== undefined || (newest?.head.keepsSeq ?? 0) > now - MEMBER_CATALOG_TTL_MS
  }

  #findMember(provider: PeerKey): Member | undefined {
    return this.#init.isMember(provider) ? this.#members.get(provider) : undefined
  }

  #addMember(newest: SignedHead): Member | undefined {
    if (this.#members.size >= MAX_PROVIDERS) {
      const nonMember = this.#members.keys().find(peer => !this.#init.isMember(peer))
      if (nonMember === undefined) return undefined
      this.#members.delete(nonMember)
    }
    const member = { newest, stored: undefined, hashes: undefined, isMalformed: false, version: 0 }
    return this.#members
      .set(newest.head.provider, { ...member, senders: new Set() })
      .get(newest.head.provider)
  }

  /**
   * Sets the catalog head whose pages are stored. The previous head's pages usually stay in the store,
   * hidden, because the next head reuses most of them.
   */
  #setStoredHead(member: Member, stored: SignedHead | undefined): void {
    const { provider, keepsSeq } = member.newest.head
    const before = member.hashes ?? this.#storedHashes(provider)
    Object.assign(member, { stored, hashes: undefined, isMalformed: false })
    member.senders.clear()
    if (stored !== undefined && isRootOf(stored.head, before)) member.hashes = before
    else if (stored === undefined ? keepsSeq === undefined : !this.#hasCapacityFor(stored.head))
      this.#dropPages(provider)
  }

  #storedHashes(provider: PeerKey): string[] {
    return this.#store
      .pageSummaries(provider)
      .sort((a, b) => comparePageKeys(a.firstKey as Uint8Array, b.firstKey as Uint8Array))
      .map(({ hash }) => hash)
  }

  /**
   * Whether a member catalog fits within the limits and on the disk. Other catalogs that are being pulled
   * count at their full size.
   */
  #hasCapacityFor({ provider, files }: Head): boolean {
    const { limits = MEMBER_CATALOG_LIMITS, hasSpace } = this.#init
    let entries = files
    for (const [other, { stored, hashes }] of this.#members)
      if (other !== provider) entries += stored && hashes ? stored.head.files : this.#store.count(other)
    const missingEntries = files - this.#store.count(provider)
    return (
      files <= limits.memberEntries &&
      entries <= limits.entries &&
      (missingEntries <= 0 || hasSpace(missingEntries))
    )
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

function shouldKeep(newest: Head, { seq, isKept, files }: Head, now: number): boolean {
  return (
    seq === (newest.keepsSeq ?? newest.seq) &&
    isKept === true &&
    files > 0 &&
    seq > now - MEMBER_CATALOG_TTL_MS
  )
}

function headsOf({ newest, stored }: Member): SignedHead[] {
  return stored === undefined || stored.head.seq === newest.head.seq ? [stored ?? newest] : [newest, stored]
}

function isRootOf(head: Head, hashes: readonly string[]): boolean {
  return hashes.length === head.pageCount && Buffer.compare(pagesRoot(hashes), head.pagesRoot) === 0
}
