/**
 * What is to be fetched of a folder: all files of its tree, or those that were asked for.
 */

import { cidText, fileSizeOf } from '../../../content/index.ts'
import { MAX_DIRECTORY_ENTRIES, MAX_PATH_DEPTH, MAX_REQUESTS_PER_STREAM } from '../../../wire/limits.ts'
import type { RenamedFile } from '../../api/api.ts'
import { NodeError } from '../../api/errors.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import type { PartFiles } from '../download-ports.ts'
import type { DownloadRecord } from '../download-record.ts'
import { nativePath } from '../native-path.ts'
import type { FolderOrFile } from './folder-reader.ts'
import { insideFolder, wantedBy } from './only-patterns.ts'

/** Folders read at once. */
const CONCURRENT_FOLDERS = MAX_REQUESTS_PER_STREAM

export interface ListedFile {
  /** Inside the folder, parts joined with `/`: safe on every system, and no two are equal but for case. */
  path: string
  /** The path as the source has it. */
  shown: string
  name: string
  cid: string
  /** Bytes; near enough until the file is there. */
  size: number
  /** It has more than one block. */
  isLarge: boolean
  /** Of a large file, verified. */
  firstNode?: Uint8Array
}

export interface Listing {
  files: ListedFile[]
  /** Wanted or not. The small ones are in the same order at every downloader: breadth first, as the folders list them. */
  allFiles: ListedFile[]
  /** Wanted subfolders. */
  folders: Array<Pick<ListedFile, 'path' | 'shown'> & { isEmpty: boolean }>
  nodes: Map<string, Uint8Array[]>
  /** Paths of the folders that only their owner may read, parents first; empty for the root. */
  privateFolders: string[]
  /** The patterns as they apply inside the folder. */
  only: string[] | undefined
  /** `only` excludes a file or an empty folder. */
  isFiltered: boolean
  /** The patterns, as typed, that match nothing. */
  unmatched: string[]
  /** Source paths of the subfolders and large files that `read` did not find. */
  unread: string[]
}

/** @throws NodeError `bad-content`, or `bad-input` when nothing fits `only`; or what `read` throws */
export async function listFolder(
  {
    cid: root,
    name: savedName,
    sourceName = savedName,
    only: typed
  }: Pick<DownloadRecord, 'cid' | 'only' | 'sourceName'> & { name?: string },
  read: (cid: string) => Promise<FolderOrFile | undefined>,
  files: Pick<PartFiles, 'safeName' | 'numberedName'>
): Promise<Listing> {
  const allFolders: Listing['folders'] = []
  const nodes: Listing['nodes'] = new Map()
  const privateFolders: string[] = []
  const unread: string[] = []
  let entries = 0
  const allFiles: ListedFile[] = []
  /** `shown`: the path as the provider has it. */
  let level: Array<{ cid: string; path: string; shown: string }> = [{ cid: root, path: '', shown: '' }]
  for (let depth = 0; level.length > 0; depth++) {
    if (depth >= MAX_PATH_DEPTH) throw refused(`${root} is more than ${MAX_PATH_DEPTH} folders deep`)
    const reads = level.map(each => ({ ...each, below: [] as typeof level, inIt: [] as ListedFile[] }))
    await forEachLimit(reads, CONCURRENT_FOLDERS, async ({ cid, path, shown, below, inIt }) => {
      const found = await read(cid)
      if (found === undefined) return void unread.push(shown)
      if (found.kind === 'file') {
        const firstNode = found.root
        inIt.push({
          path,
          shown,
          name: lastPart(path),
          cid,
          size: fileSizeOf(firstNode),
          isLarge: true,
          firstNode
        })
        return
      }
      nodes.set(cid, found.nodes)
      if (path !== '') allFolders.push({ path, shown, isEmpty: found.entries.length === 0 })
      if (found.isPrivate) privateFolders.push(path)
      for (const { name, link } of named(found.entries, files)) {
        const inside = path === '' ? name : `${path}/${name}`
        const insideShown = path === '' ? link.name : `${shown}/${link.name}`
        const child = cidText(link.codec, link.digest)
        if (link.codec !== 'raw') below.push({ cid: child, path: inside, shown: insideShown })
        else
          inIt.push({
            path: inside,
            shown: insideShown,
            name,
            cid: child,
            size: link.dagSize,
            isLarge: false
          })
      }
      // The same folder can be in itself a thousand times by a thousand names; only the sum tells.
      entries += found.entries.length
      if (entries > MAX_DIRECTORY_ENTRIES)
        throw refused(`${root} has more than ${MAX_DIRECTORY_ENTRIES} entries`)
    })
    for (const { inIt } of reads) for (const file of inIt) allFiles.push(file)
    level = reads.flatMap(({ below }) => below)
  }
  const matching = (patterns: string[] | undefined): ((item: { path: string; shown: string }) => boolean) => {
    const isWanted = wantedBy(patterns)
    return ({ path, shown }) => isWanted(path, shown)
  }
  const matches = (pattern: string): boolean => [...allFiles, ...allFolders].some(matching([pattern]))
  const only = typed && insideFolder(typed, sourceName ?? root, matches)
  const isWanted = matching(only)
  const wanted = allFiles.filter(isWanted)
  const folders = allFolders.filter(isWanted)
  const isFiltered =
    wanted.length < allFiles.length || allFolders.some(folder => folder.isEmpty && !isWanted(folder))
  if (wanted.length + folders.length + unread.length === 0 && only !== undefined) {
    const message = `nothing in the folder matches ${only.join(' or ')}`
    throw new NodeError({ code: 'bad-input', field: 'only', message })
  }
  const needed = withAncestors(privateFolders.length === 0 ? [] : [...wanted, ...folders])
  return {
    files: wanted,
    allFiles,
    folders,
    nodes,
    privateFolders: privateFolders.filter(path => needed.has(path)),
    only,
    isFiltered,
    unmatched: typed?.filter((_, i) => !matches(only?.[i] as string)) ?? [],
    unread
  }
}

