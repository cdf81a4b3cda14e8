/**
 * Measures the traffic in both directions for content that compresses or that the receiver already has in
 * part, compared with rsync.
 */
import { randomBytes } from 'node:crypto'
import { globSync } from 'node:fs'
import { appendFile, mkdir, open, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { eventually, type LanHost, type ProcessNode } from '../../src/testnet/index.ts'
import { writeNoise } from '../../test/support/noise-file.ts'
import {
  interfaceBytes,
  linkOf,
  printTable,
  runOn,
  scratch,
  shapedLan,
  spawnOn,
  startNodes,
  timed,
  UPLINK_KBIT
} from './lab.ts'

const TEXT_BYTES = 50e6
const MODULES = join(import.meta.dirname, '../../node_modules')
/** The link rate for the initial transfer, which is not measured, and for the renamed file. */
const FAST_KBIT = 2_000_000

export async function changes(): Promise<void> {
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(await scratch()).path
  const lan = stack.use(await shapedLan(2))
  const [from, to] = lan.hosts as [LanHost, LanHost]
  const [ana, ben] = (await startNodes(lan, folder, stack)) as [ProcessNode, ProcessNode]
  const original = join(folder, 'original')
  const [disk, text, tree] = ['disk', 'text', 'tree'].map(name => join(original, name)) as [
    string,
    string,
    string
  ]
  for (const path of [disk, text, join(folder, 'rsync')]) await mkdir(path, { recursive: true })
  await writeNoise(join(disk, 'disk.bin'), 200e6)
  await writeText(join(text, 'all.txt'), tree)
  for (const path of [disk, text, tree]) await ana.share(path)
  const config = join(folder, 'rsyncd.conf')
  await writeFile(config, `uid = 0\nuse chroot = no\nreverse lookup = no\n[all]\npath = ${original}\n`)
  stack.use(spawnOn(from, 'sh', '-c', `exec rsync --daemon --no-detach --config=${config} </dev/null`))
  await eventually(() => runOn(to, 'rsync', `${from.address}::`), { within: 10_000, what: 'rsync listens' })

  const links = new Map<string, string>()
  const cost = async (work: () => Promise<unknown>): Promise<string> => {
    const bytes = async (): Promise<number> =>
      (await interfaceBytes(from, 'tx')) + (await interfaceBytes(to, 'tx'))
    const before = await bytes()
    const seconds = await timed(work)
    return `${(((await bytes()) - before) / 1e6).toFixed(2)} MB, ${seconds.toFixed(1)} s`
  }
  const transfer = async (name: string): Promise<string[]> => {
    const path = join(original, name)
    const target = await linkOf(ana, path, links.get(name))
    links.set(name, target)
    await eventually(
      async () => (await ben.status()).catalogue.entries === (await ana.status()).catalogue.entries,
      { within: 60_000, what: 'catalogs agree' }
    )
    const ours = await cost(() => ben.get({ target, update: true }))
    await runOn(to, 'diff', '-r', '-x', '.*', path, join(ben.folder, 'downloads', name))
    return [
      ours,
      await cost(() =>
        runOn(to, 'rsync', '-az', '--delete', `${from.address}::all/${name}`, join(folder, 'rsync'))
      )
    ]
  }

  await lan.limit(0, FAST_KBIT)
  await transfer('disk')
  await lan.limit(0, UPLINK_KBIT)
  const row = printTable(['at 2 MB/s', 'p2pnode', 'rsync -z'])
  row('50 MB of source text, one file', ...(await transfer('text')))
  row('the same as a folder', ...(await transfer('tree')))
  {
    await using file = await open(join(disk, 'disk.bin'), 'r+')
    await file.write(randomBytes(1e6), 0, 1e6, 17e6)
  }
  row('1 MB changed in 200 MB', ...(await transfer('disk')))
  await lan.limit(0, FAST_KBIT)
  await rename(join(disk, 'disk.bin'), join(disk, 'renamed.bin'))
  row('that file renamed, on a fast link', ...(await transfer('disk')))
}

/** Writes the sources of this project's dependencies, both concatenated into `file` and as a folder tree. */
async function writeText(file: string, tree: string): Promise<void> {
  let bytes = 0
  for (const entry of globSync('**/*.{ts,js}', { cwd: MODULES, withFileTypes: true }).sort((a, b) =>
    join(a.parentPath, a.name) < join(b.parentPath, b.name) ? -1 : 1
  )) {
    if (!entry.isFile() || bytes >= TEXT_BYTES) continue
    const path = join(entry.parentPath, entry.name)
    const text = await readFile(path)
    const copy = join(tree, path.slice(MODULES.length))
    await mkdir(dirname(copy), { recursive: true })
    await writeFile(copy, text)
    await appendFile(file, text)
    bytes += text.length
  }
}
