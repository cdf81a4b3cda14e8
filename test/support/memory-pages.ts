/**
 * The pages of a provider in memory, built as a peer builds them from a delta.
 */
import type { OwnCatalogPages, PageSet } from '../../src/catalog/index.ts'
import { keyedChanges, PageTree } from '../../src/catalog/page-tree.ts'
import type { Entry, EntryKey } from '../../src/wire/entry.ts'
import { encodePage } from '../../src/wire/page.ts'

export class MemoryPages implements OwnCatalogPages {
  onChanged: (count: number) => void = () => {}
  readonly #tree = new PageTree()
  #bytes = new Map<string, Uint8Array>()

  change(added: readonly Entry[], removed: readonly EntryKey[]): void {
    this.#tree.apply(keyedChanges(added, removed))
    this.onChanged(added.length + removed.length)
  }

  entries(): Entry[] {
    return this.#tree.pages.flatMap(page => page.entries())
  }

  count(): number {
    return this.#tree.entryCount
  }

  folderCount(): number {
    return this.entries().filter(isFolder).length
  }

  async rebuildPages(keep: string[]): Promise<PageSet> {
    const before = this.#bytes
    this.#bytes = new Map([...before].filter(([hash]) => keep.includes(hash)))
    return this.#tree.pages.map(({ hash, count, entries }) => {
      this.#bytes.set(hash, before.get(hash) ?? encodePage(entries()))
      const bytes = entries().reduce((sum, { size }) => sum + size, 0)
      return { hash, files: count, bytes, folders: entries().filter(isFolder).length }
    })
  }

  page(hash: string): Uint8Array | undefined {
    return this.#bytes.get(hash)
  }
}

function isFolder({ mime }: Entry): boolean {
  return mime === 'inode/directory'
}
