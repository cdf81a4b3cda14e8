/**
 * `format.json`: the newest format version that a data folder may contain. It keeps an older release from
 * opening a folder that it would misread.
 */
import { readFile } from 'node:fs/promises'
import { conflictError, NodeError } from '../../node/api/errors.ts'
import { dataPath } from '../../node/stored-state.ts'
import { writeAtomically } from '../os/atomic-write.ts'
import { packageVersion } from './version.ts'

/**
 * The current format number. Increment it when an earlier release would misread the folder:
 * docs/reference/data-folder.md.
 */
export const DATA_FORMAT_VERSION = 6

/** The flags which record that `private.db` and `reshare-rules.json` were created. */
const STORE_FLAGS = ['hasLedger', 'hasReshareRules'] as const
type StoreFlag = (typeof STORE_FLAGS)[number]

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
 * @param created - records that a store exists, so that its later absence is detected as data loss. Earlier
 * flags are retained.
 */
export async function writeFormatVersion(folder: string, created?: StoreFlag): Promise<void> {
  const before = await readFormat(folder)
  const flags = STORE_FLAGS.filter(flag => flag === created || before.includes(`"${flag}"`)).map(flag => [
    flag,
    true
  ])
  const text = `${JSON.stringify({ format: DATA_FORMAT_VERSION, ...Object.fromEntries(flags) })}\n`
  await writeAtomically(dataPath(folder, 'format.json'), text, { durable: true })
}

/**
 * Whether `format.json` records a store. Unlike a `DataLossMarker`, this flag survives a backup of only the
 * JSON files.
 *
 * @throws NodeError `disk`
 */
export async function hadStore(folder: string, flag: StoreFlag): Promise<boolean> {
  return (await readFormat(folder)).includes(`"${flag}"`)
}

function readFormat(folder: string): Promise<string> {
  const path = dataPath(folder, 'format.json')
  return readFile(path, 'utf8').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT' || cause.code === 'ENOTDIR') return ''
    const message = `the data folder ${folder} cannot be used: cannot read ${path}: ${cause.message}`
    throw new NodeError({ code: 'disk', message }, { cause })
  })
}
