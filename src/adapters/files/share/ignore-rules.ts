/**
 * What of a folder is not shared: hidden, temporary and unfinished files, and what the owner's ignore files name.
 */

import { hash } from 'node:crypto'
import { join, posix } from 'node:path'
import ignore, { type Ignore } from 'ignore'
import { isHiddenName } from '../../../base/hidden-name.ts'
import { open } from '../../os/user-fs.ts'
import { describeDiskError, isMissing } from '../common/disk-error.ts'
import { READ_FLAGS } from '../common/read-flags.ts'
import { type IgnoreLine, ignoreLines } from './ignore-text.ts'

/** In any folder of a share, with the rules of .gitignore. */
export const IGNORE_FILE = '.p2pignore'
/** Notepad adds the end, and Windows does not show it. */
export const IGNORE_FILES = [IGNORE_FILE, `${IGNORE_FILE}.txt`]
/** A guess: thousands of times what people write. */
const MAX_IGNORE_BYTES = 1024 ** 2

/**
 * Ends of names, in lower case: editors, browsers and download programs at work. `.part` is also ours. Those that real files
 * have, too, are not here: `Cargo.lock`, and `.swp`, since Vim hides its own.
 */
const TEMPORARY_ENDS = [
  '~',
  '.tmp',
  '.temp',
  '.crdownload',
  '.opdownload',
  '.part',
  '.partial',
  '.filepart',
  '.aria2',
  '.!ut',
  '.!qb',
  '.bc!'
]
/** What Safari downloads into. Files with this end are scripts of a page that Chrome saved. */
const TEMPORARY_FOLDER_END = '.download'

/** Names, in lower case, that systems leave behind. Those with a dot are hidden anyway. */
const SYSTEM_NAMES = new Set([
  'thumbs.db',
  'ehthumbs.db',
  'desktop.ini',
  '$recycle.bin',
  'lost+found',
  'icon\r',
  // Recycle bins, snapshots and thumbnails of Synology, QNAP, NetApp and Netatalk.
  '#recycle',
  '#snapshot',
  '@eadir',
  '@sharebin',
  '@sharesnap',
  '@tmp',
  '@recycle',
  '@recently-snapshot',
  '@__thumb',
  '@transcode',
  '~snapshot',
  'network trash folder'
])
const SYSTEM_FOLDER = 'system volume information'

/** An ignore file that was read. */
export interface IgnoreFile {
  /** Inside the share. */
  path: string
  lines: IgnoreLine[]
}

export function isIgnoreFile(name: string): boolean {
  return IGNORE_FILES.includes(name)
}

/**
 * The ignore files that lie in a folder.
 *
 * @param path - of the folder, inside the share; empty for the share itself
 * @throws when one is there but cannot be read: sharing what it names would be worse than sharing nothing
 */
export async function readIgnoreFiles(absolute: string, path: string): Promise<IgnoreFile[]> {
  const files = await Promise.all(
    IGNORE_FILES.map(async name => {
      try {
        const lines = ignoreLines(await readSmallFile(join(absolute, name)))
        return [{ path: path === '' ? name : `${path}/${name}`, lines }]
      } catch (error) {
        if (isMissing(error)) return []
        const message = `nothing in this folder is shared while ${name} cannot be read: ${describeDiskError(error)}`
        throw new Error(message, { cause: error })
      }
    })
  )
  return files.flat()
}

/** Changes with the rules of one folder. Undefined without an ignore file. */
export function rulesDigest(files: readonly IgnoreFile[]): string | undefined {
  return files.length === 0
    ? undefined
    : hash('sha256', JSON.stringify(files.map(({ lines }) => lines))).slice(0, 16)
}

/** Finds the rules of folders inside `root`, and reads each ignore file once. @throws as `readIgnoreFiles` */
export function rulesReader(root: string): (folder: string) => Promise<IgnoreRules> {
  const known = new Map<string, Promise<IgnoreRules>>()
  const read = async (folder: string): Promise<IgnoreRules> => {
    const above = folder === '' ? new IgnoreRules() : await rulesIn(posix.parse(folder).dir)
    const files = await readIgnoreFiles(join(root, folder), folder)
    return files.length === 0 ? above : new IgnoreRules(above, folder, files)
  }
  const rulesIn = (folder: string): Promise<IgnoreRules> => {
    const rules = known.get(folder) ?? read(folder)
    known.set(folder, rules)
    return rules
  }
  return rulesIn
}

