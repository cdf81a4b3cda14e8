/**
 * Decides which files of a folder are not shared: hidden, temporary and unfinished files, and those that the
 * owner's ignore files match.
 */

import { hash } from 'node:crypto'
import { join, posix } from 'node:path'
import ignore, { type Ignore } from 'ignore'
import { isSystemData, SYSTEM_REASON, unsharedReason } from '../../../base/left-behind.ts'
import { open } from '../../os/user-fs.ts'
import { describeDiskError, isMissing } from '../common/disk-error.ts'
import { READ_FLAGS } from '../common/read-flags.ts'
import { decodeIgnoreLines, type IgnoreLine } from './ignore-text.ts'

/** The name of an ignore file. It may be in any folder of a share, and uses .gitignore syntax. */
export const IGNORE_FILE = '.p2pignore'
/** The accepted ignore file names. Notepad appends `.txt`, and Windows hides that extension. */
export const IGNORE_FILES = [IGNORE_FILE, `${IGNORE_FILE}.txt`]
/** The size limit of an ignore file. The value is a guess: thousands of times the size of a typical one. */
const MAX_IGNORE_BYTES = 1024 ** 2

/** An ignore file that was read. */
export interface IgnoreFile {
  /** The file's path inside the share. */
  path: string
  lines: IgnoreLine[]
}

export function isIgnoreFile(name: string): boolean {
  return IGNORE_FILES.includes(name)
}

/**
 * Reads the ignore files in a folder.
 *
 * @param path - the folder's path inside the share; empty for the share's root
 * @throws if an ignore file exists but cannot be read, because sharing the files that it excludes would be
 *   worse than sharing nothing
 */
export async function readIgnoreFiles(absolute: string, path: string): Promise<IgnoreFile[]> {
  const files = await Promise.all(
    IGNORE_FILES.map(async name => {
      try {
        const lines = decodeIgnoreLines(await readSmallFile(join(absolute, name)))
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

/** Returns a digest of one folder's rules, to detect changes. Undefined if the folder has no ignore file. */
export function rulesDigest(files: readonly IgnoreFile[]): string | undefined {
  return files.length === 0
    ? undefined
    : hash('sha256', JSON.stringify(files.map(({ lines }) => lines))).slice(0, 16)
}

/**
 * Returns a function that finds the rules of a folder inside `root`, reading each ignore file only once.
 * @throws as `readIgnoreFiles`
 */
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

/** Returns a matcher without rules, which ignores case where the platform's file systems usually do. */
export function createMatcher(): Ignore {
  return ignore({ ignorecase: process.platform !== 'linux', allowRelativePaths: true })
}

/**
 * The ignore rules for the contents of one folder. Its own rules follow those of its ancestors, and the last
 * matching rule wins.
 */
export class IgnoreRules {
  /**
   * The matcher for the owner's rules. Not created if there are none, because the `ignore` package caches
   * every path that it has tested.
   */
  readonly #ownerRules: Ignore | undefined
  /** The negated rules that name a file exactly. */
  readonly #exceptions: readonly string[] = []

  /** @param above - the rules of the parent folder; the rules in `files` are added after them */
  constructor(above?: IgnoreRules, folder = '', files: readonly IgnoreFile[] = []) {
    const inherited = above === undefined ? undefined : above.#ownerRules
    if (inherited === undefined && files.length === 0) return
    this.#ownerRules = createMatcher()
    if (inherited !== undefined) this.#ownerRules.add(inherited)

    const rules = files.flatMap(({ path, lines }) =>
      lines.map(({ text }) => ({ pattern: relativeToShare(folder, text).normalize('NFC'), mark: path }))
    )
    for (const rule of rules) this.#ownerRules.add(rule)
    this.#exceptions = [
      ...(above ? above.#exceptions : []),
      ...rules.map(({ pattern }) => pattern).filter(isException)
    ]
  }

  /**
   * Whether a path, or a folder above it, is ignored.
   * @param path - the path inside the share, separated by `/`
   */
  ignores(path: string, isFolder: boolean): boolean {
    return this.ignoreReason(path, isFolder) != null
  }

  /**
   * Returns the reason why `path` is ignored, or undefined if it is not.
   * @param everything - of the built-in rules, apply only those for deleted and system data
   */
  ignoreReason(path: string, isFolder: boolean, everything = false): string | undefined {
    const names = path.split('/')
    for (const [i, name] of names.entries()) {
      const reason = (everything ? unsentReason : unsharedReason)(name, isFolder || i < names.length - 1)
      if (reason != null) return reason
    }
    return this.ignoreFileReason(path, isFolder)
  }

  /** Like `ignoreReason`, but considers only the owner's ignore files. */
  ignoreFileReason(path: string, isFolder: boolean): string | undefined {
    if (this.#ownerRules === undefined) return undefined
    const { ignored, rule } = this.#ownerRules.test(path.normalize('NFC') + (isFolder ? '/' : ''))
    return ignored ? `in ${rule?.mark}` : undefined
  }

  /** Whether one of the owner's rules, negated or not, matches the path. */
  isMatched(path: string, isFolder: boolean): boolean {
    const result = this.#ownerRules?.test(path.normalize('NFC') + (isFolder ? '/' : ''))
    return result !== undefined && (result.ignored || result.unignored)
  }

  /** Whether the owner has re-included a visible file by its name, which `!*.csv` does not. */
  isReincluded(path: string): boolean {
    const isVisible = !/(?:^|\/)\./.test(path)
    return isVisible && createMatcher().add(this.#exceptions).test(path.normalize('NFC')).unignored
  }
}

/** Whether a rule is negated, and has no wildcard in its last name. */
function isException(rule: string): boolean {
  return rule.startsWith('!') && !/[*?[][^/]*$/.test(rule.replaceAll(/\\./g, ''))
}

/** Returns the rule that re-includes the files with this name. */
export function exceptionFor(name: string): string {
  return `!${escapeRule(name)}`
}

function escapeRule(name: string): string {
  return name.replace(/[\\*?[]/g, '\\$&')
}

/** Rewrites a rule of a folder's ignore file so that it is relative to the share's root. */
function relativeToShare(folder: string, text: string): string {
  const [, not = '', rule = ''] = /^(!?)(.*)$/s.exec(text) ?? []
  const bare = rule.replace(/^\//, '')
  if (folder === '' || text.startsWith('#') || bare.trim() === '') return text
  // A rule with a slash before its last character is relative to the folder; any other matches a name at any
  // depth.
  const depth = /\/./.test(rule.trimEnd()) ? '' : '**/'
  return `${not}/${escapeRule(folder)}/${depth}${bare}`
}

async function readSmallFile(path: string): Promise<Buffer> {
  await using file = await open(path, READ_FLAGS)
  const stats = await file.stat()
  if (!stats.isFile()) throw new Error('it is not a file')
  if (stats.size > MAX_IGNORE_BYTES) throw new Error(`it is larger than ${MAX_IGNORE_BYTES} bytes`)
  return await file.readFile()
}

function unsentReason(name: string, isFolder: boolean): string | undefined {
  return isSystemData(name, isFolder) ? SYSTEM_REASON : undefined
}
