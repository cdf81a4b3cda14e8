/**
 * The files that finished downloads wrote, whether or not they are shared. Their targets have the form `download:ID/PATH`.
 */
import { basename, dirname, relative, sep } from 'node:path'
import type { ListedEntry } from '../../wire/entry.ts'
import { BLOCK_BYTES } from '../../wire/limits.ts'
import type { Content } from '../api/api.ts'
import { NodeError } from '../api/errors.ts'
import type { PartFiles } from '../download/download-ports.ts'
import type { Downloads } from '../download/downloads.ts'
import type { RememberedEntry } from '../download/finished-result.ts'

export interface DownloadedPorts {
  downloads: Pick<Downloads, 'written'>
  files: Pick<PartFiles, 'stat' | 'kindOf' | 'readBlock'>
  mimeOf(name: string): string
}

export function downloadedTarget(id: string, path: string): string {
  return `download:${id}/${path}`
}

export function parseDownloaded(text: string): { id: string; path: string } | undefined {
  const [, id, path = ''] = /^download:(\w+)(?:\/(.*))?$/s.exec(text) ?? []
  return id === undefined ? undefined : { id, path }
}

export class DownloadedFiles {
  readonly #ports: DownloadedPorts
  /** Of the download that was used last: an archive opens each of its files. */
  #last: { id: string; files: Map<string, RememberedEntry> } | undefined

  constructor(ports: DownloadedPorts) {
    this.#ports = ports
  }

  /** @throws NodeError `not-found` */
  async entries(id: string): Promise<ListedEntry[]> {
    return [...(await this.#filesOf(id))].map(([path, { cid = '', size, placedAt }]) => {
      const name = basename(path)
      return { cid, name, path, size, mime: this.#ports.mimeOf(name), modified: placedAt }
    })
  }

  /** A file that was edited is its owner's, and no longer that of the download. @throws NodeError `not-found` */
  async open({ id, path }: { id: string; path: string }): Promise<Content> {
    const { files, mimeOf } = this.#ports
    const file = (await this.#filesOf(id)).get(path)
    const check = async (): Promise<RememberedEntry> => {
      const facts = file && (await files.kindOf(file.path)) === 'file' && (await files.stat(file.path))
      if (facts && facts.size === file.size && facts.mtimeMs < file.placedAt + 1) return file
      throw new NodeError({ code: 'not-found', message: `${path} was changed or removed after its download` })
    }
    const { cid = id, size } = await check()
    const name = basename(path)
    return {
      cid,
      name,
      size,
      mime: mimeOf(name),
      async *read({ start = 0, end = size } = {}) {
        for (let at = start - (start % BLOCK_BYTES); at < Math.min(end, size); at += BLOCK_BYTES) {
          const bytes = await files.readBlock((await check()).path, at / BLOCK_BYTES)
          yield bytes.subarray(Math.max(0, start - at), end - at)
        }
      },
      close: () => undefined
    }
  }

  async #filesOf(id: string): Promise<Map<string, RememberedEntry>> {
    const { root, isFolder, load } = this.#ports.downloads.written(id)
    if (this.#last?.id === id) return this.#last.files
    const inside = (path: string): string =>
      relative(isFolder ? root : dirname(root), path).replaceAll(sep, '/')
    const files = new Map((await load()).flatMap(file => (file.isForeign ? [] : [[inside(file.path), file]])))
    this.#last = { id, files }
    return files
  }
}
