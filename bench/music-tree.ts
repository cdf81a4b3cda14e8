/**
 * A music library of small real files: ten albums of twelve tracks for each artist, and one box set.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Names } from './names.ts'

const FILE_BYTES = 1_000
const ALBUM_FILES = 12
export const ARTIST_FILES = 120
/** The only folder of the first artist. */
export const BOX_SET = 'artist 0/box set'
/** A word that occurs in exactly one file name. */
export const RARE_WORD = 'nocturne'

/** Writes the library below `parent`, unless an earlier run has completed it. @returns its folder */
export function musicTree(parent: string, files: number): string {
  const root = join(parent, String(files), 'music')
  const marker = `${root}.complete`
  if (existsSync(marker)) return root
  const names = new Names(2)
  for (let i = 0; i < files; i++) {
    const album = `artist ${Math.floor(i / ARTIST_FILES)}/album ${Math.floor(i / ALBUM_FILES)}`
    const folder = join(root, i < ARTIST_FILES ? BOX_SET : album)
    if (i % ALBUM_FILES === 0) mkdirSync(folder, { recursive: true })
    const name = `${i === 7 ? RARE_WORD : 'track'} ${names.next(i)}`
    writeFileSync(join(folder, name), String(i).padEnd(FILE_BYTES))
  }
  writeFileSync(marker, '')
  return root
}
