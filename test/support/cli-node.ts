/**
 * Runs CLI command lines against a fake node.
 */

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ApiServer, newToken, startApi, writeApiFile } from '../../src/adapters/http/index.ts'
import { packageVersion } from '../../src/adapters/system/version.ts'
import { run } from '../../src/cli/main.ts'
import type { OutputStream, ProcessContext } from '../../src/cli/process-context.ts'
import { aProcessContext } from './cli-context.ts'
import { FakeNode } from './fake-node.ts'

export interface CommandResult {
  code: number
  out: string
  err: string
  /** Parses the `--json` output on stdout. `errors` does the same for stderr. */
  objects(): ReturnType<typeof JSON.parse>[]
  errors(): ReturnType<typeof JSON.parse>[]
}

export interface CliNode extends AsyncDisposable {
  node: FakeNode
  server: ApiServer
  /** The node's data folder. */
  data: string
  command(
    line: string | string[],
    given?: Partial<ProcessContext>,
    screen?: Partial<OutputStream>
  ): Promise<CommandResult>
}

export async function startCliNode(node = new FakeNode()): Promise<CliNode> {
  const token = newToken()
  const data = await mkdtemp(join(tmpdir(), 'p2pnode-cli-'))
  const server = await startApi({ node, token, host: '127.0.0.1', port: 0, explicit: true })
  await writeApiFile(data, { url: server.url, token, pid: process.pid, version: packageVersion() })
  return {
    node,
    server,
    data,
    async command(line, given, screen = {}) {
      const context = aProcessContext(given)
      Object.assign(context.stdout, screen)
      const code = await run(
        ['--data', data, ...(typeof line === 'string' ? line.split(' ') : line)],
        context
      )
      const { out, err } = context.printed
      return { code, out, err, objects: () => objectsIn(out), errors: () => objectsIn(err) }
    },
    async [Symbol.asyncDispose]() {
      await server.close()
      await rm(data, { recursive: true })
    }
  }
}

const objectsIn = (text: string) =>
  text
    .split('\n')
    .filter(Boolean)
    .map(line => JSON.parse(line))
