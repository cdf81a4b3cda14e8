/**
 * Wildcard expansion, which cmd and PowerShell leave to the program.
 */

import { readdir } from 'node:fs/promises'
import { basename, dirname, join, parse } from 'node:path'
import { diskError, isMissing } from '../../adapters/files/common/disk-error.ts'
import { HiddenFiles, listHiddenFiles } from '../../adapters/files/share/hidden-files.ts'
import { isHiddenName } from '../../base/hidden-name.ts'
import type { ProcessContext } from '../process-context.ts'
import { parsePathInput } from './paths.ts'

type GlobContext = Pick<ProcessContext, 'cwd' | 'home' | 'platform' | 'signal'>

/**
 * On Windows, replaces each path that contains `*` or `?` with its matches. A pattern without a match is
 * kept.
 */
export async function expandWildcards(paths: readonly string[], context: GlobContext): Promise<string[]> {
  const expanded: string[][] = []
  for (const path of paths) {
    const isPattern = context.platform === 'win32' && /[*?]/.test(path)
    const found = isPattern ? await matches(parsePathInput('path', path, context), context.signal) : []
    expanded.push(found.length > 0 ? found : [path])
  }
  return expanded.flat()
}

/**
 * Returns the paths that match a pattern, ignoring case. As in a POSIX shell, wildcards do not match hidden
 * files.
 */
async function matches(pattern: string, signal: AbortSignal): Promise<string[]> {
  if (!/[*?]/.test(pattern.slice(parse(pattern).root.length))) return [pattern]
  const last = basename(pattern)
  const source = (last === '*.*' ? '*' : last).replace(/[.+^${}()|[\]\\]/g, '\\$&')
  const wanted = new RegExp(`^${source.replaceAll('?', '.').replace(/\*+/g, '.*')}$`, 'isu')
  const found: string[] = []
  for (const folder of await matches(dirname(pattern), signal)) {
    const hidden =
      listHiddenFiles && /[*?]/.test(last) ? new HiddenFiles(folder, listHiddenFiles, signal) : undefined
    for (const name of (await namesIn(folder)).sort()) {
      if (!wanted.test(name) || (isHiddenName(name) && !last.startsWith('.'))) continue
      if (last.startsWith('.') || !(await hidden?.has(name))) found.push(join(folder, name))
    }
  }
  return found
}

async function namesIn(folder: string): Promise<string[]> {
  try {
    return await readdir(folder)
  } catch (error) {
    if (isMissing(error)) return []
    throw diskError(error, 'read', folder)
  }
}
