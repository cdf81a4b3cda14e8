/**
 * Helpers for tests of where downloads are saved: `ben` downloads from the other nodes.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { basename } from 'node:path'
import type { NodeOptions } from '../../src/daemon.ts'
import type { Download, GetRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, type LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()
export const SLOW = { rates: { upload: 200_000, peerUpload: null, download: null } }

/** File contents by path. */
export type Files = Record<string, string>

/**
 * Returns two tracks for each album. Their content depends only on `rip` and the album's folder name, without
 * any " (…)" suffix.
 */
export function tracks(rip: string, ...albums: string[]): Files {
  return Object.fromEntries(
    albums.flatMap(album =>
      [1, 2].map(number => [`${album}/${number}.mp3`, `${rip} ${basename(album).split(' (')[0]} ${number}`])
    )
  )
}

/** Starts a node that shares `files` as `Music`. */
export async function startOwner(
  net: LocalNodes,
  name: string,
  files: Files,
  options?: Partial<NodeOptions>
): Promise<LocalNode> {
  const node = await net.join(name, options)
  for (const [path, text] of Object.entries(files)) await net.write(`${name}/Music/${path}`, text)
  await node.share(net.path(`${name}/Music`))
  await node.api.scan(undefined, { signal })
  return node
}

/** Adds or replaces files in the share of an owner. */
export async function change(
  net: LocalNodes,
  owner: LocalNode,
  files: Record<string, string | Uint8Array>
): Promise<void> {
  const name = owner.api.status().nickname
  for (const [path, content] of Object.entries(files)) await net.write(`${name}/Music/${path}`, content)
  await owner.api.scan(undefined, { signal })
}

/** Starts a download, and returns as soon as it is listed. */
export async function queue(node: LocalNode, request: GetRequest): Promise<Download> {
  for await (const event of node.api.get(request, { signal })) return event
  throw new Error('no event')
}

/** Queues a download behind four large files of a slow owner, and pauses it before it has a plan. */
export async function queuePaused(
  net: LocalNodes,
  { owner, node }: { owner: LocalNode; node: LocalNode },
  request: GetRequest
): Promise<Download> {
  const films = ['1.mkv', '2.mkv', '3.mkv', '4.mkv']
  await change(net, owner, Object.fromEntries(films.map(name => [name, randomBytes(3_000_000)])))
  const ahead = []
  for (const name of films) ahead.push(await queue(node, { target: `${owner.peerId}/Music/${name}` }))
  const paused = await node.pause((await queue(node, request)).id)
  for (const { id } of ahead) await node.cancel(id)
  return paused
}

export async function finished(node: LocalNode, id: string): Promise<Download> {
  return await eventually(() => {
    const download = node.api.downloads().find(each => each.id === id)
    assert.equal(download?.state, 'done')
    return download
  }, WITHIN)
}

/** Returns the paths of the files that `node` shares with `to`, without the share names. */
export async function sharedPaths(node: LocalNode, to: LocalNode): Promise<string[]> {
  const files = (await to.browse(node.peerId)).filter(({ mime }) => mime !== 'inode/directory')
  return files.map(({ path }) => path.slice(path.indexOf('/') + 1)).sort()
}
