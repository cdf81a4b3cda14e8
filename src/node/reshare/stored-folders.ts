/**
 * Serves the folders of a copy from the directory nodes in the index.
 */
import { posix } from 'node:path'
import { ContentError } from '../../content/index.ts'
import type { ServedFile } from '../../swarm/index.ts'
import { servedFolder } from '../holdings/verified-folder.ts'
import type { PlacedIndex } from '../placed/placed-index.ts'

export function storedFolders(copy: string, placed: PlacedIndex): ServedFile[] {
  return placed.folders(copy).flatMap(({ source, wanted }) => {
    if (wanted === null) return []
    const name = posix.basename(source) || wanted.cid
    const innerNodes = async (): Promise<Uint8Array[]> => {
      if (placed.row(copy, source)?.wanted?.cid === wanted.cid) return placed.nodes(copy, source)
      throw new ContentError({ code: 'changed', name })
    }
    return { ...servedFolder(wanted.cid, name, []), innerNodes }
  })
}
