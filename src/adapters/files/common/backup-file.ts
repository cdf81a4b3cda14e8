/**
 * The file that `group backup` writes: JSON and its checksum, ASCII-armoured like a private key. Shares
 * withhold files in that format whatever their name, and the armour survives a change of line endings.
 */

import { createHash, randomBytes } from 'node:crypto'
import { open, readFile, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import * as z from 'zod'
import { blockSchema } from '../../../node/api/access-shapes.ts'
import {
  badInputError,
  conflictError,
  type NodeError,
  needsForceError,
  notFoundError
} from '../../../node/api/errors.ts'
import { syncFolder } from '../../os/atomic-write.ts'
import { renameFile } from '../../os/rename.ts'
import { diskError, isMissing } from './disk-error.ts'
import { FOLLOW_SCHEMA } from './follow-files.ts'
import { base64Bytes, SAVED_GROUP_SCHEMA } from './group-file.ts'
import { GROUP_FOLDER_SCHEMA } from './group-folder-file.ts'
import { SAVED_SEARCH_SCHEMA } from './state-files.ts'

const BEGIN = '-----BEGIN P2PNODE GROUP PRIVATE KEY-----'
const END = '-----END P2PNODE GROUP PRIVATE KEY-----'
const MAX_BYTES = 256 * 1024 * 1024
const CHECKSUM_BYTES = 32
const FORMAT = 1

/** The paths and cids that a share has published, compressed so that a million paths fit in a backup. */
const PUBLISHED = z.codec(z.string(), z.array(z.tuple([z.string(), z.string()])), {
  decode: text =>
    JSON.parse(gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: 2 * MAX_BYTES }).toString()),
  encode: paths => gzipSync(JSON.stringify(paths), { level: 1 }).toString('base64')
})

/** The stored form of `ListedPrivatePaths`. */
export const LISTED_PRIVATE_PATHS = {
  withheld: z.array(z.string()).optional(),
  incoming: z.array(z.object({ id: z.string(), path: z.string(), shared: z.array(z.string()) })).optional()
}

const BACKUP = z.object({
  format: z.literal(FORMAT),
  createdAt: z.number(),
  /** The identity key, in libp2p's encoding. */
  key: base64Bytes,
  group: SAVED_GROUP_SCHEMA,
  /** Share fields that are not listed here are validated by the stores. */
  shares: z.array(
    z.looseObject({
      id: z.string(),
      path: z.string(),
      name: z.string(),
      kind: z.literal('share'),
      to: z.union([z.enum(['all', 'lan']), z.array(z.string())]),
      ...LISTED_PRIVATE_PATHS
    })
  ),
  privateFiles: z.array(z.looseObject({ inode: z.string(), born: z.string(), at: z.number() })),
  /** The published paths and cids, by share id. */
  published: z.record(z.string(), PUBLISHED).optional(),
  blocks: z.array(blockSchema.loose()),
  versionSeq: z.int().min(0),
  groupFolders: z.array(GROUP_FOLDER_SCHEMA.extend({ envelope: base64Bytes })).optional(),
  /** The followed folders, with the folder versions that had been applied to them. */
  follows: z.array(FOLLOW_SCHEMA).optional(),
  name: z.string().optional(),
  wants: z.array(SAVED_SEARCH_SCHEMA).optional(),
  putKeys: z.array(z.object({ copy: z.string().regex(/^\w[\w.-]*$/), key: base64Bytes, name: z.string() }))
})
export type Backup = Omit<z.output<typeof BACKUP>, 'format'>

/**
 * Writes a backup file that only its owner can read.
 * @throws NodeError `conflict` if the file exists, unless `replace` is set; `bad-input`; `disk`
 */
export async function writeBackup(path: string, backup: Backup, replace: boolean): Promise<void> {
  // A `stat` failure is ignored here, because `open` reports the problem below.
  if ((await stat(path).catch(() => undefined))?.isDirectory() === true)
    throw badInputError('path', `${path} is a folder; specify a file, such as ${join(path, 'group.key')}`)
  const json = Buffer.from(JSON.stringify(BACKUP.encode({ ...backup, format: FORMAT })))
  const lines = Buffer.concat([json, checksumOf(json)])
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n')
  if (lines.length > MAX_BYTES - 1024)
    throw conflictError(
      'the backup would exceed 256 MiB, because this node shares too many files; unshare some folders first'
    )
  const written = replace ? `${path}.${randomBytes(4).toString('hex')}.tmp` : path
  const file = await open(written, 'wx', 0o600).catch(error => {
    if (isMissing(error))
      throw badInputError(
        'path',
        `the folder ${dirname(path)} does not exist; create it, or connect its disk`,
        error
      )
    if (error.code !== 'EEXIST') throw diskError(error, 'write', path)
    const message = `${path} already exists; choose another name, or replace it with --force`
    throw needsForceError(message)
  })
  try {
    try {
      await file.writeFile(`${BEGIN}\n${lines}${END}\n`)
      await file.sync()
    } finally {
      await file.close()
    }
    if (replace) await renameFile(written, path)
    await syncFolder(dirname(path))
  } catch (error) {
    await rm(written, { force: true })
    throw diskError(error, 'write', path)
  }
}

/**
 * Reads and validates a backup file.
 * @throws NodeError `not-found`, `bad-input` or `disk`. No error quotes the file's content.
 */
export async function readBackup(path: string): Promise<Backup> {
  let text = ''
  try {
    const stats = await stat(path)
    if (stats.isFile() && stats.size <= MAX_BYTES) text = await readFile(path, 'latin1')
  } catch (error) {
    if (!isMissing(error)) throw diskError(error, 'read', path)
    throw notFoundError(`${path} does not exist`, error as Error)
  }
  const [begin, end] = [text.indexOf(BEGIN), text.indexOf(END)]
  if (begin < 0)
    throw badInputError(
      'path',
      `${path} is not a group backup; create one with: p2pnode group backup FILE`,
      'invalid-backup'
    )
  const body = Buffer.from(text.slice(begin + BEGIN.length, Math.max(0, end)), 'base64')
  const json = body.subarray(0, -CHECKSUM_BYTES)
  if (!checksumOf(json).equals(body.subarray(-CHECKSUM_BYTES))) throw damagedBackupError(path)
  try {
    return BACKUP.parse(JSON.parse(json.toString()))
  } catch {
    // The parser's error is discarded, because it may quote a private key.
    throw badInputError(
      'path',
      `the backup ${path} is in a format that this version cannot read; upgrade p2pnode`
    )
  }
}

export function damagedBackupError(path: string): NodeError {
  return badInputError(
    'path',
    `the backup ${path} is damaged or incomplete; copy it again, or use another backup`,
    'invalid-backup'
  )
}

function checksumOf(json: Uint8Array): Buffer {
  return createHash('sha256').update(json).digest()
}
