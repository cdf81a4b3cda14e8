import { isInside } from '../../node/paths.ts'
import { realpath } from '../os/user-fs.ts'

/** Whether an absolute path is the home folder or contains it. `home` is empty for a user who has none. */
export async function containsHomeFolder(path: string, home: string): Promise<boolean> {
  return (await findPathContainingHome([path], home)) !== undefined
}

export async function findPathContainingHome(
  paths: readonly string[],
  home: string
): Promise<string | undefined> {
  if (home === '') return undefined
  const realHome = await realPathOrOriginal(home)
  const real = await Promise.all(paths.map(realPathOrOriginal))
  return paths[real.findIndex(path => isInside(path, realHome))]
}

/** Resolves symbolic links. A path that does not exist is returned as it is. */
export function realPathOrOriginal(path: string): Promise<string> {
  return realpath(path).catch(() => path)
}

/** Returns the warning for a configured share that contains the home folder. */
export function homeFolderWarning(path: string): string {
  return `${path} contains your entire home folder and was not shared; to share all of it, start the node with --yes`
}
