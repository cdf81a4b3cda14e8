/**
 * testnet: keeps a network of real nodes running on this machine, for shell scripts and HTTP clients.
 */
import { basename, dirname, join } from 'node:path'
import type { Command } from 'commander'
import { readApiFile } from '../../adapters/http/api-file.ts'
import { untilAborted } from '../../base/abort.ts'
import { parseChoice } from '../../node/api/typed-values.ts'
import type { ProcessNode } from '../../testnet/process-node.ts'
import { complete, line, ring, star } from '../../testnet/topology.ts'
import type { ActionRunner, Context } from '../context.ts'
import { parseInteger } from '../input/values.ts'
import { commandLineFor } from '../invocation.ts'
import { table } from '../render/table.ts'

const TOPOLOGIES = { ring, line, star, complete }
const SHAPES = Object.keys(TOPOLOGIES) as (keyof typeof TOPOLOGIES)[]
/** Each node uses about 130 MB of memory. */
const MAX_NODES = 32

interface ListedNode {
  name: string
  peerId: string
  address: string
  api: string
  data: string
}

export function addTestnetCommand(program: Command, run: ActionRunner): void {
  program
    .command('testnet <nodes>')
    .description('run a network of local nodes until Ctrl-C')
    .option('--topology <shape>', `${SHAPES.join(', ')} (default: complete)`)
    .action(run(testnet, { stream: true }))
}

async function testnet(context: Context, given: string, flags: { topology?: string }): Promise<void> {
  const { out, proc, signal } = context
  const count = parseInteger('nodes', given, { min: 1, max: MAX_NODES })
  const shape = parseChoice('--topology', flags.topology ?? 'complete', SHAPES)
  const { scratchFolder } = await import('../../adapters/os/scratch-folder.ts')
  const { Testnet } = await import('../../testnet/testnet.ts')
  // A script may close the pipe after the first line.
  proc.outlivesOutput = true
  out.note(`Starting ${count} ${count === 1 ? 'node' : 'nodes'} (${shape}) …`)
  {
    // The scratch folder is deleted even if this process is killed.
    await using folder = await scratchFolder()
    await using net = await Testnet.start({
      nodes: count,
      topology: TOPOLOGIES[shape],
      isolation: 'process',
      folder: folder.path,
      signal
    })
    const running = net.nodes as ProcessNode[]
    const nodes = running.map(toListedNode)
    const text = await readyText(context, nodes)
    out.result({ type: 'ready', nodes }, () => text)
    const reports = running.map(node => reportExit(context, node))
    await Promise.race([untilAborted(signal), Promise.all(reports).then(() => untilAborted(signal))])
  }
  out.event({ type: 'done' })
}

function toListedNode({ index, peerId, address, api, data }: ProcessNode): ListedNode {
  return { name: `node${index}`, peerId, address, api, data }
}

/** Reports a node that is stopped or killed. The other nodes keep running. */
async function reportExit({ out, signal }: Context, node: ProcessNode): Promise<void> {
  const ending = await node.run.ended
  if (signal.aborted) return
  const event = { type: 'exited', name: toListedNode(node).name, ...ending }
  out.event(event)
  out.note(`${event.name} exited (${ending.signal ?? `code ${ending.code}`})`)
}

async function readyText({ proc }: Context, nodes: readonly ListedNode[]): Promise<string> {
  const [first, last] = [nodes[0], nodes.at(-1)] as [ListedNode, ListedNode]
  const token = (await readApiFile(first.data))?.token
  const rows = table(nodes, [
    { title: 'NAME', cellText: ({ name }) => name },
    { title: 'API', cellText: ({ api }) => api },
    { title: 'ADDRESS', cellText: ({ address }) => address.replace(/^\/ip4\/(.+)\/tcp\/(\d+)\/.*/, '$1:$2') }
  ])
  const dataFolder = join(dirname(dirname(first.data)), 'NAME', basename(first.data))

  // cmd and PowerShell continue a line with different characters, so Windows gets one long line.
  const gap = proc.platform === 'win32' ? ' ' : ' \\\n    '
  const commandFor = ({ data }: ListedNode, words: string): string =>
    commandLineFor(proc, data, words).replace(' --data ', `${gap}--data `)

  return `${rows}
Each node's data folder is:
  ${dataFolder}

In another terminal:
  ${commandFor(first, 'share FILE')}
  ${commandFor(last, 'search WORD')}
  curl -H "authorization: Bearer ${token}"${gap}${first.api}/api/v1/peers

Each node has its own token, in api.json in its data folder.
Ctrl-C stops all nodes and deletes their folders, including downloads.
`
}
