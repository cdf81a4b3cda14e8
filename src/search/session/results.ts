/**
 * The rows of one page of a search: distinct cids in the order they were found, each with its providers.
 */
import type { PeerKey } from '../../base/ports.ts'
import { type AudioProperties, musicOf, type TaggedEntry, type Tags, withTags } from '../../wire/tags.ts'
import { MAX_COUNTED_PER_PEER, MAX_ROW_PROVIDERS } from '../constants.ts'
import type { HitDrop } from '../flood/drops.ts'

export type SearchStage = 'catalogue' | 'neighbours' | 'index' | 'flood'

export interface RowProvider {
  peerId: PeerKey
  nickname: string
  how: 'own' | 'known' | 'index'
  /** It said so itself, just now or in its own announcement from a live connection. */
  confirmed: boolean
  /** It was asked and does not have it. */
  denied?: true | undefined
  /** Where it has the file. Absent if only a third party named it, and for this node, whose path is usually that of the hit. */
  path?: string | undefined
}

/** An entry that fits the query, as a peer sent it or as the catalog has it. */
export interface Hit {
  entry: TaggedEntry
  providers: RowProvider[]
  /** The peer that sent it; for the catalog the provider, who signed it. */
  from: PeerKey
  /** How well its best name fits the query; see catalog/ranking.ts. */
  score?: number | undefined
  /** From a restricted share. */
  restricted?: true | undefined
}

export interface HitRow extends AudioProperties {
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
  stage: SearchStage
  elapsedMs: number
  /** From a share for some peers only, which its provider listed to this node. */
  restricted?: true | undefined
}

/** `row`: a copy. */
export type AddHitResult =
  | { kind: 'new' | 'changed'; row: HitRow }
  | { kind: 'dropped'; reason: Extract<HitDrop, 'repeated' | 'row-full'> }

export class SearchResults {
  readonly #self: PeerKey
  readonly #firstRow: number
  readonly #rows = new Map<string, HitRow>()
  /** Rows that count towards enough, by cid, and how many each peer contributed. */
  readonly #counted = new Set<string>()
  readonly #contributed = new Map<PeerKey, number>()

  constructor(options: { self: PeerKey; firstRow: number }) {
    this.#firstRow = options.firstRow
    this.#self = options.self
  }

  get size(): number {
    return this.#rows.size
  }

  has(cid: string): boolean {
    return this.#rows.has(cid)
  }

  /** Results that count: our own, and a few of every peer, since the others are only claims so far. */
  get counted(): number {
    return this.#counted.size
  }

  add(hit: Hit, stage: SearchStage, elapsedMs: number): AddHitResult {
    const { entry } = hit
    const known = this.#rows.get(entry.cid)
    const { cid, name, path, size, mime } = entry
    const blank = {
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
    const row = withHit(known ?? { ...blank, ...(hit.restricted && { restricted: true }) }, hit)
    this.#count(hit)
    if (row !== undefined) {
      this.#rows.set(cid, row)
      return { kind: known === undefined ? 'new' : 'changed', row: copyOf(row) }
    }
    const isKnown =
      hit.restricted ||
      hit.providers.every(({ peerId }) => known?.providers.some(each => each.peerId === peerId))
    return { kind: 'dropped', reason: isKnown ? 'repeated' : 'row-full' }
  }

  /** The row of a cid as it is now: a copy. */
  row(cid: string): HitRow | undefined {
    const row = this.#rows.get(cid)
    return row && copyOf(row)
  }

  /** The first rows: copies. */
  first(count: number): HitRow[] {
    return [...this.#rows.values().take(count)].map(copyOf)
  }

  /**
   * A provider was asked whether it has a cid: this holds, whatever anybody claimed before.
   *
   * @returns a copy of the row when that changes it
   */
  confirm(cid: string, peer: PeerKey, has: boolean): HitRow | undefined {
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

export function isOwn({ providers }: Pick<Hit, 'providers'>): boolean {
  return providers.some(({ how }) => how === 'own')
}

/** The row with the providers and tags of another hit. Undefined if that adds nothing, or would put a private name into a public row. */
export function withHit(row: HitRow, { entry, providers: news, restricted }: Hit): HitRow | undefined {
  if (restricted && !row.restricted) return undefined
  const placed = news.map(each =>
    each.how === 'own' && entry.path !== row.path ? { ...each, path: entry.path } : each
  )
  const providers = mergeProviders(row.providers, placed)
  const next = withTags({ ...row, providers }, musicOf(entry))
  return providers !== row.providers || Object.keys(next).length > Object.keys(row).length ? next : undefined
}

function copyOf(row: HitRow): HitRow {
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
    const gainsPath = earlier?.path === undefined && provider.path !== undefined && earlier?.how !== 'own'
    if (isNews) merged.set(provider.peerId, provider)
    else if (earlier !== undefined && gainsPath)
      merged.set(provider.peerId, { ...earlier, path: provider.path })
    else continue
    changed = true
  }
  return changed ? inOrder([...merged.values()]) : known
}

/** Confirmed ones first, those that deny last, else in the order they came. */
function inOrder(providers: RowProvider[]): RowProvider[] {
  const rank = ({ confirmed, denied }: RowProvider): number => (confirmed ? 0 : denied ? 2 : 1)
  return providers.sort((a, b) => rank(a) - rank(b))
}
