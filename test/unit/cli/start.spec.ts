import assert from 'node:assert/strict'
import { runNode } from '../../../src/cli/commands/start.ts'
import { contextOf } from '../../../src/cli/context.ts'
import { daemonOptions } from '../../../src/cli/input/start-options.ts'
import type { DaemonOptions, RunningDaemon, runDaemon } from '../../../src/daemon.ts'
import type { Share } from '../../../src/node/api/api.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { PEER } from '../../support/api-samples.ts'
import { aProcessContext, type CapturingContext } from '../../support/cli-context.ts'
import { FakeNode } from '../../support/fake-node.ts'

const ready = {
  peerId: PEER,
  nickname: 'ana',
  addresses: ['/ip4/10.0.0.1/tcp/1'],
  api: 'http://x',
  data: '/data'
}

describe('the `start` command', () => {
  let node: FakeNode
  let interrupt: AbortController
  let proc: CapturingContext
  let stopped: number
  let closeDaemon: () => void

  beforeEach(() => {
    node = new FakeNode()
    node.endless = true
    interrupt = new AbortController()
    proc = aProcessContext({ signal: interrupt.signal })
    stopped = 0
  })

  const daemon = async () => {
    const closed = new Promise<void>(resolve => {
      closeDaemon = resolve
    })
    const stop = async () => void stopped++
    return { ready, node, closed, stop, failure: () => undefined } as unknown as RunningDaemon
  }
  const start = (json: boolean, run: typeof runDaemon = daemon) =>
    runNode(contextOf(proc, { json }), daemonOptions({}, '/data', proc), run)
  const objects = () =>
    proc.printed.out
      .trimEnd()
      .split('\n')
      .map(line => JSON.parse(line))

  it('prints the public address once the router has mapped the port', async () => {
    const status = node.status()
    let addresses = ready.addresses
    let isChecked = false
    Object.assign(node, {
      status: () => {
        isChecked = true
        return { ...status, addresses, reach: { ...status.reach, by: 'address' } }
      }
    })
    let options: DaemonOptions | undefined
    const running = start(false, given => {
      options = given
      return daemon()
    })

    try {
      await eventually(() => isChecked)
      addresses = [...addresses, `/ip4/11.2.0.1/tcp/4801/p2p/${PEER}`]
      options?.onAddressesChanged?.()
      await eventually(() => /from other networks: .* --bootstrap 11\.2\.0\.1:4801\n/.test(proc.printed.out))
    } finally {
      interrupt.abort()
      await running
    }
  })

  it('prints a `ready` line, then events, and a `done` line at the end', async () => {
    node.eventLog = [{ type: 'neighbour:left', peerId: PEER, nickname: 'bob' }]
    proc.stdout.write = text => {
      proc.printed.out += text
      if (String(text).includes('neighbour:left')) interrupt.abort()
    }
    assert.equal(await start(true), 0)
    assert.deepEqual(objects(), [
      { type: 'ready', ...ready },
      { type: 'neighbour:left', peerId: PEER, nickname: 'bob', at: 1_000 },
      { type: 'done' }
    ])
    assert.equal(stopped, 1)
  })

  it('prints the shared paths and the command to run on another machine', async () => {
    node.shareList = [{ path: '/home/ana/Music' } as Share]
    proc.stdout.write = text => {
      proc.printed.out += text
      closeDaemon()
    }
    assert.equal(await start(false), 0)
    assert.match(proc.printed.out, /^shares +\/home\/ana\/Music$/m)
    assert.match(proc.printed.out, /p2pnode --bootstrap \/ip4\/10\.0\.0\.1\/tcp\/1\n/)
  })

  it("notes that peers see the machine's host name if the user has not named the node", async () => {
    proc.stdout.write = text => {
      proc.printed.out += text
      closeDaemon()
    }
    assert.equal(await start(false), 0)
    assert.match(proc.printed.out, /^node +ana~zBHj, the host name, visible to peers \(--name\)$/m)
    Object.assign(proc.env, { P2PNODE_NAME: 'ana' })
    assert.equal(await start(false), 0)
    assert.match(proc.printed.out, /^node +ana~zBHj$/m)
  })

  it('warns about an unencrypted API only on a non-loopback address', async () => {
    proc.stdout.write = () => closeDaemon()
    for (const api of ['127.0.0.1:4800', 'localhost:4800', '[::1]:4800']) {
      Object.assign(proc.env, { P2PNODE_API: api })
      assert.equal(await start(false), 0)
    }
    assert.equal(proc.printed.err, '')
    Object.assign(proc.env, { P2PNODE_API: '0.0.0.0:4800' })
    assert.equal(await start(false), 0)
    assert.match(proc.printed.err, /^warning: the API sends its token unencrypted: .+\n$/)
  })

  it('prints that LAN discovery and resharing are disabled', async () => {
    Object.assign(proc.env, { P2PNODE_NO_LAN: '1', P2PNODE_NO_RESHARE: '1', P2PNODE_DOWNLOADS: '/got' })
    proc.stdout.write = text => {
      proc.printed.out += text
      closeDaemon()
    }
    assert.equal(await start(false), 0)
    assert.match(proc.printed.out, /^LAN +discovery off \(--no-lan\)$/m)
    assert.match(proc.printed.out, /^downloads +(\w:)?[/\\]got, not reshared$/m)
  })

  it('reports a neighbour that joined before the node was ready', async () => {
    node.events = async function* ({ sinceId }) {
      const neighbour = { peerId: PEER, nickname: 'bob', via: 'LAN' }
      if (sinceId === 0) yield { id: 1, at: 1_000, event: { type: 'neighbour:joined', ...neighbour } }
      closeDaemon()
    }
    assert.equal(await start(false), 0)
    assert.match(proc.printed.out, /\nnew neighbour bob~zBHj \(LAN\)\n/)
  })

  it('reports a downloaded file that was modified and is no longer shared', async () => {
    node.events = async function* () {
      yield { id: 1, at: 1_000, event: { type: 'share:withheld', id: 's1', path: '/got/a.txt' } }
      closeDaemon()
    }
    assert.equal(await start(false), 0)
    assert.match(proc.printed.out, /\n.*\/got\/a\.txt.*\n$/)
  })

  it('prints log records as readable lines', async () => {
    const run = async ({ logTo }: DaemonOptions) => {
      logTo?.write('{"level":40,"time":0,"msg":"cannot share: /x is not there"}\n')
      const running = await daemon()
      closeDaemon()
      return running
    }
    assert.equal(await start(false, run), 0)
    assert.match(proc.printed.err, /^[\d:]{8} warning: cannot share: \/x is not there\n$/)
  })

  it('stops the node and prints nothing if the user interrupted the command before the node finished starting', async () => {
    interrupt.abort()
    assert.equal(await start(true), 0)
    assert.equal(stopped, 1)
    assert.equal(proc.printed.out, '')
  })

  it('propagates the error if the node fails to start', async () => {
    await assert.rejects(
      start(true, () => Promise.reject(new Error('no disk'))),
      /no disk/
    )
  })
})
