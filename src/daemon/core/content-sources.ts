/**
 * How features add content that is not in the library to what the core finds and serves.
 */

import type { Downloads } from '../../node/download/downloads.ts'
import type { WireHit } from '../../wire/search-message.ts'

export interface ContentSource {
  /** Cids by which this node is to be found in the DHT. */
  openRoots?(): string[]
  /** The answer to a query for something that is in no catalog. */
  answer?(text: string): WireHit | undefined
  /** Content of which only some blocks are here. */
  partial?: Pick<Downloads, 'find' | 'follow' | 'sourcesOf'>
}

export class ContentSources extends Set<ContentSource> {
  all<Value>(ask: (offer: ContentSource) => Value | Value[] | undefined): Value[] {
    return [...this].flatMap(offer => ask(offer) ?? [])
  }
}
