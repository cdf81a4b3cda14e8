import { type TaggedEntry, type Tags, tagTexts } from '../wire/tags.ts'

export interface CacheLimits {
  /** A provider with more entries is never cached; searches ask it. */
  maxProviderEntries: number
  /** Of all providers together. */
  maxEntries: number
  /** As counted by `bytesOf` and PAGE_BYTES. */
  maxBytes: number
  /** Heads without pages that are forwarded to a neighbour. */
  maxUncachedHeads: number
}

export const CACHE_LIMITS: Readonly<CacheLimits> = {
  maxProviderEntries: 30_000,
  maxEntries: 100_000,
  maxBytes: 16 * 1024 * 1024,
  maxUncachedHeads: 512
}

/** Charged for each page, so that pages of one entry cannot fill the heap: a page's hashes and record take about 400 bytes. */
export const PAGE_BYTES = 256
/** An encoded entry without its path and media type: cid, size, time, tags and lengths. */
const ENTRY_BYTES = 56
const SOUND_BYTES = 12

/** The encoded size of entries, within a few bytes each. */
export function bytesOf(entries: readonly TaggedEntry[]): number {
  return entries.reduce(
    (sum, { path, mime, tags, duration, bitrate }) =>
      sum +
      ENTRY_BYTES +
      Buffer.byteLength(path) +
      mime.length +
      tagBytes(tags) +
      ((duration ?? bitrate) ? SOUND_BYTES : 0),
    0
  )
}

function tagBytes(tags: Tags | undefined): number {
  return tagTexts(tags).reduce((sum, text) => sum + 4 + Buffer.byteLength(text), 0)
}
