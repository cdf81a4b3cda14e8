/**
 * Runs a real node and its HTTP API in this process, and runs CLI commands against it.
 */
import { join } from 'node:path'
import { readApiFile } from '../../src/adapters/http/api-file.ts'
import { daemonOptions, type StartFlags } from '../../src/cli/input/start-options.ts'
import { run } from '../../src/cli/main.ts'
import { openClient } from '../../src/client/client.ts'
import { runDaemon } from '../../src/daemon.ts'
import { aProcessContext } from './cli-context.ts'

export type Daemon = Awaited<ReturnType<typeof startDaemon>>

export async function commandFor(data: string, ...words: string[]) {
  const context = aProcessContext()
  const code = await run(['--data', data, ...words], context)
  return { code, ...context.printed }
}

/** @param folder - the node's home folder */
export async function startDaemon(folder: string, flags: StartFlags = {}) {
  const data = join(folder, 'data')
  const defaults = { listen: ['127.0.0.1:0'], api: '127.0.0.1:0', lan: false, dht: false, logLevel: 'silent' }
  const daemon = await runDaemon(
    daemonOptions({ ...defaults, ...flags }, data, aProcessContext({ home: folder }))
  )
  const client = await openClient(data, new AbortController().signal)
  const { token } = (await readApiFile(data))!
  return {
    ...daemon,
    data,
    client,
    peerId: daemon.ready.peerId,
    address: daemon.ready.addresses[0]!,
    command: (...words: string[]) => commandFor(data, ...words),
    request: (method: string, path: string, body?: object, bearer = token) =>
      fetch(`${daemon.ready.api}/api/v1${path}`, {
        method,
        headers: { authorization: `Bearer ${bearer}`, ...(body && { 'content-type': 'application/json' }) },
        body: body === undefined ? null : JSON.stringify(body)
      }),
    [Symbol.asyncDispose]: daemon.stop
  }
}
