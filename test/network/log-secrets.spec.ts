import assert from 'node:assert/strict'
import { join } from 'node:path'
import { daemonOptions } from '../../src/cli/input/start-options.ts'
import { runDaemon } from '../../src/daemon.ts'
import { EXAMPLE_CODE } from '../../src/send/index.ts'
import { aProcessContext } from '../support/cli-context.ts'
import { LocalNodes } from './local-nodes.ts'

describe('The log of a node', () => {
  it('redacts transfer codes and decryption keys', async () => {
    await using nodes = await LocalNodes.inMemory()
    const share = [EXAMPLE_CODE, `p2pe:cid+key=${'k'.repeat(43)}+size=1`, '2024-summer-holiday-photos']
    const flags = { share, lan: false, listen: ['/ip4/127.0.0.1/tcp/0'], api: '127.0.0.1:0' }
    const options = daemonOptions(flags, join(nodes.folder, 'data'), aProcessContext({ home: nodes.folder }))
    const messages: string[] = []
    const daemon = await runDaemon({
      ...options,
      logTo: { write: line => messages.push(JSON.parse(line).msg) }
    })
    await daemon.stop()
    assert.deepEqual(messages.join('\n').match(/(?<=[/\\]here[/\\])\S+/g), [
      '[hidden]',
      'p2pe:cid+key=[hidden]+size=1',
      share[2]
    ])
  })
})
