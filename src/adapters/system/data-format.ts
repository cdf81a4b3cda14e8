/**
 * `format.json`: the newest format version that a data folder may contain. It keeps an older release from opening a folder that
 * it would misread.
 */
import { readFile } from 'node:fs/promises'
import { conflictError, NodeError } from '../../node/api/errors.ts'
import { dataPath } from '../../node/stored-state.ts'
import { writeAtomically } from '../os/atomic-write.ts'
import { packageVersion } from './version.ts'

/** The current format number. Increment it when an earlier release would misread the folder: docs/reference/data-folder.md. */
export const DATA_FORMAT_VERSION = 5

/**
 * @returns whether the current format number is stored. Releases up to 0.2.0 stored none.
 * @throws NodeError `conflict` for a newer format; `disk` if the number cannot be read
 */
export async function checkFormatVersion(folder: string): Promise<boolean> {
  const text = await readFormat(folder)
  const format = Number(/"format"\s*:\s*(\d+)/.exec(text)?.[1] ?? 0)
  if (format <= DATA_FORMAT_VERSION) return format === DATA_FORMAT_VERSION
  const message =
    `the data folder ${folder} was written by a newer p2pnode: it has format ${format}, and version ${packageVersion()} ` +
    `supports formats up to ${DATA_FORMAT_VERSION}; upgrade p2pnode, or choose another folder with --data`
  throw conflictError(message)
}

/**
 * Writes `format.json`. The folder must be locked.
 *
 * @param hasLedger - records that `private.db` exists, so that its later absence is detected as data loss
 */
export function writeFormatVersion(folder: string, hasLedger?: true): Promise<void> {
  const text = `${JSON.stringify({ format: DATA_FORMAT_VERSION, hasLedger })}\n`
  return writeAtomically(dataPath(folder, 'format.json'), text, { durable: true })
}

/**
 * Whether `format.json` records a privacy ledger. Unlike a `DataLossMarker`, this flag survives a backup of only the JSON files.
 *
 * @throws NodeError `disk`
 */
export async function hadPrivacyLedger(folder: string): Promise<boolean> {
  return (await readFormat(folder)).includes('"hasLedger"')
}

function readFormat(folder: string): Promise<string> {
  const path = dataPath(folder, 'format.json')
  return readFile(path, 'utf8').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT' || cause.code === 'ENOTDIR') return ''
    const message = `the data folder ${folder} cannot be used: cannot read ${path}: ${cause.message}`
    throw new NodeError({ code: 'disk', message }, { cause })
  })
}
