/**
 * Targets that people name: `get FILENAME`, `cat FILENAME` and `get PEER/FOLDER`.
 */
import { formatBytes } from '../base/format-bytes.ts'
import { parseFolderTarget } from '../base/hit-folders.ts'
import { CliError } from '../client/errors.ts'
import type { Context } from './context.ts'
import { t } from './language/language.ts'
import { peerName } from './render/peer-name.ts'
import { safe } from './render/safe-text.ts'

const MAX_LISTED = 10

/** @returns a link to the only file with this name. @throws CliError `bad-input` when there is none, or several */
export async function namedTarget({ client }: Context, name: string): Promise<string> {
  const { files } = await (await client()).ask('GET /lookup', { query: { name } })
  const [first] = files
  if (first !== undefined && files.length === 1) return first.link
  const choices = files.slice(0, MAX_LISTED).map(({ cid, path, size, providers }) => {
    const owners = providers.slice(0, 3).map(peerName).join(', ')
    return `\n  ${cid}  ${formatBytes(size)}  ${safe(path)}  ${safe(owners)}`
  })
  const message =
    first === undefined
      ? t`no file named ${safe(name)} was found; try: p2pnode search WORDS`
      : t`${files.length} different files are named ${safe(name)}; choose one by its cid:` + choices.join('')
  throw new CliError('bad-input', message, { field: 'target' })
}

/** The target of `nickname/Music/Album`; undefined when the text names no folder of a connected peer. */
export async function peerFolder(
  { client }: Context,
  text: string,
  { isRequired = false } = {}
): Promise<string | undefined> {
  const [, place, path] = /^([^/:]+)\/(.+)$/s.exec(text) ?? []
  if (place === undefined || parseFolderTarget(text) !== undefined) return undefined
  try {
    return (
      (await (await client()).ask('GET /listing', { query: { place, path, limit: 1 } })).target ?? undefined
    )
  } catch (error) {
    if (error instanceof CliError && error.code === 'not-found' && !isRequired) return undefined
    throw error
  }
}
