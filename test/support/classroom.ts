/**
 * Child process of test/long/class.spec.ts. Starts several nodes, then runs one step on all of them for each
 * message from the parent.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createNode, type NodeApi } from '../../src/index.ts'

export interface Classroom {
  folder: string
  bootstrap: string
  nodes: number
  shares: boolean
}

const { folder, bootstrap, nodes, shares }: Classroom = JSON.parse(process.argv[2]!)
const all: NodeApi[] = []
for (let i = 0; i < nodes; i++) {
  const at = join(folder, `${process.pid}-${i}`)
  await mkdir(join(at, 'shared'), { recursive: true })
  await writeFile(join(at, 'shared/essay.txt'), at)
  const folders = {
    data: join(at, 'data'),
    downloads: join(at, 'got'),
    shares: shares ? [join(at, 'shared')] : []
  }
  all.push((await createNode({ ...folders, bootstrap, lan: false, listen: '0.0.0.0:0' })).node)
}

const STEPS: Record<string, (node: NodeApi, signal: AbortSignal) => Promise<unknown>> = {
  status: async node => {
    const { neighbours, reach, warnings, dht } = node.status()
    return { dht, neighbours, by: reach.by, warnings }
  },
  fetch: async (node, signal) => {
    const events = await Array.fromAsync(node.search({ text: 'worksheet' }, { signal }))
    const hit = events.find(event => event.type === 'hit')
    if (hit?.type !== 'hit') throw new Error('not found')
    // With a hundred nodes on two cores, a first handshake can take longer than the default timeout of 30 s.
    const request = { target: hit.cid, timeoutMs: 120_000 }
    const done = (await Array.fromAsync(node.get(request, { signal }))).at(-1)!
    return (await readFile(done.path)).length
  }
}

process.on('disconnect', () => process.exit())
process.on('message', async (step: string) => {
  const signal = AbortSignal.timeout(180_000)
  process.send!(await Promise.all(all.map(node => STEPS[step]!(node, signal).catch(error => error.message))))
})
process.send!('ready')
