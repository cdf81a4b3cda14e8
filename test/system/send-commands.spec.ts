/**
 * Tests `send`, `get` and `cat` without a running node, when they share a data folder or write to a pipe.
 */

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { EXIT_CODES } from '../../src/client/exit-codes.ts'
import { getSent, receiverOf, send } from '../network/send-nodes.ts'
import { requires } from '../support/platform.ts'
import { codeOf, type SendCommands, SOON_MS, sendCommands } from '../support/send-commands.ts'

describe('the `send`, `get` and `cat` commands with a transfer code and no running node', function () {
  this.timeout(SOON_MS)
  let commands: SendCommands
  before(async () => {
    commands = await sendCommands()
  })
  after(() => commands[Symbol.asyncDispose]())

  it('finish their transfers even if an earlier command that uses the same data folder exits first @long', async function () {
    requires(this, 'POSIX file names')
    const { nodes, hub, run } = commands
    const photos = await Promise.all(
      Array.from({ length: 300 }, (_, i) => nodes.write(`${'x'.repeat(240)}${i}.jpg`, `${i}`))
    )
    const first = run('ann', ['send', '--json', ...photos], { env: { P2PNODE_DOWNLOAD_RATE: '100KB' } })
    const code = await codeOf(first)
    const incoming = await send(hub, [await nodes.write('film', randomBytes(16 * 1024 * 1024))])
    const second = run('ann', ['send', '--json', await nodes.write('two', '2')])
    const getting = run('ann', ['get', incoming.code])
    const key = run('ann', ['send', join(nodes.folder, 'ann/data/key')])
    await Promise.all([codeOf(second), key.ended])
    await receiverOf(incoming, ({ isThere }) => isThere)
    assert.match(key.stderr, /inside the data folder/)

    assert.equal((await readdir((await getSent(hub, code)).path)).length, photos.length)
    assert.equal((await first.ended).code, EXIT_CODES.done, first.stderr)
    await getSent(hub, await codeOf(second))
    for (const other of [second, getting])
      assert.equal((await other.ended).code, EXIT_CODES.done, other.stderr)
    await incoming.ended
  })

  it('confirm receipt of a file written to stdout only after the pipe has accepted it, and leave no local copy @long', async function () {
    requires(this, 'a POSIX shell')
    const { nodes, hub, run } = commands
    const sent = await send(hub, [await nodes.write('note', 'dear bob')])
    await run('bob', ['cat', sent.code], { prefix: ['bash', '-c', 'exec "$@" > >(true)', '-'] }).ended
    assert.equal((await receiverOf(sent, ({ isThere }) => !isThere)).hasAll, false)
    const printing = run('bob', ['get', sent.code, '-o', '-'])
    assert.deepEqual(
      [(await printing.ended).code, printing.lines],
      [EXIT_CODES.done, ['dear bob']],
      printing.stderr
    )
    await sent.ended
    const left = await readdir(join(nodes.folder, 'bob'), { recursive: true })
    assert.deepEqual(
      left.filter(path => /note|spool\//.test(path)),
      []
    )
  })
})
