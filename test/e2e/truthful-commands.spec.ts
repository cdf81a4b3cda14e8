import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { open } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { writeApiFile } from '../../src/adapters/http/index.ts'
import { lockStore } from '../../src/adapters/system/store-guard.ts'
import { openClient } from '../../src/client/client.ts'
import { EXIT_CODES } from '../../src/client/exit-codes.ts'
import { temporaryFolder } from '../disk/files/temporary.ts'
import { startCliNode } from '../support/cli-node.ts'
import { requires } from '../support/platform.ts'

const BIN = resolve(import.meta.dirname, '../../bin/p2pnode')

describe('The address in api.json', () => {
  /** Returns the outcome of a request, and the number of connections that reached the address. */
  async function request(pid: number, prepare: (store: string) => Disposable | undefined) {
    await using folder = await temporaryFolder()
    await using server = createServer((_, response) => response.end('{}')).listen(0, '127.0.0.1')
    let connections = 0
    server.on('connection', () => connections++)
    await once(server, 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    await writeApiFile(folder.join(''), { url, token: 'secret', pid })
    const client = await openClient(folder.join(''), new AbortController().signal)
    using _lock = prepare(folder.join('peers'))

    const outcome = await client.request('GET /status').then(
      () => 'answered',
      error => error.code
    )
    return [outcome, connections]
  }

  it('is not contacted once the lock is free, even if the process id exists', async () => {
    assert.deepEqual(await request(process.pid, store => void lockStore(store)[Symbol.dispose]()), [
      'not-running',
      0
    ])
  })

  it('is not contacted while a new node holds the lock and has not written its own address', async () => {
    assert.deepEqual(await request(process.ppid, lockStore), ['not-running', 0])
  })

  it('is contacted if its node holds the lock, or if the lock cannot be tested', async () => {
    assert.deepEqual(await request(process.pid, lockStore), ['answered', 1])
    assert.deepEqual(await request(process.pid, () => undefined), ['answered', 1])
  })
})

describe('The output of a command', function () {
  requires(this, 'Linux')

  /** @param output - a file descriptor, or a pipe that is closed at once */
  async function run(args: string[], output: number | 'pipe') {
    await using node = await startCliNode()
    const env = { ...process.env, P2PNODE_DATA: node.data }
    const child = spawn(process.execPath, [BIN, ...args], { env, stdio: ['ignore', output, 'pipe'] })
    child.stdout?.destroy()

    const [err, [code]] = await Promise.all([text(child.stderr!), once(child, 'exit')])
    return { code, err }
  }

  for (const args of [['status', '--json'], ['shares'], ['--help'], ['--version']]) {
    it(`makes ${args.join(' ')} fail, with one message, if it cannot be written`, async () => {
      await using full = await open('/dev/full', 'w')
      const { code, err } = await run(args, full.fd)
      assert.equal(code, EXIT_CODES.disk)
      assert.equal(err.match(/cannot write to standard output: ENOSPC/g)?.length, 1)
    })

    it(`does not make ${args.join(' ')} fail if its reader has stopped`, async () => {
      assert.deepEqual(await run(args, 'pipe'), { code: 0, err: '' })
    })
  }

  it('cannot fail if there is none', async () => {
    await using full = await open('/dev/full', 'w')
    const { code, err } = await run(['status', '--no-such-flag'], full.fd)
    assert.equal(code, EXIT_CODES.usage)
    assert.doesNotMatch(err, /standard output/)
  })
})
