/**
 * A temporary folder for one test, deleted by `await using`.
 */
import { mkdir, mkdtemp, realpath, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileMetadataOf } from '../../../src/adapters/files/share/file-metadata.ts'
import type { FileMetadata } from '../../../src/node/files/share/share-ports.ts'

export interface TemporaryFolder extends AsyncDisposable {
  path: string
  join(...parts: string[]): string
  /** Writes a file, creating its parent folders, and returns its absolute path. */
  write(path: string, content?: string | Uint8Array): Promise<string>
}

export async function temporaryFolder(): Promise<TemporaryFolder> {
  const path = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-test-')))
  return {
    path,
    join: (...parts) => join(path, ...parts),
    write: async (inside, content = inside) => {
      const file = join(path, inside)
      await mkdir(dirname(file), { recursive: true })
      await writeFile(file, content)
      return file
    },
    [Symbol.asyncDispose]: async () => {
      await rm(path, { recursive: true, force: true })
    }
  }
}

export async function currentMetadata(absolute: string): Promise<FileMetadata> {
  return fileMetadataOf(absolute, await stat(absolute, { bigint: true }))
}
