/**
 * A test node in this process, on the memory transport or on TCP.
 */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { createNode, type NodeOptions } from '../daemon.ts'
import { type TestNode, testApi } from './test-node.ts'

export interface StartOptions {
  index: number
  folder: string
  /** Node options that override the defaults of a test node. */
  node: Partial<Omit<NodeOptions, 'data' | 'downloads'>>
}

export async function startMemoryNode({ index, folder, node }: StartOptions): Promise<TestNode> {
  const running = await createNode({
    data: join(folder, 'data'),
    downloads: join(folder, 'downloads'),
    listen: [`/memory/${randomUUID()}`],
    name: `node${index}`,
    ...node
  })
  return {
    ...testApi(running.node),
    index,
    peerId: running.peerId,
    address: running.node.status().addresses[0] ?? '',
    folder,
    stop: () => running.node.leave({ keep: true }),
    kill: running.stop,
    [Symbol.asyncDispose]: running.stop
  }
}
