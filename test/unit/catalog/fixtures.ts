/**
 * Entries for tests: the cid follows from the path unless it is given.
 */
import { createHash } from 'node:crypto'
import { base58btc } from 'multiformats/bases/base58'
import { CID } from 'multiformats/cid'
import * as digest from 'multiformats/hashes/digest'
import type { PeerKey } from '../../../src/base/ports.ts'
import { OwnCatalog, type PublishedHead } from '../../../src/catalog/own-catalog.ts'
import type { HeadSigner } from '../../../src/catalog/ports.ts'
import type { Entry, EntryKey } from '../../../src/wire/entry.ts'
import type { Head } from '../../../src/wire/head.ts'
import { pagesRoot } from '../../../src/wire/page.ts'
import { MemoryPages } from '../../support/memory-pages.ts'

export function cidOf(text: string): string {
  return CID.createV1(0x55, digest.create(0x12, createHash('sha256').update(text).digest())).toString()
}

export function entry(path: string, rest: Partial<Entry> = {}): Entry {
  const name = path.slice(path.lastIndexOf('/') + 1)
  return {
    cid: cidOf(path),
    name,
    path,
    size: 1_000,
    mime: 'text/plain',
    modified: 1_700_000_000_000,
    ...rest
  }
}

/** `count` entries whose paths begin with `prefix` and a number from `first` on. */
export function entries(count: number, prefix = 'share/file', first = 0): Entry[] {
  return Array.from({ length: count }, (_, i) => entry(`${prefix} ${first + i}.txt`))
}

/** A PeerId for a name. */
export function peer(name: string): PeerKey {
  return base58btc.encode(digest.create(0x12, createHash('sha256').update(name).digest()).bytes).slice(1)
}

/** Envelopes that carry their signer's name instead of a signature. A first byte of 0 is a bad one. */
export function fakeSigner(self: PeerKey): HeadSigner {
  return {
    async sign(payload) {
      return Buffer.concat([Buffer.from([1, self.length]), Buffer.from(self), payload])
    },
    async open(envelope) {
      const length = envelope[1] ?? 0
      if (envelope[0] !== 1) return undefined
      return {
        signer: Buffer.from(envelope.subarray(2, 2 + length)).toString(),
        payload: envelope.subarray(2 + length)
      }
    }
  }
}

/** A catalog whose entries a test changes directly. */
export class TestCatalog extends OwnCatalog {
  readonly store: MemoryPages

  constructor(
    name: string,
    ttlS = 600,
    store = new MemoryPages(),
    lastSeq = 0,
    signer = fakeSigner(peer(name))
  ) {
    super({ self: peer(name), nickname: name, pages: store, signer, ttlS, lastSeq })
    this.store = store
    store.onChanged = count => this.onEntriesChanged(count)
  }

  change(added: readonly Entry[], removed: readonly EntryKey[]): void {
    this.store.change(added, removed)
  }
}

/** The catalogue of a provider that has nothing yet, in memory; it is called `name`, and so is its PeerId. */
export function ownCatalog(name: string, ttlS = 600): TestCatalog {
  return new TestCatalog(name, ttlS)
}

export async function publishAll(own: OwnCatalog, now: number): Promise<PublishedHead> {
  await own.buildPages()
  return await own.publish(now)
}

/** What a provider says about pages with these hashes, whatever they are. */
export function headOver(name: string, hashes: readonly string[], seq: number): Head {
  return {
    provider: peer(name),
    nickname: name,
    seq,
    ttlS: 600,
    files: hashes.length,
    bytes: 0,
    pledgeFree: 0,
    pageCount: hashes.length,
    pagesRoot: pagesRoot(hashes)
  }
}
