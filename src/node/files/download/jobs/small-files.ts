/**
 * Downloads the small files of a folder as a swarm. The pieces are groups of files, which every downloader of
 * the folder forms identically (SPEC.md, 5). A file that the swarm does not deliver is downloaded
 * individually.
 */
import { Bitset } from '../../../../base/bitset.ts'
import { compareNames } from '../../../../base/hit-folders.ts'
import { buildManifest, type Manifest, sha256 } from '../../../../content/index.ts'
import { Swarm } from '../../../../swarm/index.ts'
import type { RejectedBlock } from '../../../../wire/file-message.ts'
import { BLOCK_BYTES, MAX_BLOCKS_PER_REQUEST, SMALL_FILE_PIECE_BYTES } from '../../../../wire/limits.ts'
import type { SmallFile } from '../../saving/ports.ts'
import type { BlockSession, PieceOptions, RefusedResponse, SourcePorts } from '../download-ports.ts'
import { PieceLog } from '../sources/piece-log.ts'
import type { ReceivedPiece, StoreOutcome, SwarmPlan } from '../sources/swarm-runner.ts'

/**
 * The minimum group size assumed for scheduling, which limits the number of groups in flight when the files
 * are tiny.
 */
const MIN_GROUP_BYTES = SMALL_FILE_PIECE_BYTES / 2

export interface SingleBlockFile {
  /** The path relative to the folder. */
  path: string
  cid: string
  /** The size in bytes, according to the folder listing. */
  size: number
}

/** The verified content of a small file. */
export interface SmallFileContent extends Pick<SmallFile, 'bytes' | 'attributes'> {
  manifest: Manifest
}

export interface ReceivedGroup {
  /** The files whose content matches their cid. */
  leaves: Map<SingleBlockFile, SmallFileContent>
  outcome: StoreOutcome
}

export interface SmallFilePorts extends Pick<SourcePorts, 'random'> {
  /** Whether the file is wanted, and has neither arrived nor failed. */
  isMissing(file: SingleBlockFile): boolean
  /** Writes the files to their destinations. Rejects when the disk cannot accept more data. */
  finalize(leaves: ReadonlyMap<SingleBlockFile, SmallFileContent>): Promise<void>
}

export class SmallFiles {
  readonly log: PieceLog
  readonly #groups: SingleBlockFile[][]
  /**
   * Maps the path of each file that cannot be served yet to its group, and to the number of such files in
   * that group.
   */
  readonly #unserved = new Map<string, { piece: number; left: number }>()

  /** @param files - all small files of the folder, wanted or not, in the order of the listing */
  constructor(files: readonly SingleBlockFile[]) {
    this.#groups = groupSmallFiles(files)
    this.log = new PieceLog(this.#groups.length)

    for (const [piece, group] of this.#groups.entries()) {
      const count = { piece, left: group.length }
      for (const { path } of group) this.#unserved.set(path, count)
    }
  }

  /** Records that the file at `path` can now be served to other downloaders. */
  markServable(path: string): void {
    const count = this.#unserved.get(path)
    this.#unserved.delete(path)
    if (count !== undefined && --count.left === 0) this.log.add(count.piece)
  }

  plan(cid: string, sequential: boolean, ports: SmallFilePorts): SwarmPlan<ReceivedGroup> {
    const groups = this.#groups
    const missingOf = (piece: number): SingleBlockFile[] =>
      (groups[piece] as SingleBlockFile[]).filter(ports.isMissing)
    const done = new Bitset(groups.length)
    for (const piece of groups.keys()) if (missingOf(piece).length === 0) done.add(piece)

    const groupBytes = Math.max(MIN_GROUP_BYTES, bytesOf(groups.flat()) / groups.length || 0)
    const pathOf = (piece: number): string => groups[piece]?.[0]?.path ?? ''
    const order = [...groups.keys()].sort((a, b) => compareNames(pathOf(a), pathOf(b)))

    return {
      cid,
      swarm: new Swarm({ blocks: groups.length, done, sequential, groupBytes, order }, ports.random),
      pieces: groups.length,
      bytesOf: piece => bytesOf(missingOf(piece)),
      request: (session, piece, options) => requestGroup(session, missingOf(piece), options),
      store: async (_piece, { leaves, outcome }) => {
        await ports.finalize(leaves)
        return outcome
      }
    }
  }
}

async function requestGroup(
  session: BlockSession,
  files: readonly SingleBlockFile[],
  options: PieceOptions
): Promise<ReceivedPiece<ReceivedGroup> | RefusedResponse> {
  const roots = files.map(({ cid }) => cid)
  const responses = files.length === 0 ? [] : await session.singleBlockFiles(roots, bytesOf(files), options)
  if (responses[0]?.kind === 'refused' && responses.every(({ kind }) => kind === 'refused'))
    return responses[0]

  const leaves = new Map<SingleBlockFile, SmallFileContent>()
  const wrong: RejectedBlock[] = []
  for (const [i, response] of responses.entries()) {
    if (response.kind === 'refused') continue
    const leaf = smallFileContentOf(response)
    if (leaf.manifest.root === roots[i]) leaves.set(files[i] as SingleBlockFile, leaf)
    else wrong.push({ root: roots[i] as string, block: 0 })
  }

  const bytes = leaves.values().reduce((sum, leaf) => sum + leaf.bytes.length, 0)
  const extent = leaves.size === files.length ? 'whole' : 'partial'
  return { kind: 'piece', bytes, content: { leaves, outcome: wrong.length > 0 ? { wrong } : extent } }
}

export function smallFileContentOf({
  bytes,
  attributes
}: Pick<SmallFileContent, 'bytes' | 'attributes'>): SmallFileContent {
  return { bytes, attributes, manifest: buildManifest(sha256(bytes), Math.min(bytes.length, BLOCK_BYTES)) }
}

/**
 * Splits files into groups of consecutive files, limited by MAX_BLOCKS_PER_REQUEST and
 * SMALL_FILE_PIECE_BYTES. A larger file forms its own group.
 */
export function groupSmallFiles<F extends Pick<SingleBlockFile, 'size'>>(files: readonly F[]): F[][] {
  const groups: F[][] = []
  let bytes = 0
  for (const file of files) {
    const last = groups.at(-1)
    bytes += bytesOf([file])
    const fitsInLast =
      last !== undefined && last.length < MAX_BLOCKS_PER_REQUEST && bytes <= SMALL_FILE_PIECE_BYTES
    if (fitsInLast) last.push(file)
    else {
      groups.push([file])
      bytes = bytesOf([file])
    }
  }

  return groups
}

/**
 * Returns the stream capacity that the files need, in bytes. A file of unknown size counts as a full block.
 */
function bytesOf(files: ReadonlyArray<Pick<SingleBlockFile, 'size'>>): number {
  return files.reduce((sum, { size }) => sum + Math.min(size || BLOCK_BYTES, BLOCK_BYTES), 0)
}
