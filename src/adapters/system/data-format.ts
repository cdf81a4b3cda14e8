/**
 * `format.json`: the newest format that a data folder may contain. A program must not open a folder that it would misread.
 */
import { readFile } from 'node:fs/promises'
import { NodeError } from '../../node/api/errors.ts'
import { inData } from '../../node/stored-state.ts'
import { writeAtomically } from '../os/atomic-write.ts'
import { packageVersion } from './version.ts'

/** Increment it when an earlier program would misread the folder: docs/reference/data-folder.md. */
export const DATA_FORMAT = 4

/**
 * @returns whether the current number is stored. Releases up to 0.2.0 stored none.
 * @throws NodeError `conflict` for a newer format
 */
export async function checkFormat(folder: string): Promise<boolean> {
  // If the folder cannot be read, opening it reports why.
  const text = await readFile(inData(folder, 'format.json'), 'utf8').catch(() => '')
  const format = Number(/"format"\s*:\s*(\d+)/.exec(text)?.[1] ?? 0)
  if (format <= DATA_FORMAT) return format === DATA_FORMAT
  const message =
    `the data folder ${folder} was written by a newer p2pnode: it has format ${format}, and version ${packageVersion()} ` +
    `reads up to ${DATA_FORMAT}; use the newer program, or choose another folder with --data`
  throw new NodeError({ code: 'conflict', message })
}

/** Call it while the folder is locked. */
export function storeFormat(folder: string): Promise<void> {
  const text = `${JSON.stringify({ format: DATA_FORMAT })}\n`
  return writeAtomically(inData(folder, 'format.json'), text, { durable: true })
}
