/**
 * Commands and settings that can publish, run in this process with real nodes on loopback.
 */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFile, symlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { run } from '../../src/cli/main.ts'
import { EXIT } from '../../src/client/exit-codes.ts'
import type { RunningNode } from '../../src/daemon.ts'
import type { Share } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { aWorld } from '../support/cli-world.ts'
import { getSent, SendNodes } from './send-nodes.ts'

const LOOPBACK = '/ip4/127.0.0.1/tcp/0'
const SOON = { within: 20_000, what: 'the expected state' }
const { signal } = new AbortController()

interface Command extends AsyncDisposable {
  printed: { out: string; err: string }
  ended: Promise<number>
}

describe('Publishing from the command line', function () {
  this.timeout(60_000)
  let nodes: SendNodes
  let other: RunningNode
  let home: string
  let user: string

  before(async () => {
    nodes = await SendNodes.create()
    other = await nodes.start('other', [], { listen: [LOOPBACK] })
    home = dirname(await nodes.write('home/taxes.pdf', 'taxes'))
  })
  beforeEach(() => {
    user = randomUUID()
  })
  after(() => nodes[Symbol.asyncDispose]())

  function command(args: string[], variables: Record<string, string> = {}): Command {
    const interrupt = new AbortController()
    const env = {
      P2PNODE_DATA: join(nodes.folder, user, 'data'),
      P2PNODE_DOWNLOADS: join(nodes.folder, user, 'downloads'),
      P2PNODE_BOOTSTRAP: other.node.status().addresses[0],
      P2PNODE_LISTEN: LOOPBACK,
      P2PNODE_API: '127.0.0.1:0',
      P2PNODE_NO_LAN: '1',
      ...variables
    }
    const world = aWorld({ env, home, signal: interrupt.signal })
    const ended = run(args, world)
    const stop = async (): Promise<void> => {
      interrupt.abort()
      await ended
    }
    return { printed: world.printed, ended, [Symbol.asyncDispose]: stop }
  }

  async function started(args: string[], variables?: Record<string, string>): Promise<Command> {
    const running = command(args, variables)
    await eventually(async () => running.printed.out !== '', SOON)
    return running
  }

  async function sharedNames(): Promise<string[]> {
    const { ended, printed } = command(['shares', '--json'])
    await ended
    return JSON.parse(printed.out)
      .shares.map(({ name }: Share) => name)
      .sort()
  }

  it('needs --yes for the home folder in settings, put and send', async () => {
    const link = join(nodes.folder, 'link')
    await symlink(home, link)
    {
      await using node = await started(['start'], { P2PNODE_SHARE: link })
      assert.match(node.printed.err, /whole home folder and was not shared/)
      for (const verb of ['put', 'send']) {
        const { ended, printed } = command([verb, '~'])
        assert.equal(await ended, EXIT.usage)
        assert.match(printed.err, /whole home folder.*--yes/)
      }
      assert.deepEqual(await sharedNames(), [])
    }
    await using _node = await started(['start', '--share', '~', '--yes'])
    assert.deepEqual(await sharedNames(), ['home'])
  })

  it('withdraws a share that is removed from the config file, at a reload or a restart', async () => {
    for (const name of ['a', 'b', 'c']) await nodes.write(name, name)
    const start = ['start', '--config', await nodes.write('node.yaml', 'share: [a, b, c]')]
    {
      await using node = await started(start)
      await command(['share', await nodes.write('manual', 'manual')]).ended
      await nodes.write('node.yaml', 'share: [a, b, "~"]')
      await eventually(async () => node.printed.err.includes('reloaded'), SOON)
      assert.deepEqual(await sharedNames(), ['a', 'b', 'manual'])
    }
    await nodes.write('node.yaml', 'share: [a]')
    {
      await using _node = await started(start)
      assert.deepEqual(await sharedNames(), ['a', 'manual'])
    }
    await using withoutFile = await started(['start'])
    assert.match(withoutFile.printed.err, /files\/a is still shared/)
  })

  it('warns about an unlisted share at the first start with a config file', async () => {
    const earlier = await nodes.start(user)
    await earlier.node.share(await nodes.write('papers', 'papers'))
    await earlier.stop()
    await using node = await started(['start', '--config', await nodes.write('empty.yaml', 'share: []')])
    assert.match(node.printed.err, /papers is still shared/)
  })

  it('keeps the shares of a stopped node offline during a send', async () => {
    const stopped = await nodes.start(user)
    await stopped.node.share(await nodes.write('holiday.jpg', 'holiday'))
    await stopped.node.share(await nodes.write('diary.txt', 'diary'), { to: [other.peerId] })
    const shares = await stopped.node.scan(undefined, { signal })
    await stopped.stop()
    {
      const extra = await nodes.write('extra', 'extra')
      await using sending = await started(['send', '--keep', await nodes.write('one', '1')], {
        P2PNODE_SHARE: extra
      })
      await getSent(other, sending.printed.out.replace('p2pnode get ', ''))
      await command(['scan']).ended
      const address = other.node.peers().find(({ peerId }) => peerId === stopped.peerId)?.address
      for (const { cid } of shares)
        await assert.rejects(getSent(other, `p2p:${cid}?p=${address}`, 300), /not shared with you|no source/)
      assert.deepEqual(await Array.fromAsync(other.node.browse(stopped.peerId, { signal })), [])
      for (const verb of ['share', 'put']) assert.equal(await command([verb, extra]).ended, EXIT.usage)
    }
    await using _node = await started(['start'])
    assert.deepEqual(await sharedNames(), ['diary.txt', 'holiday.jpg'])
  })

  it('fetches a share that is restricted to the PeerId of a stopped node', async () => {
    const stopped = await nodes.start(user)
    await stopped.stop()
    const { path } = await other.node.share(await nodes.write('letter', 'dear you'), { to: [stopped.peerId] })
    await other.node.scan(undefined, { signal })
    const { ended, printed } = command(['get', (await other.node.link(path)).plainLink])
    assert.equal(await ended, EXIT.done, printed.err)
    assert.equal(await readFile(printed.out.trim(), 'utf8'), 'dear you')
  })
})