/** The rules for what lies in one folder: its own come after those of the folders above, and the last one that fits counts. */
export class IgnoreRules {
  /** Undefined without rules: the library remembers every path that it has tested. */
  readonly #owners: Ignore | undefined

  /** @param above - rules of the folder above; with `files` these come after them */
  constructor(above?: IgnoreRules, folder = '', files: readonly IgnoreFile[] = []) {
    const inherited = above === undefined ? undefined : above.#owners
    if (inherited === undefined && files.length === 0) return
    const isCaseIgnored = process.platform !== 'linux'
    this.#owners = ignore({ ignorecase: isCaseIgnored, allowRelativePaths: true })
    if (inherited !== undefined) this.#owners.add(inherited)
    for (const { path, lines } of files)
      for (const text of lines.flatMap(({ texts }) => texts))
        this.#owners.add({ pattern: fromShare(folder, text).normalize('NFC'), mark: path })
  }

  /** @param path - inside the share, parts joined with `/`; also ignored when a folder above is */
  ignores(path: string, isFolder: boolean): boolean {
    return this.why(path, isFolder) != null
  }

  /** Why `path` is ignored; undefined when it is not. */
  why(path: string, isFolder: boolean): string | undefined {
    const names = path.split('/')
    for (const [i, name] of names.entries()) {
      const reason = whyName(name, isFolder || i < names.length - 1)
      if (reason != null) return reason
    }
    return this.whyListed(path, isFolder)
  }

  /** As `why`, but only the owner's ignore files count. */
  whyListed(path: string, isFolder: boolean): string | undefined {
    if (this.#owners === undefined) return undefined
    const { ignored, rule } = this.#owners.test(path.normalize('NFC') + (isFolder ? '/' : ''))
    return ignored ? `in ${rule?.mark}` : undefined
  }

  /** Whether the owner wants the file shared, with a rule that begins with `!`. */
  bringsBack(path: string): boolean {
    return this.#owners?.test(path.normalize('NFC')).unignored === true
  }
}

/** A rule of a folder's ignore file as the one of the share would have it. */
function fromShare(folder: string, text: string): string {
  const [, not = '', rule = ''] = /^(!?)(.*)$/s.exec(text) ?? []
  const bare = rule.replace(/^\//, '')
  if (folder === '' || text.startsWith('#') || bare.trim() === '') return text
  // With a slash before its end it is a path from there, else a name at any depth.
  const depth = /\/./.test(rule.trimEnd()) ? '' : '**/'
  return `${not}/${folder.replace(/[\\*?[]/g, '\\$&')}/${depth}${bare}`
}

async function readSmallFile(path: string): Promise<Buffer> {
  await using file = await open(path, READ_FLAGS)
  const stats = await file.stat()
  if (!stats.isFile()) throw new Error('it is not a file')
  if (stats.size > MAX_IGNORE_BYTES) throw new Error(`it is larger than ${MAX_IGNORE_BYTES} bytes`)
  return await file.readFile()
}

function whyName(name: string, isFolder: boolean): string | undefined {
  const lower = name.toLowerCase()
  if (isHiddenName(name)) return 'hidden'
  if (SYSTEM_NAMES.has(lower) || lower === SYSTEM_FOLDER) return "the system's"
  // Such as `Harbour ~Second Season~`.
  const isTitle = isFolder && name.endsWith('~') && name.includes(' ~')
  const isTemporary =
    lower.startsWith('~$') ||
    (!isTitle && TEMPORARY_ENDS.some(end => lower.endsWith(end))) ||
    (isFolder && lower.endsWith(TEMPORARY_FOLDER_END))
  return isTemporary ? 'temporary' : undefined
}
