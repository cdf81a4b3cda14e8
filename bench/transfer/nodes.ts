/**
 * Helpers for running full nodes as child processes.
 */
import { execFile } from 'node:child_process'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { TransferRates } from '../../src/node/api/api.ts'
import { eventually, type ProcessNode, startProcessNode } from '../../src/testnet/index.ts'

const HASH_TIMEOUT_MS = 600_000
const SETTLE_MS = 60_000

export interface QuietOptions {
  bootstrap?: string[]
  shares?: string[]
  rates?: Partial<TransferRates>
  /** The path of the p2pnode executable. Defaults to the one in this checkout. */
  program?: string | undefined
}

/** Starts a node that dials only its `bootstrap` peers and does not reshare its downloads. */
export async function startIsolatedNode(
  folder: string,
  name: string,
  { program, ...options }: QuietOptions
): Promise<ProcessNode> {
  await mkdir(join(folder, name), { recursive: true })
  const quiet = { lan: false, dht: false, dial: false, reshare: false, name }
  return await startProcessNode({
    index: 0,
    folder: join(folder, name),
    program,
    node: { ...options, ...quiet }
  })
}

/** Runs `p2pnode get` as a new process, so that the measurement includes the command's startup. */
export async function runGetCommand(
  { folder, run }: ProcessNode,
  target: string,
  output: string
): Promise<void> {
  await promisify(execFile)(process.execPath, [
    run.program,
    'get',
    target,
    '--output',
    output,
    '--data',
    join(folder, 'data')
  ])
}

/** Waits until the node's first share is hashed, and returns its cid. */
export async function hashedCid(node: ProcessNode): Promise<string> {
  const hashed = async (): Promise<string | false> => {
    const [share] = await node.shares()
    return share?.state === 'ready' && share.cid !== null ? share.cid : false
  }
  return (await eventually(hashed, { within: HASH_TIMEOUT_MS, what: 'all is hashed' })) as string
}

export async function waitForProviders(node: ProcessNode, providers: number): Promise<void> {
  const isKnown = async (): Promise<boolean> => (await node.status()).catalogue.providers >= providers
  await eventually(isKnown, { within: SETTLE_MS, what: `${providers} providers known` })
}
