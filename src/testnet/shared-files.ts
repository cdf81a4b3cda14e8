/**
 * Writes the files that a test shares, and waits until they are hashed.
 */
import { mkdir, utimes, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { inspect } from 'node:util'
import { eventually, type WaitOptions } from './eventually.ts'
import type { TestNode } from './test-node.ts'

export interface SharedFile {
  cid: string
  name: string
  /** The absolute path. */
  path: string
  size: number
}

/** `size` is the total of its files. */
export interface SharedFolder extends SharedFile {
  link: string
}

/** The content of each file, by its relative path. */
export type FolderFiles = Readonly<Record<string, string | Uint8Array>>

/** @param date - the modification time; by default, the real one */
export async function writeNewFile(path: string, content: string | Uint8Array, date?: Date): Promise<void> {
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, content, { flag: 'wx' })
  if (date !== undefined) await utimes(path, date, date)
}

/** Refuses an existing folder, whose share could still have the cid of its earlier content. */
export async function writeNewFolder(path: string, files: FolderFiles, date?: Date): Promise<void> {
  const isFile = ([name, content]: [string, unknown]): boolean =>
    !name.split(/[/\\]/).includes('..') && (typeof content === 'string' || content instanceof Uint8Array)
  const isRecord = Object.prototype.toString.call(files) === '[object Object]'
  if (!isRecord || !Object.entries(files).every(isFile))
    throw new TypeError(`shareFolder needs files like { 'week/a.txt': 'text' }; got ${inspect(files)}`)

  await mkdir(dirname(path), { recursive: true })
  await mkdir(path)
  for (const [name, content] of Object.entries(files)) await writeNewFile(join(path, name), content, date)
}

/** Shares a file or folder, and resolves when it is hashed. */
export async function shareAndHash(node: TestNode, path: string, options: WaitOptions): Promise<SharedFile> {
  const { id, name } = await node.share(path)

  const hashed = async (): Promise<SharedFile> => {
    const share = (await node.shares()).find(each => each.id === id)
    if (share?.cid == null) throw new Error(`the share has no cid yet: ${inspect(share)}`)
    return { cid: share.cid, name: share.name, path, size: share.bytes }
  }
  return await eventually(hashed, { ...options, what: `node ${node.index} to hash ${name}` })
}
