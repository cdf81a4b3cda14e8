/**
 * A file that is named by itself is shared even if it looks like a secret, so its owner gets a warning.
 */
import { stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { secretIn } from '../adapters/files/share/secrets.ts'
import type { Context } from './context.ts'
import { t } from './language/language.ts'
import { safe } from './render/safe-text.ts'

/** A path that cannot be read gets no remark: the node reports it. */
export async function remarkOnSecret({ out }: Context, path: string): Promise<void> {
  const stats = await stat(path).catch(() => undefined)
  if (stats?.isFile() !== true) return
  const secret = await secretIn(path, [basename(path)], true).catch(() => undefined)
  if (secret !== undefined)
    out.note(t`${safe(path)} looks like ${secret}; to stop sharing it: p2pnode unshare ${safe(path)}`)
}

export async function remarkOnSecrets(context: Context, paths: readonly string[]): Promise<void> {
  for (const path of paths) await remarkOnSecret(context, path)
}
