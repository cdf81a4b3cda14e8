/**
 * Finds what has changed in a copy since its files were placed.
 */
import { join, posix } from 'node:path'
import { reasonOf } from '../../../base/reasons.ts'
import { type Copy, isFolderRow, pathKey, placeOf, type Row } from '../../placed/placed-index.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import type { DownloadsOptions } from '../download-ports.ts'
import { isIntact, lookAt } from './on-disk.ts'
import { wantedBy } from './only-patterns.ts'
import { TRASH_FOLDER } from './trash-rules.ts'

const BATCH_ROWS = 500
const CONCURRENT_FILES = 64
/** Part files of downloads, and what file managers leave in any folder. */
const NOT_THE_USERS = /\.[\da-f]{12}_\w{4}\.part$|^(\.DS_Store|Thumbs\.db|desktop\.ini)$/i

type Ports = Pick<DownloadsOptions, 'files' | 'placed' | 'clock' | 'onError'>

/**
 * Marks edited files as such, and as `pending` those that a run has to deal with. No run may be writing the copy.
 *
 * @param paths - inside; the empty path means everything
 */
export async function checkFiles(
  copy: Copy,
  paths: readonly string[],
  ports: Ports,
  signal: AbortSignal
): Promise<void> {
  const isWanted = wantedBy(copy.only?.inside)
  const check = async (rows: Row[]): Promise<void> => {
    const changed = new Map<Row, Row | undefined>()
    await forEachLimit(rows, CONCURRENT_FILES, async row => {
      signal.throwIfAborted()
      const next = await checked(copy, row, ports, signal).catch(error => {
        signal.throwIfAborted()
        if (reasonOf(error) === 'disk-not-responding') throw error
        // The run reports it.
        ports.onError?.(error)
        return { ...row, state: 'pending' as const }
      })
      if (next?.state !== row.state || next.written?.stamp !== row.written?.stamp) changed.set(row, next)
    })
    if (changed.size === 0) return
    const dropped = [...changed].flatMap(([{ source }, next]) => (next === undefined ? source : []))
    ports.placed.write(copy.id, { dropped, rows: [...changed.values()].filter(row => row !== undefined) })
  }
  const batch: Row[] = []
  for (const row of rowsIn(copy, paths, ports)) {
    const isLeftToRun = row.state === 'pending' || row.state === 'waiting' || row.state === 'skipped'
    if (isFolderRow(row) || isLeftToRun || !isWanted(row.path, row.source)) continue
    if (batch.push(row) === BATCH_ROWS) await check(batch.splice(0))
  }
  await check(batch)
}

/** Whether every file of a finished download is as it was placed. */
export async function isUnchanged(copy: Copy, ports: Ports, signal: AbortSignal): Promise<boolean> {
  let isSame = copy.hasFinished === true
  await forEachLimit([...ports.placed.rows(copy.id)], CONCURRENT_FILES, async row => {
    const path = join(copy.root, placeOf(row))
    if (!isSame) return
    if (isFolderRow(row))
      isSame = (row.note !== 'empty' || (await ports.files.lstat(path))?.kind === 'folder') && isSame
    else isSame = isIntact(await lookAt(path, row, ports, signal), row.written) && isSame
  })
  return isSame
}

/** The files at and below a path inside the root that the copy has no row for. */
export async function* unknownFiles(copy: Copy, inside: string, ports: Ports): AsyncGenerator<string> {
  for await (const { path, isFolder } of entriesIn(copy.root, inside, ports))
    if (!isFolder && !ports.placed.at(copy.id, path).some(row => placeOf(row) === path && !isFolderRow(row)))
      yield path
}

/** What is at and below a path inside `root`. Symlinks count as files. */
export async function* entriesIn(
  root: string,
  inside: string,
  ports: Pick<Ports, 'files' | 'onError'>
): AsyncGenerator<{ path: string; isFolder: boolean }> {
  const isShown = (name: string): boolean => name !== TRASH_FOLDER && !NOT_THE_USERS.test(name)
  const kind =
    inside === '' ? 'folder' : (await ports.files.lstat(join(root, inside)).catch(ports.onError))?.kind
  if (kind === undefined || !inside.split('/').every(isShown)) return
  if (kind !== 'folder') return yield { path: inside, isFolder: false }
  const folders = [inside]
  for (const folder of folders)
    for (const { name, isFolder } of (await ports.files.list(join(root, folder)).catch(ports.onError)) ??
      []) {
      if (!isShown(name)) continue
      const path = posix.join(folder, name)
      if (isFolder) folders.push(path)
      yield { path, isFolder }
    }
}

/** @returns a function that spells a path as the disk does, where the two differ only in their Unicode form */
export async function spellingIn(
  root: string,
  ports: Pick<Ports, 'files' | 'onError'>
): Promise<(path: string) => string> {
  const spellings = new Map<string, string>()
  for await (const { path } of entriesIn(root, '', ports))
    if (path.normalize('NFC') !== path.normalize('NFD')) spellings.set(path.normalize(), path)
  const spell = (path: string): string => {
    const at = path.lastIndexOf('/')
    return spellings.get(path.normalize()) ?? (at < 0 ? path : spell(path.slice(0, at)) + path.slice(at))
  }
  return spellings.size === 0 ? path => path : spell
}

function* rowsIn({ id }: Copy, paths: readonly string[], { placed }: Ports): Iterable<Row> {
  if (paths.includes('')) return yield* placed.rows(id)
  const keys = new Set(paths.map(pathKey))
  for (const path of paths) {
    yield* placed.at(id, path)
    yield* placed.below(id, path)
  }
  yield* placed.withState(id, ['conflict']).filter(({ path }) => keys.has(pathKey(path)))
}

/** Undefined when the row describes nothing any more. */
async function checked(copy: Copy, row: Row, ports: Ports, signal: AbortSignal): Promise<Row | undefined> {
  const { written, wanted, savedAs } = row
  const found = await lookAt(join(copy.root, placeOf(row)), row, ports, signal)
  if (wanted === null) return found && row
  if (!isIntact(found, written))
    return { ...row, state: found === undefined || savedAs !== null ? 'pending' : 'edited' }
  const local = savedAs === null ? undefined : await lookAt(join(copy.root, row.path), row, ports, signal)
  const isSettled = savedAs !== null && (local === undefined || isIntact(local, written))
  return {
    ...row,
    written: found.content,
    state: isSettled ? 'pending' : savedAs === null ? null : 'conflict'
  }
}
