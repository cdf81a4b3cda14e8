/**
 * Lets features add content from outside the library to the content that the core finds and serves.
 */

import type { Downloads } from '../../node/files/download/downloads.ts'
import type { BlockSource } from '../../swarm/index.ts'
import type { WireHit } from '../../wire/search-message.ts'

export interface ContentSource {
  /** Returns the cids for which this node publishes provider records in the DHT. */
  publicRootCids?(): string[]
  /** Returns the hit for a query about content that is in no catalog. */
  respond?(text: string): WireHit | undefined
  /** Public content that a stranger may read all the same. */
  forStrangers?: BlockSource
  /** Partially downloaded content, of which only some blocks exist locally. */
  partial?: Pick<Downloads, 'find' | 'pieceLogFor' | 'sourcesOf'>
}

export class ContentSources extends Set<ContentSource> {
  collect<Value>(select: (source: ContentSource) => Value | Value[] | undefined): Value[] {
    return [...this].flatMap(source => select(source) ?? [])
  }
}
