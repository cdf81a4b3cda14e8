import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { EXAMPLE_CODE } from '../../src/send/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { freePort } from '../support/free-port.ts'
import { SOON_MS, sendCommands } from '../support/send-commands.ts'

describe('an unreachable bootstrap address', () => {
  it('is reported on stderr by `send` and `get`', async () => {
    await using commands = await sendCommands()
    const address = `/ip4/127.0.0.1/tcp/${await freePort()}`
    const env = { P2PNODE_BOOTSTRAP: address }
    const path = join(commands.nodes.folder, 'a.txt')
    await writeFile(path, 'a')
    const runs = [
      commands.run('ana', ['send', path], { env }),
      commands.run('ben', ['get', EXAMPLE_CODE, '--timeout', '2s'], { env })
    ]
    for (const run of runs)
      await eventually(
        async () =>
          assert.ok(run.stderr.includes(`cannot reach the bootstrap address ${address}`), run.stderr),
        {
          within: SOON_MS
        }
      )
  }).timeout(2 * SOON_MS)
})
