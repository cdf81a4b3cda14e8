/**
 * Runs `send`, `get` and `cat` as processes on loopback, for users without a running node. The processes
 * bootstrap from a hub node in this process.
 */
import { join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { ProgramRun, type RunOptions } from '../../src/testnet/program-run.ts'
import { LocalNodes } from '../network/local-nodes.ts'

const LOOPBACK = '/ip4/127.0.0.1/tcp/0'
export const SOON_MS = 120_000

export interface SendCommands extends AsyncDisposable {
  nodes: LocalNodes
  hub: RunningNode
  /** Runs a command with the data folder of `user`. */
  run(user: string, args: string[], options?: RunOptions): ProgramRun
}

export async function sendCommands(): Promise<SendCommands> {
  const running = new AsyncDisposableStack()
  const nodes = running.use(await LocalNodes.inMemory())
  const hub = await nodes.start('hub', [], { listen: [LOOPBACK], dial: true, dht: true })
  return {
    nodes,
    hub,
    run(user, args, options = {}) {
      const env = {
        P2PNODE_DATA: join(nodes.folder, user, 'data'),
        P2PNODE_DOWNLOADS: join(nodes.folder, user, 'downloads'),
        P2PNODE_BOOTSTRAP: hub.node.status().addresses[0],
        P2PNODE_LISTEN: LOOPBACK,
        P2PNODE_API: '127.0.0.1:0',
        P2PNODE_NO_LAN: '1',
        ...options.env
      }
      return running.use(new ProgramRun(args, { ...options, env }))
    },
    [Symbol.asyncDispose]: () => running.disposeAsync()
  }
}

/** Waits for the code that `send --json` prints, and returns it. */
export async function codeOf(sending: ProgramRun): Promise<string> {
  return (await sending.line<{ code: string }>(({ type }) => type === 'code', SOON_MS)).code
}
