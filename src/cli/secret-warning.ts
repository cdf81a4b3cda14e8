/**
 * Warns the user when an explicitly named file or folder looks like a secret, because it is shared anyway.
 */

import { basename, sep } from 'node:path'
import { detectSecret, isCredentialPath } from '../adapters/files/share/secrets.ts'
import { stat } from '../adapters/os/user-fs.ts'
import { realPathOrOriginal } from '../adapters/system/home-folder.ts'
import type { Context } from './context.ts'
import { shellQuote } from './invocation.ts'
import { t } from './language/language.ts'
import { escapeForTerminal } from './render/safe-text.ts'

/**
 * Returns the kind of secret that a path appears to hold, if any. Undefined for an unreadable path; the node
 * reports that error.
 */
export async function detectSecretKind(path: string): Promise<string | undefined> {
  const stats = await stat(path).catch(() => undefined)
  if (stats === undefined) return undefined
  const paths = [path, await realPathOrOriginal(path)]
  const isCredential = paths.some(each => isCredentialPath(each.replaceAll(sep, '/'), stats.isDirectory()))
  if (!stats.isFile()) return isCredential ? 'a credentials folder' : undefined
  const secret = await detectSecret(
    path,
    paths.map(each => basename(each)),
    true
  ).catch(() => undefined)
  return secret ?? (isCredential ? 'a credentials file' : undefined)
}

export async function warnIfSecret({ out, proc }: Context, path: string): Promise<void> {
  const secret = await detectSecretKind(path)
  if (secret !== undefined)
    out.note(
      t`${escapeForTerminal(path)} looks like ${secret}; to stop sharing it: p2pnode unshare ${shellQuote(escapeForTerminal(path), proc)}`
    )
}

export async function warnOfSecrets(context: Context, paths: readonly string[]): Promise<void> {
  for (const path of paths) await warnIfSecret(context, path)
}