/** Entries that got a portable name. What is inside a renamed folder is not listed again. @param root - the folder on disk */
export function renamedIn({ files, folders }: Listing, root: string): RenamedFile[] {
  const sourcePaths = new Map(folders.map(({ path, shown }) => [path, shown]))
  return [...folders, ...files].flatMap(({ path, shown }) => {
    const parent = sourcePaths.get(path.slice(0, Math.max(0, path.lastIndexOf('/'))))
    const isSame = shown === (parent === undefined ? path : `${parent}/${lastPart(path)}`)
    return isSame ? [] : { name: shown, path: nativePath(`${root}/${path}`), reason: 'not-portable' }
  })
}

/**
 * Names for this disk. Some systems take `A` and `a` for the same name, so one of them gets a number. Names that are valid on
 * every disk are given out first: `a:b.txt`, which has to change, must not take the name of `a_b.txt`.
 */
export function named<Link extends { name: string }>(
  links: readonly Link[],
  files: Pick<PartFiles, 'safeName' | 'numberedName'>
): Array<{ name: string; link: Link }> {
  const taken = new Set<string>()
  const numbers = new Map<string, number>()
  const all = links.map(link => ({ name: files.safeName(link.name), link }))
  const changes = (entry: (typeof all)[number]): boolean => entry.name !== entry.link.name
  for (const entry of [...all.filter(entry => !changes(entry)), ...all.filter(changes)]) {
    const safe = entry.name
    const key = safe.toLowerCase()
    // Counts on from the last number: a hostile folder has a million names that become the same one.
    let number = numbers.get(key) ?? 1
    while (taken.has(entry.name.toLowerCase())) entry.name = files.numberedName(safe, ++number)
    numbers.set(key, number)
    taken.add(entry.name.toLowerCase())
  }
  return all
}

function withAncestors(entries: ReadonlyArray<{ path: string }>): Set<string> {
  const paths = new Set([''])
  for (const { path } of entries)
    for (let at = path; !paths.has(at); at = at.slice(0, Math.max(0, at.lastIndexOf('/')))) paths.add(at)
  return paths
}

function lastPart(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

function refused(message: string): NodeError {
  return new NodeError({ code: 'bad-content', message })
}
