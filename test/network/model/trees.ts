/**
 * Generators of awkward file trees, and checks of the files on disk that do not use p2pnode's own code.
 */
import assert from 'node:assert/strict'
import { createHash, hash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import * as fc from 'fast-check'
import type { Download } from '../../../src/node/api/api.ts'
import { BLOCK_BYTES } from '../../../src/wire/limits.ts'

const LONG = 'x'.repeat(245)
const FOLDERS = ['', '', 'sub/', 'Sub/', '10:30/deep er/', '.git/']
const NAMES = [
  'a.txt',
  'A.txt',
  'a (2).txt',
  'Why?.mp3',
  'Why_.mp3',
  'con',
  '-rf',
  'dot.',
  '日本 é',
  '.hidden',
  '.env',
  'gear.part',
  `${LONG}1`,
  `${LONG}2`,
  'empty/'
]

export const paths = fc
  .tuple(fc.constantFrom(...FOLDERS), fc.constantFrom(...NAMES))
  .map(parts => parts.join(''))
/** File contents. There are few seeds, so that files often have the same content. */
export const contents = fc.record({
  seed: fc.nat(5),
  size: fc.constantFrom(0, 20, 20, 20, 3_000, BLOCK_BYTES, BLOCK_BYTES + 1, 2.5 * BLOCK_BYTES)
})
export const trees = fc.array(fc.tuple(paths, contents), { minLength: 3, maxLength: 8 })

export function bytesOf(label: string, { seed, size }: { seed: number; size: number }): Buffer {
  return size === 0
    ? Buffer.alloc(0)
    : createHash('shake128', { outputLength: size }).update(`${label} ${seed}`).digest()
}

/** Content hashes by relative path. The snapshot of a single file uses the empty path. */
export type Snapshot = Map<string, string>
export const EMPTY_FOLDER = 'empty folder'

export function stateOf(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? hash('sha256', readFileSync(path)) : EMPTY_FOLDER
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

/** Returns a snapshot of the tree at `root`, without the part files of running downloads. */
export function snapshot(root: string, path = root, found: Snapshot = new Map()): Snapshot {
  const state = /\.[0-9a-f]{8}_\w+\.part$/.test(path) ? undefined : stateOf(path)
  const inside = state === EMPTY_FOLDER ? readdirSync(path) : []
  if (state !== undefined && inside.length === 0) found.set(relative(root, path), state)
  for (const name of inside) snapshot(root, join(path, name), found)
  return found
}

/** Returns the part of a tree that a share includes. */
export function sharedPart(tree: Snapshot): Snapshot {
  return new Map(
    [...tree].filter(([path, state]) => state !== EMPTY_FOLDER && !/(^|\/)\.|\.part$/.test(path))
  )
}

/**
 * Returns `tree` without the reported paths. These may be absolute, begin with the tree's name, or be
 * relative to its root.
 */
export function without(
  tree: Snapshot,
  root: string,
  reported: ReadonlyArray<{ path: string }> = []
): Snapshot {
  const prefixes = reported
    .flatMap(({ path }) => [path, join(root, path), join(root, '..', path)])
    .map(path => join(path, '/'))
  return new Map(
    [...tree].filter(([path]) => !prefixes.some(prefix => join(root, path, '/').startsWith(prefix)))
  )
}

/** Asserts that every file is saved under its own name, or at the renamed path that the download reports. */
export function assertSaved(expected: Snapshot, { path: root, renamed = [] }: Download): void {
  const moves = renamed.filter(({ path }) => path !== root).sort((a, b) => b.name.length - a.name.length)
  for (const [inside, state] of expected) {
    const move = moves.find(({ name }) => `${inside}/`.startsWith(`${name}/`))
    const path = move === undefined ? join(root, inside) : move.path + inside.slice(move.name.length)
    assert.equal(stateOf(path), state, `${inside} is not at ${path}`)
  }
}

/** Whether a folder has the content of every file, under any name. */
export function containsAll(folder: string, expected: Snapshot): boolean {
  const present = new Set(snapshot(folder).values())
  return existsSync(folder) && expected.values().every(state => present.has(state))
}
