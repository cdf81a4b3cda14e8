/**
 * Folders for seeds to serve and getters to fetch.
 */

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  buildDirectory,
  type Directory,
  fileDagSize,
  parseCid,
  parsePastedLink
} from '../../src/content/index.ts'
import type { Download } from '../../src/node/api/api.ts'
import type { ServedFile } from '../../src/swarm/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { type Content, content, type Getter } from './transfer-hosts.ts'

export const MIB = 1024 * 1024

/**
 * Builds a directory of `files`. `claimedSize` overrides the size that it declares for each file, in bytes.
 */
export function folderOf(files: Readonly<Record<string, Content>>, claimedSize?: number): Directory {
  return buildDirectory(
    Object.entries(files).map(([name, { bytes, manifest }]) => {
      const { codec, digest } = parseCid(manifest.root)
      return { name, codec, digest, dagSize: claimedSize ?? fileDagSize(bytes.length), isFolder: false }
    })
  )
}

export function servedFolder({ cid, dagSize, nodes }: Directory): ServedFile {
  return {
    root: cid,
    name: 'folder',
    size: dagSize,
    blocks: 0,
    has: () => false,
    innerNodes: async () => nodes,
    read: async () => assert.fail('a folder has no blocks')
  }
}

export async function assertSame(folder: string, files: Readonly<Record<string, Content>>): Promise<void> {
  for (const [name, { bytes }] of Object.entries(files)) {
    const got = await readFile(join(folder, name))
    assert.ok(got.equals(bytes), `${name} has other bytes`)
  }
}

export function numbered(count: number, size: number): Record<string, Content> {
  return Object.fromEntries(Array.from({ length: count }, (_, n) => [`${n + 1}.bin`, content(size, n)]))
}

export async function waitForFirstBytes({ downloads }: Getter): Promise<void> {
  const hasBytes = () => downloads.list().some(({ bytesDone }) => bytesDone > 0)
  await eventually(hasBytes, { what: 'bytes have come' })
}

/** Runs a download, and returns its last event. */
export async function fetched(
  { downloads }: Getter,
  target: string,
  options: { timeoutMs?: number } = {}
): Promise<Download> {
  const signal = AbortSignal.timeout(60_000)
  let last: Download | undefined
  for await (const event of downloads.get({ target: parsePastedLink(target), ...options }, { signal }))
    last = event
  return last as Download
}
