/**
 * The first markers of an original data folder contained only their write time. Without an identity, a marker
 * counts as a copy once its owner or mode has changed.
 */
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { markDataFolderAsOriginal, TOLERANCE_MS } from '../adapters/files/common/copy-detection.ts'
import type { Migration } from './migration.ts'

const MARKER = 'witnesses/original'

export const COPY_MARKER: Migration = {
  reads: [MARKER],
  async run({ data }) {
    const path = join(data, MARKER)
    // A current marker has several fields, and gives NaN.
    const markedAt = Number(await readFile(path, 'utf8'))
    const { birthtimeMs, mtimeMs } = await stat(path)

    const isUnchanged = Math.abs(mtimeMs - markedAt) <= TOLERANCE_MS
    if (isUnchanged && birthtimeMs > 0 && birthtimeMs <= markedAt) markDataFolderAsOriginal(data)
  }
}
