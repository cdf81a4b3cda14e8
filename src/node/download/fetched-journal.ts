/**
 * The files that an unfinished folder download has fetched, one line each, written before the file is placed.
 */
import type { DownloadStore } from './download-ports.ts'

export interface FetchedEntry {
  cid: string
  /** Absolute. */
  path: string
}

type Kind = 'fetched' | 'inherited'

export async function appendFetched(
  store: DownloadStore,
  id: string,
  kind: Kind,
  entries: readonly FetchedEntry[]
): Promise<void> {
  const lines = entries.map(({ cid, path }) => `${cid} ${Buffer.from(path).toString('base64')}\n`)
  if (lines.length > 0) await store.appendData(id, kind, Buffer.from(lines.join('')))
}

/** A torn line gives an entry that matches no file. */
export async function loadFetched(store: DownloadStore, id: string, kind: Kind): Promise<FetchedEntry[]> {
  const lines = Buffer.from((await store.loadData(id, kind)) ?? [])
    .toString()
    .split('\n')
  return lines.flatMap(line => {
    const [cid = '', path = ''] = line.split(' ')
    return cid === '' ? [] : { cid, path: Buffer.from(path, 'base64').toString() }
  })
}
