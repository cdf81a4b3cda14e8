/**
 * Run by hung-disks.spec.ts in its own mount namespace. A suspended FUSE server simulates a NAS that is
 * switched off.
 */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, type TestNode, Testnet } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'

const SOON = { within: 60_000 }
await using stack = new AsyncDisposableStack()
const net = stack.use(await Testnet.start({ nodes: 2, isolation: 'process' }))
const at = (path: string): string => join(net.folder, path)
const ana = net.node(0)
const ben = (): TestNode => net.node(1)
const arrives = (path: string) => eventually(() => existsSync(at(path)), { ...SOON, what: `${path} arrives` })

async function mount(name: string) {
  const [path, behind] = [at(name), at(`${name} behind`)]
  for (const folder of [path, behind]) mkdirSync(folder, { recursive: true })
  const server = spawn('bindfs', ['-f', '--no-allow-other', behind, path], { stdio: 'ignore' })
  stack.defer(() => {
    server.kill('SIGKILL')
    spawnSync('umount', ['-l', path])
  })
  await eventually(() => readFileSync('/proc/self/mounts', 'utf8').includes(`${path} fuse`), SOON)
  return { path, server }
}

async function publish(node: TestNode, folder: string): Promise<string> {
  await writeTree(at(folder), { first: folder })
  await node.share(at(folder))
  return (await eventually(() => node.link(at(folder)), SOON)).link
}

async function hungDisks(): Promise<string[]> {
  const status = JSON.stringify(await ben().status())
  return disks.flatMap(({ path }) => (status.includes(`${path} is not responding`) ? path : []))
}

async function assertLocalDiskWorks(round: number): Promise<void> {
  await eventually(async () => (await hungDisks()).length === 2, { ...SOON, what: 'status names both disks' })
  await ana.get({ target: await publish(ben(), `served${round}`) })
  await ben().unshare(at(`served${round}`))
  await ben().follow({ target: await publish(ana, `fetched${round}`), output: at('local/') })
  await arrives(`local/fetched${round}/first`)
}

const disks = [await mount('nas'), await mount('media')]
symlinkSync(at('nas'), at('link'))
const followed = ['a', 'b', 'c', 'd', 'e']
const links = await Promise.all(followed.map(name => publish(ana, name)))
for (const target of links) await ben().follow({ target, output: at('link/') })
for (const name of followed) await arrives(`nas behind/${name}/first`)
await ana.follow({ target: await publish(ben(), 'media/Music'), output: at('copy/') })
await arrives('copy/Music/first')
const { pid } = JSON.parse(readFileSync(join(ben().folder, 'data/api.json'), 'utf8'))
// On some kernels, a process cannot exit while it has a file open on a hung disk.
const openFiles = () => readdirSync(`/proc/${pid}/fd`).map(fd => readlinkSync(`/proc/${pid}/fd/${fd}`))
await eventually(() => !openFiles().some(file => disks.some(({ path }) => file.startsWith(path))), SOON)

for (const { server } of disks) server.kill('SIGSTOP')
for (const name of [...followed, 'media behind/Music'])
  await writeTree(at(name), { second: `more of ${name}` })
await assertLocalDiskWorks(1)
process.kill(pid, 'SIGTERM')
await eventually(() => !existsSync(`/proc/${pid}`), { ...SOON, what: 'the process exits' })
await ben().stop()
rmSync(join(ben().folder, 'downloads'), { recursive: true, force: true })
symlinkSync(at('nas'), join(ben().folder, 'downloads'))
await (await net.restart(1)).connect(ana.address)
await assertLocalDiskWorks(2)
assert.deepEqual(readdirSync(at('copy/Music')), ['first'])

for (const { server } of disks) server.kill('SIGCONT')
for (const name of followed) await arrives(`nas behind/${name}/second`)
await arrives('copy/Music/second')
await eventually(async () => (await hungDisks()).length === 0, SOON)
