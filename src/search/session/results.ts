/**
 * The rows of one page of a search: distinct cids in the order they were found, each with its providers.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { TaggedEntry, Tags } from '../../wire/tags.ts'
import { MAX_COUNTED_PER_PEER, MAX_ROW_PROVIDERS } from '../constants.ts'
import type { HitDrop } from '../flood/drops.ts'

export type Stage = 'catalogue' | 'neighbours' | 'index' | 'flood'

export interface RowProvider {
  peerId: PeerKey
  nickname: string
  how: 'own' | 'known' | 'index'
  /** It said so itself, just now or in its own announcement from a live connection. */
  confirmed: boolean
  /** It was asked and does not have it. */
  denied?: true | undefined
  /** Where it has a file that this node has too. */
  path?: string | undefined
}

/** An entry that fits the query, as a peer sent it or as the catalog has it. */
export interface Hit {
  entry: TaggedEntry
  providers: RowProvider[]
  /** The peer that sent it; for the catalog the provider, who signed it. */
  from: PeerKey
  /** From a restricted share. */
  restricted?: true | undefined
}

export interface Row {
  /** From 1; what `get N` means. */
  row: number
  cid: string
  name: string
  path: string
  size: number
  mime: string
  /** As the first provider that shares them claims. */
  tags?: Tags | undefined
  /** The topmost folder above it that matches the query by itself. */
  matchingFolder?: string | undefined
  providers: RowProvider[]
  stage: Stage
  elapsedMs: number
  /** From a share for some peers only, which its provider listed to this node. */
  restricted?: true | undefined
}

/** `row`: a copy. */
export type Added =
  | { kind: 'new' | 'changed'; row: Row }
  | { kind: 'dropped'; reason: Extract<HitDrop, 'repeated' | 'row-full'> }

export class SearchResults {
  readonly #self: PeerKey
  readonly #limit: number
  readonly #firstRow: number
  readonly #rows = new Map<string, Row>()
  /** Rows that count towards enough, by cid, and how many each peer contributed. */
  readonly #counted = new Set<string>()
  readonly #contributed = new Map<PeerKey, number>()

  constructor(options: { self: PeerKey; limit: number; firstRow: number }) {
    this.#firstRow = options.firstRow
    this.#self = options.self
    this.#limit = options.limit
  }

  get size(): number {
    return this.#rows.size
  }

  /** Rows that still fit. */
  get room(): number {
    return this.#limit - this.#rows.size
  }

  has(cid: string): boolean {
    return this.#rows.has(cid)
  }

  /** Results that count: our own, and a few of every peer, since the others are only claims so far. */
  get counted(): number {
    return this.#counted.size
  }

  add(hit: Hit, stage: Stage, elapsedMs: number): Added {
    const { entry } = hit
    let row = this.#rows.get(entry.cid)
    const isNew = row === undefined
    if (row === undefined) {
      const { cid, name, path, size, mime } = entry
      row = {
        row: this.#firstRow + this.#rows.size,
        cid,
        name,
        path,
        size,
        mime,
        providers: [],
        stage,
        elapsedMs
      }
      if (hit.restricted) row.restricted = true
      this.#rows.set(cid, row)
    }
    this.#count(hit)
    const gainsTags = row.tags === undefined && entry.tags !== undefined
    if (gainsTags) row.tags = entry.tags
    const before = row.providers
    row.providers = mergeProviders(before, hit.providers)
    if (isNew) return { kind: 'new', row: copyOf(row) }
    if (row.providers !== before || gainsTags) return { kind: 'changed', row: copyOf(row) }
    const isKnown = hit.providers.every(({ peerId }) => before.some(known => known.peerId === peerId))
    return { kind: 'dropped', reason: isKnown ? 'repeated' : 'row-full' }
  }

  /** The row of a cid as it is now: a copy. */
  row(cid: string): Row | undefined {
    const row = this.#rows.get(cid)
    return row && copyOf(row)
  }

  /** The first rows: copies. */
  first(count: number): Row[] {
    return [...this.#rows.values().take(count)].map(copyOf)
  }

  /**
   * A provider was asked whether it has a cid: this holds, whatever anybody claimed before.
   *
   * @returns a copy of the row when that changes it
   */
  confirm(cid: string, peer: PeerKey, has: boolean): Row | undefined {
    const row = this.#rows.get(cid)
    const provider = row?.providers.find(({ peerId }) => peerId === peer)
    if (row === undefined || provider === undefined) return undefined
    if (has ? provider.confirmed : provider.denied) return undefined
    const { denied: _, ...claimed } = provider
    const asked = has
      ? { ...claimed, confirmed: true }
      : { ...claimed, confirmed: false, denied: true as const }
    row.providers = inOrder(row.providers.map(each => (each === provider ? asked : each)))
    return copyOf(row)
  }

  #count({ entry, providers, from }: Hit): void {
    if (this.#counted.has(entry.cid)) return
    const contributed = this.#contributed.get(from) ?? 0
    const isOurs = providers.some(({ peerId }) => peerId === this.#self)
    if (!isOurs && contributed >= MAX_COUNTED_PER_PEER) return
    if (!isOurs) this.#contributed.set(from, contributed + 1)
    this.#counted.add(entry.cid)
  }
}

function copyOf(row: Row): Row {
  return { ...row, providers: row.providers.map(provider => ({ ...provider })) }
}

/** `known` itself when `news` adds nothing. Who denies takes no room. */
export function mergeProviders(known: RowProvider[], news: readonly RowProvider[]): RowProvider[] {
  const merged = new Map(known.map(provider => [provider.peerId, provider]))
  let changed = false
  for (const provider of news) {
    const earlier = merged.get(provider.peerId)
    const room = MAX_ROW_PROVIDERS + known.filter(({ denied }) => denied).length
    const isNews =
      earlier === undefined
        ? merged.size < room
        : provider.confirmed && !earlier.confirmed && earlier.denied === undefined
    if (!isNews) continue
    merged.set(provider.peerId, provider)
    changed = true
  }
  return changed ? inOrder([...merged.values()]) : known
}

/** Confirmed ones first, those that deny last, else in the order they came. */
function inOrder(providers: RowProvider[]): RowProvider[] {
  const rank = ({ confirmed, denied }: RowProvider): number => (confirmed ? 0 : denied ? 2 : 1)
  return providers.sort((a, b) => rank(a) - rank(b))
}
