/**
 * Reads and writes folder trees as plain objects that map paths to content.
 */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join, relative, sep } from 'node:path'

/**
 * Writes `tree` under `root`. A path that ends with a slash creates an empty folder.
 *
 * @returns `root`
 */
export async function writeTree(root: string, tree: Record<string, string | Uint8Array>): Promise<string> {
  for (const [path, content] of Object.entries(tree)) {
    await mkdir(dirname(join(root, `${path}x`)), { recursive: true })
    if (!path.endsWith('/')) await writeFile(join(root, path), content)
  }
  return root
}

/** Returns the content of every file under `root`, by path. Empty folders are omitted. */
export async function readTree(root: string): Promise<Record<string, string>> {
  const tree: Record<string, string> = {}
  for (const entry of await readdir(root, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isFile()) tree[relative(root, path).replaceAll(sep, '/')] = await readFile(path, 'latin1')
  }
  return tree
}
