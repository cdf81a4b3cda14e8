/**
 * Reads which files a node shares and withholds, using only API routes that every release has.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Share } from '../../src/node/api/api.ts'
import { ProgramRun } from '../../src/testnet/index.ts'

/**
 * `shares` maps each share's name to its audience, cid and counts of shared and withheld files. `files` maps
 * each public file's path to its cid.
 */
export interface Offered {
  shares: Record<string, string>
  files: Record<string, string>
}

/**
 * Starts an isolated node on loopback.
 *
 * @param program - the executable of another release
 */
export function startIsolated(data: string, downloads: string, program?: string): ProgramRun {
  const own = ['--data', data, '--downloads', downloads, '--listen', '/ip4/127.0.0.1/tcp/0']
  const isolated = ['--api', '127.0.0.1:0', '--no-lan', '--no-dht', '--no-dial']
  return new ProgramRun(['start', '--json', ...own, ...isolated], { program })
}

/** @throws while a share is being scanned */
export async function offeredBy(data: string): Promise<Offered> {
  const { url, token } = JSON.parse(await readFile(join(data, 'api.json'), 'utf8'))
  async function get<Answer>(route: string): Promise<Answer> {
    const headers = { authorization: `Bearer ${token}` }
    return (await (
      await fetch(`${url}/api/v1${route}`, { headers, signal: AbortSignal.timeout(30_000) })
    ).json()) as Answer
  }
  const { shares } = await get<{ shares: Share[] }>('/shares')
  const { entries } = await get<{ entries: Array<{ path: string; cid: string; mime: string }> }>('/entries')
  if (shares.some(({ state }) => state === 'scanning'))
    throw new Error(`not ready: ${JSON.stringify(shares)}`)
  return {
    shares: Object.fromEntries(
      shares.map(({ name, to, cid, hashed, errors }) => [name, `${to} ${cid} ${hashed} ${errors.length}`])
    ),
    files: Object.fromEntries(
      entries.flatMap(({ path, cid, mime }) => (mime === 'inode/directory' ? [] : [[path, cid]]))
    )
  }
}
