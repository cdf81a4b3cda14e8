/**
 * Reads a folder's structure from its directory nodes, regardless of the file names on this disk.
 */
import { cidText, type DirectoryLink, DirectoryVerifier } from '../../../content/index.ts'
import type { ServedFile } from '../../../swarm/index.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'
import type { FolderNodes } from './ports.ts'

/** The number of directory links processed between opportunities to yield to the event loop. */
const STEP_LINKS = 250

export interface VerifiedFolder {
  cid: string
  /** The folder's files, with relative paths that use the author's names. */
  files: Array<{ path: string; cid: string }>
  /** The folder and its subfolders, ready for `LocalContentRegistry.register`. */
  folders: ServedFile[]
}

/**
 * Verifies a folder's nodes and lists its contents. A subfolder whose nodes are missing is listed as a file,
 * which no file on disk will match.
 *
 * @throws if the nodes are damaged
 */
export async function verifyFolder(cid: string, nodes: FolderNodes): Promise<VerifiedFolder> {
  return await runInSlices(walk(cid, nodes))
}

function* walk(root: string, all: FolderNodes): Generator<void, VerifiedFolder> {
  const result: VerifiedFolder = { cid: root, files: [], folders: [] }
  const queue = [{ cid: root, name: root, prefix: '' }]
  for (const { cid, name, prefix } of queue) {
    const nodes = all.get(cid) ?? []
    const links = yield* linksOf(cid, nodes)
    result.folders.push(servedFolder(cid, name, nodes))
    for (const [i, link] of links.entries()) {
      const child = cidText(link.codec, link.digest)
      if (all.has(child)) queue.push({ cid: child, name: link.name, prefix: `${prefix}${link.name}/` })
      else result.files.push({ path: prefix + link.name, cid: child })
      if (i % STEP_LINKS === 0) yield
    }
  }
  return result
}

function* linksOf(cid: string, nodes: readonly Uint8Array[]): Generator<void, readonly DirectoryLink[]> {
  const verifier = new DirectoryVerifier(cid)
  for (const node of nodes) yield verifier.add(node)
  if (!verifier.done) throw new Error(`directory nodes of ${cid} are missing`)
  return verifier.entries
}

export function servedFolder(root: string, name: string, nodes: Uint8Array[]): ServedFile {
  return {
    root,
    name,
    size: nodes.reduce((sum, { length }) => sum + length, 0),
    blocks: 0,
    has: () => false,
    innerNodes: async () => nodes,
    read: () => Promise.reject(new RangeError('a folder has no blocks'))
  }
}
